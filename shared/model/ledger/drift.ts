import type { Step } from '../../errors/advice.ts';
import type { EditedPath } from '../iac/edited-paths.ts';

/** How a live resource differs from the ledger. */
export type DriftKind = 'unmanaged' | 'changed' | 'missing' | 'orphan';

export interface DriftItem {
  readonly kind: DriftKind;
  readonly adapter: string;
  readonly op: string;
  readonly line?: string;
  readonly resource: { readonly key: string; readonly id?: string; readonly label?: string };
  /** The resource was recreated outside Lockkeeper and has a new provider id. */
  readonly replaced?: true;
  /** A user accepted this drift until the given time. */
  readonly accepted?: { readonly until: string; readonly by: string; readonly reason: string };
  /** Set if only these parts drifted, which another stack of the run may manage. Reports leave it out. */
  readonly parts?: readonly string[];
  /** The edited attributes of a stack's resource. Reports leave them out. */
  readonly edited?: readonly EditedPath[];
  /** Set if a scan found the drift and the plan did not read it: when that scan began, ISO 8601. */
  readonly scannedAt?: string;
  /** A recheck found the drift, and the plan did not read it. */
  readonly rechecked?: true;
  readonly message: string;
  /** What to do about it. In output, `message` also spells these. */
  readonly next?: readonly Step[];
}

/** A line reports at most this many unmanaged resources. */
export const maxUnmanagedPerLine = 20;
