import { expect, test } from 'vitest';
import { withCommand } from '../../../test/support/harness/commands.ts';
import { planPath } from '../../../test/support/harness/harness.ts';
import { withRoot } from '../../../test/support/harness/stacks.ts';
import { codeFilesIn } from './code-files.ts';

test.each([
  ['stack', withRoot, { adapter: 'terraform', op: 'root', params: { path: 'infra' } }],
  ['command', withCommand, { adapter: 'command', op: 'run', params: { run: './seed' } }],
])('the files of a %s have no digest for rules to compare if the archive is damaged', (_kind, registry, line) => {
  const files = codeFilesIn({ registry }, { plan: { name: 'main', path: planPath } }, Buffer.from('not an archive'));
  expect([files.digestOf(line), files.contentsOf(line)]).toEqual([{}, undefined]);
});
