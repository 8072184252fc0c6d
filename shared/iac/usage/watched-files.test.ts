import { expect, test } from 'vitest';
import type { WatchedFiles } from '../../model/run/lines/stack-job.ts';
import { sourceTree } from '../checkout/tree.ts';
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
  ['modules/w/main.tf', main(String.raw`module "w" { source = "..\\..\\modules\\w" }`)],
  [
    'modules/n/main.tf',
    { ...usesModule, 'modules/m/x.tf.json': JSON.stringify({ module: { n: { source: '..\\n' } } }) },
  ],
  ['config/w.json', main(String.raw`locals { c = file("..\\..\\config\\w.json") }`)],
  [
    'modules/db/main.tf',
    { 'live/a/terragrunt.hcl': 'terraform { source = "../../modules//db?ref=v1" }' },
    { tool: 'terragrunt' },
  ],
  ['config/prod.yaml', main('locals { c = yamldecode(file("${path.module}/../../config/${var.env}.yaml")) }')],
  ['policies/p.json', main('locals { p = fileset("${path.module}/../../policies", "*.json") }')],
  ['src/lib/f.js', main('data "archive_file" "z" { source_dir = "${path.root}/../../src" }')],
  ['common.tf', { 'live/a/common.tf': '->../../common.tf' }],
  ['live/prod.tfvars', {}, { root: { path: 'live/a', varFiles: ['../prod.tfvars'] } }],
  ['live/s3.tfbackend', {}, { backendConfig: ['../s3.tfbackend'] }],
  ['data.csv', {}, { variables: { input: '../../data.csv' } }],
  ['extra/x/y.sql', { 'extra/z.sql': '' }, {}, ['../../extra/**/*.sql']],
  ['extra/x/y.sql', { 'extra/z.sql': '' }, {}, ['../../extra/**.sql']],
  [
    'root.hcl',
    { 'live/a/terragrunt.hcl': 'include { path = find_in_parent_folders("root.hcl") }' },
    { tool: 'terragrunt' },
  ],
  [
    'modules/m/main.tf',
    { 'live/a/terragrunt.hcl': 'terraform { source = "${get_repo_root()}/modules//m" }' },
    { tool: 'terragrunt' },
  ],
  [
    'modules/n/main.tf',
    {
      'live/a/terragrunt.hcl': 'terraform { source = "${dirname(find_in_parent_folders("root.hcl"))}/modules//m" }',
      'modules/m/main.tf': 'module "n" { source = "../n" }',
    },
    { tool: 'terragrunt' },
  ],
  [
    'lib/two.ts',
    { 'live/a/index.ts': "import '../../lib/one';", 'lib/one.ts': "import './two.js';" },
    { tool: 'pulumi' },
  ],
  ['packages/net/index.ts', { 'package.json': '{}' }, { tool: 'pulumi' }],
])('adding or editing %s changes the digest, and editing another stack does not', (path, more, stack, patterns) => {
  const files = { ...main(''), 'live/b/Pulumi.yaml': '', ...more };
  const results = [{}, { [path]: '# 1' }, { [path]: '# 2' }, { [path]: '# 2', 'live/b/main.tf': '3' }].map((edit) =>
    JSON.stringify(watch({ ...files, ...edit }, stack, patterns)),
  );
  expect(new Set(results.slice(0, 3)).size).toBe(3);
  expect(results[3]).toBe(results[2]);
});

const reads = (path: string, more = ''): Files => main(`${more}\noutput "o" { value = file(${path}) }`);
const nestedModule = {
  'modules/m/main.tf': 'module "n" { source = "../n" }',
  'modules/n/main.tf': 'locals { x = file("${path.module}/../../data/eu/x.json") }',
};

test.each<[string, Files]>([
  [
    'a template',
    { ...main('locals { t = templatefile("t.tftpl", {}) }'), 'live/a/t.tftpl': '# ${file("../../data/eu/x.json")}' },
  ],
  [
    'nested templates with computed names',
    {
      'live/a/t': '${templatefile("../../t/${name}", {})}',
      't/u': '%{ for x in jsondecode(file(\n"../../data/eu/x.json"\n)) }',
    },
  ],
  ['a heredoc line that looks like a comment', main('locals {\n t = <<E\n# ${filemd5("../../data/eu/x.json")}\nE\n}')],
  ['a variable that contains a slash', reads('"../../data/${var.name}.json"')],
  ['fileset alternatives', main('locals { f = fileset("../../data", "{eu/x,us/y}.json") }')],
  ['join', reads('join("/", [\n path.module, "..", "..",\n "data", var.region, "x.json",\n])')],
  ['format', reads('format("%s/%s/%s/data/eu/x.json", path.module, "..", "..")')],
  ['nested dirname', reads('"${dirname(dirname(abspath(path.module)))}/${var.file}"')],
  ['dirname of a local', reads('"${dirname(local.live)}/${var.file}"', 'locals { live = dirname(path.cwd) }')],
  [
    'a chain of locals',
    reads('"${local.c}/${var.file}"', 'locals {\n c = "${local.b}/../data"\n b = "${local.a}/.."\n a = path.module\n}'),
  ],
  [
    'an argument named like a local',
    reads('"${local.dir}/y"', 'module "m" {\n dir = "../../data"\n}\nlocals {\n dir = "./files"\n}'),
  ],
  ['a computed start', reads('"${data.external.git.result.top}/data/eu/x.json"')],
  ['a computed start in a local', reads('local.x', 'locals { x = "${var.base}/../data/eu/x.json" }')],
  [
    'an argument that is relative to the module',
    {
      ...main('module "m" {\n source = "../../m"\n f = "../data/eu/x.json"\n}'),
      'm/main.tf': 'locals { x = file("${path.module}/${var.f}") }',
    },
  ],
  ['a fallback in a local', reads('"${local.a}/x.json"', 'locals {\n a = try(var.a, "../../data/eu")\n}')],
  ['a condition', reads('"${path.module}/${var.a ? "../.." : "."}/${var.b ? "data" : "other"}/${var.c}"')],
  ['a directive', reads('"../../%{ if var.a }data%{ else }other%{ endif }/${var.c}"')],
  ['numbered verbs', reads('format("%[2]s/%[1]s/%[3]s", "data", "../..", var.c)')],
  ['format with a local', reads('format(local.f, var.c)', 'locals { f = "${path.module}/../../data/%s" }')],
  ['a replaced placeholder', reads('replace("../../data/REGION/x.json", "REGION", var.region)')],
  ['a trimmed suffix', reads('"${trimsuffix("../../data/eu/x.tpl", ".tpl")}.json"')],
  ['a suffix of its own folder', reads('"${trimsuffix(abspath(path.module), "/live/a")}/data/eu/x.json"')],
  [
    'such a suffix in a local',
    reads('"${local.top}/data/${var.c}"', 'locals { top = trimsuffix(path.cwd, "/live/a") }'),
  ],
  ['a suffix without a slash', reads('"${trimsuffix(path.cwd, "live/a")}data/eu/x.json"')],
  ['a suffix inside a name', reads('"${trimsuffix(path.cwd, "ive/a")}ib/../data/eu/x.json"')],
  ['a suffix of the folder above', reads('"${trimsuffix(dirname(path.cwd), "/live")}/data/${var.c}"')],
  ['a suffix that ends in a subfolder', reads('"${trimsuffix("${path.cwd}/sub", "/live/a/sub")}/data/${var.c}"')],
  ['a suffix with a computed name', reads('"${trimsuffix("${path.cwd}/${var.s}", "/live/a/sub")}/data/eu/x.json"')],
  ['a replaced part of its own folder', reads('replace("${path.cwd}/eu/x.json", "/live/a", "/data")')],
  ['a computed suffix', reads('"${trimsuffix("../../data/eu/x.tpl", var.end)}.json"')],
  ['a trimmed prefix', reads('trimprefix("old:../../data/eu/x.json", "old:")')],
  ['another case', reads('lower("../../data/EU/X.json")')],
  ['a part of a text', reads('"${substr("../../data/eu/x.tpl", 0, 15)}.json"')],
  ['a match', reads('"${regex("^(?:.*/)x", "../../data/eu/x.tpl")}.json"')],
  ['a sensitive folder', reads('"${sensitive("../../data")}/${var.c}"')],
  ['the folder of a file', reads('"${dirname("../../data/index.json")}/${var.c}"')],
  ['a file URL', main('repository = "file://${path.module}/../../data"')],
  ['an escape', reads('"\\u002e./../data/eu/x.json"')],
  ['a string that contains a comment sign', main('a = "${f(" #")}${file("../../data/eu/x.json")}"')],
  [
    'code between two heredocs that look like a comment',
    main('a = <<E\n/*\nE\nb = file("../../data/eu/x.json")\nc = <<E\n*/\nE\n'),
  ],
  [
    'an included file that cannot be parsed',
    { ...main('a = file("job.hcl")'), 'live/a/job.hcl': '[[ if ]] a = "../../data/eu/x.json"' },
  ],
  [
    'JSON syntax',
    { 'live/a/x.tf.json': JSON.stringify({ locals: { x: '${file("${path.module}/../../data/eu/x.json")}' } }) },
  ],
  [
    'a module source in a variable',
    { ...main('variable "m" { default = "../../modules/m" }\nmodule "m" { source = var.m }'), ...nestedModule },
  ],
  [
    'a Terragrunt include in another folder',
    {
      'live/a/terragrunt.hcl': 'include { path = "${get_repo_root()}/common/app.hcl" }',
      'common/app.hcl': 'terraform { source = "${get_repo_root()}/modules//m" }',
      ...nestedModule,
    },
  ],
  [
    'a script that another script runs',
    {
      ...main('provisioner "local-exec" { command = "sh a.sh" }'),
      'live/a/a.sh': '. ../../bin/b.sh',
      'bin/b.sh': 'cat ../../data/eu/x.json',
    },
  ],
])('watches a file that is read through %s', (_, files) => {
  const results = [{}, { 'data/eu/x.json': '1' }, { 'data/eu/x.json': '2' }].map((edit) =>
    JSON.stringify(watch({ ...files, ...edit })),
  );
  expect(new Set(results).size).toBe(3);
});

test.each([
  '"${var.folder}/${var.name}.json"',
  '"${path.module}/${var.name}.json"',
  '"${path.module}/missing.json"',
  '"${dirname(dirname(path.cwd))}/data/x.json"',
  'join("/", [path.module, "..", "..", "data", var.name])',
])('%s does not watch the files of other stacks', (path) => {
  expect(watch({ ...reads(path), 'live/b/missing.json': '1' })).toEqual(watch(reads(path)));
});

test('neither a state key beside an unrelated gap nor a huge unclosed interpolation turns skipping off', () => {
  const files = {
    'live/a/terragrunt.hcl': 'key = "${local.name}/terraform.tfstate"',
    vendor: '->/outside',
    'live/a/blob': '${'.padEnd(2e7, 'a'),
  };
  expect(watch(files, { tool: 'terragrunt' })).toHaveProperty('digest');
});

test.each<[string, Files]>([
  ['live/a/main.tf cannot be parsed at line 2', main('a = 1\nb = file("../')],
  ['modules/m/a.tf.json cannot be parsed', { ...usesModule, 'modules/m/a.tf.json': '{' }],
  [
    'the locals in live/a are nested too deeply',
    main(`locals {\n${Array.from({ length: 5000 }, (_, at) => `a${at} = "\${local.a${at + 1}}"`).join('\n')}\n}`),
  ],
])('there is no digest if %s', (reason, files) => {
  expect(watch(files)).toEqual({ reason });
});

test('locals that double each other, refer to themselves or branch many times do not stop the search', () => {
  const doubling = Array.from({ length: 60 }, (_, at) => `a${at + 1} = "\${local.a${at}}\${local.a${at}}"`);
  const branching = '${var.a ? "../../data" : "b"}'.repeat(60);
  const files = main(`locals {\n a0 = "./a"\n${doubling.join('\n')}\n b = local.b\n c = "${branching}"\n}`);
  expect(watchedOf({ ...files, 'data/x': '', 'other/x': '' }, {})).toEqual(['live/a/main.tf', 'data/x']);
});

test('a link that only a wildcard matches is watched', () => {
  const linked = (to: string): WatchedFiles =>
    watch({ ...reads('"../../env/${var.e}.json"'), 'env/a.json': '1', 'env/b.json': '2', 'env/prod.json': `->${to}` });
  expect(linked('a.json')).not.toEqual(linked('b.json'));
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

const at = (path: string): Partial<Stack> => ({ root: { path, varFiles: [] } });

/** The paths whose edit changes the digest. */
function watchedOf(files: Files, stack: Partial<Stack>, patterns: string[] = []): string[] {
  const before = watch(files, stack, patterns);
  expect(before).toHaveProperty('digest');
  const edited = (path: string) => watch({ ...files, [path]: `${files[path]}\n` }, stack, patterns);
  return Object.keys(files).filter((path) => JSON.stringify(edited(path)) !== JSON.stringify(before));
}

test('a generated unit watches its stack file, and the local sources at every depth', () => {
  const watched = {
    'root.hcl': '',
    'live/prod/terragrunt.stack.hcl': 'stack "shop" {\n source = "../../stacks/shop"\n path = "shop"\n}',
    'stacks/shop/terragrunt.stack.hcl': 'unit "db" {\n source = "${get_repo_root()}/units/db"\n path = "db"\n}',
    'units/db/terragrunt.hcl': 'terraform { source = "../../../../../../modules//db" }',
    'units/db/seed.sql': '',
    'modules/db/main.tf': '',
  };
  const others = { 'live/dev/terragrunt.stack.hcl': '', 'units/other/terragrunt.hcl': '', 'README.md': '' };
  const unit = at('live/prod/.terragrunt-stack/shop/.terragrunt-stack/db');
  expect(watchedOf({ ...watched, ...others }, { tool: 'terragrunt', ...unit })).toEqual(Object.keys(watched));
});

test('a line with setup watches the whole commit, or what it lists, names and runs in', () => {
  const watched = { 'app/main.ts': '', 'lib/a.ts': '', 'tools/synth.sh': '', 'package-lock.json': '' };
  const files = { ...watched, 'README.md': '' };
  const stack = { ...at('app/cdktf.out/stacks/web'), setup: { text: 'sh ../tools/synth.sh', environment: {} } };
  expect(watchedOf(files, stack)).toEqual(Object.keys(files));
  expect(watchedOf(files, stack, ['../../../../lib'])).toEqual(Object.keys(watched));
});
