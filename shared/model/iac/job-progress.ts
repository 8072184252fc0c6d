import type { Tail } from '../../redact/masked-tail.ts';
import type { LinePhase } from '../phase/phase.ts';
import type { EncryptedObjectRef } from './tool-work.ts';

/** How far a stack's apply or destroy has got. */
export interface ResourceProgress {
  readonly done: number;
  readonly total: number;
  /** How many are in progress. */
  readonly active: number;
  /** The first of those. */
  readonly addresses: readonly string[];
}

/** What a running job reports. Each report replaces the one before it. */
export interface JobProgress {
  readonly output: Tail;
  readonly resources?: ResourceProgress | undefined;
}

/** A job's latest report, as a worker has masked it and stored it on the run line. It is removed when the job ends. */
export interface LineProgress {
  /** An older version does not remove it when the line enters another round or phase. */
  readonly round: number;
  readonly phase: LinePhase;
  /** Identifies the report, so that it is stored once. */
  readonly report: string;
  readonly resources?: ResourceProgress;
  readonly output?: EncryptedObjectRef;
}

export const progressLimits = {
  /** Characters of output that a job sends, and that a worker stores. The second masking needs a margin. */
  sentOutput: 20 * 1024,
  storedOutput: 16 * 1024,
  addresses: 5,
  /** Addresses are masked whole, so a longer one is not sent. */
  addressLength: 1000,
} as const;

/** A job that ends sooner reports nothing, and no worker looks for a report. In ms. */
export const firstReportMs = 3000;

/** The pause between two reports of a job of this age, ms: about 200 reports in 50 minutes, and 650 in eight hours. */
export const reportPauseMs = (ageMs: number): number =>
  Math.max(firstReportMs, Math.min(ageMs / 10, 15_000), ageMs / 200);

/** The check first shows a line's progress at this age, ms. */
export const firstCheckUpdateMs = 30_000;

/** The pause between two updates of a check, ms: under 30 updates in 50 minutes. GitHub allows an App 500 writes of content an hour. */
export const checkPauseMs = (ageMs: number): number => Math.max(60_000, Math.min(ageMs / 10, 300_000));

/** Whether an update of the check falls between two ages of a line, the first excluded. */
export function hasCheckUpdate(afterMs: number, untilMs: number): boolean {
  let due = firstCheckUpdateMs;
  while (due <= afterMs) due += checkPauseMs(due);
  return due <= untilMs;
}
