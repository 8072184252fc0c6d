import { describe, expect, it } from 'vitest';
import { backend, init } from '../init.fixture.ts';

const reads = (config: string, more = ''): string =>
  `data "terraform_remote_state" "up" {\n  backend = "s3"\n  config = ${config}\n  ${more}\n}\n`;
const state = (key: string): string => `{ bucket = "b", key = "${key}" }`;

describe('init orders Terraform roots by remote states', () => {
  it.each([
    ['a literal', { 'main.tf': reads(state('net')) }],
    ['locals', { 'main.tf': `locals {\n  a = "n"\n  b = "\${local.a}et" # }\n}\n${reads(state('${local.b}'))}` }],
    [
      'a default that is merged with a role',
      {
        'main.tf': reads('merge(\n  var.states["all"].net,\n  { "role_arn" = var.role },\n)'),
        'variables.tf': `variable "states" {\n  default = {\n    all = { net = ${state('net')} }\n  }\n}`,
      },
    ],
    [
      'a variable file, which overrides the default',
      { 'main.tf': `variable "k" { default = "other" }\n${reads(state('${var.k}'))}`, 'a.auto.tfvars': 'k = "net"' },
    ],
    ['a key in a bucket that is passed in', { 'main.tf': reads('{ bucket = var.bucket, key = "net" }') }],
    [
      'JSON',
      {
        'a.tf.json': '{"data":{"terraform_remote_state":{"up":{"backend":"s3","config":{"bucket":"b","key":"net"}}}}}',
      },
    ],
  ])('named by %s', async (_, files) => {
    const own = Object.fromEntries(Object.entries(files).map(([name, text]) => [`app/${name}`, text]));
    const others = { 'net/main.tf': backend('net'), 'other/main.tf': backend('other') };
    const { each, warnings } = await init({ ...own, ...others, 'app/backend.tf': backend('app') });
    expect([each('depends_on'), warnings]).toEqual([{ app: ['net'] }, []]);
  });

  const lookup = `variable "key" { default = "other" }\n${reads(state('${var.key}'))}`;
  const calls = (source: string, more = ''): string => `module "m" {\n  source = "${source}"\n  ${more}\n}\n`;

  it.each([
    ['a literal', { 'app/main.tf': calls('../modules/a'), 'modules/a/main.tf': reads(state('net')) }],
    ['an argument', { 'app/main.tf': calls('./a', 'key = "net"'), 'app/a/main.tf': lookup }],
    [
      'an argument that another module passes on',
      {
        'app/main.tf': `locals { n = "ne" }\n${calls('../modules/a', 'start = local.n')}`,
        'modules/a/main.tf': calls('../b', 'key = "${var.start}t"'),
        'modules/b/main.tf': lookup,
      },
    ],
    [
      'a source that is built from a local',
      {
        'app/main.tf': `locals { m = "../modules" }\n${calls('${local.m}/a', 'key = "net"')}`,
        'modules/a/main.tf': lookup,
      },
    ],
    [
      'an override of the call',
      { 'app/main.tf': calls('./a'), 'app/a_override.tf': 'module "m" { key = "net" }', 'app/a/main.tf': lookup },
    ],
    [
      'a literal, in modules that call each other',
      { 'app/main.tf': calls('../modules/a'), 'modules/a/main.tf': calls('../a') + calls('./') + reads(state('net')) },
    ],
  ])('named in a local module by %s', async (_, files) => {
    const others = { 'net/main.tf': backend('net'), 'other/main.tf': backend('other') };
    const { each, warnings } = await init({ ...files, ...others, 'app/backend.tf': backend('app') });
    expect([each('depends_on'), warnings]).toEqual([{ app: ['net'] }, []]);
  });

  it('and plans a root in every release if it passes a computed key to such a module', async () => {
    const { each, plan } = await init({
      'app/main.tf': backend('app') + calls('../modules/a', 'key = each.key'),
      'other/main.tf': backend('other'),
      'modules/a/main.tf': lookup,
    });
    expect([each('depends_on'), each('when_changed')]).toEqual([{}, { other: true }]);
    expect(plan).toContain('module.m.terraform_remote_state.up');
  });

  it.each([
    ['is known to be 0', 'var.read ? 1 : 0', { app: true, net: true }],
    ['may be 0', 'var.read == true ? 1 : 0', { app: true }],
  ])('but not against the real order by a block whose count %s', async (_, count, skipped) => {
    const { each } = await init({
      'app/main.tf': backend('app') + reads(state('net')),
      'net/main.tf': backend('net') + calls('../modules/a', 'read = false'),
      'modules/a/main.tf': reads(state('app'), `count = ${count}`),
    });
    expect([each('depends_on'), each('when_changed')]).toEqual([{ app: ['net'] }, skipped]);
  });

  it('and plans a stack in every release if its computed source could be a module that reads a state', async () => {
    const unit = (name: string): string =>
      `terraform { source = "\${get_parent_terragrunt_dir("root")}/modules//${name}" }`;
    const { each, plan } = await init({
      'net/main.tf': backend('net'),
      'app/main.tf': backend('app') + calls('${var.base}/look'),
      'reader/terragrunt.hcl': unit('look'),
      'plain/terragrunt.hcl': unit('queue'),
      'modules/look/main.tf': reads(state('net')),
      'modules/queue/main.tf': '',
    });
    expect(each('when_changed')).toEqual({ net: true, plain: true });
    expect(plan).toContain('a module whose source is computed');
  });

  it.each(['gcs', 'local', 'pg'])(
    'and takes no default for a %s state whose whole config is computed',
    async (type) => {
      const data = `data "terraform_remote_state" "up" {\n  backend = "${type}"\n  config = merge(var.common, { a = 1 })\n}`;
      const { each } = await init({ 'app/main.tf': backend('app') + data, 'net/main.tf': backend('net') });
      expect(each('when_changed')).toEqual({ net: true });
    },
  );

  it('also for a Terragrunt unit that reads one in its own code, its source or generated code', async () => {
    const { each } = await init({
      'net/main.tf': backend('net'),
      'own/terragrunt.hcl': '',
      'own/main.tf': reads(state('net')),
      'sourced/terragrunt.hcl': 'terraform { source = "${get_repo_root()}/modules//a" }',
      'modules/a/main.tf': reads(state('net')),
      'written/terragrunt.hcl': `generate "up" {\n  contents = <<END\n${reads(state('net'))}END\n}`,
      'given/terragrunt.hcl': 'terraform { source = "../modules/b" }\ninputs = { key = "net" }',
      'modules/b/main.tf': lookup,
    });
    expect(each('depends_on')).toEqual({ own: ['net'], sourced: ['net'], written: ['net'] });
    expect(Object.keys(each('when_changed'))).toEqual(['net', 'own', 'sourced', 'written']);
  });

  it('but not by comments, heredocs or the states of other repositories', async () => {
    const dead = reads(state('net'));
    const { each, warnings } = await init({
      'net/main.tf': backend('net'),
      'app/main.tf': `${backend('app')}/*\n${dead}*/\nlocals {\n  a = <<END\n${dead}END\n}\n${reads(state('theirs'))}`,
      'app/more.tf': reads('{ bucket = "theirs", key = "net" }'),
    });
    expect([each('depends_on'), each('when_changed'), warnings]).toEqual([{}, { app: true, net: true }, []]);
  });

  it('and plans a root in every release if it reads one that `depends_on` lacks', async () => {
    const { each, plan } = await init({
      'dns/main.tf': backend('dns'),
      'dev/main.tf': backend('dev') + reads(state('dns')),
      'loop/main.tf': `${backend('loop')}locals { a = local.a }\n${reads(state('${local.a}'))}`,
      'maybe/main.tf': backend('maybe') + reads('var.on ? local.a : local.b'),
    });
    expect([each('depends_on'), each('when_changed')]).toEqual([{}, { dns: true }]);
    expect(plan).toContain('# It depends on stacks in another environment: dns.');
  });
});

describe('init orders Atlantis projects', () => {
  it('by the state that their workspace and backend settings select', async () => {
    const { each, warnings } = await init({
      'atlantis.yaml': `projects:
  - { dir: net, workspace: eu, workflow: net }
  - { dir: net, workspace: us, workflow: net }
  - { dir: app, workspace: eu }
  - { dir: app, workspace: us }
  - { dir: cdn }
workflows:
  net: { plan: { steps: [{ init: { extra_args: [-backend-config=../s3.hcl, -backend-config=key=net] } }] } }`,
      's3.hcl': 'bucket = "b"',
      'net/main.tf': 'terraform {\n  backend "s3" {}\n}',
      'app/main.tf': backend('app') + reads(state('net'), 'workspace = terraform.workspace'),
      'cdn/main.tf': backend('cdn') + reads(state('env:/us/app')),
    });
    expect(each('depends_on')).toEqual({ 'app-eu': ['net-eu'], 'app-us': ['net-us'], cdn: ['app-us'] });
    expect(warnings).toEqual([]);
  });

  it('by their groups within each environment, and names a promotion that it cannot keep', async () => {
    const groups = { 'dev/net': 1, 'prod/net': 2, 'dev/app': 3, 'prod/app': 4 };
    const { each, warnings } = await init({
      'atlantis.yaml': JSON.stringify({
        projects: Object.entries(groups).map(([dir, group]) => ({ dir, execution_order_group: group })),
      }),
      ...Object.fromEntries(Object.keys(groups).map((dir) => [`${dir}/main.tf`, backend(dir)])),
    });
    expect(each('depends_on')).toEqual({ 'dev-app': ['dev-net'], 'prod-app': ['prod-net'] });
    expect(warnings).toEqual([expect.stringMatching(/^Line prod-net: .* another environment: dev-net\./)]);
  });

  it('and breaks a cycle at the link that they do not declare', async () => {
    const { each, text } = await init({
      'atlantis.yaml': 'projects: [{ name: a, dir: a, depends_on: [b, a] }, { name: b, dir: b }]',
      'a/main.tf': backend('a'),
      'b/main.tf': backend('b') + reads(state('a')),
    });
    expect(each('depends_on')).toEqual({ a: ['b'] });
    expect(text).toContain('Line b: It is in a cycle: b → a → b.');
  });
});

describe('init orders Terragrunt units', () => {
  it('by their own and their included dependencies, and skips the modules that they run', async () => {
    const { each, warnings } = await init({
      'root.hcl': 'locals { network = "vpc" }',
      'common/app.hcl': `locals { top = read_terragrunt_config(find_in_parent_folders("root.hcl")) }
dependency "net" { config_path = "../\${local.top.locals.network}" }
dependency "cache" { config_path = "../cache" }`,
      'eu/app/terragrunt.hcl': `include "app" {
  path = "\${dirname(find_in_parent_folders("root.hcl"))}/common/app.hcl"
}
terraform { source = "\${get_env("PIN") ? "git::x//aws/service?ref=1" : "../../aws//service"}" }
dependency "net" { mock_outputs = {} }
dependency "cache" { enabled = false }
dependencies {
  paths = [
    "\${get_repo_root()}/eu/db/",
    # "../cache",
  ]
}`,
      'aws/service/main.tf': 'resource "a" "b" {}',
      ...Object.fromEntries(['vpc', 'db', 'cache'].map((name) => [`eu/${name}/terragrunt.hcl`, ''])),
    });
    expect([each('depends_on'), warnings]).toEqual([{ 'eu-app': ['eu-db', 'eu-vpc'] }, []]);
  });

  it('that stack files generate, without lines for the templates', async () => {
    const { lines, warnings } = await init({
      'catalog/db/terragrunt.hcl': '',
      'catalog/api/terragrunt.hcl': 'dependency "db" { config_path = values.db }',
      'catalog/unused/terragrunt.hcl': 'inputs = { name = values.name }',
      'catalog/shop/terragrunt.stack.hcl':
        'unit "api" {\n  source = "../api"\n  path = "api"\n  values = { db = values.db }\n}',
      'prod/.terragrunt-stack/stale/terragrunt.hcl': '',
      'prod/terragrunt.stack.hcl': `unit "db" {
  source = "\${get_repo_root()}/catalog/db"
  path = "db"
  no_dot_terragrunt_stack = true
}
unit "cdn" {
  source = "git::https://example.com/catalog//cdn"
  path = "cdn"
  values = { origin = "../../db", assets = "../assets", token = "CANARY" }
}
stack "shop" {
  source = "../catalog/shop"
  path = "shop"
  values = { db = "../../../../db" }
}
stack "far" {
  source = "git::https://example.com/catalog//far"
  path = "far"
}`,
    });
    const unit = { tool: 'terragrunt', depends_on: ['prod-db'] };
    expect(lines).toEqual({
      'prod-db': { path: 'prod/db', tool: 'terragrunt' },
      'prod-cdn': { ...unit, path: 'prod/.terragrunt-stack/cdn' },
      'prod-shop-api': { ...unit, path: 'prod/.terragrunt-stack/shop/.terragrunt-stack/api' },
    });
    expect(warnings).toEqual([
      expect.stringContaining('stack "far"'),
      expect.stringMatching(/^Line prod-cdn: .* remote/),
    ]);
  });
});

describe('init orders Pulumi stacks by references', () => {
  const projects = Object.fromEntries(
    ['net', 'app'].flatMap((name) => [
      [`${name}/Pulumi.yaml`, `name: shop-${name}\n`],
      ...['dev', 'prod'].map((stack) => [`${name}/Pulumi.${stack}.yaml`, '']),
    ]),
  );

  it.each([
    ['in TypeScript', { 'app/src/index.ts': 'new pulumi.StackReference(`${org}/shop-net/${pulumi.getStack()}`);' }],
    [
      'in Go',
      {
        'app/main.go': 'name := fmt.Sprintf("acme/shop-net/%s", ctx.Stack())\npulumi.NewStackReference(ctx, name, nil)',
      },
    ],
    [
      'in YAML',
      { 'app/Main.yaml': 'type: pulumi:pulumi:StackReference\nproperties:\n  name: acme/shop-net/${pulumi.stack}' },
    ],
    [
      'through a helper',
      {
        'lib/names.py': 'NETWORK = "shop-net"',
        'app/__main__.py': 'get_stack_reference(\n  names.NETWORK, f"{stack}"\n)',
      },
    ],
    [
      'in their settings',
      {
        'app/index.ts': 'new StackReference(config.require("net"))',
        'app/Pulumi.dev.yaml': 'config:\n  app:net: acme/shop-net/dev',
        'app/Pulumi.prod.yaml': 'config:\n  app:net: "acme/shop-net/prod"',
      },
    ],
  ])('%s', async (_, files) => {
    const { each, warnings } = await init({ ...projects, ...files });
    expect([each('depends_on'), warnings]).toEqual([{ 'app-dev': ['net-dev'], 'app-prod': ['net-prod'] }, []]);
  });

  it('to a fixed stack, but not in comments or to other repositories', async () => {
    const { each, warnings } = await init({
      ...projects,
      'app/index.ts': 'new StackReference("acme/shop-net/prod")',
      'net/index.ts': '// new StackReference("acme/shop-app/prod")\nnew StackReference("acme/billing/prod")',
    });
    expect(each('depends_on')).toEqual({ 'app-prod': ['net-prod'] });
    expect(warnings).toEqual([expect.stringMatching(/^Line app-dev: .* another environment: net-prod\./)]);
  });
});
