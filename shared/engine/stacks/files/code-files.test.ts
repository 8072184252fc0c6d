import { expect, test } from 'vitest';
import { withCommand } from '../../../../test/support/harness/commands.ts';
import { planPath } from '../../../../test/support/harness/harness.ts';
import { withRoot } from '../../../../test/support/harness/stacks.ts';
import { packedFiles } from '../../../iac/checkout/tar-file.ts';
import { codeFilesIn } from './code-files.ts';

test.each([
  ['stack', withRoot, { adapter: 'terraform', op: 'root', params: { path: 'infra' } }],
  ['command', withCommand, { adapter: 'command', op: 'run', params: { run: './seed' } }],
])('the files of a %s have no digest for rules to compare if the archive is damaged', (_kind, registry, line) => {
  const files = codeFilesIn({ registry }, { plan: { name: 'main', path: planPath } }, Buffer.from('not an archive'));
  expect([files.digestOf(line), files.contentsOf(line)]).toEqual([{}, undefined]);
});

// Without a digest, or with that of every file, an `allow` rule would stop covering such a root.
test.each([
  '"../data/${var.name}.json"',
  '"${var.base}/data/x.json"',
  'format("%s/../data/%s", path.module, var.name)',
  '"${trimsuffix(path.cwd, "/infra")}/data/${var.name}"',
  'replace("../data/NAME.json", "NAME", var.name)',
  'lower("../data/X.json")',
])('the code of a root that reads %s changes with that file, and with no other', (path) => {
  const digestWith = (edits: Readonly<Record<string, string>>): string | undefined => {
    const texts = { 'infra/main.tf': `locals { a = file(${path}) }`, 'data/x.json': '1', 'app/a.ts': '1', ...edits };
    const files = Object.entries(texts).map(([name, text]) => ({ path: name, body: Buffer.from(text) }));
    const run = { plan: { name: 'main', path: planPath } };
    const { digestOf } = codeFilesIn({ registry: withRoot }, run, packedFiles(files, 'source'));
    return digestOf({ adapter: 'terraform', op: 'root', params: { path: 'infra' } }).codeFiles;
  };
  expect(digestWith({})).toBeDefined();
  expect(digestWith({ 'app/a.ts': '2' })).toBe(digestWith({}));
  expect(digestWith({ 'data/x.json': '2' })).not.toBe(digestWith({}));
});
