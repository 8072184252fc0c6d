import { execFileSync } from 'node:child_process';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startSim } from '../../../../infra/simulator/sim.ts';
import { isInstalled } from '../../../../test/support/installed-tools.ts';
import { startStateServer } from '../../../../test/support/postgres/state-server.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { parseCommandLine } from '../../command-line.ts';
import type { CommandName } from '../../command-table.ts';
import { execute } from '../../execute.ts';
import type { Invocation } from '../../model/input.ts';
import { openTeam } from '../../state-copy/team.fixture.ts';
import { planOf } from './project.fixture.ts';

const policy = 'version: 1\nenvironments: { preview: { wait_for: [test] }, production: { wait_for: [test] } }';
const skippable = policy.replaceAll('[test]', '[{ name: test, allow_skipped: true }]');

/** A clone whose commit is the head of pull request 1 on the simulated GitHub. */
async function project(more: Readonly<Record<string, string>> = {}, policyText = policy) {
  const sim = await startSim();
  const github = {
    GITHUB_API_URL: sim.urls.github,
    GITHUB_REPOSITORY: 'acme/storefront',
    GITHUB_TOKEN: 'canary-job-token',
  };
  const clerk = { CLERK_API_URL: sim.urls.clerk, CLERK_SECRET_KEY: 'canary-clerk-key' };
  const team = openTeam(
    { 'release.plan.yaml': planOf('app'), 'lockkeeper.yaml': policyText },
    { ...github, ...clerk, ...more },
  );
  onTestFinished(() => sim.stop().then(team.remove));
  const sha = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: team.folder, encoding: 'utf8' }).trim();
  sim.control.edit('github.push', { branch: 'feat', sha });
  sim.control.edit('github.open', { branch: 'feat' });

  /** Resolves once the command says that it waits. */
  function untilWaiting(
    line: string,
    signal = new AbortController().signal,
    { variables = {}, says = 'Waiting for checks: test' } = {},
  ): Promise<{ result: Promise<CommandResult> }> {
    const { invocation } = parseCommandLine(line.split(' '), 'test') as { invocation: Invocation };
    return new Promise((resolve, reject) => {
      const show = (text: string): void => (text === says ? resolve({ result }) : undefined);
      const reporter = { note: () => undefined, progress: { show, clear: () => undefined } };
      const result = execute(invocation.command as CommandName, invocation, {
        ...team.context(variables),
        reporter,
        signal,
      });
      result.then(({ problem }) => reject(new Error(`it did not wait: ${problem?.message}`)), reject);
    });
  }
  return {
    ...team,
    sim,
    sha,
    untilWaiting,
    report: (state: string) => sim.control.edit('github.check', { ref: sha, name: 'test', state }),
    isLive: () => JSON.stringify(sim.stateOf('clerk')).includes('app.example.test'),
  };
}

it('plans, simulates and destroys without a host to ask, but does not apply', async () => {
  const { run, refusal, isLive } = await project({ GITHUB_REPOSITORY: '' });
  expect(await refusal('apply --pr 1')).toMatch(/^CHECKS_UNKNOWN .*`test`.*GITHUB_TOKEN/);
  for (const line of ['plan', 'destroy', 'apply --sim']) expect((await run(`${line} --pr 1`)).exit).toBe(0);
  expect(isLive()).toBe(false);
});

it('cancels an interrupted wait, so that it does not hold up a destroy', async () => {
  const { untilWaiting, run, notes } = await project();
  const interrupt = new AbortController();
  const { result } = await untilWaiting('apply --pr 1', interrupt.signal);
  interrupt.abort();
  await expect(result).rejects.toThrow();
  expect((await run('destroy --pr 1')).exit).toBe(0);
  expect(notes.join()).toContain('Cancelling interrupted run');
});

describe.skipIf(!isInstalled('postgres'))('a CI job on PostgreSQL', () => {
  async function job(policyText = policy): ReturnType<typeof project> {
    const server = await startStateServer();
    onTestFinished(server.close);
    return project(
      {
        CI: 'true',
        LOCKKEEPER_STATE_URL: await server.createDatabase(),
        LOCKKEEPER_STATE_KEY: Buffer.from('0123456789abcdefghijklmnopqrstuv').toString('base64'),
      },
      policyText,
    );
  }

  it('fails with its check, and waits for the re-run when it is repeated', async () => {
    const { untilWaiting, refusal, report, isLive } = await job();
    report('failure');
    expect(await refusal('apply --pr 1')).toMatch(/^CHECKS_FAILED .*repeat the command or job/);
    report('in_progress');
    const { result } = await untilWaiting('apply --pr 1');
    expect(isLive()).toBe(false);
    report('success');
    expect([(await result).exit, isLive()]).toEqual([0, true]);
  });

  it('waits again in the job that approves', async () => {
    const { untilWaiting, run, report, isLive } = await job();
    report('success');
    const digest = (await run('apply --env production')).report?.approvalRequest?.digest;
    report('in_progress');
    const { result } = await untilWaiting(`approve ${digest} --env production`);
    report('success');
    expect([(await result).exit, isLive()]).toEqual([0, true]);
  });

  it('does not wait for a job of another workflow that waits for the same commit', async () => {
    const { untilWaiting, sim, sha, report, run } = await job(skippable);
    const start = (workflowRun: number, name: string, state = 'in_progress') =>
      sim.control.edit('github.check', { ref: sha, workflowRun, name, state });
    report('skipped');
    start(2, 'Preview it');
    start(3, 'Ship it');
    const { result } = await untilWaiting('apply --pr 1', undefined, {
      variables: { GITHUB_RUN_ID: '2', GITHUB_JOB: 'one' },
      says: 'Waiting for checks: test (CI is running: Ship it)',
    });
    const other = await run('apply --env production', { GITHUB_RUN_ID: '3', GITHUB_JOB: 'two' });
    expect(other.report?.status).toBe('awaiting');
    start(3, 'Ship it', 'success');
    expect((await result).exit).toBe(0);
  });

  it('stops waiting when its pull request is closed', async () => {
    const { untilWaiting, sim } = await job();
    const { result } = await untilWaiting('apply --pr 1');
    sim.control.edit('github.close', { number: 1 });
    expect((await result).report?.status).toBe('superseded');
  });

  it('lets a destroy pass, and creates nothing after it', async () => {
    const { untilWaiting, run, report, isLive } = await job();
    const { result } = await untilWaiting('apply --pr 1');
    expect((await run('destroy --pr 1')).exit).toBe(0);
    report('success');
    expect([(await result).report?.status, isLive()]).toEqual(['superseded', false]);
  });
});
