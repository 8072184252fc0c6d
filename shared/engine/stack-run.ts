import { readLedgerLine, saveLedgerLine } from '../ledger/ledger-line.ts';
import { Again } from '../run/again.ts';
import type { RunLine } from '../run/items.ts';
import { logEvent } from '../run/run-log.ts';
import { runScope } from '../run/run-scope.ts';
import type { Ended } from '../stacks/end-job.ts';
import { ledgerPlace, planPlace, type UnderLease } from '../stacks/record-places.ts';
import { type RunnerReport, runnerReport } from '../stacks/runner-limits.ts';
import { advance, type RecordPlace } from '../stacks/tool-job.ts';
import type { Retried, ToolRecord } from '../stacks/tool-record.ts';
import type { ToolFailure } from '../stacks/tool-work.ts';
import { keepUnsavedState } from '../stacks/unsaved-state.ts';
import { all, equal, has, lacks } from '../table/condition.ts';
import { lineKey } from '../table/keys.ts';
import { write } from '../table/write.ts';
import { type StackRequest, type StackWork, whereToolsRun } from './stack-job.ts';
import { endLockWait, endLockWaitIfRunning, noteLockWait } from './stack-lock-wait.ts';

/** Either the seconds until the next poll (`later`), or the outcome of the last job. */
export type Ran = { readonly later: number } | (Ended & RunnerReport & { readonly record?: ToolRecord; readonly waited?: Retried });

/** Stores job records for a tool request that may need several attempts. */
interface WorkPlace {
  readonly place: RecordPlace;
  /** Earlier unsuccessful attempts. */
  readonly before: Retried | undefined;
  /** Closes the record so that the next step can start a new job. */
  again(record: ToolRecord, retried: Retried): Promise<unknown>;
}

/** Starts or polls a tool job that needs the lease. Its record is in the ledger line. */
export function runUnderLease(job: StackWork, at: UnderLease, request: StackRequest): Promise<Ran> {
  const { world, run } = job;
  const place = ledgerPlace({ ...world, objects: whereToolsRun(world).objects }, { ...at, stack: request.stack });
  const { found } = place;
  const isOver =
    found?.again !== undefined && found.stack === request.stack && found.run === at.line.run && found.round === at.line.round && found.phase === at.line.phase;
  const before = isOver ? found.again : found?.after;
  return runWork(job, at.line, request, {
    place: isOver ? { ...place, found: undefined, of: { ...place.of, ...(before ? { after: before } : {}) } } : place,
    before,
    again(record, retried) {
      at.guard.beforeWrite(world.timing.storeTimeout);
      const external = { ...record, ended: world.clock.now(), again: retried };
      return saveLedgerLine(world, at.scope, at.tenure, run.id, at.ledger, { external });
    },
  });
}

/** Whether this round and phase already started a tool job. A started job is followed to its end even if the run has since stopped or gone stale. */
export async function hasBegunTool(world: StackWork['world'], run: StackWork['run'], line: RunLine): Promise<boolean> {
  if (line.attempt < 2) return false;
  const external = (await readLedgerLine(world.table, runScope(run), line.spec.id))?.external;
  return external !== undefined && external.run === run.id && external.round === line.round && external.phase === line.phase;
}

/** Starts or polls a plan job. It needs no lease, so its record is in the run line. */
export function runForPlan(job: StackWork, line: RunLine, request: StackRequest): Promise<Ran> {
  return runWork(job, line, request, {
    place: planPlace(job.world, line),
    before: line.again,
    async again(_record, retried) {
      const tries = line.again === undefined ? lacks('tries') : equal('tries', line.again.times);
      const mine = all(equal('round', line.round), equal('phase', line.phase), lacks('result'), has('tool'), tries);
      const change = { set: { again: retried, tries: retried.times }, remove: ['tool'] };
      if (!(await write(job.world, lineKey(line.run, line.spec.id), change, mine)).won) throw new Again(`line ${line.spec.id} is already being planned`, 1);
    },
  });
}

async function runWork(job: StackWork, line: UnderLease['line'], request: StackRequest, { place, before, again }: WorkPlace): Promise<Ran> {
  const early = place.found || request.ends ? 0 : untilNextTry(job, before);
  // Respect the retry delay even if another event, such as the end of a job, wakes the line early.
  if (early > 0) return { later: early };
  const tools = whereToolsRun(job.world);
  const { refusal, ...ran } = await advance(tools, place, request);
  if (refusal && 'later' in ran)
    await logEvent(job.world, job.run, 'build refused', { detail: job.world.redactor.mask(`${line.spec.id}: ${refusal.message}`) });
  if ('later' in ran) {
    if (place.found) await endLockWaitIfRunning(job, line, place.found);
    return ran;
  }
  const { record } = ran;
  if (record) await keepUnsavedState({ ...job.world, objects: tools.objects }, line.spec.id, record, ran);
  const now = job.world.clock.now();
  const retried = { since: before?.since ?? now, at: now, times: (before?.times ?? 0) + 1 };
  if (!record || request.ends || refusal?.permanent || !comesAgain(ran, retried, now, request)) {
    const report = refusal ? { summary: refusal.message } : record && (await runnerReport(tools, record, ran, request.timeLimitMs));
    await endLockWait(job, line);
    return { ...ran, ...report, roleLimited: request.roleLimited, ...(before ? { waited: before } : {}) };
  }
  const busy = lockedOut(ran);
  if (busy) await noteLockWait(job, line, record, busy);
  await again(record, retried);
  return { later: betweenTries(job) };
}

const betweenTries = ({ world }: Pick<StackWork, 'world'>): number => Math.max(1, Math.min(30, Math.floor(world.timing.leaseTtl / 3000)));

const untilNextTry = (job: StackWork, before: Retried | undefined): number =>
  before?.at === undefined ? 0 : Math.ceil((before.at - job.world.clock.now()) / 1000) + betweenTries(job);

const longestWait = 10 * 60_000;
const mostStarts = 5;

/** Retries, within limits, if the state is locked, the state changed between the plan and apply of an unapproved job, or the job never started. */
function comesAgain(ended: Ended, { since, times }: Retried, now: number, request: StackRequest): boolean {
  if ('lost' in ended) return ended.lost === 'not-begun' && times < mostStarts;
  if (lockedOut(ended)) return now - since <= Math.min(longestWait, request.timeLimitMs);
  return ended.outcome.did === 'failed' && ended.outcome.cause === 'state-moved' && !request.approved && times < mostStarts;
}

/** The failure of a job that found the tool's lock taken. */
const lockedOut = (ended: Ended): ToolFailure | undefined =>
  'outcome' in ended && ended.outcome.did === 'failed' && ended.outcome.cause === 'busy' ? ended.outcome : undefined;
