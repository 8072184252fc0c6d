/** Promotion: a commit reaches an environment only after it has soaked in the upstream one (P14). */

import { formatUtc } from '../../time/timestamps.ts';
import type { Soak } from '../config/policy.ts';
import type { Concern } from './concern.ts';

/** One pass of the `verify` lines. */
interface Verification {
  readonly run: string;
  /** Object key of that run's receipt. */
  readonly receipt: string;
  readonly lines: readonly string[];
  readonly at: string;
}

/** A commit that was fully applied to an upstream environment. `soakMs` and `verify` are what policy asked then. */
export interface AppliedCommit extends Soak {
  readonly environment: string;
  readonly commit: string;
  /** Digest of the plan file. */
  readonly planHash: string;
  /** The apply, and the object key of its receipt. */
  readonly run: string;
  readonly receipt: string;
  /** When the soak began. */
  readonly since: string;
  readonly checks: readonly Verification[];
  /** Here and in the environments before. */
  readonly concerns?: readonly Concern[];
}

/** Proof that a commit soaked in full. The downstream receipt contains it. */
export interface Evidence extends AppliedCommit {
  readonly soakedAt: string;
}

/** Why a candidate will not be promoted. `failed`: `run` did not succeed. `changed`: something else was written. */
export interface Stop {
  readonly cause: 'failed' | 'changed';
  /** Absent if the writer is unknown. */
  readonly run?: string;
  /** The lines that failed. */
  readonly lines?: readonly string[];
}

/** The commit that an upstream environment applied last. */
export interface Candidate extends AppliedCommit {
  /** `verifying`: the soak time is over, and the `verify` lines are running again. */
  readonly state: 'soaking' | 'verifying' | 'soaked' | 'stopped';
  readonly stop?: Stop;
  /** Those of the `verify` lines that this plan has. */
  readonly lines: readonly string[];
  /** The run of the `verify` lines, while `verifying`. */
  readonly verifier?: string;
  /** Ledger lines that the plan no longer has. Another plan may take their resources over during the soak. */
  readonly orphans?: readonly string[];
  /** Digest of the ledger's versions, without the `verify` lines and orphans. Any other write changes it. */
  readonly ledger: string;
  /** `object` is the bucket key of an uncommitted plan file. */
  readonly plan: { readonly name: string; readonly path: string; readonly object?: string };
  /** Passed on to the downstream run, where this user may not approve. */
  readonly triggeredBy?: string;
}

/** What a run knows of promotion. Also part of its report. */
export interface RunPromotion {
  /** Why the commit may be applied here. */
  readonly from?: Evidence;
  /** What is known against the commit, which its own evidence will carry on. */
  readonly concerns?: readonly Concern[];
  /** Whole applies and verifications of an upstream environment only. */
  readonly soak?: PlannedSoak;
  /** The run only repeats the `verify` lines of this apply. */
  readonly verifies?: string;
}

/** The soak that follows an apply. */
export interface PlannedSoak extends Soak {
  /** The environments that wait for it. */
  readonly for: readonly string[];
  /** Those that come after them. */
  readonly beyond?: readonly string[];
  /** Those of `for` to which no push releases the plan. */
  readonly unpushed?: readonly string[];
  /** The environment that asks for this soak time, if another that waits for it asks for less. */
  readonly longestFor?: string;
  /** Those of the `verify` lines that this plan has. */
  readonly lines: readonly string[];
  /** The commit is the candidate already, so the apply does not repeat those lines. */
  readonly continues?: true;
}

/** Whether the run must run the line, even if nothing has changed. */
export const mustVerify = ({ soak }: RunPromotion, line: string): boolean =>
  soak !== undefined && !soak.continues && soak.lines.includes(line);

export const soakEnd = ({ since, soakMs }: Pick<AppliedCommit, 'since' | 'soakMs'>): number =>
  Date.parse(since) + soakMs;

/** Rounded up to the minute, so that the soak is over at the time that a message names. */
export const shownTime = (end: number): string => formatUtc(Math.ceil(end / 60_000) * 60_000);

/** When a held candidate needs its next step. A restarted soak begins with a check. */
export const nextStepAt = (candidate: Candidate): number =>
  candidate.lines.length > 0 && candidate.checks.length === 0 ? Date.parse(candidate.since) : soakEnd(candidate);

/** Whether a soak is at least as long, and has at least the lines, that the policy asks for. */
export const covers = (soak: Soak, asked: Soak): boolean =>
  soak.soakMs >= asked.soakMs && asked.verify.every((line) => soak.verify.includes(line));

/** Whether the environment keeps this commit, and takes no newer one. */
export const isHeld = (candidate: Candidate | undefined): boolean =>
  candidate?.state === 'soaking' || candidate?.state === 'verifying';

/** Whether the run ended without applying, because it was not its commit's turn. */
export const isHeldBack = (run: { readonly progress: { readonly problem?: { readonly code: string } } }): boolean =>
  run.progress.problem?.code === 'PROMOTION_PENDING';
