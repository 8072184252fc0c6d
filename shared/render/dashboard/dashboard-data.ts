import type { Freeze } from '../../model/approval/freeze.ts';
import type { CheckboxMarker } from '../../model/dashboard/checkbox.ts';
import type { EnvironmentStatus } from '../../model/run/status/environment-status.ts';
import type { Row } from '../../store/dashboard/row.ts';
import type { InConsole } from '../text/console-page.ts';
import type { ShownReport } from '../text/shown-report.ts';

/** The input for rendering the dashboard. */
export interface DashboardData {
  /** In any order. */
  readonly rows: readonly Row[];
  /** The requesters of active requests, keyed by checkbox marker. */
  readonly checked: ReadonlyMap<string, { readonly by?: string }>;
  /** Each checkbox's sequence number, by {@link checkboxKey}. */
  readonly answered: ReadonlyMap<string, number>;
  /** Number of pull requests with an active preview. */
  readonly previews: number;
  /** Rows that are being scanned, in any order. */
  readonly scanning: readonly Pick<Row, 'plan' | 'environment'>[];
  /** In promotion order. */
  readonly environments?: readonly EnvironmentStatus[];
  /** The reports of the runs whose request a checkbox approves. */
  readonly requests?: readonly ShownReport[];
  /** Active freezes. */
  readonly freezes: readonly Freeze[];
  /** Identifies the rescan checkbox. */
  readonly rescan: Pick<CheckboxMarker, 'run' | 'digest'>;
  /** The time (ISO 8601) and requester of the last rescan. */
  readonly lastRescan?: { readonly at: string; readonly by?: string };
  readonly pictures?: string;
  /** The `--branch` and `--installation` values for suggested commands. Local runs have no `stack`. */
  readonly at: CommandTarget;
}

export interface CommandTarget {
  readonly branch: string;
  readonly installation?: string;
  /** For links. Absent without a console. */
  readonly console?: InConsole;
  /** The policy's plans, for `--plan`. */
  readonly plans?: readonly { readonly name: string; readonly path: string }[];
}
