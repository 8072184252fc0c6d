import type { RunReport } from '../../../model/run/report.ts';
import type { Run } from '../../../model/run/run.ts';
import { isoTime } from '../../../time/timestamps.ts';

/** The run and moment that a check's or comment's content describes. */
export interface Origin {
  readonly run: string;
  readonly startedAt: string;
  /** Grows within a run: with each round, and when the round has its result. */
  readonly progress: number;
  /** When the content became true (ISO 8601). */
  readonly at: string;
}

/** For content about a round in progress. */
export const originOfProgress = ({ id, request, round }: Run, now: number): Origin => ({
  run: id,
  startedAt: request.startedAt,
  progress: 2 * round,
  at: isoTime(now),
});

/** A run that has not begun its round. Anything that the round publishes is later. */
export const originOfQueue = (run: Run, now: number): Origin => ({
  ...originOfProgress(run, now),
  progress: 2 * run.round - 1,
});

export const originOfReport = ({ id, request, round }: Run, { status, finishedAt }: RunReport): Origin => ({
  run: id,
  startedAt: request.startedAt,
  progress: 2 * round + Number(status !== 'awaiting'),
  at: finishedAt,
});

/** Whether content arrives too late. An older run can still replace a newer one's result, if it really acted after it. */
export function isOvertaken(origin: Origin, by: Origin | undefined): boolean {
  if (!by) return false;
  if (by.run === origin.run) return by.progress > origin.progress;
  return by.startedAt > origin.startedAt && by.at > origin.at;
}
