import type { DriftCause } from '../../drift/format/record.ts';
import type { Step } from '../../errors/advice.ts';
import type { Code } from '../../errors/codes.ts';
import { sha256 } from '../../json/sha256.ts';
import type { CheckboxMarker } from '../../model/dashboard/checkbox.ts';
import type { RowCheckboxKind } from '../../model/dashboard/requested-changes.ts';
import type { ShownChange } from '../../model/op/resource.ts';
import type { RunKind } from '../../model/run/purpose/purpose.ts';
import type { RunStatus } from '../../model/run/report.ts';
import type { AsOf } from '../../model/scan/scan-options.ts';

/** The run that produced a piece of row data. */
export interface Source {
  readonly run: string;
  readonly commit: string;
  readonly asOf: AsOf;
}

/** An unfinished run in the row's scope. */
export interface OpenRun {
  readonly run: string;
  readonly kind: RunKind;
  readonly commit: string;
  /** ISO 8601. */
  readonly startedAt: string;
  /** GitHub login of the user who started the run. */
  readonly by?: string;
  /** The checkbox that started the run. */
  readonly box?: RowCheckboxKind;
  /** Why the run is paused: `asking` for approval, or `waiting` for an event. Absent while running. */
  readonly rests?: 'asking' | 'waiting';
}

/** A planned change to one resource, with sensitive values masked. */
export interface PendingChange {
  /** Set if the entry stands for this many equal resources of a wide stack. */
  readonly count?: number;
  readonly line: string;
  readonly change: ShownChange;
  /** Set if the resource has also drifted. Applying the change repairs the drift. */
  readonly drifted?: DriftedResource['kind'];
  readonly cause?: DriftCause;
  /** When the drift was first detected, ISO 8601. */
  readonly firstSeen?: string;
}

export const isDestructiveChange = ({ change }: PendingChange): boolean =>
  change.kind === 'delete' || change.replaces === true;

/** A resource that differs from the ledger, with sensitive values masked. */
export interface DriftedResource {
  /** Set if the entry stands for this many equal resources of a wide stack. */
  readonly count?: number;
  readonly line: string;
  readonly label: string;
  /** `gone`: deleted. `replaced`: a different resource now has its name. */
  readonly kind: 'changed' | 'gone' | 'replaced';
  readonly cause?: DriftCause;
  /** Includes values only if the op allows showing them. */
  readonly fields: readonly { readonly path: string; readonly before?: string; readonly after?: string }[];
  /** Set if a field is an undeclared part, which no repair reverts. */
  readonly hasParts?: true;
  /** The edited paths that an apply would leave as they are. `all`: it would revert nothing of this resource. */
  readonly stays?: 'all' | readonly string[];
  /** When the drift was first detected and when the resource was last in sync, ISO 8601. */
  readonly firstSeen?: string;
  readonly lastClean?: string;
  /** The run that last wrote its line. */
  readonly lastRun?: string;
}

/** The changes that a checkbox covers. */
interface Difference extends Source {
  /** SHA-256 (hex) of the stored effects that the checkbox approves. Absent if there is no checkbox. */
  readonly digest?: string;
  /** The list was truncated to fit the item. */
  readonly more?: true;
}

export interface Pending extends Difference {
  readonly changes: readonly PendingChange[];
  /** Totals by action, including truncated changes, manual steps and one-time requests. */
  readonly counts: Partial<
    Readonly<Record<'create' | 'update' | 'replace' | 'delete' | 'adopt' | 'todo' | 'run', number>>
  >;
}

export interface Drift extends Difference {
  /** How many resources the repair of a stack destroys, if any. */
  readonly destroys?: Partial<Readonly<Record<'delete' | 'replace', number>>>;
  readonly resources: readonly DriftedResource[];
  readonly counts: DriftCounts;
  /** The resources that the row's checkbox reverts, in whole or in part. Absent if those are all of `counts`. */
  readonly repairs?: DriftCounts;
}

type DriftCounts = Partial<Readonly<Record<DriftedResource['kind'], number>>>;

export const repairCounts = ({ repairs, counts }: Drift): DriftCounts => repairs ?? counts;

/** A planning failure, which leaves the pending changes unknown. */
export interface FailedPreview extends Source {
  /** The line that failed, if one did. */
  readonly line?: string;
  readonly code: Code;
  /** Masked. */
  readonly message: string;
  /** Masked. Without it and `next`, the advice of `code` applies. */
  readonly hint?: string;
  readonly next?: readonly Step[];
}

/** A failed drift check. The row keeps its earlier drift data. */
interface FailedCheck extends Source {
  readonly code: Code;
  /** Number of consecutive failures. `since` is the time of the first (ISO 8601). */
  readonly times: number;
  readonly since: string;
}

/** The outcome of the last run that tried to make changes, if it failed. */
interface FailedRun {
  readonly run: string;
  readonly status: RunStatus;
  readonly code?: Code;
  readonly at: string;
}

/**
 * Dashboard data for one plan and environment in scope `main`, stored at `DASH#<repository>` / `ROW#<plan>#<environment>`. Each stack has its
 * own row, with `#<line>` appended.
 */
export interface Row {
  readonly repository: string;
  readonly plan: string;
  readonly environment: string;
  /** The line id, for a stack's row. A tool applies its whole plan, so pending changes and drift share one checkbox and digest. */
  readonly line?: string;
  readonly open?: OpenRun;
  readonly failed?: FailedPreview;
  readonly pending?: Pending;
  readonly drift?: Drift;
  readonly check?: FailedCheck;
  /** Migration warnings for the changes with this digest. `text` separates them with newlines, and has secrets masked. */
  readonly migrations?: { readonly digest: string; readonly text: string; readonly risks?: string };
  /** The outside edits that the request of this run undoes, as masked sentences. */
  readonly overwrites?: { readonly run: string; readonly count: number; readonly texts: readonly string[] };
  readonly lastFailed?: FailedRun;
  /** The last run that applied changes, or a no-op run if none has. */
  readonly applied?: { readonly run: string; readonly commit: string; readonly at: string; readonly by?: string };
  /** The last drift repair requested from the dashboard. `unread`: no scan has followed yet. `left`: scans still find some of the drift. */
  readonly repaired?: {
    readonly run: string;
    readonly at: string;
    readonly by?: string;
    readonly unread?: true;
    readonly left?: true;
  };
  /** The last run that read the live state. */
  readonly lastRead?: Source;
  /** The live state is unknown because a run stopped partway or removed resources since the last scan. */
  readonly unsure?: true;
  /** Number of resources whose lines were removed from the plan. */
  readonly orphans?: number;
  /** The resources with edits that their configuration ignores, as the last scan found them. `resources` has the first few of `count`. */
  readonly ignored?: {
    readonly count: number;
    readonly resources: readonly { readonly label: string; readonly paths: readonly string[] }[];
  };
  /** Accepted drift that the last full scan found. `count` is the number of resources, and `resources` lists the first few. */
  readonly accepted?: {
    readonly count: number;
    readonly resources: readonly { readonly label: string; readonly until: string }[];
  };
  readonly version: string;
}

export type RowState = 'deploying' | 'preview-failed' | 'pending' | 'drift' | 'in-sync' | 'unknown';

/** The status shown for a row. `unknown` means that it needs a scan. */
export function rowState(row: Pick<Row, 'open' | 'failed' | 'pending' | 'drift' | 'lastRead' | 'unsure'>): RowState {
  if (row.open && row.open.rests !== 'asking') return 'deploying';
  if (row.failed) return 'preview-failed';
  if (row.pending) return 'pending';
  if (row.drift) return 'drift';
  return row.lastRead && !row.unsure ? 'in-sync' : 'unknown';
}

/** Whether observation `a` predates `b`. See {@link AsOf}. */
// mutation-point: dashboard.row-order
export const isOlder = (a: AsOf, b: AsOf | undefined): boolean =>
  b !== undefined && (a.fence < b.fence || (a.fence === b.fence && a.at < b.at));

type MigrationWarning = NonNullable<Row['migrations']>;

export const warningText = ({ text, risks }: MigrationWarning): string => [text, risks].filter(Boolean).join('\n');

const suffixFor = (warning: MigrationWarning): string => `.${sha256(warningText(warning)).slice(0, 16)}`;

/** The `run` in a checkbox's marker. It identifies the migration warning beside the checkbox, so a request proves what its page showed. */
export const markerRun = ({ migrations }: Row, changes: Pending | Drift): string =>
  migrations && migrations.digest === changes.digest ? changes.run + suffixFor(migrations) : changes.run;

export const showedWarning = ({ run }: Pick<CheckboxMarker, 'run'>, warning: MigrationWarning): boolean =>
  run.endsWith(suffixFor(warning));
