import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { scratchFolder } from '../../../test/support/tools/git/repository.ts';
import { init } from './init.fixture.ts';

const root = 'terraform {\n  backend "s3" { key = "k" }\n}\n';

describe('init discovers', () => {
  it('roots, units and Pulumi stacks, in production by default, and no modules or caches', async () => {
    const { lines, plan, text } = await init({
      '.gitignore': 'scratch/\n',
      'infra/net/main.tf': `${root}module "a" { source = "../../lib/" }`,
      'infra/net/more.tf': String.raw`module "b" { source = "..\\..\\parts" }`,
      'infra/net/env/eu.tfvars': 'token = "CANARY"',
      'infra-net/main.tf.json': '{"terraform":{"backend":{"gcs":{}}}}',
      '01 dns/main.tofu': '# backend "s3" {}',
      'live/terragrunt.hcl': 'remote_state {}',
      'live/a/terragrunt.hcl': 'include "root" {}\ndependency "b" { config_path = "../b" }',
      'live/b/terragrunt.hcl': 'include "root" {}',
      ...Object.fromEntries(
        [
          'lib/main.tf',
          'parts/main.tf',
          'modules/x/main.tf',
          'examples/x/main.tf',
          'app/Pulumi.yaml',
          'app/Pulumi.prod.yaml',
          'sub/.git',
        ].map((path) => [path, '']),
      ),
      ...Object.fromEntries(
        ['infra/net/.terraform/modules/x', 'node_modules/x', 'scratch', 'sub'].map((folder) => [
          `${folder}/main.tf`,
          root,
        ]),
      ),
    });
    expect(lines).toEqual({
      'root-01-dns': { path: '01 dns', tool: 'tofu' },
      'app-prod': { path: 'app', stack: 'prod' },
      'infra-net': { path: 'infra/net' },
      'infra-net-2': { path: 'infra-net' },
      'live-a': { path: 'live/a', tool: 'terragrunt', depends_on: ['live-b'] },
      'live-b': { path: 'live/b', tool: 'terragrunt' },
    });
    expect(plan.match(/environments: \[production\]/g)).toHaveLength(6);
    for (const part of ['root-01-dns: It declares no backend', 'env/eu.tfvars', 'Created lockkeeper.yaml'])
      expect(text).toContain(part);
    expect(text + plan).not.toMatch(/CANARY|Neon|--sim/);
  });

  it('stacks beside providers, with paths from the top of the repository', async () => {
    const { lines } = await init(
      { '.git/HEAD': '', '.opentofu-version': '1.9.0', 'env/vercel.json': '{}', 'env/main.tf': root },
      scratchFolder(),
      'env',
    );
    expect(lines).toEqual({ env: { sensitive: true }, 'env-2': { path: 'env', tool: 'tofu' } });
  });

  it('stacks that an existing plan lacks, and leaves the plan alone', async () => {
    const before = 'version: 1\nchanges: [{ id: a, adapter: terraform, op: root, path: a }]\n';
    const { plan, text } = await init({ 'release.plan.yaml': before, 'a/main.tf': root, 'b/main.tf': root });
    expect([plan, text]).toEqual([before, expect.stringMatching(/INIT_INCOMPLETE .* no line for the stacks in b\./)]);
  });
});

describe('init converts atlantis.yaml', () => {
  const atlantis = `version: 3
automerge: true
projects:
  - &net { name: Net EU, dir: ./net/, workspace: eu, terraform_version: v1.9.8, workflow: regional, apply_requirements: [approved] }
  - { <<: *net, name: net-us, workspace: 010, terraform_distribution: opentofu, depends_on: [Net EU, gone] }
  - { dir: "apps/*", execution_order_group: 1, terraform_version: 0.12.0, workflow: remote, autoplan: { enabled: false } }
  - { name: twin, dir: apps/web }
  - { dir: ../outside }
workflows:
  regional:
    plan:
      steps:
        - env: { name: API_TOKEN, value: CANARY }
        - run: ./login CANARY
        - run: { command: "terraform init | tee CANARY" }
        - init: { extra_args: [-backend-config=base.hcl, -backend-config, "key=$WORKSPACE", -backend-config=secret_key=CANARY] }
        - plan: { extra_args: [-var-file ../all.tfvars, -var, "'size=very large'", -var, who=$USER_NAME, -target=a.b] }
    policy_check: { steps: [show] }
`;

  it('without a variable that a later file overrides', async () => {
    const flags = '[-var, early=1, -var, kept=1, -var-file=a.tfvars, -var, late=1]';
    const { lines } = await init({
      'atlantis.yaml': `projects: [{ dir: net }]\nworkflows: { default: { plan: { steps: [{ plan: { extra_args: ${flags} } }] } } }`,
      'net/main.tf': root,
      'net/a.tfvars': 'early = 2\nlate = 2\n',
    });
    expect(lines).toEqual({ net: { path: 'net', var_files: ['a.tfvars'], variables: { kept: '1', late: '1' } } });
  });

  it('into lines, and names everything else without its values', async () => {
    const { lines, text, plan } = await init({
      'atlantis.yaml': atlantis,
      'net/main.tf': root,
      'net/env/eu.tfvars': '',
      'apps/web/main.tf': root,
      'old/main.tf': root,
    });
    const net = { path: 'net', version: '1.9.8', variables: { size: 'very large' } };
    expect(lines).toEqual({
      'net-eu': {
        ...net,
        workspace: 'eu',
        backend_config: ['base.hcl', { key: 'eu' }],
        var_files: ['../all.tfvars', 'env/eu.tfvars'],
      },
      'net-us': {
        ...net,
        tool: 'tofu',
        workspace: '010',
        backend_config: ['base.hcl', { key: '010' }],
        var_files: ['../all.tfvars'],
        depends_on: ['net-eu'],
      },
      'apps-web': { path: 'apps/web', depends_on: ['net-eu', 'net-us'] },
    });
    const settings = ['automerge', 'autoplan.enabled', '0.12.0', 'workflow remote', 'has no line: gone'];
    const steps = [
      'API_TOKEN',
      'plan step 2 (`run`)',
      'plan step 3 (`run`)',
      'secret_key',
      '-var who',
      '-target',
      'policy_check',
    ];
    for (const part of [...settings, ...steps, 'for twin', 'for ../outside', 'for old']) expect(text).toContain(part);
    expect(text + plan).not.toContain('CANARY');
  });

  it.each([
    ['projects: [CANARY\n x: : y', /check line \d\.$/],
    ['projects: [{ name: a }]', /projects\.0\.dir/],
  ])('or writes nothing if it is not valid: %j', async (text, message) => {
    const folder = scratchFolder();
    await expect(init({ 'atlantis.yaml': text }, folder)).rejects.toThrow(message);
    expect(existsSync(join(folder, 'release.plan.yaml'))).toBe(false);
  });
});

it('init writes the dependencies between stacks that it can match, and names the others', async () => {
  const state = (key: string): string => root.replace('"k"', `"${key}"`);
  const reads = (key: string): string =>
    `data "terraform_remote_state" "up" {\n config = { key = ${key} }\n backend = "s3"\n}`;
  const { lines, text } = await init({
    'net/main.tf': state('net'),
    'app/main.tf': state('app') + reads('"net"'),
    'computed/main.tf': state('computed') + reads('var.key'),
    'x/main.tf': state('x') + reads('"y"'),
    'y/main.tf': state('y') + reads('"x"'),
    'unit/terragrunt.hcl': 'dependencies { paths = ["../net", "${local.top}/db"] }',
    'site/Pulumi.yaml': 'type: pulumi:pulumi:StackReference',
  });
  expect(
    Object.entries(lines).flatMap(([id, line]) => ('depends_on' in line ? `${id}: ${line.depends_on}` : [])),
  ).toEqual(['app: net', 'unit: net', 'y: x']);
  for (const part of ['terraform_remote_state.up', 'cycle: x → y → x', 'computed: `dependencies`', 'in Pulumi.yaml'])
    expect(text).toContain(part);
});
