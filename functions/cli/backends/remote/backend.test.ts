import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { STSClient } from '@aws-sdk/client-sts';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { anyReader } from '../../../../shared/advice/reader.ts';
import { editPull } from '../../../../shared/intake/tests/previews.fixture.ts';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { renderComment } from '../../../../shared/render/github/comment.ts';
import { painter } from '../../../../shared/render/terminal/paint.ts';
import { latestRuns } from '../../../../shared/store/runs/latest-runs.ts';
import { principalOf, putPolicy } from '../../../../test/support/harness/approvals.ts';
import { postAs, stackAs } from '../../../../test/support/harness/cli-api.ts';
import { commitOf, createHarness, type Harness, planOf, repository } from '../../../../test/support/harness/harness.ts';
import { cloned } from '../../checkout/clone.fixture.ts';
import { parseCommandLine } from '../../command-line.ts';
import type { CommandName } from '../../command-table.ts';
import { execute } from '../../execute.ts';
import type { Context } from '../../model/context.ts';
import type { Invocation } from '../../model/input.ts';
import { openInstallation } from './installation.ts';

vi.mock('./installation.ts', { spy: true });

function contextOf(harness: Harness, cwd: string, login: string): Context {
  vi.spyOn(STSClient.prototype, 'send').mockImplementation(async () => ({ Arn: principalOf(login) }));
  const post = postAs(harness.world(), principalOf(login));
  vi.mocked(openInstallation).mockResolvedValue(
    stackAs(harness.world(), principalOf(login), (...request) => post(...request).finally(() => harness.quiet())),
  );
  harness.clock.advance(1_000);
  const reporter = { note: vi.fn(), progress: { show: vi.fn(), clear: vi.fn() } };
  return {
    cwd,
    environment: {},
    reporter,
    reader: anyReader,
    redactor: createRedactor(),
    signal: new AbortController().signal,
    log: vi.fn(),
    version: '1.0.0',
  };
}

it('runs commands through an installation, whose controller authorizes them', async () => {
  const approvers = (...logins: string[]) => logins.map((github) => ({ github, aws: principalOf(github) }));
  const policy = JSON.stringify({
    version: 1,
    environments: {
      staging: { approvers: approvers('eve') },
      production: { approvers: approvers('ada', 'bob'), required: 2, windows: [{ allow: 'Mon', zone: 'UTC' }] },
    },
  });
  const harness = createHarness('installation');
  harness.code.repository = repository;
  harness.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  harness.code.commit(commitOf('one'), 'lockkeeper.yaml', policy);
  harness.code.tips.set('main', commitOf('one'));
  const clone = cloned({ 'lockkeeper.yaml': policy });
  onTestFinished(clone.remove);

  const as = (login: string): Context => contextOf(harness, clone.folder, login);
  const input = {
    installation: 'lockkeeper',
    sim: false,
    local: false,
    stateDir: '.lockkeeper',
    plan: 'release.plan.yaml',
    env: 'production',
    sha: commitOf('one'),
  };

  expect((await execute('plan', input, as('ci'))).document).toMatchObject({ requiresApproval: true });
  const { run, digest } = (await execute('apply', input, as('eve'))).document as { run: string; digest: string };
  await expect(execute('approve', { ...input, digest }, as('eve'))).rejects.toMatchObject({ code: 'NOT_AN_APPROVER' });
  expect((await execute('approve', { ...input, digest }, as('ada'))).exit).toBe(2);
  expect((await execute('withdraw', { ...input, digest }, as('ada'))).exit).toBe(0);
  expect(await execute('cancel', { ...input, run }, as('ada'))).toMatchObject({
    exit: 0,
    document: { receipt: { status: 'cancelled' } },
  });
  expect((await execute('freeze', { ...input, until: '1d', reason: 'audit' }, as('ada'))).document).toMatchObject({
    frozen: { by: 'ada' },
  });
  expect((await execute('unfreeze', input, as('ada'))).document).toMatchObject({ frozen: null });
  expect(harness.provider.writes).toEqual([]);

  const retried = (await execute('retry', { ...input, run }, as('eve'))).document as { run: string; digest: string };
  await execute('approve', { ...input, digest: retried.digest }, as('ada'));
  const hotfix = { ...input, run: retried.run, reason: 'outage' };
  await expect(execute('hotfix', hotfix, as('eve'))).rejects.toMatchObject({ code: 'NOT_AN_APPROVER' });
  expect((await execute('hotfix', hotfix, as('ada'))).problem?.code).toBe('ENV_NOT_APPROVED');
  expect((await execute('approve', { ...input, digest: retried.digest }, as('bob'))).document).toMatchObject({
    receipt: { status: 'complete', hotfixes: [{ by: 'ada', reason: 'outage', skipped: ['window'] }] },
  });
  expect((await execute('show', input, as('ci'))).document).toMatchObject({ managed: [{ line: 'a' }] });
  expect((await execute('drift', input, as('ci'))).document).toMatchObject({ records: [{ status: 'in-sync' }] });
});

it.each([
  [{}, 'complete'],
  [{ reconcile: true }, 'failed'],
])('an apply with %j that a closed preview blocked names the next run, and reports %s', async (flags, status) => {
  const harness = createHarness('installation');
  harness.code.repository = repository;
  await harness.release(1, 'one', [{ id: 'a', things: { x: '1' } }]);
  editPull(harness, 1, { open: false });
  harness.pull(2, 'two', [{ id: 'a', things: { x: '2' } }]);
  const approvers = [{ github: 'eve', aws: principalOf('eve') }];
  const policy = JSON.stringify({ version: 1, environments: { production: { approvers } } });
  putPolicy(harness, policy);
  const clone = cloned({ 'lockkeeper.yaml': policy });
  onTestFinished(clone.remove);
  const context = contextOf(harness, clone.folder, 'eve');
  const target = { installation: 'lockkeeper', sim: false, local: false, stateDir: '.lockkeeper' };
  const input = { ...target, ...flags, plan: 'release.plan.yaml', pr: 2, branch: 'feat-2', sha: commitOf('two') };
  const { report } = await execute('apply', input, context);
  expect([report?.status, harness.provider.names()]).toEqual([status, ['x=2']]);
  expect(context.reporter.note).toHaveBeenCalledWith(expect.stringContaining('applies again after its removal'));
});

describe('with two plans that have a line of the same name', () => {
  const target = { installation: 'lockkeeper', sim: false, local: false, stateDir: '.lockkeeper' };
  const input = { ...target, plan: 'release.plan.yaml' };
  const screen = { paint: painter(false), colour: false, width: 400 };

  /** Both are applied in staging and in pull request 7, whose branch is checked out. */
  async function shop() {
    const harness = createHarness('installation');
    harness.code.repository = repository;
    const events = { push: ['staging'], pull_request: ['preview'] };
    const policy = JSON.stringify({
      version: 1,
      plans: [
        { name: 'main', path: 'release.plan.yaml', events },
        { name: 'api', path: 'api.yaml', events },
      ],
      environments: { staging: {}, production: { approvers: [{ github: 'eve', aws: principalOf('eve') }] } },
    });
    const both = { environments: ['preview', 'staging'] };
    const lines = (name: string) => [{ id: 'a', things: { [name]: '1' } }];
    for (const commit of ['tip', 'head']) {
      harness.code.commit(commitOf(commit), 'lockkeeper.yaml', policy);
      harness.code.commit(commitOf(commit), 'api.yaml', planOf(lines(`api-${commit}`), both));
    }
    await harness.push('tip', lines('web-tip'), both);
    await harness.quiet();
    harness.pull(7, 'head', lines('web-head'));
    await harness.event('opened', 7, 'head');
    await harness.quiet();
    const clone = cloned({
      'lockkeeper.yaml': policy,
      'release.plan.yaml': planOf([], both),
      'api.yaml': planOf([], both),
    });
    onTestFinished(clone.remove);
    clone.git('switch', '--create', 'feat-7');
    expect(harness.provider.names()).toHaveLength(4);
    return { harness, clone, policy, context: () => contextOf(harness, clone.folder, 'eve') };
  }

  async function withPlans(...others: readonly string[]) {
    const { harness, policy } = await shop();
    const { plans, ...rest } = JSON.parse(policy);
    const changed = JSON.stringify({ ...rest, plans: [plans[0], ...others.map((name) => ({ ...plans[1], name }))] });
    harness.code.commit(commitOf('tip'), 'lockkeeper.yaml', changed);
    const file = planOf([], { environments: ['preview', 'staging'] });
    const clone = cloned({ 'lockkeeper.yaml': changed, 'release.plan.yaml': file, 'api.yaml': file });
    onTestFinished(clone.remove);
    const run = (line: string) => {
      const { invocation } = parseCommandLine(line.split(' '), 'test') as { invocation: Invocation };
      return execute(invocation.command as CommandName, invocation as never, contextOf(harness, clone.folder, 'eve'));
    };
    const [status, scan] = [
      await run('status --installation lockkeeper'),
      await run('drift --all-plans --env staging --installation lockkeeper'),
    ];
    return { harness, run, status, scan };
  }

  it.each(['resource move', 'destroy', 'resource forget'])(
    'status and a scan name a removed plan until the advised %s',
    async (verb) => {
      const { harness, run, status, scan } = await withPlans();
      expect(status.text(screen)).toMatch(/api in staging\n {2}Removed/);
      expect(scan.text(screen)).toContain('Removed, and not checked: api.');
      expect(scan.document['warnings']).toEqual(status.document['warnings']);
      const advised = new RegExp(`\`lockkeeper (${verb} .*?)\``).exec(scan.text(screen))?.[1] ?? '';
      expect((await run(advised)).exit).toBe(0);
      expect(harness.provider.names().some((name) => name.includes('api-tip'))).toBe(verb !== 'destroy');
      expect((await run('status --installation lockkeeper')).text(screen)).not.toContain('api');
    },
  );

  it('a renamed plan keeps its release, and is scanned', async () => {
    const { status, scan } = await withPlans('service');
    expect(status.text(screen)).toMatch(/service in staging\n {2}Current .*The plan was then named api/);
    const inSync = { records: [{ status: 'in-sync' }] };
    expect(scan.document['plans']).toMatchObject([inSync, { plan: 'service', ...inSync }]);
  });

  it('a scan covers the default branch from any checkout, and so does its advice', async () => {
    const { harness, clone, context } = await shop();
    harness.provider.edit('api-tip', 'edited');
    const scan = { ...input, env: 'staging', allPlans: true, failOnDrift: true };
    const inJob = { GITLAB_CI: 'true', CI_MERGE_REQUEST_IID: '7', CI_COMMIT_REF_NAME: 'feat-7' };
    const results = [
      await execute('drift', scan, context()),
      await execute('drift', scan, { ...context(), environment: inJob }),
    ];
    clone.git('switch', '--detach');
    for (const result of [...results, await execute('drift', scan, context())]) {
      expect(result.problem?.code).toBe('DRIFT_FOUND');
      expect(result.problem?.hint).toContain('--env staging --branch main --plan api.yaml');
      expect(result.text(screen)).toContain('Checked 2 plans');
    }
  });

  it.each([
    [{ pr: 7 }, 'lockkeeper plan --env staging --pr 7'],
    [{ pr: 7, member: 'api' }, 'lockkeeper plan --env staging --pr 7 --plan api'],
    [{ pr: 7, allPlans: true }, 'once for each plan'],
    [{ branch: 'feat-7' }, 'lockkeeper plan --env staging --branch feat-7'],
  ])('a scan warns that it does not see the drift of %j, and scans the default branch', async (flags, advice) => {
    const { harness, context } = await shop();
    for (const name of ['web-tip', 'api-tip']) harness.provider.edit(name, 'edited');
    const own = context();
    const { problem } = await execute('drift', { ...input, env: 'staging', failOnDrift: true, ...flags }, own);
    const notes = vi.mocked(own.reporter.note).mock.calls.join();
    expect(notes).toMatch(/Drift in scope (pr-7|branch-feat-7) is not checked/);
    expect(notes).toContain(advice);
    expect(problem?.code).toBe('DRIFT_FOUND');
    expect(problem?.hint).toContain('--env staging --branch main');
    expect(problem?.hint).not.toContain('--pr');
  });

  it.each([{ LOCKKEEPER_CTX_PR: '7' }, { GITLAB_CI: 'true', CI_MERGE_REQUEST_IID: '7' }])(
    'a scan warns if %j selects a preview',
    async (environment) => {
      const own = { ...(await shop()).context(), environment };
      await execute('drift', { ...input, env: 'staging' }, own);
      expect(own.reporter.note).toHaveBeenCalledWith(expect.stringContaining('scope pr-7 is not checked'));
    },
  );

  it('a suggested comment names its plan, also the default one', async () => {
    const { harness } = await shop();
    for (const name of ['web-head', 'api-head']) harness.provider.edit(name, 'edited');
    await harness.event('reopened', 7, 'head');
    await harness.quiet();
    const advised = [...harness.code.comments.values()].join().match(/\/lockkeeper reconcile[^`]*/g);
    expect([...new Set(advised)].sort()).toEqual([
      '/lockkeeper reconcile a --plan api.yaml',
      '/lockkeeper reconcile a --plan release.plan.yaml',
    ]);
    const typed = [...harness.code.comments.values()].join().match(/`lockkeeper drift absorb a --pr 7 --plan [^ `]+/g);
    expect([...new Set(typed?.map((command) => command.split(' ').at(-1)))].sort()).toEqual(['api', 'main']);
  });

  it('a suggested command names the default plan to a reader who may be in another plan’s folder', async () => {
    const { harness, context } = await shop();
    harness.provider.edit('web-head', 'edited');
    harness.clock.advance(1_000);
    await harness.event('reopened', 7, 'head');
    await harness.quiet();
    const advice = 'lockkeeper drift absorb a --pr 7 --plan main';
    expect([...harness.code.comments.values()].join()).toContain(advice);

    const { document } = await execute('runs', { ...input, plan: 'main', pr: 7 }, context());
    const [{ run } = { run: '' }] = document['runs'] as { run: string }[];
    const receipt = async (flags: object) =>
      (await execute('receipt', { ...input, run, ...flags }, context())).text(screen);
    expect(await receipt({ planWords: new Map([['../release.plan.yaml', 'main']]) })).toContain(advice);
    expect(await receipt({})).not.toContain('--plan');
  });

  it('the answer to a prune names the default plan too', async () => {
    const { harness, context, policy } = await shop();
    harness.pull(7, 'later', []);
    harness.code.commit(commitOf('later'), 'lockkeeper.yaml', policy);
    await execute('apply', { ...input, pr: 7, sha: commitOf('later') }, context());
    const { report } = await execute('prune', { ...input, pr: 7, sha: commitOf('later') }, context());
    expect(report && renderComment(report).body).toContain('lockkeeper resource prune a --pr 7 --plan main');
  });

  it.each([
    ['../api.yaml', ['api']],
    ['../release.plan.yaml', ['main']],
    ['main', ['main']],
    ['./release.plan.yaml', []],
  ])('in a subfolder, a list with --plan %s has the runs of %j', async (plan, names) => {
    const { clone, context } = await shop();
    const cwd = join(clone.folder, 'web');
    mkdirSync(cwd);
    const { document } = await execute('runs', { ...input, plan }, { ...context(), cwd });
    expect([...new Set((document['runs'] as { plan: string }[]).map((run) => run.plan))]).toEqual(names);
  });

  it('a list names each request’s plan, and a scope shows only its own', async () => {
    const { harness, context } = await shop();
    const production = { ...input, env: 'production', branch: 'main' };
    const plan = planOf([{ id: 'a', things: { live: '1' } }], { environments: ['production'] });
    const [{ commit } = { commit: '' }] = await latestRuns(
      harness.world(),
      repository.id,
      (run) => run.scope === 'main',
    );
    harness.code.commit(commit, 'api.yaml', plan);
    await execute('apply', { ...production, plan: 'api', sha: commit }, context());

    const shown = async (name: string) => (await execute('show', { ...production, plan: name }, context())).document;
    expect(await shown('api')).toMatchObject({ approvalRequests: [{ plan: 'api' }] });
    expect(await shown('main')).toMatchObject({ approvalRequests: [], openRuns: [] });
    expect((await execute('runs', input, context())).text(screen)).toContain('production/main (api)  until');
  });

  it('a destroy names the pull request and the plan that it leaves', async () => {
    const { harness, context } = await shop();
    const notes = async (flags: object) => {
      const own = context();
      await execute('destroy', { ...input, ...flags }, own);
      return vi.mocked(own.reporter.note).mock.calls.join();
    };
    expect(await notes({ branch: 'feat-7' })).toContain('`lockkeeper destroy --pr 7 --installation lockkeeper`');
    expect(await notes({ pr: 7 })).toContain('`lockkeeper destroy --pr 7 --plan api --installation lockkeeper`');
    expect(harness.provider.names()).toEqual(['api-head=1', 'api-tip=1', 'web-tip=1']);
  });
});
