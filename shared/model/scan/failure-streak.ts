import type { Problem } from '../../errors/error.ts';

export interface FailureNoticeSettings {
  /** The length of a streak that is notified. */
  readonly after: number;
  /** The environment's Slack channel. */
  readonly channel?: string;
  readonly hasReceivers: boolean;
}

/** Consecutive failed scans of one line or, without `line`, of the whole plan. */
export interface FailureStreak {
  readonly line?: string;
  readonly times: number;
  /** When the first of them began, ISO 8601. */
  readonly since: string;
  /** Its notice has been delivered. */
  readonly sent?: true;
}

export interface ScanOutcome {
  /** Without `line`, the whole scan failed. */
  readonly failures: readonly { readonly line?: string; readonly problem: Problem }[];
  /** Whether the scan left the line out, and so neither continues nor ends its streak. */
  skipped(line: string): boolean;
}

/** @param at when the scan began, ISO 8601. */
export function nextStreaks(before: readonly FailureStreak[], outcome: ScanOutcome, at: string): FailureStreak[] {
  const known = new Map(before.map((streak) => [streak.line, streak]));
  const failing = outcome.failures.map(({ line }): FailureStreak => {
    const streak = known.get(line) ?? { ...(line !== undefined && { line }), times: 0, since: at };
    return { ...streak, times: streak.times + 1 };
  });
  return [...failing, ...before.filter(({ line }) => line !== undefined && outcome.skipped(line))];
}
