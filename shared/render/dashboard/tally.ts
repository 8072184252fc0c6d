import { type Row, type RowState, rowState } from '../../store/dashboard/row.ts';

/** Row counts for the dashboard header. */
export interface Tally {
  readonly rows: number;
  readonly states: Readonly<Record<RowState, number>>;
  /** Rows with pending deletions or replacements. */
  readonly destructive: number;
  /** Rows whose last run failed. */
  readonly failed: number;
}

export function tally(rows: readonly Row[]): Tally {
  const states = { deploying: 0, 'preview-failed': 0, pending: 0, drift: 0, 'in-sync': 0, unknown: 0 };
  for (const row of rows) states[rowState(row)] += 1;
  const failed = rows.filter((row) => row.lastFailed && rowState(row) !== 'deploying').length;
  return { rows: rows.length, states, destructive: rows.filter(hasDestructiveChanges).length, failed };
}

export const hasDestructiveChanges = ({ pending }: Pick<Row, 'pending'>): boolean =>
  (pending?.counts.delete ?? 0) + (pending?.counts.replace ?? 0) > 0;

/** The status banner's states, in order of precedence. */
export const headerStates = ['first-run', 'failing', 'deploying', 'pending', 'drift', 'in-sync'] as const;

export type HeaderState = (typeof headerStates)[number];

export function headerStateOf({ rows, states, failed }: Tally): HeaderState {
  if (rows === 0 || states.unknown === rows) return 'first-run';
  if (states['preview-failed'] + failed > 0) return 'failing';
  if (states.deploying > 0) return 'deploying';
  if (states.pending > 0) return 'pending';
  return states.drift > 0 ? 'drift' : 'in-sync';
}
