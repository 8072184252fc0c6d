import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { scratchFolder, writeFiles } from '../../../../test/support/tools/git/repository.ts';
import { readAttributeUses } from './module-files.ts';

const hcl = (body: string): string => `resource "group" "a" {\n  ${body}\n}\n`;
const json = (a: object): string => JSON.stringify({ resource: { group: { a } } });

it.each<[string, Record<string, string>]>([
  ['omits', { 'a.tf': hcl('# ingress {}\ntags = { ingress = 1 }') }],
  ['omits', { 'a.tf': hcl('ingress = null') }],
  ['sets', { 'a.tf': hcl('ingress = []') }],
  ['sets', { 'a.tf': `\uFEFF${hcl('text = <<X\n}\nX\ndynamic "ingress" {}').replaceAll('\n', '\r\n')}` }],
  ['sets', { 'a.tf': hcl(''), 'override.tf': hcl('ingress {}') }],
  ['sets', { 'a.tf': hcl(''), 'a.tofu': hcl('ingress {}') }],
  ['sets', { 'a.tf.json': json({ dynamic: { ingress: {} } }) }],
  ['ignores', { 'a.tf': hcl('lifecycle { ignore_changes = all }') }],
  ['ignores', { 'a.tf.json': json({ lifecycle: { ignore_changes: ['ingress'] } }) }],
  ['unknown', { 'a.tf.json': '{' }],
])('finds the use `%s` in a nested module with %j', (expected, files) => {
  const root = scratchFolder(onTestFinished);
  writeFiles(root, { 'data/modules/modules.json': JSON.stringify({ Modules: [{ Key: 'app.net', Dir: 'net' }] }) });
  writeFiles(join(root, 'net'), files);
  const uses = readAttributeUses(root, join(root, 'data'), 'tofu');
  expect(uses('module.app["a/b.c"].module.net.group.a[0]', 'ingress')).toBe(expected);
});
