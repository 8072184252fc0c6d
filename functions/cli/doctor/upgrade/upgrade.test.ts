import { describe, expect, test } from 'vitest';
import { registry } from '../../../../shared/adapters/registry.ts';
import { anyReader } from '../../../../shared/advice/reader.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { decodeRun } from '../../../../shared/model/run/run-codec.ts';
import { readPlan } from '../../../../shared/plan/read/read.ts';
import { readPolicy } from '../../../../shared/policy/read/read.ts';
import { commandInput, inputReference } from '../../ci/workflow-names.ts';
import type { Workflow } from '../workflow.ts';
import { originOf } from './origin.ts';
import { stepsByVersion, updateSteps } from './steps.ts';
import type { Team } from './team.ts';
import { upgradeOf } from './upgrade.ts';

interface Setup extends Partial<Omit<Team, 'policy' | 'plans' | 'workflow'>> {
  readonly lines?: readonly object[];
  readonly production?: object;
  readonly preview?: object;
  readonly workflow?: Partial<Workflow>;
}

function teamOf({ lines = [], production = {}, preview = {}, workflow, ...rest }: Setup): Team {
  const providers = { http: { shop: { base_url: 'https://shop.example.test' } }, vercel: { project: 'shop' } };
  const url = { id: 'url', adapter: 'clerk', op: 'redirect_allow', url: 'https://shop.example.test/' };
  const environments = ['preview', 'staging', 'production'];
  const text = JSON.stringify({ version: 1, environments, providers, changes: [url, ...lines] });
  const { plan, problems } = readPlan(text, 'release.plan.yaml', registry);
  const events = { pull_request: ['preview'], push: ['staging', 'production'] };
  const settings = { version: 1, events, environments: { preview, staging: { protected: true }, production } };
  const read = readPolicy(JSON.stringify(settings), 'lockkeeper.yaml');
  if (!plan || !read.policy) throw new Error(JSON.stringify([...problems, ...read.problems]));
  const current = {
    host: 'github',
    path: 'lockkeeper.yml',
    text: '',
    fresh: '',
    writtenBy: '0.4.0',
    missingJobs: [],
  } as const;
  return {
    ...{
      mode: workflow ? 'postgres' : 'folder',
      runs: [],
      variables: {},
      earlierWorkflows: [],
      manifests: ['package.json'],
      ...rest,
    },
    policy: read.policy,
    plans: [plan],
    workflow: workflow && {
      ...current,
      isEdited: false,
      isCurrent: true,
      pin: 'shop/lockkeeper@new',
      pinnedVersion: undefined,
      ...workflow,
    },
  };
}

const run = (fields: object = {}): Run =>
  decodeRun({
    ...{ id: 'a'.repeat(32), plan: { name: 'main' }, environment: 'production', phase: 'done', outcome: 'complete' },
    ...{ intent: 'apply', options: {}, ...fields },
  });

const idsOf = (setup: Setup, from?: string): string[] =>
  upgradeOf(teamOf(setup), from, anyReader).steps.map(({ id }) => id);

const command = (more: object = {}) => ({ id: 'job', adapter: 'command', op: 'run', run: 'make', ...more });
const root = (more: object = {}) => ({ id: 'net', adapter: 'terraform', op: 'root', path: 'infra', ...more });
const migration = command({ migrations: ['db'] });
const chart = {
  id: 'web',
  adapter: 'helm',
  op: 'release',
  chart: 'deploy/chart',
  name: 'shop',
  namespace: 'shop',
  kubeconfig: { secret: 'env://KUBECONFIG' },
};
const rule = (then: string, line = 'url') => ({ rules: [{ name: 'flags', match: { line: [line] }, then }] });
const allow = rule('allow');
const listItem = { id: 'item', adapter: 'http', op: 'list_item', api: 'shop', item: 'a', list_path: '/urls' };
const deploy = (more: object = {}) => command({ id: 'ship', releases_code: true, ...more });
const role = 'arn:aws:iam::123456789012:role/deploy';
const ignore = { drift: { ignore: [{ line: 'net', reason: 'noise' }] } };
const plugin = { variables: { LOCKKEEPER_PLUGINS: './shop.mjs' } };
const waitFor = (more: object = {}) => ({ wait_for: [{ name: 'test', ...more }] });

const gitlabFile = (text: string, fresh = text) => ({ workflow: { host: 'gitlab', text, fresh } }) as const;
const before = { writtenBy: '0.2.0', pin: 'shop/lockkeeper@old', pinnedVersion: undefined };
const input = inputReference(commandInput);

/** For each step: a team that needs it, and the nearest team that does not. */
const cases: Record<string, readonly [Setup, Setup]> = {
  'update-workflow': [{ workflow: { isCurrent: false } }, { workflow: {} }],
  'update-pin': [
    { workflow: { isEdited: true, writtenBy: '0.2.0', pin: before.pin }, earlierWorkflows: [before] },
    { workflow: { isEdited: true, writtenBy: '0.2.0' }, earlierWorkflows: [before] },
  ],
  'replace-workflow': [{ workflow: { isEdited: true, writtenBy: '0.3.0' } }, { workflow: { isEdited: true } }],
  'gitlab-source': [
    gitlabFile('LOCKKEEPER_PACKAGE: git+https://github.com/shop/lockkeeper.git#v1'),
    gitlabFile('LOCKKEEPER_PACKAGE: git+https://gitlab.example.test/shop/lockkeeper.git#v1'),
  ],
  'gitlab-npm': [gitlabFile('', '--allow-remote=all'), gitlabFile('--allow-remote=all')],
  'gitlab-timeout': [{ lines: [command()], ...gitlabFile('', '  timeout: 3h') }, gitlabFile('', '  timeout: 3h')],
  'gitlab-inputs': [gitlabFile('', input), gitlabFile('')],
  'soak-jobs': [{ workflow: { missingJobs: ['soak-production'] } }, { workflow: { missingJobs: ['drift-staging'] } }],
  'migration-order': [{ lines: [migration, deploy()] }, { lines: [migration, deploy({ depends_on: ['job'] })] }],
  'console-buttons': [
    { production: { approval_channels: ['console'] } },
    { production: { approval_channels: ['comment'] } },
  ],
  'uncommitted-files': [
    { lines: [command()], production: rule('allow', 'j*') },
    { lines: [command()], production: allow },
  ],
  'rolled-back-code': [
    { production: allow, runs: [run({ options: { rollsBack: {} } })] },
    { production: allow, runs: [run()] },
  ],
  'skipped-checks': [{ production: waitFor({ allow_skipped: true }) }, { production: waitFor() }],
  'stack-options': [
    { lines: [{ id: 'app', adapter: 'pulumi', op: 'stack', path: 'app', stack: 'prod' }] },
    { lines: [root()] },
  ],
  'fail-on-drift': [
    { lines: [root()], workflow: { text: 'fail-on-drift: true' } },
    { workflow: { text: 'fail-on-drift: true' } },
  ],
  'migration-text': [
    { lines: [{ ...migration, environments: ['production'] }] },
    { lines: [{ ...migration, environments: ['preview'] }] },
  ],
  'read-checks': [
    { production: waitFor(), workflow: {} },
    { production: waitFor(), workflow: { text: 'checks: read' } },
  ],
  'whole-history': [
    { mode: 'postgres', production: allow },
    { workflow: {}, production: allow },
  ],
  'failure-output': [
    { mode: 'postgres', lines: [command()], preview: { commands: {} } },
    {
      mode: 'postgres',
      lines: [command()],
      preview: { commands: { failure_output: 'shown' } },
      production: { commands: {} },
    },
  ],
  'review-rules': [{ production: rule('deny') }, {}],
  'rejection-holds': [{ production: allow }, { production: rule('deny') }],
  'hold-earlier': [
    { production: allow, runs: [run({ outcome: 'rejected' }), run()] },
    { production: allow, runs: [run(), run({ outcome: 'rejected' })] },
  ],
  'boolean-rego': [{ production: { conftest: { policy: ['policy'] } } }, {}],
  'hotfix-approver': [
    { production: { after: { environment: 'staging' }, approvers: [{ github: 'kim' }] } },
    { production: { approvers: [{ github: 'kim' }] } },
  ],
  'replan-stacks': [
    { lines: [root()], runs: [run({ phase: 'awaiting' })] },
    { lines: [root()], runs: [run({ phase: 'awaiting', createdBy: '0.4.0' })] },
  ],
  'declare-migrations': [
    { lines: [command({ when_changed: ['db'] })] },
    { lines: [{ ...migration, when_changed: ['src'] }] },
  ],
  'package-manager': [{ lines: [command()] }, { lines: [command()], manifests: [] }],
  'keep-commit': [{ lines: [command({ destroy: 'make clean' })] }, { lines: [command()] }],
  'assumed-roles': [
    { production: { commands: { role } } },
    { mode: 'installation', production: { commands: { role } } },
  ],
  proxy: [{ lines: [root()], variables: { HTTPS_PROXY: 'http://127.0.0.1:9' } }, { lines: [root()] }],
  'drift-ignore': [{ lines: [root()], production: ignore }, { lines: [root()] }],
  'cluster-plans': [{ lines: [chart] }, { lines: [root()] }],
  'show-workloads': [
    { lines: [{ ...chart, environments: ['production'] }] },
    { lines: [{ ...chart, environments: ['production'] }], production: { drift: { show_workloads: false } } },
  ],
  'unmanaged-fields': [{ lines: [{ ...listItem, parent: { path: '/shop', method: 'PUT' } }] }, {}],
  'null-values': [plugin, {}],
  'first-version': [{ hasFirstFolder: true }, {}],
  'single-routes': [{ mode: 'installation' }, {}],
  'job-paths': [{ lines: [root()] }, { lines: [chart] }],
  'state-per-scope': [{ lines: [root()] }, { lines: [root({ environments: ['production'] })] }],
  'excluded-units': [{ lines: [root({ tool: 'terragrunt' })] }, { lines: [root()] }],
  'shared-builds': [{ mode: 'installation', lines: [root()] }, { lines: [root()] }],
  'deleted-parents': [plugin, {}],
};

describe('steps', () => {
  test('each has a case here', () => {
    const all = [...updateSteps, ...[...stepsByVersion.values()].flat()].map(({ id }) => id);
    expect(all.toSorted()).toEqual(Object.keys(cases).toSorted());
  });

  test.each(Object.entries(cases))('%s is listed only for a team that calls for it', (id, [needs, spared]) => {
    expect(idsOf(needs, '0.1.0')).toContain(id);
    expect(idsOf(spared, '0.1.0')).not.toContain(id);
  });

  test('a team that uses none of the changed features gets none', () => {
    expect(idsOf({}, '0.1.0')).toEqual([]);
  });

  test('only those of later versions are listed', () => {
    const setup = { lines: [migration] };
    expect(idsOf(setup, '0.2.0')).toEqual(['package-manager', 'migration-text']);
    expect(idsOf(setup, '0.3.0')).toEqual(['migration-text']);
    expect([idsOf(setup, '0.4.0'), idsOf(setup)]).toEqual([[], []]);
  });

  test('a regenerated workflow that keeps the earlier pin still needs a new one', () => {
    expect(idsOf({ workflow: { pinnedVersion: '0.3.0' } })).toEqual(['update-workflow']);
    const regenerated = { workflow: { pin: before.pin }, earlierWorkflows: [before], runs: [run()] };
    expect(idsOf(regenerated)).toEqual(['update-workflow']);
  });

  test('a version in doubt hides no step that guards a release, and the others are counted', () => {
    const team = teamOf({ production: allow, runs: [run({ outcome: 'rejected' }), run()] });
    expect(upgradeOf(team, undefined, anyReader)).toMatchObject({ steps: [{ id: 'hold-earlier' }], ifOlder: 2 });
  });

  test('one that is visibly undone stays listed, with the command for the team’s host', () => {
    const team = teamOf({ workflow: { host: 'gitlab', missingJobs: ['lockkeeper:verify:production'] } });
    expect(upgradeOf(team, undefined, anyReader).steps).toEqual([
      {
        id: 'soak-jobs',
        cause: 'missing job `lockkeeper:verify:production`',
        remedy: expect.stringContaining('`lockkeeper init --ci gitlab`'),
      },
    ]);
  });
});

describe('the earlier version', () => {
  const today = { createdBy: '0.4.0' };
  const old = { writtenBy: '0.2.0' };

  test.each<[string, Setup, string | undefined]>([
    ['an installation that is not updated yet', { deployedVersion: '0.2.0', runs: [run()] }, '0.2.0'],
    ['an updated installation', { deployedVersion: '0.4.0', runs: [run()] }, '0.3.0'],
    ['a prerelease of this version', { deployedVersion: '0.4.0-rc.1' }, undefined],
    ['a folder without a database', { hasFirstFolder: true }, '0.1.0'],
    ['a new team', { runs: [run(today)] }, undefined],
    ['a release that records its version', { runs: [run({ createdBy: '0.3.10' })] }, '0.3.10'],
    ['only a plan by this version', { runs: [run({ ...today, intent: 'plan' }), run()] }, '0.3.0'],
    ['only a failed release by this version', { runs: [run({ ...today, outcome: 'failed' }), run()] }, '0.3.0'],
    ['only a preview by this version', { runs: [run({ ...today, environment: 'preview' }), run()] }, '0.3.0'],
    ['a release by this version', { runs: [run(today), run()] }, undefined],
    ['an old workflow, without the state', { workflow: old }, '0.2.0'],
    ['an old workflow, and runs without a version', { workflow: old, runs: [run()] }, '0.2.0'],
    ['a regenerated workflow', { workflow: {}, earlierWorkflows: [before], runs: [run()] }, '0.2.0'],
    [
      'a failed preview beside a new release',
      { runs: [run(today), run({ environment: 'preview', outcome: 'failed' })] },
      undefined,
    ],
    ['an old workflow that runs this version', { workflow: old, runs: [run(today)] }, undefined],
  ])('with %s', (_, setup, version) => {
    expect(originOf(teamOf(setup))?.version).toBe(version);
  });
});
