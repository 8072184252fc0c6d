import type { ToolPurpose } from '../../ports/tool-runner.ts';
import type { LinePhase } from '../phase/phase.ts';
import type { StateFacts } from './state-facts.ts';
import type { StateVersion, ToolFailureCause } from './tool-work.ts';

/**
 * Saved before a tool job starts (P9), so that a redelivered message polls the job instead of starting another. An apply's record is on the
 * ledger line, where the next lease holder finds it while fencing. A plan's record is on the run line.
 */
export interface ToolRecord {
  readonly token: string;
  readonly purpose: ToolPurpose;
  readonly run: string;
  /** A job from a different round or phase is abandoned. */
  readonly round: number;
  readonly phase: LinePhase;
  /** Identity hash of the stack. A line may own several and destroys them one at a time. */
  readonly stack?: string;
  /** Fence of the lease that the job started under. Absent for a plan. */
  readonly fence?: number;
  /** Epoch ms, by the starting worker's clock. */
  readonly started: number;
  /** When a polling worker stops the job, epoch ms. */
  readonly deadline: number;
  /** The id that the runner returned. After a duplicate start, the id in the mailbox's `hello` is authoritative. */
  readonly job?: string;
  /** `job` is a shared build, which may turn the job away. */
  readonly shared?: true;
  /**
   * When the result was collected or the job was stopped; it can no longer write. The record is kept so that a redelivery finds the result
   * instead of running again.
   */
  readonly ended?: number;
  /** Set when this job failed with a retryable error and another job will follow. */
  readonly again?: RetryHistory;
  /** Earlier failed attempts at the same work. */
  readonly after?: RetryHistory;
}

/** When retries began (epoch ms) and how many there have been. */
export interface RetryHistory {
  readonly since: number;
  /** Time of the last failed attempt, epoch ms. Absent in records from older versions. */
  readonly at?: number;
  readonly times: number;
  /** How many of them in a row ended because the engine had to accept the state first. */
  readonly judged?: number;
  /** The last one found the state locked while this run was applying the stack. */
  readonly behind?: string;
  /** One of them was a repeatable command whose job gave no result. */
  readonly crashed?: true;
}

/** Why a job has no outcome. `not-begun`: it never received input, so no tool ran. `gone`: it received input, and its effects are unknown. */
export type LostReason = 'not-begun' | 'timed-out' | 'stopped' | 'gone';

/**
 * The result of a job that its run never collected, found by the next lease holder or a later round. The line includes it in its next report
 * and rereads the stack's state. Contains no attribute values.
 */
export interface AbandonedJob {
  readonly run: string;
  readonly token: string;
  /** When the job was found, epoch ms. */
  readonly at: number;
  readonly did: 'applied' | 'planned' | 'failed' | Exclude<LostReason, 'not-begun'>;
  readonly cause?: ToolFailureCause;
  /** The tool could not save its state. A copy is stored with the job's run. */
  readonly unsavedState?: true;
  /** The tool was killed, or finished changes that are not in the state. */
  readonly mayBeUnsaved?: true;
  readonly state?: StateVersion;
  readonly observed?: StateFacts;
  /** The job may have imported a resource. */
  readonly imported?: true;
  /** Addresses of completed and remaining changes, limited by {@link truncateAddresses}. */
  readonly done?: readonly string[];
  readonly notDone?: readonly string[];
  /** Addresses of resources that the job created or may have partly created. */
  readonly made?: readonly string[];
}

/** Keeps a ledger item within its size limit. Length is bounded too, because an instance key can be a whole document. */
const [maxAddresses, maxCharacters] = [200, 32 * 1024];

/** Returns as many leading addresses as fit in a ledger item. */
export function truncateAddresses(addresses: readonly string[]): string[] {
  let room = maxCharacters;
  const first: string[] = [];
  for (const address of addresses.slice(0, maxAddresses)) {
    room -= address.length;
    if (room < 0) break;
    first.push(address);
  }
  return first;
}

/** Whether the recorded job may still be running. */
// mutation-point: tool-job.is-open
export const isJobOpen = (record: ToolRecord | undefined): record is ToolRecord =>
  record !== undefined && record.ended === undefined;
