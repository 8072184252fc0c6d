import { LockkeeperError, RetryLater } from '../../../errors/error.ts';
import { stackResult } from '../../../iac/jobs/outcome-codec.ts';
import { type RunnerReport, runnerReport } from '../../../iac/jobs/runner-limits.ts';
import type { ToolJobResult } from '../../../iac/jobs/stop-job.ts';
import { advanceToolJob, type ToolRecordStore } from '../../../iac/jobs/tool-job.ts';
import { closeSlot, readInput } from '../../../iac/jobs/worker-mailbox.ts';
import type { StateFacts } from '../../../model/iac/state-facts.ts';
import { isJobOpen, type RetryHistory, type ToolRecord } from '../../../model/iac/tool-record.ts';
import type { ToolFailure } from '../../../model/iac/tool-work.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import { runScope } from '../../../model/run/run.ts';
import { all, equal, has, lacks } from '../../../ports/table.ts';
import { readClaimByHash } from '../../../store/lease/claim.ts';
import { isLive, readLease } from '../../../store/lease/lease.ts';
import { readLedger, readLedgerLine, saveLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { logEvent } from '../../../store/runs/run-log.ts';
import { readIntactLine } from '../../../store/runs/run-store.ts';
import { type LeasedLine, ledgerRecordStore, planRecordStore } from '../../../store/tool-jobs/record-stores.ts';
import { storeUnsavedState } from '../../../store/tool-jobs/unsaved-state.ts';
import { lineKey } from '../../../table/keys.ts';
import { write } from '../../../table/write.ts';
import { secondsUntil } from '../../../time/timestamps.ts';
import { requireToolPorts, type StackContext, type StackRequest } from './job.ts';
import { endLockWait, endLockWaitIfRunning, noteHeldBack, noteLockWait, noteMemoryWait } from './lock-wait.ts';
import { memoryNeedOfLine } from './memory-wait.ts';
import { announceProgress, dropProgress, keepProgress, relayProgress } from './relay-progress.ts';

/** Either the seconds until the next poll (`later`), or the outcome of the last job. */
export type ToolRunStatus =
  | { readonly later: number }
  | (ToolJobResult & RunnerReport & { readonly record?: ToolRecord; readonly waited?: RetryHistory });

/** Stores job records for a tool request that may need several attempts. */
interface JobRecordStore {
  readonly place: ToolRecordStore;
  /** Earlier unsuccessful attempts. */
  readonly before: RetryHistory | undefined;
  /** Closes the record so that the next step can start a new job. */
  again(record: ToolRecord, retried: RetryHistory): Promise<unknown>;
}

/** Starts or polls a tool job that needs the lease. Its record is in the ledger line. */
export function runUnderLease(job: StackContext, at: LeasedLine, request: StackRequest): Promise<ToolRunStatus> {
  const { ports, run } = job;
  const place = ledgerRecordStore(
    { ...ports, objects: requireToolPorts(ports).objects },
    { ...at, stack: request.stack },
  );
  const { found } = place;
  const isOver =
    found?.again !== undefined &&
    found.stack === request.stack &&
    found.run === at.line.run &&
    found.round === at.line.round &&
    found.phase === at.line.phase;
  const before = isOver ? found.again : found?.after;
  return advanceWithRetries(job, at.line, request, {
    place: isOver ? { ...place, found: undefined, of: { ...place.of, ...(before ? { after: before } : {}) } } : place,
    before,
    async again(record, retried) {
      await at.guard.beforeWrite(ports.timing.storeTimeout);
      const external = { ...record, ended: ports.clock.now(), again: retried };
      return saveLedgerLine(ports, at.scope, at.lease, run.id, at.ledger, { external });
    },
  });
}

const maxJudged = 3;

/** The facts of a job that stopped for the engine to judge its state, unless that has happened too often in a row. */
export function stateToJudge(ran: Exclude<ToolRunStatus, { later: number }>): StateFacts | undefined {
  const isAsking = 'outcome' in ran && ran.outcome.did === 'failed' && ran.outcome.cause === 'state-unexpected';
  return isAsking && (ran.record?.after?.judged ?? 0) < maxJudged ? ran.outcome.observed : undefined;
}

/** Closes such a job's record, so that the next job starts at once. */
export function judgedRecord(record: ToolRecord, now: number): ToolRecord {
  const { since = now, times = 0, judged = 0 } = record.after ?? {};
  return { ...record, ended: now, again: { since, times, judged: judged + 1 } };
}

/** Whether this round and phase already started a tool job. A started job is followed to its end even if the run has since stopped or gone stale. */
export async function hasBegunTool(
  ports: StackContext['ports'],
  run: StackContext['run'],
  line: RunLine,
): Promise<boolean> {
  if (line.attempt < 2) return false;
  const external = (await readLedgerLine(ports.table, runScope(run), line.spec.id))?.external;
  return (
    external !== undefined && external.run === run.id && external.round === line.round && external.phase === line.phase
  );
}

/**
 * Handles a failure to assume the job's role by closing its input, so that it cannot write anything.
 * @throws the error itself if it is of another kind, or if another worker has already delivered the input.
 */
export async function withholdInput(
  ports: StackContext['ports'],
  record: ToolRecord | undefined,
  error: unknown,
): Promise<LockkeeperError> {
  if (!(error instanceof LockkeeperError) || (error.code !== 'ROLE_REFUSED' && error.code !== 'PROVIDER_AUTH'))
    throw error;
  if (!record) return error;
  await closeSlot(requireToolPorts(ports), record, 'input');
  if ((await readInput(requireToolPorts(ports), record)) !== 'closed') throw error;
  return error;
}

/** Starts or polls a plan job. It needs no lease, so its record is in the run line. */
export function runForPlan(job: StackContext, line: RunLine, request: StackRequest): Promise<ToolRunStatus> {
  return advanceWithRetries(job, line, request, {
    place: planRecordStore(job.ports, line),
    before: line.again,
    async again(_record, retried) {
      const tries = line.again === undefined ? lacks('tries') : equal('tries', line.again.times);
      const mine = all(equal('round', line.round), equal('phase', line.phase), lacks('result'), has('tool'), tries);
      const change = { set: { again: retried, tries: retried.times }, remove: ['tool'] };
      if (!(await write(job.ports, lineKey(line.run, line.spec.id), change, mine)).won)
        throw new RetryLater(`line ${line.spec.id} is already being planned`, 1);
    },
  });
}

async function advanceWithRetries(
  job: StackContext,
  line: LeasedLine['line'],
  request: StackRequest,
  { place, before, again }: JobRecordStore,
): Promise<ToolRunStatus> {
  const early = place.found || request.ends ? 0 : await untilNextTry(job, request, before);
  // Respect the retry delay even if another event, such as the end of a job, wakes the line early.
  if (early > 0) return { later: early };
  const tools = requireToolPorts(job.ports);
  const { refusal, ...ran } = await advanceToolJob(tools, place, {
    ...request,
    environment: job.run.environment,
    need: memoryNeedOfLine(job, line, request.purpose),
    result: stackResult,
    whileWorking: (record) => relayProgress(job, line, record),
  });
  if ('later' in ran && ran.lacksMemory !== undefined) {
    await noteMemoryWait(job, line, ran.lacksMemory);
    return { later: ran.later };
  }
  if ('later' in ran && ran.heldBy) {
    if (!ran.heldBy.permanent) await noteHeldBack(job, line, ran.heldBy.message);
    return { later: ran.later };
  }
  if (refusal && 'later' in ran)
    await logEvent(job.ports, job.run, 'build refused', {
      detail: job.ports.redactor.mask(`${line.spec.id}: ${refusal.message}`),
    });
  if ('later' in ran) {
    if (line.lockWait?.forMemory) await endLockWait(job, line);
    else if (place.found) await endLockWaitIfRunning(job, line, place.found);
    await announceProgress(job, line, ran.later);
    return ran;
  }
  const { record } = ran;
  if (record) await storeUnsavedState({ ...job.ports, objects: tools.objects }, line.spec.id, record, ran);
  if ('outcome' in ran) await dropProgress(job, line);
  else if (record && ran.lost !== 'not-begun') await keepProgress(job, line, record);
  const now = job.ports.clock.now();
  const crashed = (before?.crashed || ('lost' in ran && ran.lost === 'gone')) && { crashed: true as const };
  const busy = lockedOut(ran);
  const behind = busy && (await applyAhead(job, request.stack));
  // Time behind one of Lockkeeper's own applies does not count towards the limit.
  const since = behind || before?.behind ? now : (before?.since ?? now);
  const retried = { since, at: now, times: (before?.times ?? 0) + 1, ...crashed, ...(behind && { behind }) };
  if (!record || request.ends || refusal?.permanent || !shouldRetry(ran, retried, now, request)) {
    const report = refusal
      ? { summary: refusal.message, next: refusal.next }
      : record && (await runnerReport(tools, record, ran, request.timeLimitMs));
    await endLockWait(job, line);
    return { ...ran, ...report, roleLimited: request.roleLimited, ...(before ? { waited: before } : {}) };
  }
  if (busy) await noteLockWait(job, line, record, busy, behind);
  await again(record, retried);
  return { later: retryDelaySeconds(job) };
}

const retryDelaySeconds = ({ ports }: Pick<StackContext, 'ports'>): number =>
  Math.max(1, Math.min(30, Math.floor(ports.timing.leaseTtl / 3000)));

/** In seconds. No job is started while the apply that held the lock goes on. */
async function untilNextTry(
  job: StackContext,
  { stack }: StackRequest,
  before: RetryHistory | undefined,
): Promise<number> {
  if (before?.at === undefined) return 0;
  const isBehind = before.behind !== undefined && before.behind === (await applyAhead(job, stack));
  return retryDelaySeconds(job) + (isBehind ? 0 : secondsUntil(before.at, job.ports.clock.now()));
}

const maxLockWaitMs = 10 * 60_000;
const maxStarts = 5;
const maxCrashes = 3;

/** Retries, within limits, if the state is locked, the state changed between the plan and apply of an unapproved job, or the job never started. */
function shouldRetry(
  ended: ToolJobResult,
  { since, times }: RetryHistory,
  now: number,
  request: StackRequest,
): boolean {
  if ('lost' in ended && ended.lost === 'gone') return request.repeatable === true && times < maxCrashes;
  if ('lost' in ended) return ended.lost === 'not-begun' && times < maxStarts;
  if (lockedOut(ended)) return now - since <= Math.min(maxLockWaitMs, request.timeLimitMs);
  return (
    ended.outcome.did === 'failed' && ended.outcome.cause === 'state-moved' && !request.approved && times < maxStarts
  );
}

/** The failure of a job that found the tool's lock taken. */
const lockedOut = (ended: ToolJobResult): ToolFailure | undefined =>
  'outcome' in ended && ended.outcome.did === 'failed' && ended.outcome.cause === 'busy' ? ended.outcome : undefined;

/**
 * The id of another run that has a tool job open in this scope, or on this stack in the scope that owns it. Any job of
 * this scope counts, because a line that was renamed or moved to another folder keeps its state.
 * This tells a state lock that one of Lockkeeper's own applies holds from a foreign one, which may be stale.
 * @param stack the stack's identity hash.
 */
async function applyAhead(job: StackContext, stack: string): Promise<string | undefined> {
  const scope = runScope(job.run);
  const inScope = await applyingRun(job, scope);
  const owner = inScope === undefined ? (await readClaimByHash(job.ports, stack))?.scope : undefined;
  return owner === undefined || owner === scope ? inScope : applyingRun(job, owner, stack);
}

/** Ignores jobs under an expired lease: polls renew the lease, so no worker is left to close their records. */
async function applyingRun({ ports, run }: StackContext, scope: string, stack?: string): Promise<string | undefined> {
  const lease = await readLease(ports, scope);
  if (!lease || lease.holder === run.id || !isLive(lease, ports.clock.now())) return undefined;
  for (const { line, external } of await readLedger(ports.table, scope)) {
    if (!isJobOpen(external) || (stack !== undefined && external.stack !== stack)) continue;
    // A line that is itself trying to get the lock does not hold it.
    if ((await readIntactLine(ports.table, external.run, line))?.lockWait?.holder === undefined) return external.run;
  }
  return undefined;
}
