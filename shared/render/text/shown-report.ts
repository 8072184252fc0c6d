import type { RunReport } from '../../model/run/report.ts';

/** A report for display on GitHub or in Slack. */
export interface ShownReport extends RunReport {
  /** The installation name for suggested commands. Shown as `<stack>` if absent. */
  readonly stack?: string;
}
