import { expect, it } from 'vitest';
import { changedInputs } from '../../engine/commands/inputs.ts';
import { sourceTree } from '../../iac/checkout/tree.ts';
import { withCommandFiles } from './prepare-commands.ts';

function inputsWith(link: string, pattern: string) {
  const files = [{ path: 's/1' }, { path: 's/2' }, { path: 's/current', link }];
  const tree = sourceTree({ files: files.map((one) => ({ ...one, body: new Uint8Array() })), gaps: [] });
  const { command } = withCommandFiles(tree, link, {} as never, { path: '.', watches: [pattern] } as never);
  return { commit: link, definition: '', env: {}, resources: {}, ...command };
}

it.each(['s', 's/*'])('runs a command again when a link in %s points to another watched file', (pattern) => {
  const current = { inputs: inputsWith('2', pattern), marks: [], unknown: [] };
  const last = inputsWith('1', pattern);
  const { links: _links, ...ofEarlierVersion } = last;

  expect(changedInputs(current, last)).toEqual(['a watched link changed']);
  expect(changedInputs(current, ofEarlierVersion)).toEqual([]);
});
