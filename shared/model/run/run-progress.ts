import type { Problem } from '../../errors/error.ts';
import type { LinePhase, Phase } from '../phase/phase.ts';
import type { CheckWait } from './check-wait.ts';
import type { PreviewAddress, RunStatus } from './report.ts';

/** What the control steps record for each other. */
export interface RunProgress {
  /** The claim on the next control step (P1.1). */
  readonly step?: StepClaim;
  /** Progress in writing a phase's items. Valid only for the same phase and fence. */
  readonly cursor?: Cursor;
  readonly stopping?: Stopping;
  /** Overrides the status derived from the lines, for example after a rejection in a later round. */
  readonly ending?: RunStatus;
  readonly problem?: Problem;
  readonly warnings?: readonly Problem[];
  /** The entries of `wait_for`, by `checkId`, if all had passed when the code host was last asked. */
  readonly passedChecks?: readonly string[];
  /** The run whose expired lease this run took over. */
  readonly tookOver?: string;
  /** Fence of the last round that applied changes, kept while a later round plans. */
  readonly appliedUnder?: number;
  /** The other plan's scope during a transfer, so that a retry writes its receipt and releases its lease. */
  readonly transferring?: string;
  /** Object key of the latest report. */
  readonly report?: string;
  /** Addresses that appeared after that report was written. */
  readonly previews?: readonly PreviewAddress[];
  /** Set by 0.1.0 if the run ended during a GitHub outage. The outbox now holds such results. */
  readonly unpublished?: true;
}

export interface StepClaim {
  readonly attempt: number;
  readonly until: number;
}

interface Cursor {
  readonly at: number;
  readonly phase: LinePhase;
  /** 0 for work without a lease. */
  readonly fence: number;
}

/** Why a run is stopping. */
export interface Stopping {
  /** `failed` and `stale` last for one round, the others for good (P1). `died`: a control step was dead-lettered. */
  readonly cause: 'failed' | 'stale' | 'superseded' | 'cancelled' | 'died';
  readonly round: number;
  /** The phase and step attempt of a crash, used to recognize duplicate dead letters. */
  readonly phase?: Phase;
  readonly attempt?: number;
  readonly problem?: Problem;
  /** When a step of the run first reached the dead-letter queue, epoch ms. */
  readonly since?: number;
}

/** What a run is waiting for. All times are epoch ms. */
export interface RunTimers {
  /** When the run began to wait for the lease in this round and phase. Older versions did not store the latest `holder`. */
  readonly leaseWait?: {
    readonly round: number;
    readonly phase: Phase;
    readonly since: number;
    readonly holder?: string;
  };
  readonly checkWait?: CheckWait;
  /** When the queued message that retries the lease is due. */
  readonly leaseRetryAt?: number;
  /** When the queued message that repeats a waiting step is due. */
  readonly pollAt?: number;
  /** When the sweep may start another round by itself (a provider's pause, a failed destroy). */
  readonly resumeAt?: number;
  /** When the run began to wait for a deployment, by approval request and awaited line. Kept across rounds. */
  readonly deployWaits?: Readonly<Record<string, number>>;
  /** For a run with a pending redeploy or preview address: when the sweep stops polling the build. */
  readonly watchUntil?: number;
}
