import { isAlive } from '../../../functions/demo/context/journal.ts';
import { isPausedOrDone } from '../../../functions/demo/harness/harness.ts';
import { isAfterMerge, leasePorts, scopeOf } from '../../../functions/demo/harness/queries.ts';
import { advanceUntil, untilWaiting } from '../../../functions/demo/harness/until.ts';
import { latestChecks } from '../../../infra/simulator/github/checks.ts';
import type { Delivery } from '../../../infra/simulator/github/deliver.ts';
import type { CheckRun, Comment } from '../../../infra/simulator/github/state.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import type { RuleInput } from '../../../infra/simulator/wire/rule.ts';
import type { DriftItem } from '../../../shared/model/ledger/drift.ts';
import type { Entry } from '../../../shared/model/ledger/entry.ts';
import type { RunLine } from '../../../shared/model/run/lines/run-line.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { sqs } from '../../../shared/platform/aws/aws-clients.ts';
import { sqsQueues } from '../../../shared/platform/aws/sqs-queues.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import type { Lease } from '../../../shared/store/lease/lease.ts';
import { readLease } from '../../../shared/store/lease/lease.ts';
import type { Head } from '../../../shared/store/ledger/head.ts';
import { readHead } from '../../../shared/store/ledger/head.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import { readRunLines } from '../../../shared/store/runs/run-store.ts';
import type { EmulatorHarness } from './harness.ts';

/** A pull request in the demo repository. Its resources are named after its branch, so that tests can share a harness. */
export interface Pull {
  readonly number: number;
  readonly branch: string;
  readonly sha: string;
}

const providers = `providers:
  neon: { project: ${demo.neonProject} }
  vercel: { project: ${demo.vercelProject}, team: ${demo.vercelTeam} }
`;

/** Builds a plan file from already indented lines. */
export const planOf = (...lines: string[]): string => `version: 1\n${providers}changes:\n${lines.join('')}`;

/** Three lines that run in sequence: a branch, variables and a redirect. */
export const chain = (name: string): string => planOf(db(name), env(name), callback(name, '[env]'));

export const db = (name: string): string => `  - { id: db, adapter: neon, op: branch, name: ${name} }\n`;
export const env = (name: string, mode = 'preview'): string =>
  `  - { id: env, adapter: vercel, op: env, branch: ${name}, values: { DATABASE_URL: { from: db.connection_string }, APP_MODE: ${mode} } }\n`;
export const callback = (name: string, after = '[]'): string =>
  `  - { id: callback, adapter: clerk, op: redirect_allow, url: 'https://${name}.acme.example/cb', depends_on: ${after} }\n`;

/** Pushes a branch and opens a pull request, without delivering a webhook. */
export function openPull(harness: EmulatorHarness, branch: string, plan: string | null): Pull {
  harness.sim.control.edit('github.push', {
    branch,
    files: plan === null ? { 'notes.md': branch } : { 'release.plan.yaml': plan },
  });
  const { number, sha } = harness.sim.control.edit('github.open', { branch });
  return { number, branch, sha };
}

/** Pushes another commit. A `null` plan deletes the plan file. */
export function pushTo(
  harness: EmulatorHarness,
  pull: Pull,
  plan: string | null,
  more: Record<string, string> = {},
): Pull {
  const { sha } = harness.sim.control.edit('github.push', {
    branch: pull.branch,
    files: { 'release.plan.yaml': plan, ...more },
  });
  return { ...pull, sha };
}

export const deliverPull = (
  harness: EmulatorHarness,
  pull: Pull,
  action: 'opened' | 'reopened' | 'closed',
): Promise<Delivery> =>
  harness.sim.control.deliver(
    harness.webhookUrl,
    harness.sim.control.webhook(`pull_request.${action}`, { number: pull.number }),
    harness.webhookSecret,
  );

export const deliverPush = (harness: EmulatorHarness, pull: Pull, before: string): Promise<Delivery> =>
  harness.sim.control.deliver(
    harness.webhookUrl,
    harness.sim.control.webhook('pull_request.synchronize', { number: pull.number, before }),
    harness.webhookSecret,
  );

/** Opens a pull request and waits until its run is paused or finished. */
export async function openAndRun(
  harness: EmulatorHarness,
  branch: string,
  plan: string,
): Promise<{ pull: Pull; run: Run }> {
  const pull = openPull(harness, branch, plan);
  await deliverPull(harness, pull, 'opened');
  return { pull, run: await untilLeaseReleased(harness, pull, await harness.runOf(pull.sha)) };
}

/** Pushes and waits for the new commit's run. */
export async function pushAndRun(
  harness: EmulatorHarness,
  pull: Pull,
  plan: string | null,
  more?: Record<string, string>,
  withinMs?: number,
): Promise<{ pull: Pull; run: Run }> {
  const next = pushTo(harness, pull, plan, more);
  await deliverPush(harness, next, pull.sha);
  return {
    pull: next,
    run: await untilLeaseReleased(harness, next, await harness.runOf(next.sha, isPausedOrDone, withinMs)),
  };
}

/** Closes the pull request and waits for the end of its destroy. */
export async function closeAndRun(harness: EmulatorHarness, pull: Pull, withinMs?: number): Promise<Run> {
  harness.sim.control.edit('github.close', { number: pull.number });
  await deliverPull(harness, pull, 'closed');
  return untilLeaseReleased(
    harness,
    pull,
    await harness.runOf(pull.sha, (run) => run.kind === 'destroy' && isPausedOrDone(run), withinMs),
  );
}

/** Waits until the run has released its lease, which happens after it is marked finished. */
export function untilLeaseReleased(harness: EmulatorHarness, pull: Pull, run: Run): Promise<Run> {
  const find = async () => {
    const lease = await readLease(leasePorts(harness), scopeOf(pull));
    return lease?.holder === run.id && !lease.released ? undefined : run;
  };
  return advanceUntil(harness.emulator, `the release by run ${run.id}`, find);
}

/** A pull request's recorded and live state. */
export interface PullState {
  readonly lease: Lease | undefined;
  readonly head: Head | undefined;
  readonly entries: readonly Entry[];
  readonly runs: readonly Run[];
  readonly branches: readonly string[];
  /** Names of the branch's own variables, sorted. */
  readonly variables: readonly string[];
  readonly redirects: readonly string[];
  readonly comments: readonly Comment[];
  readonly checks: readonly CheckRun[];
}

export async function stateOf(harness: EmulatorHarness, pull: Pull): Promise<PullState> {
  const scope = scopeOf(pull);
  const ports = leasePorts(harness);
  const state = harness.sim.state();
  const repository = state.github.repositories[0];
  return {
    lease: await readLease(ports, scope),
    head: await readHead(harness.table, scope),
    entries: (await readLedger(harness.table, scope)).flatMap((line) => line.entries),
    runs: await harness.runs({ scope: `pr-${pull.number}` }),
    branches: (state.neon.projects[0]?.branches ?? [])
      .map((branch) => branch.name)
      .filter((name) => name === pull.branch),
    variables: (state.vercel.projects[0]?.variables ?? [])
      .filter((variable) => variable.gitBranch === pull.branch)
      .map((variable) => variable.key)
      .sort(),
    redirects: state.clerk.redirects.map((redirect) => redirect.url).filter((url) => url.includes(`//${pull.branch}.`)),
    comments: (repository?.comments ?? []).filter((comment) => comment.issue === pull.number),
    checks: latestChecks(repository?.checks).filter((check) => check.sha === pull.sha && !isAfterMerge(check)),
  };
}

/** The expected state after the `chain` plan is applied. */
export const whole = (name: string) => ({
  branches: [name],
  variables: ['APP_MODE', 'DATABASE_URL'],
  redirects: [`https://${name}.acme.example/cb`],
  lease: { released: true, waiters: [] },
});

export function queuesOf(harness: EmulatorHarness) {
  const { CONTROL_QUEUE_URL: control = '', LINES_QUEUE_URL: lines = '' } =
    harness.emulator.functionEnvironment('run-controller');
  return sqsQueues({ client: sqs(harness.emulator.environment), control, lines, clock: systemClock });
}

/** Leaves out the resources that the fake cloud is seeded with, which a run reports as unmanaged. */
export const isManaged = ({ kind }: DriftItem): boolean => kind !== 'unmanaged';

export const linesOf = (harness: EmulatorHarness, run: Run): Promise<RunLine[]> => readRunLines(harness.table, run.id);

/**
 * Calls `start` and waits until the simulator has killed the worker that sent the request `at`. Needs a single isolated worker, so that its
 * process id is known.
 */
export async function killedAt(
  harness: EmulatorHarness,
  at: Pick<RuleInput, 'provider' | 'on'>,
  start: () => Promise<unknown> = async () => undefined,
): Promise<void> {
  await untilWaiting(harness.emulator);
  await harness.emulator.initialize('line-worker');
  const pid = harness.emulator.pid('line-worker') as number;
  harness.sim.control.rule({ ...at, kill: pid });
  await start();
  await advanceUntil(harness.emulator, `the death of the worker at ${at.on}`, () => !isAlive(pid) || undefined);
}

/** Waits until a pull request has at least `count` runs, all paused or finished. */
export const untilRunsIdle = (
  harness: EmulatorHarness,
  pull: Pull,
  count: number,
  withinMs?: number,
): Promise<readonly Run[]> =>
  advanceUntil(
    harness.emulator,
    `${count} runs of pull request ${pull.number} to pause or finish`,
    async (working) => {
      if (working) return undefined;
      const runs = await harness.runs({ scope: `pr-${pull.number}` });
      return runs.length >= count && runs.every(isPausedOrDone) ? runs : undefined;
    },
    withinMs,
  );
