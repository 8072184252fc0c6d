/** The Action without an installation: each step runs in a new shallow clone, with its state in PostgreSQL. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { main } from '../../../functions/cli/action/main.ts';
import { columns } from '../../../functions/cli/audit/columns.ts';
import { auditRecord } from '../../../functions/cli/audit/record.ts';
import type { TrailEntry } from '../../../functions/cli/audit/trail.ts';
import { fakeVariables } from '../../../functions/cli/backends/local/workers/fake-cloud.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { jobToken, startJobApi } from '../../support/ci/github-job-api.ts';
import { isInstalled } from '../../support/installed-tools.ts';
import { ownerPassword, type StateServer, startStateServer } from '../../support/postgres/state-server.ts';
import { planOf, startRunners, stateKey } from '../runners/runners.ts';
import { parseCommands, parseOutputs } from './runner.ts';

type Variables = Readonly<Record<string, string | undefined>>;

let server: StateServer;
const production = ['a.production-main', 'test-production-main'];
const review = (login: string, name = 'lockkeeper-production', state = 'approved'): object => ({
  state,
  user: { login },
  environments: [{ name }],
});

/** @param settings the policy of production */
async function startRepository(settings: object = {}) {
  const [runners, github] = await Promise.all([startRunners(server), startJobApi()]);
  onTestFinished(github.close);
  const policyOf = (production: object): Record<string, string> => ({
    'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { production } }),
  });
  const tips: Record<string, string> = {};
  const push: typeof runners.push = (branch, ...rest) => (tips[branch] = runners.push(branch, ...rest));
  push('main', { 'release.plan.yaml': planOf('a'), ...policyOf(settings) });
  let jobs = 100;

  async function step(inputs: Variables, on = 'main', variables: Variables = {}, payload: object = {}) {
    const sha = variables['GITHUB_SHA'] ?? (tips[on] as string);
    const temp = mkdtempSync(join(runners.root, 'step-'));
    const file = (name: string, text = ''): string => {
      writeFileSync(join(temp, name), text);
      return join(temp, name);
    };
    const pull = on === 'main' ? {} : { pull_request: { number: 7, head: { sha, ref: on, repo: { id: 2 } } } };
    const environment = {
      ...fakeVariables(runners.sim),
      ...github.variables,
      GITHUB_EVENT_NAME: on === 'main' ? 'push' : 'pull_request',
      GITHUB_EVENT_PATH: file(
        'event',
        JSON.stringify({ repository: { id: 2, default_branch: 'main' }, ...pull, ...payload }),
      ),
      ...{ GITHUB_REF_NAME: on, GITHUB_SHA: sha, GITHUB_ACTOR: 'kim', GITHUB_RUN_ID: String(++jobs) },
      ...{ GITHUB_OUTPUT: file('output'), GITHUB_STEP_SUMMARY: file('summary'), RUNNER_TEMP: temp },
      ...{ LOCKKEEPER_STATE_URL: runners.url, LOCKKEEPER_STATE_KEY: stateKey, 'INPUT_GITHUB-TOKEN': jobToken },
      ...Object.fromEntries(Object.entries(inputs).map(([name, value]) => [`INPUT_${name.toUpperCase()}`, value])),
      ...variables,
    };
    let log = '';
    const cwd = runners.clone({ on, commit: sha });
    const clock = { now: () => jobs, sleep: async () => undefined };
    const stdout = { write: (text: string) => (log += text) };
    const exit = await main(stdout, { cwd, environment, clock, signal: new AbortController().signal });
    const outputs = parseOutputs(readFileSync(environment.GITHUB_OUTPUT, 'utf8'));
    const [summary = '', json = ''] = [environment.GITHUB_STEP_SUMMARY, outputs['result-file'] as string].map((path) =>
      readFileSync(path, 'utf8'),
    );
    for (const secret of [jobToken, stateKey, ownerPassword])
      expect(JSON.stringify([log, outputs, summary, json, github.comments])).not.toContain(secret);
    return { exit, log, outputs, summary, json: JSON.parse(json), commands: parseCommands(log) };
  }

  const plan = async (): Promise<string> => {
    const planned = await step({ command: 'apply', environment: 'production', 'if-approval-required': 'continue' });
    expect(planned, planned.log).toMatchObject({ exit: 0, outputs: { status: 'awaiting' } });
    expect(planned.summary).not.toMatch(/button|\/lockkeeper /);
    return planned.outputs['digest'] as string;
  };
  const approve = (digest: string, reviewer?: string, variables: Variables = {}, payload: object = {}) => {
    if (reviewer) github.reviews = [review(reviewer), ...(github.reviews ?? [])];
    return step({ command: 'approve', environment: 'production', digest }, 'main', variables, payload);
  };
  const setPolicy = (changed: object): string => push('main', policyOf(changed));
  return { ...runners, github, tips, push, step, plan, approve, setPolicy };
}

const gitlabJob = (user: string) => ({
  variables: { GITLAB_CI: 'true', CI_COMMIT_REF_NAME: 'main', CI_JOB_MANUAL: 'true', GITLAB_USER_LOGIN: user },
});

const refused = (code: string, text: string): object => ({
  outputs: { 'error-code': code },
  log: expect.stringContaining(text),
});

describe.skipIf(!isInstalled('postgres'))('the Action on PostgreSQL state', () => {
  beforeAll(async () => {
    server = await startStateServer();
  });
  afterAll(() => server.close());

  it('puts a failed command’s output in the log only, where it is inert', async () => {
    const { push, step, github } = await startRepository();
    push('main', {
      'lockkeeper.yaml': '{ version: 1, environments: { preview: { commands: { failure_output: shown } } } }',
    });
    push('pr-7', {
      'release.plan.yaml': '{ version: 1, changes: [{ id: migrate, adapter: command, op: run, run: sh migrate.sh }] }',
      'migrate.sh': 'echo ::error::no such column; exit 1',
    });
    const { log, ...rest } = await step({ command: 'apply' }, 'pr-7', { PATH: process.env['PATH'] });
    expect(log).toContain('  | ::error::no such column');
    expect(JSON.stringify(github.comments)).toContain('COMMAND_FAILED');
    expect(JSON.stringify([rest, github.comments])).not.toContain('no such column');
  });

  it('plans, applies and destroys a pull request, in one comment', async () => {
    const { step, push, github, live } = await startRepository();
    const head = { sha: push('pr-7', { 'release.plan.yaml': planOf('b') }), ref: 'pr-7', repo: { id: 2 } };
    github.pull = { number: 7, state: 'open', head, base: { ...head, ref: 'main' } };
    expect(await step({ command: 'plan' }, 'pr-7')).toMatchObject({ exit: 0, outputs: { 'has-changes': 'true' } });
    const applied = await step({ command: 'apply' }, 'pr-7');
    expect(applied.outputs).toMatchObject({ status: 'complete', 'comment-url': github.comments[0]?.html_url });
    expect(applied.commands).toEqual([]);
    expect(live()).toEqual(['b.preview-pr-7', 'test-preview-pr-7']);

    github.isReadOnly = true;
    expect(await step({ command: 'apply' }, 'pr-7')).toMatchObject({
      exit: 0,
      outputs: { status: 'complete' },
      commands: [{ name: 'warning', title: 'COMMENT_FAILED' }],
    });
    github.isReadOnly = false;
    expect((await step({ command: 'plan', comment: 'false' }, 'pr-7')).outputs['comment-url']).toBe('');
    expect(await step({ command: 'clean-up' })).toMatchObject({
      exit: 0,
      outputs: { status: 'complete' },
      summary: expect.stringContaining('Removed 0 previews'),
    });
    const { outputs } = await step({ command: 'destroy' }, 'pr-7');
    expect([live(), github.comments]).toMatchObject([[], [{ body: expect.stringContaining(`${outputs['run']}`) }]]);
  });

  it('refuses to run without state, and only validates for Dependabot [SEC-430]', async () => {
    const { step, push, live } = await startRepository();
    push('pr-7', {});
    const unset = { LOCKKEEPER_STATE_URL: '', LOCKKEEPER_STATE_KEY: '' };
    for (const command of ['apply', 'destroy'])
      expect(await step({ command }, 'pr-7', unset)).toMatchObject({ exit: 2, ...refused('USAGE', 'STATE_URL') });
    const dependabot = await step({ command: 'apply' }, 'pr-7', { ...unset, GITHUB_ACTOR: 'dependabot[bot]' });
    expect([dependabot, live()]).toMatchObject([{ exit: 0, outputs: { status: 'skipped' } }, []]);
  });

  it('applies the first job’s digest in a second job, and records the reviewer as unverified', async () => {
    const { plan, approve, step, sim, live, run } = await startRepository();
    const digest = await plan();
    expect(live()).toEqual([]);
    const approved = await approve(digest, 'robin');
    expect([approved.exit, live()], approved.log).toEqual([0, production]);
    const ci = { host: 'GitHub Actions', role: 'reviewer', job: expect.stringContaining('/actions/runs/') };
    expect(approved.json.receipt.decisions).toMatchObject([
      { person: 'robin', standing: 'unverified, reported by CI', ci },
    ]);
    const sentence = 'robin (reported by GitHub Actions as the job’s reviewer; not verified by Lockkeeper) approved';
    const textOf = async (line: string): Promise<string> =>
      (await run(line)).text({ paint: (_tone, text) => text, colour: false, width: 200 });
    for (const text of [approved.log, approved.summary, await textOf('receipt --env production')])
      expect(text).toContain(sentence);
    const receipt = (await run('receipt --env production')).document['receipt'] as RunReport;
    const record = auditRecord({ address: {}, time: 0 } as TrailEntry, receipt);
    expect(record).toMatchObject({
      triggeredBy: 'kim',
      decisions: [{ person: 'robin', through: 'ci', verified: false, ci }],
    });
    expect(columns['approved_by']?.(record)).toBe('robin (ci, reviewer reported by GitHub Actions, unverified)');

    const again = await approve(digest, 'ada');
    expect(again).toMatchObject({ exit: 0, json: { receipt: { decisions: [{ person: 'robin' }] } } });
    const unchanged = await step({ command: 'apply', environment: 'production' });
    expect(unchanged).toMatchObject({ exit: 0, outputs: { status: 'complete', digest: '' } });

    sim.control.edit('clerk.delete', { url: 'https://a.production-main.example.test/' });
    expect(await step({ command: 'drift', environment: 'production' })).toMatchObject({
      exit: 1,
      summary: expect.stringMatching(/❌ Lockkeeper: drift[\s\S]*<pre>[\s\S]*missing/),
    });
  });

  it('never approves in a pull request’s job, or off the default branch [SEC-431]', async () => {
    const { plan, step, push, approve, github, live } = await startRepository();
    const digest = await plan();
    push('pr-7', {});
    github.reviews = [review('robin')];
    const disguise = { LOCKKEEPER_CTX_PR: '', LOCKKEEPER_CTX_BRANCH: 'main' };
    const gitlab = { GITHUB_ACTIONS: '', GITLAB_CI: 'true', CI_COMMIT_REF_NAME: 'main', CI_MERGE_REQUEST_IID: '7' };
    for (const attempt of [
      await step({ command: 'approve', digest, branch: 'main' }, 'pr-7', disguise),
      await approve(digest, undefined, { GITHUB_EVENT_NAME: 'issue_comment' }),
      await approve(digest, undefined, {}, { workflow_run: { event: 'pull_request' } }),
      await approve(digest, undefined, gitlab),
    ])
      expect(attempt).toMatchObject(refused('NOT_AN_APPROVER', 'A pull request’s job cannot approve'));
    expect(await approve(digest, undefined, { GITHUB_REF_NAME: 'fix' })).toMatchObject(
      refused('NOT_AN_APPROVER', 'default branch'),
    );
    expect(live()).toEqual([]);
  });

  it('approves nothing that GitHub says nobody reviewed, unless a user typed the digest [SEC-432]', async () => {
    const { plan, approve, github, live } = await startRepository();
    const digest = await plan();
    github.reviews = [review('ada', 'lockkeeper-production', 'rejected'), review('ada', 'lockkeeper-production-eu')];
    const manual = { GITHUB_EVENT_NAME: 'workflow_dispatch' };
    expect(await approve(digest, undefined, manual)).toMatchObject(refused('NOT_AN_APPROVER', 'Nobody reviewed'));
    expect(live()).toEqual([]);
    const typed = await approve(digest, undefined, manual, { inputs: { digest: digest.slice(0, 12) } });
    expect(typed.json.receipt.decisions).toMatchObject([{ person: 'kim', ci: { role: 'starter' } }]);
  });

  it('refuses a plan that a newer commit superseded, and asks again about a stale one [SEC-433]', async () => {
    const { plan, approve, push, step, sim, live } = await startRepository({ recheck: true });
    const older = await plan();
    push('main', { 'README.md': 'Newer' });
    const digest = await plan();
    expect(await approve(older, 'robin')).toMatchObject(refused('QUESTION_UNKNOWN', 'superseded'));
    expect(await step({ command: 'approve', environment: 'staging', digest })).toMatchObject(
      refused('USAGE', 'changes production, not staging'),
    );
    sim.control.edit('clerk.add', { url: 'https://a.production-main.example.test/' });
    const stale = await approve(digest);
    expect(stale).toMatchObject(refused('ENV_NOT_APPROVED', 'Run the job that plans again'));
    expect(stale.outputs['digest']).not.toBe(digest);
    expect(await approve(digest)).toMatchObject(refused('QUESTION_UNKNOWN', 'became stale'));
    expect(live()).not.toContain('test-production-main');
  });

  it('applies the current policy’s approvers, count and self-approval rule to the names [SEC-434]', async () => {
    const { plan, approve, github, tips, setPolicy, live } = await startRepository();
    const digest = await plan();
    const job = { GITHUB_SHA: tips['main'] };
    setPolicy({ required: 2, approvers: ['kim', 'robin', 'ada'].map((github) => ({ github })) });
    github.reviews = undefined;
    expect(await approve(digest, undefined, { ...job, GITHUB_ACTOR: 'ada' })).toMatchObject(
      refused('NOT_AN_APPROVER', 'did not report who'),
    );
    expect(await approve(digest, 'lee', job)).toMatchObject(refused('NOT_AN_APPROVER', 'lee is not an approver'));
    expect(await approve(digest, 'kim', job)).toMatchObject(refused('NOT_AN_APPROVER', 'started the run'));
    for (const reviewer of ['robin', 'robin'])
      expect(await approve(digest, reviewer, job)).toMatchObject(refused('ENV_NOT_APPROVED', '1 of 2 (robin)'));
    expect(live()).toEqual([]);
    expect([(await approve(digest, 'ada', job)).exit, live()]).toEqual([0, production]);
  });

  it('does not let an author approve her change alone in a colleague’s later pipeline [SEC-623]', async () => {
    const { plan, step, push, approve, live } = await startRepository({
      approvers: [{ github: 'kim' }, { github: 'ada' }],
    });
    await plan();
    push('main', { 'README.md': 'Newer' });
    const inputs = { command: 'apply', environment: 'production', 'if-approval-required': 'continue' };
    const digest = (await step(inputs, 'main', { GITHUB_ACTOR: 'lee' })).outputs['digest'] as string;
    await approve(digest, 'kim');
    expect(live()).toEqual([]);
    expect([(await approve(digest, 'ada')).exit, live()]).toEqual([0, production]);
  });

  it.each(['rejected', 'held'])('does not let an author approve her %s change alone after a rebase', async (how) => {
    const { plan, step, push, approve, run, live } = await startRepository({
      approvers: [{ github: 'kim' }, { github: 'ada' }],
    });
    push('main', { 'README.md': 'First' });
    const first = await plan();
    await run(how === 'held' ? 'hold production --reason errors' : `reject ${first}`, gitlabJob('ada'));
    push('main', { 'README.md': 'Rewritten' }, 'amend');
    const inputs = { command: 'apply', environment: 'production', 'if-approval-required': 'continue' };
    const digest = (await step(inputs, 'main', { GITHUB_ACTOR: 'lee' })).outputs['digest'] as string;
    await approve(digest, 'kim');
    expect(live()).toEqual([]);
    expect([(await approve(digest, 'ada')).exit, live()]).toEqual([0, production]);
  });

  it.each([{ command: 'apply' }, { command: 'plan', environment: 'production' }])(
    'does not let an author approve her change alone if its pipeline ran only $command',
    async (first) => {
      const { step, push, approve, live } = await startRepository({
        approvers: [{ github: 'kim' }, { github: 'ada' }],
      });
      await step(first);
      push('main', { 'README.md': 'Newer' });
      const inputs = { command: 'apply', environment: 'production', 'if-approval-required': 'continue' };
      const digest = (await step(inputs, 'main', { GITHUB_ACTOR: 'lee' })).outputs['digest'] as string;
      await approve(digest, 'kim');
      expect(live()).not.toEqual(expect.arrayContaining(production));
      await approve(digest, 'ada');
      expect(live()).toEqual(expect.arrayContaining(production));
    },
  );

  it('does not let an author lift a hold before her commit’s run, or behind a colleague’s commit', async () => {
    const { plan, approve, run, step, push } = await startRepository({
      approvers: [{ github: 'kim' }, { github: 'ada' }],
    });
    await approve(await plan(), 'ada');
    await run('hold production --reason errors', gitlabJob('ada'));
    push('main', { 'release.plan.yaml': planOf('b') });
    await expect(run('unhold production', gitlabJob('kim'))).rejects.toThrow(/has had no run/);
    await plan();
    push('main', { 'README.md': 'Newer' });
    await step({ command: 'apply', environment: 'production', 'if-approval-required': 'continue' }, 'main', {
      GITHUB_ACTOR: 'lee',
    });
    await expect(run('unhold production', gitlabJob('kim'))).rejects.toThrow(/may not lift it/);
  });

  it.for<[object, RegExp]>([
    [{}, /To lift it, an approver can run `lockkeeper env unhold production`/],
    [{ allow_self: false }, /Lifting it needs 1 approver other than kim/],
  ])('says who must lift a hold under %j', async ([policy, text]) => {
    const { plan, run } = await startRepository(policy);
    await run(`reject ${await plan()}`, gitlabJob('ada'));
    expect(JSON.stringify((await run('status')).document)).toMatch(text);
  });

  it('lets the author of the live commit lift a hold', async () => {
    const { plan, approve, run } = await startRepository({ approvers: [{ github: 'kim' }, { github: 'ada' }] });
    await approve(await plan(), 'ada');
    await run('hold production --reason errors', gitlabJob('ada'));
    const { document } = await run('unhold production', gitlabJob('kim'));
    expect(document).toMatchObject({ releaseHolds: [{ lifted: true }] });
  });

  it('holds and votes as the reported user, and never in a pull request’s job [SEC-636]', async () => {
    const approvers = ['kim', 'robin', 'ada'].map((github) => ({ github }));
    const { plan, run, github, root, clone } = await startRepository({ required: 2, approvers });
    await plan();
    const [folder, event] = [clone(), join(root, 'event.json')];
    writeFileSync(event, '{}');
    const job = (line: string, actor: string, more: Variables = {}) => {
      const host = { GITHUB_EVENT_NAME: 'workflow_dispatch', GITHUB_EVENT_PATH: event, GITHUB_REF_NAME: 'main' };
      const variables = {
        ...github.variables,
        ...host,
        GITHUB_TOKEN: jobToken,
        GITHUB_RUN_ID: '9',
        GITHUB_ACTOR: actor,
      };
      return run(line, { folder, variables: { ...variables, ...more } });
    };
    const hold = 'hold production --reason errors';
    for (const line of [hold, 'unhold production'])
      await expect(job(line, 'robin', { GITHUB_EVENT_NAME: 'issue_comment' })).rejects.toThrow(
        /pull request’s job cannot/,
      );
    await expect(job(hold, 'lee')).rejects.toThrow(/lee is not an approver/);
    const { runs } = (await job('runs', 'lee')).document as { runs: { run: string }[] };
    const undo = `undo ${runs[0]?.run}`;
    await expect(job(undo, 'lee')).rejects.toThrow(/lee is not an approver/);
    await expect(job(undo, 'robin', { GITHUB_EVENT_NAME: 'issue_comment' })).rejects.toThrow(/cannot undo a release/);
    await expect(job(undo, 'robin')).rejects.toThrow(/it has not ended/);
    await job(hold, 'kim');
    github.reviews = [];
    await expect(job('unhold production', 'robin')).rejects.toThrow(/Nobody reviewed this job/);
    const vote = async (reviewer: string): Promise<object> => {
      github.reviews = [review(reviewer)];
      return (await job('unhold production', 'lee')).document;
    };
    await expect(vote('kim')).rejects.toThrow(/may not lift it/);
    expect(await vote('robin')).toMatchObject({ releaseHolds: [{ lifted: false, missing: 1 }] });
    expect(await vote('ada')).toMatchObject({ releaseHolds: [{ lifted: true, votes: ['ada', 'robin'] }] });
  });

  it('rolls back for an approver, to a commit that neither shallow clone has', async () => {
    const { step, plan, approve, push, live, run } = await startRepository({
      approvers: ['robin', 'ada'].map((github) => ({ github })),
    });
    await approve(await plan(), 'robin');
    push('main', { 'release.plan.yaml': planOf('b') });
    await approve(await plan(), 'robin');
    const outsideCi = { variables: { CI: undefined } };
    await run(`approve ${(await run('prune --all --env production', outsideCi)).document['digest']}`, outsideCi);
    expect(live()).not.toContain('a.production-main');
    for (let count = 0; count < 52; count++) push('main', { 'notes.md': String(count) });
    const rollBack = (actor: string, event = 'workflow_dispatch') =>
      step({ command: 'rollback', environment: 'production' }, 'main', {
        GITHUB_ACTOR: actor,
        GITHUB_EVENT_NAME: event,
      });

    expect(await rollBack('kim')).toMatchObject(refused('NOT_AN_APPROVER', 'kim is not an approver'));
    expect(await rollBack('ada', 'issue_comment')).toMatchObject(refused('NOT_AN_APPROVER', 'cannot roll back'));
    const asked = await rollBack('ada');
    expect(asked.outputs, asked.log).toMatchObject({ status: 'awaiting' });
    await expect(run(`retry ${asked.outputs['run']}`, gitlabJob('kim'))).rejects.toThrow(/kim is not an approver/);
    const done = await approve(asked.outputs['digest'] as string, 'robin');
    expect(done.outputs, done.log).toMatchObject({ status: 'complete' });
    for (const { log } of [asked, done]) expect(log).toContain('Fetched commit');
    expect(live()).toContain('a.production-main');
  });

  it('takes the user of GitLab’s manual job, and refuses their own release only if the policy says so', async () => {
    const { plan, approve, tips, setPolicy } = await startRepository({ allow_self: false });
    const digest = await plan();
    const job = {
      ...{ GITHUB_ACTIONS: '', GITHUB_ACTOR: '', GITHUB_SHA: tips['main'] },
      ...{ GITLAB_CI: 'true', CI_COMMIT_REF_NAME: 'main', CI_JOB_MANUAL: 'true', GITLAB_USER_LOGIN: 'kim' },
    };
    expect(await approve(digest, undefined, job)).toMatchObject(refused('NOT_AN_APPROVER', 'started the run'));
    setPolicy({});
    expect((await approve(digest, undefined, job)).json.receipt).toMatchObject({
      status: 'complete',
      decisions: [{ person: 'kim', ci: { host: 'GitLab CI/CD', role: 'starter' } }],
    });
  });
});
