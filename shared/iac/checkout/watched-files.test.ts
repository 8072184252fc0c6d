import { expect, test } from 'vitest';
import type { WatchedFiles } from '../../model/run/run-line.ts';
import { sourceTree } from './tree.ts';
import type { Stack } from './usage.ts';
import { watchFiles } from './watched-files.ts';

type Files = Readonly<Record<string, string>>;

/** A text that starts with `->` is a link. */
function watch(files: Files, stack: Partial<Stack> = {}, patterns: string[] = []): WatchedFiles {
  const entries = Object.entries(files).map(([path, text]) =>
    text.startsWith('->') ? { path, body: Buffer.of(), link: text.slice(2) } : { path, body: Buffer.from(text) },
  );
  return watchFiles(
    sourceTree({ files: entries, gaps: [] }),
    { tool: 'terraform', root: { path: 'live/a', varFiles: [] }, variables: {}, environment: {}, ...stack },
    patterns,
  );
}

const main = (text: string): Files => ({ 'live/a/main.tf': text });
const usesModule = main('module "m" { source = "../../modules/m" }');

test.each<[string, Files, Partial<Stack>?, string[]?]>([
  ['live/a/deep/any.txt', {}],
  ['live/a/.terraform.lock.hcl', {}],
  ['.terraform-version', {}],
  ['modules/m/templates/x.tpl', { ...usesModule, 'modules/m/main.tf': '' }],
  ['modules/n/main.tf', { ...usesModule, 'modules/m/main.tf': 'module "n" {\n source = "../n"\n}' }],
  ['modules/j/main.tf', { 'live/a/x.tf.json': '{"module":{"j":{"source":"../../modules/j"}}}' }],
  ['config/prod.yaml', main('locals { c = yamldecode(file("${path.module}/../../config/${var.env}.yaml")) }')],
  ['policies/p.json', main('locals { p = fileset("${path.module}/../../policies", "*.json") }')],
  ['src/lib/f.js', main('data "archive_file" "z" { source_dir = "${path.root}/../../src" }')],
  ['common.tf', { 'live/a/common.tf': '->../../common.tf' }],
  ['live/prod.tfvars', {}, { root: { path: 'live/a', varFiles: ['../prod.tfvars'] } }],
  ['live/s3.tfbackend', {}, { backendConfig: ['../s3.tfbackend'] }],
  ['data.csv', {}, { variables: { input: '../../data.csv' } }],
  ['extra/x/y.sql', { 'extra/z.sql': '' }, {}, ['../../extra/**/*.sql']],
  ['root.hcl', { 'live/a/terragrunt.hcl': 'include { path = find_in_parent_folders("root.hcl") }' }, { tool: 'terragrunt' }],
  ['modules/m/main.tf', { 'live/a/terragrunt.hcl': 'terraform { source = "${get_repo_root()}/modules//m" }' }, { tool: 'terragrunt' }],
  [
    'modules/n/main.tf',
    {
      'live/a/terragrunt.hcl': 'terraform { source = "${dirname(find_in_parent_folders("root.hcl"))}/modules//m" }',
      'modules/m/main.tf': 'module "n" { source = "../n" }',
    },
    { tool: 'terragrunt' },
  ],
  ['lib/two.ts', { 'live/a/index.ts': "import '../../lib/one';", 'lib/one.ts': "import './two.js';" }, { tool: 'pulumi' }],
  ['packages/net/index.ts', { 'package.json': '{}' }, { tool: 'pulumi' }],
])('adding or editing %s changes the digest, and editing another stack does not', (path, more, stack, patterns) => {
  const files = { ...main(''), 'live/b/Pulumi.yaml': '', ...more };
  const results = [{}, { [path]: '1' }, { [path]: '2' }, { [path]: '2', 'live/b/main.tf': '3' }].map((edit) =>
    JSON.stringify(watch({ ...files, ...edit }, stack, patterns)),
  );
  expect(new Set(results.slice(0, 3)).size).toBe(3);
  expect(results[3]).toBe(results[2]);
});

test('pointing a link at another watched file changes the digest', () => {
  const linked = (to: string): WatchedFiles => watch({ 'live/a/x': '1', 'live/a/y': '2', 'live/a/current': `->${to}` });
  expect(linked('x')).not.toEqual(linked('y'));
});

test('a stack that asks git for the commit depends on the commit', () => {
  expect(watch(main('data "external" "c" { program = ["git", "rev-parse", "HEAD"] }'))).toHaveProperty('readsCommit');
});

test('a mistyped pattern or an unavailable file gives no digest', () => {
  expect(watch(main(''), {}, ['../typo'])).toEqual({ reason: expect.stringContaining('`../typo` matches no file') });
  expect(watch({ 'live/a/x': '->/outside' })).toEqual({ reason: 'the content of live/a/x is unavailable' });
});
