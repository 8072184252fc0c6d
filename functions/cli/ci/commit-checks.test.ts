import { afterAll, describe, expect, it } from 'vitest';
import { startSim } from '../../../infra/simulator/sim.ts';
import type { RequiredCheck } from '../../../shared/model/config/policy.ts';
import { unmetChecks } from '../../../shared/policy/checks/wait-for.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { gitlabTokens, startFakeGitlab } from '../../../test/support/ci/gitlab-api.ts';
import { githubChecks } from './github-checks.ts';
import { gitlabChecks } from './gitlab-checks.ts';

const [sim, gitlab] = await Promise.all([startSim(), startFakeGitlab()]);
afterAll(() => Promise.all([sim.stop(), gitlab.close()]));

describe('on GitHub', () => {
  const environment = {
    GITHUB_API_URL: sim.urls.github,
    GITHUB_REPOSITORY: 'acme/storefront',
    GITHUB_TOKEN: 'canary-job-token',
    GITHUB_JOB: 'test',
    GITHUB_RUN_ID: '9',
  };
  const context = { environment, redactor: createRedactor() };
  const named = { name: 'test', title: 'canary-title' };
  const run =
    (state: string, workflowRun = 1, app = 'github-actions') =>
    () =>
      sim.control.edit('github.check', { ...named, state, workflowRun, app });
  const status =
    (state: 'success' | 'pending' | 'error', creator = 'kim') =>
    () =>
      sim.control.edit('github.status', { ...named, state, creator });

  it.each<[string, string, (() => unknown)[], Partial<RequiredCheck>?]>([
    ['a successful re-run', 'passed', [run('failure'), run('success')]],
    ['an unfinished re-run', 'pending', [run('success'), run('queued')]],
    ['a failure in another suite', 'failed', [run('timed_out'), run('success', 2)]],
    ['a suite that replaced a cancelled one', 'passed', [run('cancelled'), run('success', 2)]],
    ['a skip after a cancel', 'cancelled', [run('cancelled'), run('skipped', 2)], { allowSkipped: true }],
    ['a job that only one event runs', 'passed', [run('success'), run('skipped', 2)]],
    ['a neutral result', 'skipped', [run('neutral')]],
    ['an allowed skip', 'passed', [run('skipped')], { allowSkipped: true }],
    ['a later status', 'passed', [status('error'), status('success')]],
    ['a status beside a failed check run', 'failed', [run('failure'), status('success')]],
    ['a check run beside a pending status', 'pending', [status('pending'), run('success')]],
    [
      'a user’s status over the pinned app’s',
      'failed',
      [status('error', 'ci[bot]'), status('success', 'ci')],
      { app: 'ci' },
    ],
    ['another app’s check run', 'other-app', [run('success')], { app: 'ci' }],
    ['the job that asks', 'own-job', [run('in_progress', 9)]],
  ])('counts %s as %s', async (message, state, reports, entry = {}) => {
    const { sha } = sim.control.edit('github.push', { branch: 'main', message });
    for (const report of reports) report();
    const reported = await githubChecks(context, sha);
    expect(unmetChecks([{ name: 'test', ...entry }], reported)[0]?.state ?? 'passed').toBe(state);
    expect(JSON.stringify(reported)).not.toContain('canary');
  });

  it('says that a commit is not pushed', async () => {
    await expect(githubChecks(context, 'f'.repeat(40))).rejects.toThrow('GitHub does not have commit fffffff');
  });
});

describe('on GitLab', () => {
  const job = {
    CI_API_V4_URL: `${gitlab.url}/api/v4`,
    CI_PROJECT_ID: '7',
    CI_JOB_ID: '5',
    LOCKKEEPER_GITLAB_TOKEN: gitlabTokens.access,
  };
  async function stateOf(sha: string, more: object = {}): Promise<string> {
    const reported = await gitlabChecks({ environment: { ...job, ...more }, redactor: createRedactor() }, sha);
    return unmetChecks([{ name: 'test' }], reported)[0]?.state ?? 'passed';
  }
  const reports = [
    ['retried', 'failed'],
    ['retried', 'success'],
    ['manual', 'manual'],
    ['red', 'failed'],
    ['own', 'running'],
  ] as const;
  gitlab.statuses.push(...reports.map(([sha, status], index) => ({ id: index + 1, sha, name: 'test', status })));

  it.each([
    ['retried', 'passed'],
    ['manual', 'pending'],
    ['red', 'failed'],
    ['own', 'own-job'],
  ])('counts a %s job as %s', async (sha, state) => {
    expect(await stateOf(sha)).toBe(state);
  });

  it('counts a merged results pipeline only for its own source commit', async () => {
    const pipeline = { CI_MERGE_REQUEST_SOURCE_BRANCH_SHA: 'head', CI_COMMIT_SHA: 'retried' };
    expect([await stateOf('head', pipeline), await stateOf('other', pipeline)]).toEqual(['passed', 'missing']);
  });

  it.each([undefined, 'canary-revoked-token'])('asks for an access token if it is %s', async (token) => {
    const problem = {
      code: 'CHECKS_UNKNOWN',
      message: expect.not.stringContaining('canary'),
      hint: expect.stringContaining('read_api'),
    };
    await expect(stateOf('retried', { LOCKKEEPER_GITLAB_TOKEN: token })).rejects.toMatchObject({ problem });
  });
});
