import type { RunStatus } from '../report.ts';

export const exitCodeByStatus: Readonly<Record<RunStatus, number>> = {
  complete: 0,
  partial: 0,
  awaiting: 2,
  rejected: 1,
  expired: 1,
  cancelled: 1,
  superseded: 0,
  stale: 0,
  skipped: 0,
  failed: 1,
  'fenced-out': 3,
};
