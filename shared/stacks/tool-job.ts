import type { Clock } from '../ports/clock.ts';
import type { ToolPurpose } from '../ports/tool-runner.ts';
import { type Ended, endJob, endOf, isOver, patienceBeside, type ToolEnd } from './end-job.ts';
import { jobMargin, type StartRefusal, startRefusal, toolTimeLimit } from './runner-limits.ts';
import { isOpen, type ToolRecord } from './tool-record.ts';
import { tokenOf } from './tool-token.ts';
import type { ToolWork } from './tool-work.ts';
import { closeLetter, handOver, readHello, readInput } from './worker-mailbox.ts';

export interface ToolRequest {
  readonly purpose: ToolPurpose;
  /** The policy's time limit for this environment. */
  readonly timeLimitMs: number;
  /** Called only once the job is ready, so that credentials are fresh. If it is called twice, the mailbox keeps the first result. */
  work(): Promise<ToolWork>;
  /** The run was cancelled: start no job, and stop a running one. */
  readonly ends?: boolean;
}

/** Stores a job's record: on the ledger line for an apply, or on the run line for a plan. */
export interface RecordPlace {
  /** The currently stored record. */
  readonly found: ToolRecord | undefined;
  /** Fields shared by every record of this work. */
  readonly of: Pick<ToolRecord, 'run' | 'round' | 'phase' | 'stack' | 'fence' | 'after'>;
  /** The line's position in the plan file. */
  readonly order: number;
  /**
   * Conditionally replaces the record, within the caller's write deadline, and returns the updated store.
   * @throws LedgerMoved or RetryLater if another worker wrote first.
   */
  save(record: ToolRecord): Promise<RecordPlace>;
  /** Records the uncollected result of a job from earlier work. */
  leave(record: ToolRecord, ended: Ended): Promise<RecordPlace>;
}

export interface ToolJobWorld extends ToolEnd {
  readonly clock: Clock;
  readonly timing: { readonly leaseTtl: number };
}

/** Either the seconds until the next poll (`later`) or the job's result. `record` is absent if no job was started. */
export type Advanced = ({ readonly later: number } | (Ended & { readonly record?: ToolRecord })) & {
  /** Set when the runner first refuses the job, and when the job is given up for that reason. */
  readonly refusal?: StartRefusal;
};

/** How long a job may wait in the runner's queue, ms. */
export const queueMargin = 15 * 60_000;

/**
 * Advances a line's tool job by one step: record, start, `hello`, encrypted `input`, `result` (P9). Safe to repeat, to run concurrently and to
 * resume after a crash, because only the record and the mailbox determine the next step.
 * Repeated calls return the same result. For a ledger record, the caller must save `{ ...record, ended }` in the same write as the result.
 * @throws LedgerMoved or RetryLater from the store; LockkeeperError STORE_UNREACHABLE.
 */
export async function advance(world: ToolJobWorld, place: RecordPlace, request: ToolRequest): Promise<Advanced> {
  const { found } = place;
  // mutation-point: tool-job.reuse-result
  if (found && isOfThisWork(found, place)) return goOn(world, place, found, request);
  // Stop an abandoned job first, so that two tools never run on one stack at once.
  const free = isOpen(found) ? await endOther(world, place, found) : place;
  if ('later' in free) return free;
  return request.ends ? { lost: 'not-begun' } : begin(world, free, request);
}

const isOfThisWork = ({ run, round, phase, stack }: ToolRecord, { of }: RecordPlace): boolean =>
  run === of.run && round === of.round && phase === of.phase && stack === of.stack;

async function endOther(world: ToolJobWorld, place: RecordPlace, other: ToolRecord): Promise<RecordPlace | { readonly later: number }> {
  const ending = await endJob(world, other, world.clock.now(), patienceBeside(world.timing));
  return 'atWork' in ending ? { later: soon(world, other) } : place.leave(other, ending);
}

async function begin(world: ToolJobWorld, place: RecordPlace, request: ToolRequest): Promise<Advanced> {
  const { purpose, timeLimitMs } = request;
  const started = world.clock.now();
  const token = tokenOf(place.of.run, place.order, () => world.keys.sealing.nonce());
  const record = { ...place.of, token, purpose, started, deadline: deadlineFrom(started, timeLimitMs) };
  // mutation-point: tool-job.record-before-start
  return start(world, await place.save(record), record, request);
}

/** Starts the job, idempotently by token, and records its id. */
async function start(world: ToolJobWorld, place: RecordPlace, record: ToolRecord, { timeLimitMs }: ToolRequest): Promise<Advanced> {
  const job = await world.tools.start({ token: record.token, purpose: record.purpose, timeoutMs: timeLimitMs + jobMargin }).catch(startRefusal);
  if (typeof job !== 'string') return { later: job.permanent ? 1 : capacityWait(world), refusal: job };
  // Time spent waiting for capacity is not taken from the tool.
  await place.save({ ...record, job, deadline: deadlineFrom(world.clock.now(), timeLimitMs) });
  return { later: soon(world, record) };
}

const deadlineFrom = (now: number, timeLimitMs: number): number => now + timeLimitMs + jobMargin + queueMargin;

/** Seconds between two starts while the runner has no free capacity. */
const capacityWait = ({ timing }: ToolJobWorld): number => Math.max(1, Math.min(60, Math.floor(timing.leaseTtl / 3000)));

/** Retries a start. Giving up closes the mailbox, because an earlier start whose response was lost may have created a process. */
async function restart(world: ToolJobWorld, place: RecordPlace, record: ToolRecord, request: ToolRequest): Promise<Advanced> {
  const { refusal, ...started } = await start(world, place, record, request);
  if (!refusal || (!refusal.permanent && world.clock.now() < record.deadline - queueMargin)) return started;
  await closeLetter(world, record, 'hello');
  return (await readHello(world, record)) === 'closed' ? { lost: 'not-begun', record, refusal } : started;
}

async function goOn(world: ToolJobWorld, place: RecordPlace, record: ToolRecord, request: ToolRequest): Promise<Advanced> {
  const now = world.clock.now();
  if (!request.ends && now <= record.deadline) return look(world, place, record, request);
  const ending = await endJob(world, record, now, patienceBeside(world.timing));
  return 'atWork' in ending ? { later: soon(world, record) } : { ...ending, record };
}

async function look(world: ToolJobWorld, place: RecordPlace, record: ToolRecord, request: ToolRequest): Promise<Advanced> {
  const process = await readHello(world, record);
  if (process === 'closed') return { lost: 'not-begun', record };
  if (process === undefined) return awaitHello(world, place, record, request);
  const job = process.job || record.job;
  if (job === undefined) return { later: soon(world, record) };
  if ((await readInput(world, record)) === undefined) await give(world, record, { ...process, job }, request);
  const ended = await endOf(world, record, job);
  if (ended === undefined) return { later: soon(world, record) };
  const worked = 'outcome' in ended || (await readInput(world, record)) === 'given';
  return worked ? { ...ended, record } : { lost: 'not-begun', record };
}

/** If the process has already exited or sent no key, closes the input instead, which proves that no tool ran. */
async function give(world: ToolJobWorld, record: ToolRecord, process: { readonly job: string; readonly key: string }, request: ToolRequest): Promise<void> {
  const details = process.key === '' ? undefined : await world.tools.inspect(process.job);
  if (!details || isOver(details.state)) return closeLetter(world, record, 'input');
  const work = await request.work();
  await handOver(world, record, process, { ...work, timeoutMs: toolTimeLimit(details, work.timeoutMs, world.clock.now()) });
}

/** Retries a start whose result is unknown. If the job ended without `hello`, closes that slot and polls again, in case a duplicate start claimed it first. */
async function awaitHello(world: ToolJobWorld, place: RecordPlace, record: ToolRecord, request: ToolRequest): Promise<Advanced> {
  if (record.job === undefined) return restart(world, place, record, request);
  if (!isOver(await world.tools.state(record.job))) return { later: soon(world, record) };
  await closeLetter(world, record, 'hello');
  return look(world, place, record, request);
}

/** Seconds until the next poll. Grows with the job's age, up to 10 s or a third of the lease TTL. */
function soon({ clock, timing }: ToolJobWorld, { started }: ToolRecord): number {
  const age = (clock.now() - started) / 10_000;
  return Math.max(1, Math.min(10, Math.ceil(age), Math.floor(timing.leaseTtl / 3000)));
}
