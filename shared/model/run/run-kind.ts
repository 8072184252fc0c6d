/** To add a kind, add its name here and fill in the tables that then fail to compile. See docs/architecture.md. */
export type RunKind = 'plan' | 'apply' | 'destroy' | 'prune' | 'recover' | 'drift';

/** The requested kind. `follow` starts as an apply and becomes a destroy if its pull request is closed (P6). */
export type RunIntent = RunKind | 'follow';

interface KindTraits {
  /**
   * `read` takes no lease and changes neither providers nor the ledger. `apply` writes the plan file's lines and rolls back on failure.
   * `remove` deletes resources recorded in the ledger. `repair` changes only the ledger.
   */
  readonly action: 'read' | 'apply' | 'remove' | 'repair';
  /** The GitHub check that shows the run: the environment's, a separate one named after the kind, or none. */
  readonly check: 'environment' | 'separate' | 'none';
  /** The run item format that introduced the kind. Older versions refuse higher formats. */
  readonly format: number;
}

export const kindTraits: Readonly<Record<RunKind, KindTraits>> = {
  plan: { action: 'read', check: 'none', format: 1 },
  apply: { action: 'apply', check: 'environment', format: 1 },
  destroy: { action: 'remove', check: 'environment', format: 1 },
  prune: { action: 'remove', check: 'separate', format: 2 },
  drift: { action: 'read', check: 'none', format: 4 },
  recover: { action: 'repair', check: 'none', format: 2 },
};

export const initialKind = (intent: RunIntent): RunKind => (intent === 'follow' ? 'apply' : intent);

/** A run whose kind is not decided yet has no traits. */
const traitsOf = (kind?: RunIntent): KindTraits | undefined =>
  kind === undefined || kind === 'follow' ? undefined : kindTraits[kind];

export const isReadOnly = (kind?: RunIntent): boolean => traitsOf(kind)?.action === 'read';
export const appliesPlan = (kind?: RunIntent): boolean => traitsOf(kind)?.action === 'apply';
export const isRemoval = (kind?: RunIntent): boolean => traitsOf(kind)?.action === 'remove';
export const hasSeparateCheck = (kind?: RunKind): boolean => traitsOf(kind)?.check === 'separate';
export const isScan = (kind?: RunIntent): boolean => kind === 'drift';
