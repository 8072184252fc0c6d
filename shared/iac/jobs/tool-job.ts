import type { z } from 'zod';
import { isJobOpen, type ToolRecord } from '../../model/iac/tool-record.ts';
import type { JobResult, JobWork, StackResult } from '../../model/iac/tool-work.ts';
import type { Clock } from '../../ports/clock.ts';
import type { JobLine, MemoryNeed, ToolMachine, ToolPurpose } from '../../ports/tool-runner.ts';
import { hasWaited } from './build-list.ts';
import { stackResult } from './outcome-codec.ts';
import { jobMargin, type StartRefusal, startRefusal, toolTimeLimit } from './runner-limits.ts';
import { admissionMs } from './serve-build.ts';
import { joinBuild } from './shared-build.ts';
import {
  isTerminalJobState,
  jobState,
  pollJobResult,
  stopGraceFor,
  stopToolJob,
  type ToolJobPorts,
  type ToolJobResult,
} from './stop-job.ts';
import { createToolToken } from './tool-token.ts';
import { closeSlot, readHello, readInput, sendInput } from './worker-mailbox.ts';

export interface ToolRequest<R = JobResult> {
  readonly purpose: ToolPurpose;
  /** The policy's time limit for this environment. */
  readonly timeLimitMs: number;
  readonly machine?: ToolMachine;
  /** Without it, the job does not wait for the runner's memory. */
  readonly need?: MemoryNeed;
  /** Selects the job's network. Absent for a job that needs no environment's. */
  readonly environment?: string;
  /** Within a run, round, phase and purpose, jobs of one group may share a build and read each other's inputs. */
  readonly group?: string | undefined;
  /** Called only once the job is ready, so that credentials are fresh. If it is called twice, the mailbox keeps the first result. */
  work(): Promise<JobWork>;
  /** Validates what the job's driver returns. The commit's code runs in the job, so its result is untrusted. */
  readonly result: z.ZodType<R>;
  /** The run was cancelled: start no job, and stop a running one. */
  readonly ends?: boolean;
  /** Asked after the record is saved and before each start, so that a job which looks for this record cannot miss it. */
  readonly obstacle?: (() => Promise<StartRefusal | undefined>) | undefined;
  /** Called by each poll that finds the job at work on an input from an earlier poll. */
  readonly whileWorking?: (record: ToolRecord) => Promise<void>;
}

/** Stores a job's record: on the ledger line for an apply, or on the run line for a plan. */
export interface ToolRecordStore {
  /** The currently stored record. */
  readonly found: ToolRecord | undefined;
  /** Fields shared by every record of this work. */
  readonly of: Pick<ToolRecord, 'run' | 'round' | 'phase' | 'stack' | 'fence' | 'after'>;
  /** The line's position in the plan file. */
  readonly order: number;
  /**
   * Conditionally replaces the record, within the caller's write deadline, and returns the updated store.
   * @throws LedgerConflict or RetryLater if another worker wrote first.
   */
  save(record: ToolRecord): Promise<ToolRecordStore>;
  /** Records the uncollected result of a job from earlier work. */
  saveAbandoned(record: ToolRecord, ended: ToolJobResult): Promise<ToolRecordStore>;
}

export interface AdvanceJobPorts extends ToolJobPorts {
  readonly clock: Clock;
  readonly timing: { readonly leaseTtl: number };
}

/**
 * Either the seconds until the next poll (`later`) or the job's result. `record` is absent if no job was started.
 * `heldBy`: the request's obstacle keeps the job from starting. `lacksMemory`: why it waits for memory, as a clause.
 */
export type ToolJobProgress<R = StackResult> = (
  | { readonly later: number; readonly heldBy?: StartRefusal; readonly lacksMemory?: string }
  | (ToolJobResult<R> & { readonly record?: ToolRecord })
) & {
  /** Set when the runner first refuses the job, and when the job is given up for that reason. */
  readonly refusal?: StartRefusal;
};

/** How long a job may wait in the runner's queue, ms. */
const queueMargin = 15 * 60_000;

/**
 * Advances a line's tool job by one step: record, start, `hello`, encrypted `input`, `result` (P9). Safe to repeat, to run concurrently and to
 * resume after a crash, because only the record and the mailbox determine the next step.
 * Repeated calls return the same result. For a ledger record, the caller must save `{ ...record, ended }` in the same write as the result.
 * @throws LedgerConflict or RetryLater from the store; LockkeeperError STORE_UNREACHABLE.
 */
export async function advanceToolJob<R extends JobResult>(
  ports: AdvanceJobPorts,
  store: ToolRecordStore,
  request: ToolRequest<R>,
): Promise<ToolJobProgress<R>> {
  const { found } = store;
  // mutation-point: tool-job.reuse-result
  if (found && isSameWork(found, store)) return resume(ports, store, found, request);
  // Stop an abandoned job first, so that two tools never run on one stack at once.
  const free = isJobOpen(found) ? await stopAbandonedJob(ports, store, found) : store;
  if ('later' in free) return free;
  return request.ends ? { lost: 'not-begun' } : begin(ports, free, request);
}

const isSameWork = ({ run, round, phase, stack }: ToolRecord, { of }: ToolRecordStore): boolean =>
  run === of.run && round === of.round && phase === of.phase && stack === of.stack;

async function stopAbandonedJob(
  ports: AdvanceJobPorts,
  store: ToolRecordStore,
  other: ToolRecord,
): Promise<ToolRecordStore | { readonly later: number }> {
  const progress = await stopToolJob(ports, other, ports.clock.now(), stopGraceFor(ports.timing), stackResult);
  return 'atWork' in progress ? { later: pollDelay(ports, other) } : store.saveAbandoned(other, progress);
}

async function begin(
  ports: AdvanceJobPorts,
  store: ToolRecordStore,
  request: ToolRequest,
): Promise<ToolJobProgress<never>> {
  const { purpose, timeLimitMs, need } = request;
  // A job that waits here has no record, so no deadline runs and a cancelled run has nothing to stop.
  const wait = await waitForMemory(ports, { run: store.of.run, order: store.order }, need);
  if (wait) return wait;
  const started = ports.clock.now();
  const token = createToolToken(store.of.run, store.order, () => ports.keys.sealing.nonce());
  const record = { ...store.of, token, purpose, started, deadline: deadlineFrom(started, timeLimitMs) };
  // mutation-point: tool-job.record-before-start
  return start(ports, await store.save(record), record, request);
}

/** Undefined if the line's next job may start. The runner wakes a line that waits, so its polls can be slow. */
export async function waitForMemory(
  ports: AdvanceJobPorts,
  line: JobLine,
  need: MemoryNeed | undefined,
): Promise<{ readonly later: number; readonly lacksMemory: string } | undefined> {
  const lacksMemory = need && (await ports.tools.reserveMemory?.(line, need));
  return lacksMemory === undefined ? undefined : { later: capacityWait(ports), lacksMemory };
}

/** Starts the job, idempotently by token, and records its id. */
async function start(
  ports: AdvanceJobPorts,
  store: ToolRecordStore,
  { shared: wasShared, ...record }: ToolRecord,
  { timeLimitMs, machine, environment, group, obstacle, need }: ToolRequest,
): Promise<ToolJobProgress<never>> {
  const heldBy = await obstacle?.();
  if (heldBy) return { later: pollDelay(ports, record), refusal: heldBy, heldBy };
  // The memory that was set aside for an earlier attempt to start may have been given back.
  const wait = await waitForMemory(ports, { run: record.run, order: store.order }, need);
  if (wait) return wait;
  const asked = {
    ...machine,
    ...(environment && { environment }),
    token: record.token,
    purpose: record.purpose,
    timeoutMs: timeLimitMs + jobMargin,
  };
  // A job that a shared build did not take gets a build of its own.
  const shared = group !== undefined && ports.tools.jobsPerBuild !== undefined && !wasShared;
  const starting = shared
    ? joinBuild(ports, { ...record, order: store.order }, group, asked, need)
    : ports.tools.start(asked);
  const job = await starting.catch(startRefusal);
  if (typeof job !== 'string') return { later: job.permanent ? 1 : capacityWait(ports), refusal: job };
  // Time spent waiting for capacity, or for memory in a shared build, is not taken from the tool.
  await store.save({
    ...record,
    job,
    ...(shared && { shared }),
    deadline: deadlineFrom(ports.clock.now(), timeLimitMs) + (shared ? admissionMs : 0),
  });
  return { later: pollDelay(ports, record) };
}

const deadlineFrom = (now: number, timeLimitMs: number): number => now + timeLimitMs + jobMargin + queueMargin;

/** Seconds between two starts while the runner has no free capacity. */
const capacityWait = ({ timing }: AdvanceJobPorts): number =>
  Math.max(1, Math.min(60, Math.floor(timing.leaseTtl / 3000)));

/** Retries a start. Giving up closes the mailbox, because an earlier start whose response was lost may have created a process. */
async function restart(
  ports: AdvanceJobPorts,
  store: ToolRecordStore,
  record: ToolRecord,
  request: ToolRequest,
): Promise<ToolJobProgress<never>> {
  const { refusal, ...started } = await start(ports, store, record, request);
  if (!refusal || (!refusal.permanent && ports.clock.now() < record.deadline - queueMargin)) return started;
  await closeSlot(ports, record, 'hello');
  return (await readHello(ports, record)) === 'closed' ? { lost: 'not-begun', record, refusal } : started;
}

async function resume<R extends JobResult>(
  ports: AdvanceJobPorts,
  store: ToolRecordStore,
  record: ToolRecord,
  request: ToolRequest<R>,
): Promise<ToolJobProgress<R>> {
  const now = ports.clock.now();
  if (!request.ends && now <= record.deadline) return poll(ports, store, record, request);
  const progress = await stopToolJob(ports, record, now, stopGraceFor(ports.timing), request.result);
  return 'atWork' in progress ? { later: pollDelay(ports, record) } : { ...progress, record };
}

async function poll<R extends JobResult>(
  ports: AdvanceJobPorts,
  store: ToolRecordStore,
  record: ToolRecord,
  request: ToolRequest<R>,
): Promise<ToolJobProgress<R>> {
  const process = await readHello(ports, record);
  if (process === 'closed') return { lost: 'not-begun', record };
  if (process === undefined) return awaitHello(ports, store, record, request);
  const job = process.job || record.job;
  if (job === undefined) return { later: pollDelay(ports, record) };
  const input = await readInput(ports, record);
  if (input === undefined) await sendWork(ports, record, { ...process, job }, request);
  const ended = await pollJobResult(ports, record, job, request.result);
  if (ended === undefined && input === 'given') await request.whileWorking?.(record);
  if (ended === undefined) return { later: pollDelay(ports, record) };
  const worked = 'outcome' in ended || (await readInput(ports, record)) === 'given';
  return worked ? { ...ended, record } : { lost: 'not-begun', record };
}

/** If the process has already exited or sent no key, closes the input instead, which proves that no tool ran. */
async function sendWork(
  ports: AdvanceJobPorts,
  record: ToolRecord,
  process: { readonly job: string; readonly key: string },
  request: ToolRequest,
): Promise<void> {
  const details = process.key === '' ? undefined : await ports.tools.inspect(process.job);
  if (!details || isTerminalJobState(details.state)) return closeSlot(ports, record, 'input');
  const work = await request.work();
  await sendInput(ports, record, process, {
    ...work,
    timeoutMs: toolTimeLimit(details, work.timeoutMs, ports.clock.now()),
  });
}

/** Retries a start whose result is unknown. If the job ended without `hello`, closes that slot and polls again, in case a duplicate start claimed it first. */
async function awaitHello<R extends JobResult>(
  ports: AdvanceJobPorts,
  store: ToolRecordStore,
  record: ToolRecord,
  request: ToolRequest<R>,
): Promise<ToolJobProgress<R>> {
  if (record.job === undefined) return restart(ports, store, record, request);
  if (!isTerminalJobState(await jobState(ports, record, record.job)))
    return { later: pollDelay(ports, record), ...((await waitsInBuild(ports, record)) && { lacksMemory: fullBuild }) };
  // mutation-point: shared-build.own-build
  if (record.shared && (await readHello(ports, record)) === undefined) return restart(ports, store, record, request);
  await closeSlot(ports, record, 'hello');
  return poll(ports, store, record, request);
}

const fullBuild = 'too little memory is free in the shared build';

/** A runner that reserves memory itself gives a build only the jobs that may start. */
const waitsInBuild = async ({ objects, tools }: AdvanceJobPorts, record: ToolRecord): Promise<boolean> =>
  record.shared === true && !tools.reserveMemory && hasWaited(objects, record);

/** Seconds until the next poll. Grows with the job's age, up to 10 s or a third of the lease TTL. */
function pollDelay({ clock, timing }: AdvanceJobPorts, { started }: ToolRecord): number {
  const age = (clock.now() - started) / 10_000;
  return Math.max(1, Math.min(10, Math.ceil(age), Math.floor(timing.leaseTtl / 3000)));
}
