import { expect, it } from 'vitest';
import { changedInputs } from '../../../engine/commands/databases/inputs.ts';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import { commandSettingsOf } from '../../../model/kinds/command.ts';
import { withCommandFiles } from './command-files.ts';

function inputsWith(link: string, pattern: string) {
  const files = [{ path: 'seed.sql' }, { path: 's/1/f' }, { path: 's/2/f' }, { path: 's/current', link }];
  const tree = sourceTree({ files: files.map((one) => ({ ...one, body: new Uint8Array() })), gaps: [] });
  const command = commandSettingsOf(
    withCommandFiles(tree, link, { kind: 'command' } as never, { path: '.', watches: [pattern] } as never),
  );
  return { commit: link, definition: '', env: {}, resources: {}, ...command };
}

it.each(['s', 's/*', 's/*/f', '**/f'])(
  'runs a command again when a link in %s points to another watched folder',
  (pattern) => {
    const current = { inputs: inputsWith('2', pattern), marks: [], unknown: [] };
    const last = inputsWith('1', pattern);
    const { links: _links, ...ofEarlierVersion } = last;

    expect(changedInputs(current, last)).toEqual(['a watched link changed']);
    expect(changedInputs(current, ofEarlierVersion)).toEqual([]);
  },
);

it.each(['s/1', '**/*.sql'])('ignores a link through which %s finds no file', (pattern) => {
  expect(changedInputs({ inputs: inputsWith('2', pattern), marks: [], unknown: [] }, inputsWith('1', pattern))).toEqual(
    [],
  );
});
