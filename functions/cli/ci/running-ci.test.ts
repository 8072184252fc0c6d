/** Layouts of CI, read from the hosts' fakes and judged as a CI job judges them. */
import { afterAll, describe, expect, it } from 'vitest';
import { startSim } from '../../../infra/simulator/sim.ts';
import { readChecks } from '../../../shared/lifecycle/control/read-checks.ts';
import type { RequiredCheck } from '../../../shared/model/config/policy.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { foundText, unmetText } from '../../../shared/render/text/approval/check-wait.ts';
import { pushWaiting } from '../../../shared/workflows/checks/ci.fixture.ts';
import { type GitlabStatus, gitlabTokens, startFakeGitlab } from '../../../test/support/ci/gitlab-api.ts';
import { createHarness } from '../../../test/support/harness/harness.ts';
import { withCommitChecks } from './commit-checks.ts';

const [sim, gitlab] = await Promise.all([startSim(), startFakeGitlab()]);
afterAll(() => Promise.all([sim.stop(), gitlab.close()]));

const harness = createHarness();
const template = await harness.run(await pushWaiting(harness));
const e2e = { name: 'e2e', allowSkipped: true } as const;

interface Asking {
  readonly check?: RequiredCheck;
  readonly overdue?: boolean;
  /** The time since CI's last report. */
  readonly afterMs?: number;
}

/** What the release waits for or fails on, and what the command says besides. */
async function judge(environment: Record<string, string>, commit: string, asking: Asking = {}): Promise<string> {
  const { check = e2e, overdue = false, afterMs = 600_000 } = asking;
  const notes: string[] = [];
  const redactor = createRedactor();
  const reporter = { note: (text: string) => void notes.push(text) } as never;
  const base = harness.world();
  const codeHost = withCommitChecks(base.codeHost, { environment, redactor, reporter });
  // real-time: the simulator stamps its reports with the system's time, and the tests stay minutes from the limit.
  const clock = { ...base.clock, now: () => Date.now() + afterMs };
  const ports = { ...base, mode: 'postgres', codeHost, redactor, clock } as const;
  const query = { checks: [check], environments: ['staging', 'production'], overdue };
  const verdict = await readChecks(ports, { ...template, commit }, query);
  return [`${unmetText(verdict.unmet) || 'goes'}${foundText(verdict)}`, ...notes].join(' | ');
}

const waits = (jobs = ''): string => `\`e2e\` has no final result while CI is running${jobs && ` ${jobs}`}`;

const skippedAfter = (job: string): string => `\`e2e\` was skipped after \`${job}\` did not pass`;

describe('on GitHub', () => {
  const environment = {
    GITHUB_API_URL: sim.urls.github,
    GITHUB_REPOSITORY: 'acme/storefront',
    GITHUB_TOKEN: 'canary-job-token',
    GITHUB_JOB: 'release',
    GITHUB_RUN_ID: '9',
  };
  type Report = () => unknown;
  const job =
    (workflowRun: number, name: string, state = 'in_progress', app = 'github-actions'): Report =>
    () =>
      sim.control.edit('github.check', { workflowRun, name, state, app });
  const suite =
    (workflowRun: number, status: 'queued' | 'pending' | 'in_progress', app = 'github-actions'): Report =>
    () =>
      sim.control.edit('github.suite', { workflowRun, status, app });
  const queue = [job(1, 'test', 'success'), job(1, 'e2e', 'skipped')];
  const cancelled = [job(1, 'test', 'success'), job(1, 'e2e', 'cancelled')];
  const justNow = { afterMs: -600_000 };
  const overdue = { overdue: true };
  const afterCi = { check: { name: 'e2e', afterCi: true } } as const;
  const matrixJob = { check: { name: 'test (22)', allowSkipped: true } } as const;
  const matrix = { check: { name: 'test', allowSkipped: true } } as const;

  function push(message: string, reports: readonly Report[]): string {
    const { sha } = sim.control.edit('github.push', { branch: 'main', message });
    for (const report of reports) report();
    return sha;
  }

  it.each<[string, Report[], string, Asking?]>([
    ['finished CI', queue, 'goes'],
    ['the push’s run after a merge queue’s', [...queue, job(2, 'test')], waits('`test`')],
    ['that run at the time-out', [...queue, job(2, 'test')], waits('`test`'), overdue],
    ['that run without allow_skipped', [...queue, job(2, 'test')], waits('`test`'), { check: { name: 'e2e' } }],
    ['that run between two jobs', [...queue, job(2, 'test', 'success'), suite(2, 'in_progress')], waits()],
    ['that run before its first job', [...queue, suite(2, 'queued')], waits(), justNow],
    ['that run behind its concurrency group', [...queue, suite(2, 'pending')], waits()],
    ['that run awaiting an approval', [...queue, job(2, 'test', 'waiting')], waits('`test`')],
    ['that run’s failure', [...queue, job(2, 'e2e', 'failure')], '`e2e` failed'],
    ['a re-run of the job that it needs', [...queue, job(1, 'test')], waits('`test`'), overdue],
    ['another workflow', [...queue, job(2, 'nightly')], waits('`nightly`')],
    ['another workflow at the time-out', [...queue, job(2, 'nightly')], 'goes', overdue],
    ['a slow job beside the skip at the time-out', [...queue, job(1, 'fuzz')], 'goes', overdue],
    ['another workflow awaiting an approval', [...queue, job(2, 'publish', 'waiting')], 'goes'],
    ['another workflow beside a pass', [job(1, 'e2e', 'success'), job(2, 'nightly')], 'goes'],
    ['that with after_ci', [job(1, 'e2e', 'success'), job(2, 'build')], waits('`build`'), afterCi],
    [
      'finished CI with after_ci',
      [job(1, 'e2e', 'success'), job(2, 'e2e', 'success'), job(9, 'release')],
      'goes',
      afterCi,
    ],
    ['a workflow that never got a job', [...queue, suite(2, 'queued')], 'goes'],
    ['an app that reports nothing', [...queue, suite(1, 'queued', 'netlify')], 'goes', justNow],
    [
      'an app that is not the pinned one',
      [...queue, job(1, 'WIP', 'in_progress', 'wip')],
      'goes',
      { check: { ...e2e, app: 'github-actions' } },
    ],
    ['an installation’s check', [...queue, job(1, 'lockkeeper / staging', 'queued', 'acme-releases')], 'goes'],
    ['the job that asks', [...queue, job(9, 'release')], 'goes'],
    ['that job under another name', [...queue, job(9, 'Ship it')], 'goes'],
    ['that job in a matrix', [...queue, job(9, 'release (eu)'), job(9, 'release (us)')], 'goes'],
    ['that job in a called workflow', [...queue, job(9, 'eu / release'), job(9, 'us / release')], 'goes'],
    ['that job in another run', [...queue, job(9, 'Ship it'), job(8, 'Ship it', 'queued')], 'goes'],
    ['tests beside that job', [...queue, job(9, 'release'), job(9, 'test')], waits('`test`')],
    ['tests beside a job with our name', [...queue, job(9, 'lockkeeper: ship'), job(9, 'test')], waits('`test`')],
    ['tests that have just ended', [...queue, job(9, 'release'), job(9, 'test', 'success')], waits(), justNow],
    ['a skipped job that needs ours', [...queue, job(9, 'release'), job(9, 'test', 'success')], 'goes'],
    [
      'our job that awaits an approval',
      [...queue, job(1, 'ship', 'skipped'), job(9, 'release'), job(9, 'ship', 'waiting')],
      'goes',
    ],
    [
      'the generated workflow',
      [...queue, job(7, 'plan-production-web'), job(8, 'preview'), job(8, 'apply-staging', 'skipped')],
      'goes',
    ],
    ['somebody else’s preview', [...queue, job(2, 'preview'), job(2, 'apply-sql')], waits('`apply-sql` and `preview`')],
    ['a skipped matrix', [job(1, 'test', 'skipped')], 'goes', matrixJob],
    [
      'a forbidden skip of it',
      [job(1, 'test', 'skipped')],
      '`test (22)` was skipped or neutral',
      { check: { name: 'test (22)' } },
    ],
    ['a skipped matrix with a name', [job(1, `Test (\${{ matrix.node }})`, 'skipped')], 'goes', matrixJob],
    ['a skipped call', [job(1, 'ci', 'skipped')], 'goes', { check: { name: 'ci / test', allowSkipped: true } }],
    [
      'a name that is only an expression',
      [job(1, `\${{ matrix.name }}`, 'skipped')],
      `\`test (22)\` has not started Checks found: \`\${{ matrix.name }}\`.`,
      matrixJob,
    ],
    [
      'a matrix that runs later',
      [job(1, 'test', 'skipped'), job(2, 'test (22)', 'failure')],
      '`test (22)` failed',
      matrixJob,
    ],
    [
      'a matrix without that job',
      [job(1, 'test', 'skipped'), job(2, 'build', 'success'), job(2, 'test (20)', 'success'), job(9, 'release')],
      '`test (22)` has not started Checks found: `test`, `test (20)` and `build`.',
      matrixJob,
    ],
    [
      'a failure behind the name of a skipped matrix',
      [job(1, 'test', 'skipped'), job(2, 'test (20)', 'failure'), job(2, 'test (22)', 'success')],
      '`test` failed',
      matrix,
    ],
    ['a similar name beside the skip', [job(1, 'test', 'skipped'), job(1, 'test (lint)', 'failure')], 'goes', matrix],
    ['a skip after a failure', [job(1, 'build', 'failure'), job(1, 'e2e', 'skipped')], skippedAfter('build')],
    ['a skip after a cancelled job', [job(1, 'build', 'cancelled'), job(1, 'e2e', 'skipped')], skippedAfter('build')],
    [
      'such a skip beside a merge queue’s',
      [...queue, job(2, 'x canary-job-token', 'failure'), job(2, 'e2e', 'skipped')],
      skippedAfter('x [REDACTED]'),
    ],
    ['a failure after the skip', [...queue, job(1, 'lint', 'failure')], 'goes'],
    ['a failure in another workflow', [job(2, 'lint', 'failure'), ...queue], 'goes'],
    ['a failure that a re-run has replaced', [job(1, 'test', 'failure'), ...queue], 'goes'],
    ['a cancelled run’s skip', [job(2, 'test', 'cancelled'), job(2, 'e2e', 'skipped'), ...queue], 'goes'],
    ['a cancelled run whose successor is running', [...cancelled, job(2, 'test')], waits('`test`')],
    ['a cancelled run whose successor has no job', [...cancelled, suite(2, 'pending')], waits()],
    ['a cancelled run beside another workflow', [...cancelled, job(2, 'nightly')], '`e2e` was cancelled'],
    ['a workflow that paths leave out', [job(1, 'docs', 'success')], '`e2e` has not started Checks found: `docs`.'],
    ['a secret in a name', [job(1, 'x canary-job-token')], '`e2e` has not started Checks found: `x [REDACTED]`.'],
  ])('judges %s', async (layout, reports, expected, asking) => {
    expect(await judge(environment, push(layout, reports), asking)).toBe(expected);
  });

  it('goes by the unfinished jobs if GitHub refuses the suites, and says so', async () => {
    const sha = push('refused', [...queue, job(2, 'test')]);
    sim.control.rule({ provider: 'github', on: `GET /repos/*/*/commits/${sha}/check-suites`, fail: { status: 403 } });
    expect(await judge(environment, sha)).toMatch(/running `test` \| GitHub refused to list the check suites/);
  });

  it('remembers a pass that has expired, but waits for CI that runs again', async () => {
    const sha = push('expired', [job(1, 'e2e', 'success')]);
    await judge(environment, sha);
    sim.control.edit('github.expireChecks', {});
    expect(await judge(environment, sha)).toBe('goes');
    job(2, 'test')();
    expect(await judge(environment, sha)).toBe(waits('`test`'));
  });
});

describe('on GitLab', () => {
  let commits = 0;
  type Job = [pipeline: number, name: string, status: string, downstream?: number | null];
  /** By pipeline: its status, source and ref. Pipeline 0 belongs to another project. */
  type Pipelines = Record<number, [status: string, source?: string, ref?: string]>;

  function ask(pipelines: Pipelines, jobs: readonly Job[], asking?: Asking): Promise<string> {
    const base = 100 * ++commits;
    const sha = `c${base}`;
    for (const [id, [status, source = 'push', ref = 'main']] of Object.entries(pipelines))
      gitlab.pipelines.push({ id: base + Number(id), sha, status, source, ref, project_id: id === '0' ? 8 : 7 });
    const statuses = jobs.map(([pipeline, name, status, child], index): GitlabStatus => {
      const downstream = child === undefined ? {} : { downstream: child === null ? null : base + child };
      const ref = pipelines[pipeline]?.[2] ?? 'main';
      const allow_failure = name === 'optional';
      return { id: base + index, sha, name, status, ref, allow_failure, pipeline_id: base + pipeline, ...downstream };
    });
    gitlab.statuses.push(...statuses);
    const environment = {
      CI_API_V4_URL: `${gitlab.url}/api/v4`,
      CI_PROJECT_ID: '7',
      CI_PIPELINE_ID: String(base + 1),
      CI_JOB_NAME: 'release',
      LOCKKEEPER_GITLAB_TOKEN: gitlabTokens.access,
    };
    return judge(environment, sha, asking);
  }
  const ours: Job = [1, 'release', 'running'];
  const skip: Job = [1, 'e2e', 'skipped'];
  const child = (status: string): Pipelines[number] => [status, 'parent_pipeline'];
  const one: Pipelines = { 1: ['running'] };

  it.each<[string, Pipelines, Job[], string]>([
    ['later stages and manual jobs', one, [skip, ours, [1, 'smoke', 'created'], [1, 'undo', 'manual']], 'goes'],
    [
      'our other jobs',
      one,
      [skip, ours, [1, 'lockkeeper:plan:eu', 'running'], [1, 'b', 'waiting_for_resource']],
      'goes',
    ],
    ['a skip after a failed stage', one, [[1, 'build', 'failed'], skip, ours], skippedAfter('build')],
    ['a skip after an allowed failure', one, [[1, 'optional', 'failed'], skip, ours], 'goes'],
    ['a running job', one, [skip, ours, [1, 'test', 'running']], waits('`test`')],
    ['a pending external status', one, [skip, ours, [1, 'jenkins', 'pending']], waits('`jenkins`')],
    ['a retried job', one, [[1, 'test', 'failed'], skip, ours, [1, 'test', 'pending']], waits('`test`')],
    [
      'a merge request’s pipeline',
      { ...one, 2: ['running', 'merge_request_event', 'refs/merge-requests/1/train'] },
      [skip, ours, [2, 'test', 'running']],
      waits('`test`'),
    ],
    ['a pipeline between two stages', { ...one, 2: ['running', 'web'] }, [skip, ours, [2, 'a', 'success']], waits()],
    [
      'a blocked pipeline',
      { ...one, 2: ['manual', 'web'] },
      [skip, [1, 'undo', 'manual'], ours, [2, 'undo', 'manual'], [2, 'smoke', 'created']],
      'goes',
    ],
    [
      'a later pipeline’s skip',
      { ...one, 2: ['success', 'schedule'] },
      [
        [1, 'e2e', 'failed'],
        [2, 'e2e', 'skipped'],
      ],
      '`e2e` failed',
    ],
    [
      'a child’s pass',
      { ...one, 2: child('success') },
      [[1, 'web', 'success', 2], [2, 'e2e', 'success'], ours],
      'goes',
    ],
    [
      'a grandchild’s failure beside a child’s pass',
      { ...one, 2: child('failed'), 3: child('failed'), 4: child('success') },
      [
        [1, 'web', 'success', 2],
        [2, 'ui', 'failed', 3],
        [3, 'e2e', 'failed'],
        [1, 'api', 'success', 4],
        [4, 'e2e', 'success'],
      ],
      '`e2e` failed',
    ],
    [
      'a child that has not started',
      { ...one, 2: child('success') },
      [[1, 'web', 'success', 2], [2, 'e2e', 'success'], [1, 'build', 'running'], [1, 'api', 'created', null], ours],
      waits('`build`'),
    ],
    [
      'a retried trigger job',
      { ...one, 2: child('failed'), 3: child('success') },
      [[1, 'web', 'failed', 2], [2, 'e2e', 'failed'], [1, 'web', 'success', 3], [3, 'e2e', 'success'], ours],
      'goes',
    ],
    [
      'our job in a child',
      { ...one, 2: child('running') },
      [skip, [1, 'deploy', 'running', 2], [2, 'lockkeeper:apply:staging', 'running']],
      'goes',
    ],
    [
      'a child’s job with the name of the parent’s',
      { ...one, 2: child('manual') },
      [
        [1, 'e2e', 'success'],
        [1, 'web', 'success', 2],
        [2, 'e2e', 'manual'],
      ],
      'goes',
    ],
    [
      'another project’s pipeline',
      { 0: ['success', 'pipeline'], ...one },
      [skip, [1, 'docs', 'success', 0], ours],
      'goes',
    ],
    [
      'parallel jobs',
      one,
      [[1, 'e2e 1/2', 'success'], [1, 'e2e: [chrome]', 'success'], ours],
      '`e2e` has not started Checks found: `e2e 1/2` and `e2e: [chrome]`.',
    ],
  ])('judges %s', async (_layout, pipelines, jobs, expected) => {
    expect(await ask(pipelines, jobs)).toBe(expected);
  });

  it('goes by the unfinished jobs if GitLab refuses the pipelines, and says so once', async () => {
    gitlab.forbidden.push('/pipelines');
    const said = await ask(one, [skip, ours, [1, 'test', 'running']]);
    gitlab.forbidden.pop();
    expect(said.split(' | ')).toEqual([waits('`test`'), expect.stringMatching(/^GitLab refused .* `read_api`/)]);
  });
});
