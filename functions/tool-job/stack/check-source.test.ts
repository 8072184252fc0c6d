import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { packCheckout, submoduleGap } from '../../../shared/iac/checkout/checkout.ts';
import type { SourceTree } from '../../../shared/iac/checkout/tree.ts';
import type { Stack } from '../../../shared/iac/usage/usage.ts';
import { git, scratchFolder, writeFiles } from '../../../test/support/tools/git/repository.ts';
import { unpackSource } from '../checkout/source.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import { openJobFixture, workOn } from '../job.fixture.ts';
import { checkFetchedModules, dropWorkspaceChoice } from '../terraform/job.ts';
import { checkSource, withGapNamed } from './check-source.ts';

/** Files by path; `-> target` is a link. */
type Files = Readonly<Record<string, string>>;

const usual: Stack = { tool: 'terraform', root: { path: 'r', varFiles: [] }, variables: {}, environment: {} };
const commit = 'c0ffee'.padEnd(40, '0');
const pointer = `version https://git-lfs.github.com/spec/v1\noid sha256:${'0'.repeat(64)}\nsize 9\n`;
const at = (path: string, ...varFiles: string[]): Partial<Stack> => ({ root: { path, varFiles } });
const main = (text: string): Files => ({ 'r/main.tf': text });

/** Checks out a repository that also has a missing submodule, an LFS pointer and a link out of it. */
function checkedOut(own: Files, stack: Partial<Stack> = {}, folder = scratchFolder()): SourceTree {
  const all = {
    'r/main.tf': '',
    'assets/logo.png': pointer,
    'assets/a.json': '{}',
    'tools/python': '-> /opt/python',
    ...own,
  };
  const files = Object.entries(all).map(([path, text]) =>
    text.startsWith('-> ') ? { path, body: Buffer.alloc(0), link: text.slice(3) } : { path, body: Buffer.from(text) },
  );
  const packed = packCheckout({ files, gaps: [submoduleGap('vendor', 'that cannot be read.')], commit });
  const tree = unpackSource(packed, folder);
  for (const check of [checkSource, dropWorkspaceChoice]) check(tree, folder, { ...usual, ...stack });
  return tree;
}

describe('a stack that uses a gap is refused', () => {
  it.each<[string, string, Files, Partial<Stack>?]>([
    ['a linked .tf file', 'vendor', { 'r/shared.tf': '-> ../vendor/shared.tf' }],
    ['a chain of links', 'vendor', { 'r/x.auto.tfvars': '-> ../lib/x', lib: '-> vendor/lib' }],
    ['a dangling .tf link', 'r/gone.tf', { 'r/gone.tf': '-> ../gone.tf' }],
    ['a .tf link out of the repository', 'r/out.tf', { 'r/out.tf': '-> ../../out.tf' }],
    ['its own folder', 'vendor', {}, at('vendor/root')],
    ['a variable file', 'r/eu.tfvars', { 'r/eu.tfvars': pointer }, at('r', 'eu.tfvars')],
    [
      'a module of a module',
      'vendor',
      { ...main('module "a" { source = "../m" }'), 'm/a.tf.json': '{"module":{"b":{"source":"../vendor/b"}}}' },
    ],
    ['fileset', 'vendor', main('for_each = fileset("${path.module}/../vendor/rules", "*.json")')],
    ['a recursive fileset', 'vendor', { 'main.tf': 'for_each = fileset(path.module, "**/*.json")' }, at('.')],
    [
      'fileset of a local',
      'vendor',
      { 'main.tf': 'locals { a = "vendor" }\nfor_each = fileset(local.a, "*")' },
      at('.'),
    ],
    ['fileset of a joined path', 'vendor', main('a = fileset(join("/", [path.module, "..", "vendor"]), "*")')],
    ['fileset of a formatted path', 'vendor', main('a = fileset(format("%s/../vendor", path.module), "*")')],
    ['fileset below a variable', 'vendor', main('default = ".."\na = fileset("${var.top}/vendor", "*")')],
    ['fileset through a link', 'vendor', { ...main('a = fileset(path.module, "rules/*")'), 'r/rules': '-> ../vendor' }],
    ['try(file())', 'vendor', main('a = "x ${try(file("${path.root}/../vendor/a"), "")}"')],
    ['dirname', 'vendor', main('a = fileexists("${dirname(abspath(path.module))}/vendor/a")')],
    ['a computed name', 'assets/logo.png', main('source = "${path.module}/../assets/${each.key}.png"')],
    ['a zipped folder', 'assets/logo.png', main('source_dir = "../assets"')],
    ['its zipped folder', 'r/big.bin', { ...main('source_dir = path.module'), 'r/big.bin': pointer }],
    ['a plain file name', 'r/my code.zip', { ...main('filename = "my code.zip"'), 'r/my code.zip': pointer }],
    ['a path from a local', 'vendor', main('locals { top = "${path.module}/.." }\na = file("${local.top}/vendor/a")')],
    ['a backend file', 'vendor', {}, { backendConfig: ['../vendor/eu.hcl'] }],
    ['a variable of the policy', 'vendor', {}, { environment: { TF_VAR_rules: '../vendor' } }],
    ["a line's variable", 'vendor', {}, { variables: { rules: '../vendor/rules' } }],
    [
      'a path in a YAML file',
      'vendor',
      { ...main('a = yamldecode(file("a.yaml"))'), 'r/a.yaml': 'rules: ../vendor/rules' },
    ],
    [
      'a script',
      'tools/python',
      { ...main('provisioner "local-exec" { command = "sh build.sh" }'), 'r/build.sh': '../tools/python x' },
    ],
    [
      'a Terragrunt source',
      'vendor',
      { 'r/terragrunt.hcl': 'terraform { source = "${get_repo_root()}/vendor//net" }' },
    ],
    [
      'a Pulumi program',
      'assets/logo.png',
      { 'r/index.ts': "new FileArchive(path.join(__dirname, '..', 'assets'))" },
      { tool: 'pulumi' },
    ],
  ])('by %s', (_, gap, files, stack) => {
    expect(() => checkedOut(files, stack)).toThrow(`The stack uses ${gap}, which is `);
  });

  it.each([
    { do: 'plan' },
    { do: 'plan', lock: false },
    { do: 'plan-and-apply' },
    { do: 'plan-and-apply', destroys: true },
  ] as const)('before the tool starts: %o', async (asked) => {
    const fixture = openJobFixture();
    const source = await fixture.source({ 'stack/main.tf': 'filename = "code.zip"', 'stack/code.zip': pointer });
    const outcome = await fixture.job(workOn(source, asked), undefined, { path: fixture.folder });
    expect(outcome).toMatchObject({
      cause: 'source-unusable',
      message: expect.stringContaining('stack/code.zip, which is a Git LFS pointer'),
    });
  });

  it('by a module that init downloaded', () => {
    const folder = scratchFolder();
    const tree = checkedOut({}, {}, folder);
    writeFiles(folder, { 'r/.terraform/modules/a/main.tf': 'for_each = fileset("${path.root}/../vendor", "*")' });
    expect(() => checkFetchedModules(tree, join(folder, 'r'), usual)).toThrow('The stack uses vendor');
  });

  it('at read time, if the path is computed', () => {
    const folder = scratchFolder();
    const tree = checkedOut({}, {}, folder);
    for (const path of ['vendor/a', 'assets/logo.png', 'tools/python'])
      expect(() => readFileSync(join(folder, path))).toThrow('ELOOP');
    const failed = new ToolFailed({ cause: 'plan-failed', message: 'terraform plan failed.' });
    const named = withGapNamed(failed, tree, 'open ../vendor/CANARY: too many levels of symbolic links');
    expect(named).toHaveProperty(
      'message',
      'terraform plan failed. The stack uses vendor, which is a git submodule that cannot be read.',
    );
    expect(withGapNamed(failed, tree, 'vendor: invalid')).toBe(failed);
  });
});

describe('a gap does not block a stack', () => {
  it.each<[string, Files, Partial<Stack>?]>([
    ['beside it', { 'other/main.tf': 'module "a" { source = "../vendor" }' }],
    [
      'that never reads it from its own folder',
      { 'r/diagram.png': pointer, 'r/README.md': '-> ../vendor/README.md', 'r/.#main.tf': '-> editor' },
    ],
    [
      'that mentions it in comments',
      main('# ../vendor\n/* ../vendor\n*/\na = 1 // ../assets\ndescription = "See ../vendor"'),
    ],
    [
      'that reads its neighbours',
      main('a = fileset("${path.module}/../assets", "*.json")\nb = file("../assets/a.json")'),
    ],
    [
      'with a local for the top folder',
      main('locals {\n top = abspath("${path.module}/..")\n}\na = file("${local.top}/assets/a.json")'),
    ],
    ['whose module is the top folder', { ...main('module "a" { source = "../" }'), 'main.tf': '' }],
    [
      'at the top',
      {
        'main.tf':
          'resource "a" "assets" {\nname = "vendor"\nresources = ["*", "${a.arn}/*"]\nb = split(".", basename(path.cwd))\nc = file("${path.module}/x")\n}',
      },
      at('.'),
    ],
    [
      'of Terragrunt',
      {
        'r/terragrunt.hcl': 'include { path = find_in_parent_folders("root.hcl") }',
        'root.hcl': 'key = "${path_relative_to_include()}/state"',
      },
    ],
    [
      'of Pulumi at the top',
      { 'index.ts': "import * as aws from '@pulumi/aws';\nimport { a } from './lib';" },
      { ...at('.'), tool: 'pulumi' },
    ],
    ['of Pulumi with a script that it never runs', { 'r/scripts/release.js': 'exec("git log")' }, { tool: 'pulumi' }],
    ['whose name is too long to write', { [`docs/${'n'.repeat(300)}/a`]: '' }],
  ])('%s', (_, files, stack) => {
    expect([...checkedOut(files, stack).gaps.keys()]).toEqual(
      expect.arrayContaining(['vendor', 'assets/logo.png', 'tools/python']),
    );
  });
});

it('a committed workspace selection never overrides the line', () => {
  const [files, folder] = [{ 'r/.terraform/environment': 'staging' }, scratchFolder()];
  expect(() => checkedOut(files)).toThrow('r/.terraform/environment is committed');
  checkedOut(files, { destroys: true }, folder);
  expect(() => readFileSync(join(folder, 'r/.terraform/environment'))).toThrow('ENOENT');
});

describe('a stack that runs git', () => {
  it('gets the commit and the top folder', () => {
    const folder = scratchFolder();
    checkedOut(main('data "external" "a" { program = ["git", "rev-parse", "--short", "HEAD"] }'), {}, folder);
    expect(git(join(folder, 'r'), 'rev-parse', '--show-toplevel', '--short', 'HEAD')).toBe(
      `${folder}\n${commit.slice(0, 7)}`,
    );
  });

  it.each<Files>([
    main('data "external" "a" { program = [\n"git",\n"log"] }'),
    main('a = try(file("${path.module}/../.git/HEAD"), "")'),
    {
      ...main('data "external" "a" { program = ["sh", "${path.module}/tag.sh"] }'),
      'r/tag.sh': 'echo "$(git describe || true)"',
    },
  ])('is refused if it needs history: %o', (files) => {
    expect(() => checkedOut(files)).toThrow('a job has no git history');
  });

  it('is not refused for commands that run on another machine', () => {
    expect(() =>
      checkedOut({ ...main('user_data = "git log ${file("boot.sh")}"'), 'r/boot.sh': 'git describe' }),
    ).not.toThrow();
  });
});
