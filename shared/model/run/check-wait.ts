/** A run's wait for the checks in `wait_for` (P18). */

import type { Problem } from '../../errors/error.ts';
import type { CiJob, ReportedCheck } from '../../ports/code-host.ts';
import type { RequiredCheck } from '../config/policy.ts';
import type { Phase } from '../phase/phase.ts';

/** `other-app`: the name was reported, but not by the pinned app. */
export type CheckState = Exclude<ReportedCheck['state'], 'passed'> | 'missing' | 'other-app';

export interface UnmetCheck extends RequiredCheck {
  readonly state: CheckState;
  /** Set if it is `pending` only because CI is still running. Holds the masked names of the unfinished jobs. */
  readonly running?: readonly string[];
  /** Set if it was skipped after jobs of its run had failed or were cancelled. Holds their masked names. */
  readonly after?: readonly string[];
}

/** `stops`: waiting cannot help. `text` follows the check's name in a message. */
export const checkStates: Readonly<Record<CheckState, { readonly stops: boolean; readonly text: string }>> = {
  missing: { stops: false, text: 'has not started' },
  'other-app': { stops: false, text: 'was reported only by someone else' },
  pending: { stops: false, text: 'has not finished' },
  failed: { stops: true, text: 'failed' },
  cancelled: { stops: true, text: 'was cancelled' },
  skipped: { stops: true, text: 'was skipped or neutral' },
  'own-job': { stops: true, text: 'is this job, which cannot wait for itself' },
};

/** Times are epoch ms. It stays on a run that its checks have stopped. */
export interface CheckWait {
  readonly round: number;
  readonly phase: Phase;
  readonly since: number;
  readonly until: number;
  readonly unmet: readonly UnmetCheck[];
  /** While a check is missing: the masked names of some that the commit has. */
  readonly found?: readonly string[];
  /** The CI job that waits. Other runs do not count it as running CI. */
  readonly job?: CiJob;
}

type WithWait = Pick<CheckWait, 'round' | 'phase'> & { readonly timers: { readonly checkWait?: CheckWait } };

/** The wait that the run is in now. */
export const checkWaitOf = ({ round, phase, timers: { checkWait } }: WithWait): CheckWait | undefined =>
  checkWait?.round === round && checkWait.phase === phase ? checkWait : undefined;

export const isStoppedByChecks = (problem: Problem | undefined): boolean =>
  problem?.code === 'CHECKS_FAILED' || problem?.code === 'CHECKS_TIMEOUT';
