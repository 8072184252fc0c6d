import type { Action } from './effect.ts';

/** An outside edit or deletion that a plan undoes. It has no values. */
export interface Overwrite {
  readonly line: string;
  readonly key: string;
  readonly label: string;
  readonly kind: 'changed' | 'missing';
  /** What the plan does to the resource. */
  readonly action: Action;
  /** The edited attributes that the plan writes. Known only for a stack's resource. */
  readonly paths: readonly string[];
  /** One for each path. They tell a later scan's findings from those that the approver saw. */
  readonly fingerprints: readonly string[];
  /** Set if the plan did not read the resource: when the scan began that found the edit, ISO 8601. */
  readonly scannedAt?: string;
  /** A recheck found the edit, and the plan did not read it. `paths` then has every edited attribute, because a provider may send them all. */
  readonly rechecked?: true;
}
