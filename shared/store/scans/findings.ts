import type { Problem } from '../../errors/error.ts';
import type { Effect } from '../../model/approval/effect.ts';
import type { LineEffects } from '../../model/approval/plan-document.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { AsOf, ScanCause } from '../../model/scan/scan-options.ts';
import type { KnownResource, LineScanStatus, ScanFailure, StackScan } from '../../model/scan/scanned-line.ts';
import type { Repository } from '../../ports/code-host.ts';

/** A scan's result for one line. Carries earlier findings forward if the line could not be read. */
export interface LineFinding {
  readonly id: string;
  readonly adapter: string;
  readonly op: string;
  /** After a rollback: the live commit that the line was compared with. */
  readonly commit?: string;
  readonly looked: LineScanStatus;
  /** If `looked` is `cannot`: the output reference that the line is waiting for. */
  readonly waits?: string;
  /** If `looked` is `failed`: the number of consecutive failures and the time of the first (ISO 8601). `resources` then comes from the last successful scan. */
  readonly failed?: ScanFailure & { readonly times: number; readonly since: string };
  /** All observed resources, whether pending, drifted, accepted or in sync. */
  readonly resources: readonly KnownResource[];
  /** Pending one-time actions: manual steps and HTTP requests. */
  readonly deeds: readonly Effect[];
  /** Time of the last scan that found no drift (ISO 8601). */
  readonly cleanAt?: string;
  /** The run that wrote the line last. */
  readonly lastRun?: string;
  /** The line was scanned with uncommitted or unmerged code that no open release uses. */
  readonly draft?: true;
  /** Fingerprints of drift that has not been notified yet. */
  readonly news?: readonly string[];
  /** For a stack: the tool's result (`toolScan`) and the effects of its dashboard checkbox (`box`). */
  readonly stack?: { readonly toolScan?: StackScan; readonly box?: CheckboxEffects };
}

/**
 * The result of a scan, with lines in plan order.
 * `apply` and `repair` are the effects behind the dashboard checkboxes, and are absent if empty. A resource with both drift and a pending
 * change appears only in `apply`, because one write resolves both. Stacks appear in neither, since each has its own checkbox.
 */
export interface Findings {
  readonly run: string;
  readonly repository: Repository;
  readonly plan: string;
  readonly environment: string;
  readonly scope: string;
  readonly commit: string;
  readonly by: ScanCause;
  /** When the scan began and ended, ISO 8601. An older scan's findings never replace a newer one's. */
  readonly startedAt: string;
  readonly endedAt: string;
  /** The scope state on which the findings are based. */
  readonly asOf: AsOf;
  /** Only some lines were scanned. The others keep their earlier findings. */
  readonly partial?: true;
  readonly lines: readonly LineFinding[];
  readonly apply?: CheckboxEffects;
  readonly repair?: CheckboxEffects;
  /** Orphaned and unmanaged resources. */
  readonly beside: readonly DriftItem[];
  /** Resource names in `drift.ignore` that match no resource. */
  readonly unmatched?: readonly string[];
  /** Set if planning failed before any line was scanned. */
  readonly problem?: Problem;
}

/** The effects that one dashboard checkbox applies, stored under their digest. */
interface CheckboxEffects {
  /** SHA-256 in hex. */
  readonly digest: string;
  readonly lines: LineEffects;
}
