/** A kind is a workflow, which several purposes can share. See `purpose.ts`. */
export type RunKind = 'plan' | 'apply' | 'destroy' | 'prune' | 'recover' | 'drift';

/** The requested kind. `follow` starts as an apply and becomes a destroy if its pull request is closed (P6). */
export type RunIntent = RunKind | 'follow';

interface KindTraits {
  /**
   * `read` takes no lease and changes neither providers nor the ledger. `apply` writes the plan file's lines and rolls back on failure.
   * `remove` deletes resources recorded in the ledger. `repair` changes only the ledger.
   */
  readonly action: 'read' | 'apply' | 'remove' | 'repair';
}

const kindTraits: Readonly<Record<RunKind, KindTraits>> = {
  plan: { action: 'read' },
  apply: { action: 'apply' },
  destroy: { action: 'remove' },
  prune: { action: 'remove' },
  drift: { action: 'read' },
  recover: { action: 'repair' },
};

export const initialKind = (intent: RunIntent): RunKind => (intent === 'follow' ? 'apply' : intent);

/** A run whose kind is not decided yet has no traits. */
const traitsOf = (kind?: RunIntent): KindTraits | undefined =>
  kind === undefined || kind === 'follow' ? undefined : kindTraits[kind];

export const isReadOnly = (kind?: RunIntent): boolean => traitsOf(kind)?.action === 'read';
export const appliesPlan = (kind?: RunIntent): boolean => traitsOf(kind)?.action === 'apply';
export const isRemoval = (kind?: RunIntent): boolean => traitsOf(kind)?.action === 'remove';
export const isScan = (kind?: RunIntent): boolean => kind === 'drift';
