import { type Awaited, askOutside } from '../engine/await-external.ts';
import { registerOutputs } from '../engine/inspect.ts';
import { callFor } from '../engine/line-call.ts';
import type { Op, OpCall, RedeployStatus } from '../engine/op.ts';
import { storeOutputs } from '../engine/outputs.ts';
import type { RunSecrets } from '../engine/run-secrets.ts';
import { LockkeeperError } from '../errors/error.ts';
import { enterLease, type Tenure } from '../lease/lease.ts';
import type { Entry } from '../ledger/entry.ts';
import { readLedger, saveLedgerLine } from '../ledger/ledger-line.ts';
import { untilNextRound } from '../run/backoff.ts';
import { type Deadline, deadline } from '../run/deadline.ts';
import type { JobAnswer, LineResult, Run, RunLine } from '../run/items.ts';
import { pausedUntil, pauseProvider } from '../run/pause.ts';
import { runScope } from '../run/run-scope.ts';
import type { World } from '../run/world.ts';
import { type Due, dueIn, writtenIn } from './due.ts';
import { redeployFailed } from './redeploy-failed.ts';

const nothing = { changes: [], outputs: {} } as const;

interface Redeploying {
  readonly world: World;
  readonly run: Run;
  readonly scope: string;
  readonly line: RunLine;
  readonly op: Op;
  readonly call: OpCall;
  readonly tenure: Tenure;
  readonly guard: Deadline;
}

/**
 * Deploys the writes that the ledger marks as due, including those from earlier runs, and clears the marks once a build has the values (P8).
 * The op checks for a newer deployment before starting one, so a crash or lost response never causes a duplicate. A failure is reported
 * without stopping the run, and the marks stay for the next run.
 */
export async function redeployLine(world: World, run: Run, line: RunLine, secrets: RunSecrets): Promise<JobAnswer> {
  if (run.stopping) return { result: { ...nothing, status: 'skipped' } };
  const scope = runScope(run);
  const entry = await enterLease(world, scope, run.id);
  if (!entry.ours) {
    const message = `Run ${entry.lease?.holder ?? 'unknown'} took over the lease on this scope.`;
    return { result: { ...nothing, status: 'skipped', problem: { code: 'LOCK_LOST', message } } };
  }
  const paused = await pausedUntil(world, line.spec);
  if (paused !== undefined) return { later: Math.ceil((paused - world.clock.now()) / 1000) };
  const guard = deadline(world.clock, line.until, entry.tenure.deadline);
  try {
    const job = { world, run, scope, line, guard, tenure: entry.tenure, ...(await callFor(world, run, line, secrets, guard)) };
    return await redeploy(job);
  } catch (error) {
    if (!(error instanceof LockkeeperError) || error.code === 'STORE_UNREACHABLE') throw error;
    return afterError(world, line, error);
  }
}

async function redeploy(job: Redeploying): Promise<JobAnswer> {
  const { world, run, line, op } = job;
  const due = dueIn(line.spec, job.call, await readLedger(world.table, job.scope));
  const { started, status } = await deploy(job, due);
  const awaited: Awaited = line.spec.dependants.length > 0 ? await whatItGives(job) : { outputs: {} };
  const stored = storeOutputs(world, line.spec, op, awaited.outputs);
  const result: LineResult = {
    status: started ? 'applied' : 'unchanged',
    changes: [],
    outputs: stored.outputs,
    ...(started ? { redeployed: due.map(({ ledger }) => ledger.line) } : {}),
    ...(status === 'pending' || status === 'outdated' ? { buildPending: true } : {}),
    ...(status === 'unbuilt' ? { notes: { redeploy: 'due: this commit has no successful build; the next one takes the values' } } : {}),
    ...(awaited.failed ? { externalFailed: awaited.failed } : {}),
    ...(awaited.unasked ? { resumeAt: world.clock.now() + untilNextRound(run.round) } : {}),
  };
  return { result, secret: stored.secret };
}

/** Starts a build where one is needed, and clears the marks once a build has the values. */
async function deploy(job: Redeploying, due: readonly Due[]): Promise<{ started: boolean; status?: RedeployStatus | undefined }> {
  const { line, op, call } = job;
  if (due.length === 0) return { started: false };
  const args = [writtenIn(due), line.spec.redeploy?.group as string, call] as const;
  const status = await op.redeploy?.status?.(...args);
  // A retry also calls `run`, to report the build that the interrupted attempt started.
  const runs = status === undefined || status === 'outdated' || (job.run.round === 1 && line.attempt > 1);
  const started = runs && (await op.redeploy?.run(...args)) === true;
  if (status === undefined || status === 'deployed') await clearMarks(job, due);
  return { started, status };
}

async function clearMarks({ world, scope, tenure, run, guard }: Redeploying, due: readonly Due[]): Promise<void> {
  for (const { ledger, entries } of due) {
    guard.beforeWrite(world.timing.storeTimeout);
    const next = ledger.entries.map((entry) => (entries.includes(entry) ? withoutMark(entry) : entry));
    await saveLedgerLine(world, scope, tenure, run.id, ledger, { entries: next });
  }
}

function withoutMark({ redeployDue: _due, redeployAfter: _after, ...entry }: Entry): Entry {
  return entry;
}

async function whatItGives({ world, line, op, call }: Redeploying): Promise<Awaited> {
  const awaited = await askOutside({}, async () => op.redeploy?.outputs(line.spec.redeploy?.group as string, call));
  registerOutputs({ world, line, op }, awaited.outputs);
  return awaited;
}

const betweenTries = 5;
const longestTry = 2 * 60_000;

/** Retrying after a lost response is safe, because the next attempt checks for a deployment first. */
async function afterError(world: World, line: RunLine, { problem }: LockkeeperError): Promise<JobAnswer> {
  if (problem.code === 'PROVIDER_AGAIN') {
    const at = problem.details?.['at'];
    const until = typeof at === 'number' ? at : world.clock.now() + betweenTries * 1000;
    await pauseProvider(world, line.spec, until);
    return { later: Math.ceil((until - world.clock.now()) / 1000) };
  }
  const since = line.pollingSince ?? world.clock.now();
  const passes = problem.code === 'PROVIDER_TRANSIENT' || problem.code === 'PROVIDER_TIMEOUT';
  if (passes && world.clock.now() - since < longestTry) return { later: betweenTries, pollingSince: since };
  return { result: redeployFailed(line.spec, problem.message) };
}
