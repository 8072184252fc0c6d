import { describe, expect, it } from 'vitest';
import { readPolicy } from '../../../../shared/policy/read/read.ts';
import { scratchFolder } from '../../../../test/support/tools/git/repository.ts';
import { backend, init } from '../init.fixture.ts';
import { environmentsOf } from './environments.ts';
import { lineIds } from './line-ids.ts';

const roots = (...paths: string[]): Record<string, string> =>
  Object.fromEntries(paths.map((path) => [`${path}/main.tf`, backend(path)]));

describe('the environment of a stack', () => {
  // A workspace follows `#`.
  it.each<Record<string, string | undefined>>([
    { product: 'production', devices: 'production', backstage: 'production', 'dev-portal': undefined },
    { 'ci/runners': undefined, 'datadog/integration': undefined, 'ecs/demo': undefined, 'load-test': undefined },
    { 'envs/prod': 'production', 'envs/blue': undefined, 'envs/global': 'production', dns: 'production' },
    { 'prod/app': 'production', 'alice/app': undefined, 'bootstrap/state': 'production', 'prod/preview': undefined },
    { 'app#staging': 'staging', 'app#alice': undefined, 'app#default': 'production', 'cdn#eu': 'production' },
    {
      'non-prod/eu/qa/db': 'qa',
      'non-prod/eu/dns': 'nonprod',
      'prod/dev-tools': 'production',
      'pre_prod/db': 'preprod',
    },
    { 'envs/test': 'test', 'envs/PRD': 'production', 'envs/dev2': 'dev', 'envs/preview': undefined },
    { 'dev-eu-west-1': 'dev', 'prod-eu-west-1': 'production', 'db-staging': 'staging', 'stg/cdn': 'staging' },
    { 'app#CI': 'ci', 'app#shop-staging.Production': 'production', 'prod/app#eu-qa': 'qa', 'dev/app#blue': 'dev' },
  ])('follows its names: %j', (expected) => {
    const stacks = Object.keys(expected).map((name) => {
      const [path = '', workspace] = name.split('#');
      const params = { path, ...(workspace && { workspace }) };
      return { name: path, adapter: 'terraform' as const, params, keys: [], dependencies: [], notes: [] };
    });
    expect(environmentsOf(stacks)).toEqual(Object.values(expected));
  });
});

describe('the policy that init writes', () => {
  it('[SEC-305] releases every environment after a merge, and only with approval', async () => {
    const { policy: text, each } = await init(roots('prod/db', 'staging/db', 'dev/db'));
    const { policy, warnings } = readPolicy(text, 'lockkeeper.yaml');
    expect(each('environments')).toEqual({ 'dev-db': ['dev'], 'prod-db': ['production'], 'staging-db': ['staging'] });
    expect(policy?.plans[0]?.events).toEqual({ pullRequest: ['preview'], push: ['dev', 'staging', 'production'] });
    for (const name of ['dev', 'staging'])
      expect(policy?.environments[name]).toMatchObject({ protected: true, stacks: {} });
    expect([warnings, text.replace(/#.*/g, '')]).toEqual([
      [],
      expect.not.stringMatching(/role|approvers|pull_request/),
    ]);
  });

  it('does not add environments to another plan', async () => {
    const files = { 'release.plan.yaml': '', ...roots('dev') };
    const { policy } = readPolicy(
      (await init(files, scratchFolder(), '.', 'infra.plan.yaml')).policy,
      'lockkeeper.yaml',
    );
    expect(policy?.plans.map(({ name, events }) => `${name}: ${events.push}`)).toEqual([
      'main: production',
      'infra: dev,production',
    ]);
  });

  it('[SEC-306] is advice if there is one, and no stack goes where pull requests apply it', async () => {
    const before =
      'version: 1\nevents: { pull_request: [dev], push: [qa] }\nenvironments: { dev: {}, qa: { stacks: {} } }\n';
    const { policy, each, text } = await init({ 'lockkeeper.yaml': before, ...roots('dev', 'qa') });
    expect([policy, each('environments')]).toEqual([before, { qa: ['qa'] }]);
    expect(text).toContain(
      'add `protected: true` under `environments.qa`, or a push applies its stacks without approval',
    );
  });

  it('keeps Terragrunt on Terraform where Atlantis ran that', async () => {
    const { policy, warnings } = await init({
      'atlantis.yaml': `projects: [{ dir: a }]
workflows:
  default: { plan: { steps: [{ env: { name: TG_TF_PATH, command: echo terraform } }, { run: terragrunt plan }] } }`,
      'a/terragrunt.hcl': '',
    });
    expect([policy, warnings]).toEqual([expect.stringContaining('env: { TG_TF_PATH: terraform }'), []]);
  });
});

describe('line ids', () => {
  it('lose shared folders and repeated words when they are long, but no part of a word', () => {
    const names = ['payments/gateway/prod', 'payments/gateway/qa', 'search/search/qa'];
    const ids = lineIds(
      names.map((name) => `src/company_infrastructure/${name}`),
      [],
    );
    expect(ids).toEqual(['payments-gateway-prod', 'payments-gateway-qa', 'search-qa']);
  });

  it('are unique, and a number does not take the name of another stack', () => {
    expect(lineIds(['db', 'DB', 'db-2', 'a/b/a', 'a/b', '_init', '.', '日本'], ['init'])).toEqual([
      ...['db', 'db-3', 'db-2', 'a-b-a', 'a-b', 'init-2', 'root', 'root-2'],
    ]);
  });
});

describe('Atlantis projects', () => {
  it('watch what `when_modified` adds to their own folder', async () => {
    const patterns = [
      '*.tf',
      '../modules/**/*.tf',
      '../conf/app?.json',
      '!../modules/a',
      '../gone/*',
      '../atlantis.yaml',
    ];
    const { each } = await init({
      'atlantis.yaml': JSON.stringify({
        projects: [{ dir: 'a', autoplan: { when_modified: patterns } }, { dir: 'b' }],
      }),
      ...roots('a', 'b'),
      'modules/a/main.tf': '',
      'conf/app1.json': '',
    });
    expect(each('when_changed')).toEqual({ a: ['../modules/**/*.tf', '../conf/app*.json'], b: true });
  });

  it('share one warning, and get none for settings that change nothing or for folders of shared files', async () => {
    const project = {
      apply_requirements: ['approved', 'mergeable'],
      autoplan: { enabled: true },
      custom_policy_check: false,
    };
    const { warnings, plan } = await init({
      'atlantis.yaml': JSON.stringify({
        automerge: false,
        parallel_plan: true,
        projects: [{ dir: 'apps/*', ...project }],
      }),
      ...roots('apps/a', 'apps/b'),
      'shared/outputs.tf': 'output "a" {}',
    });
    expect(warnings).toEqual([expect.stringMatching(/^Every stack: .*`apply_requirements` mergeable \(/)]);
    expect(plan.match(/mergeable/g)).toHaveLength(1);
  });

  it('are joined by the roots that `autodiscover` finds', async () => {
    const { lines } = await init({
      'atlantis.yaml': `autodiscover: { mode: enabled, ignore_paths: ["old/**"] }
projects: [{ name: one, dir: a }, { name: сеть, dir: net }]`,
      ...roots('a', 'b', 'net', 'old/c'),
      'shared/provider.tf': 'provider "aws" {}',
    });
    expect(Object.keys(lines)).toEqual(['one', 'net', 'b']);
  });
});
