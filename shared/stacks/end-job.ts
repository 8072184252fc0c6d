import type { ToolJobState, ToolRunner } from '../ports/tool-runner.ts';
import type { Mailbox } from './mailbox.ts';
import type { Lost, ToolRecord } from './tool-record.ts';
import type { ToolOutcome } from './tool-work.ts';
import { askForEnd, closeLetter, readHello, readInput, readResult, type WorkerEnd } from './worker-mailbox.ts';

export interface ToolEnd extends WorkerEnd {
  readonly tools: ToolRunner;
}

/** A finished job's outcome, or the reason why it has none. */
export type Ended = { readonly outcome: ToolOutcome } | { readonly lost: Lost };
/** `atWork`: the job may still be writing, `forMs` after the first stop request. */
export type Ending = Ended | { readonly atWork: true; readonly forMs: number };

/** Time that a cancelled tool gets to exit. Terraform first finishes its current operations. */
const patience = 2 * 60_000;

/** Scales the grace period down for the short leases used in tests and the demo. */
export const patienceBeside = ({ leaseTtl }: { readonly leaseTtl: number }): number => Math.min(patience, leaseTtl / 3);

const over: ReadonlySet<ToolJobState> = new Set<ToolJobState>(['succeeded', 'failed', 'stopped', 'timed-out', 'unknown']);

/**
 * Stops a job; call repeatedly until it has ended (P9). No lease is needed, because conditional writes to the mailbox decide all races.
 * Without `hello` or `input`, the missing message is closed, so the process exits without running the tool. Otherwise the job is asked to
 * cancel, force-stopped after `stopGraceMs`, and always waited for.
 */
export async function endJob(end: ToolEnd, record: ToolRecord, now: number, patience: number): Promise<Ending> {
  await closeLetter(end, record, 'hello');
  const process = await readHello(end, record);
  if (process === undefined || process === 'closed') return { lost: mayHaveGone(record, now) ? 'gone' : 'not-begun' };
  // mutation-point: tool-job.close-input
  await closeLetter(end, record, 'input');
  if ((await readInput(end, record)) !== 'given') return { lost: 'not-begun' };
  // If `hello` has no job id, use the one from the runner. With neither, wait until the job's deadline.
  const job = process.job || record.job;
  const ended = job === undefined ? unfound(record, now) : await endOf(end, record, job);
  if (ended) return ended;
  const forMs = now - (await askForEnd(end, record, now));
  if (forMs >= patience && job !== undefined) await end.tools.stop(job);
  return { atWork: true, forMs };
}

/** Mailbox objects expire. After this time, a missing `hello` no longer proves that the job never ran. */
const keptFor = 24 * 60 * 60_000;

const mayHaveGone = ({ job, started }: ToolRecord, now: number): boolean => job !== undefined && now - started > keptFor;

const unfound = ({ deadline }: ToolRecord, now: number): Ended | undefined => (now > deadline ? { lost: 'gone' } : undefined);

/**
 * Returns the result of a job that received its input, or undefined while it runs. Reads the runner's state first, so that a result written
 * between the two reads is not missed.
 */
export async function endOf(end: ToolEnd, box: Mailbox, job: string): Promise<Ended | undefined> {
  const state = await end.tools.state(job);
  const outcome = await readResult(end, box);
  // Untrusted code in the job may have written an unreadable result, so only the runner's state shows whether the tool has stopped.
  if (outcome && outcome !== 'unreadable') return { outcome };
  if (!over.has(state)) return undefined;
  return { lost: state === 'timed-out' || state === 'stopped' ? state : 'gone' };
}

export const isOver = (state: ToolJobState): boolean => over.has(state);
