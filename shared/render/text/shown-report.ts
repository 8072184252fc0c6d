import type { RunReport } from '../../model/run/report.ts';

/** A report for display on GitHub or in Slack. */
export interface ShownReport extends RunReport {
  /** The installation name for suggested commands. A local run has none. */
  readonly installation?: string;
  /** The comment commands that its reader can post. Set by `qualifyReport`. */
  readonly comments?: 'run' | 'all' | 'merged';
}
