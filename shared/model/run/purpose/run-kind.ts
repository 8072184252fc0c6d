/** A kind is a workflow, which several purposes can share. See `purpose.ts`. */
export type RunKind = 'plan' | 'apply' | 'destroy' | 'prune' | 'recover' | 'drift';

/** The requested kind. `follow` starts as an apply and becomes a destroy if its pull request is closed (P6). */
export type RunIntent = RunKind | 'follow';

/**
 * `read` takes no lease and changes neither providers nor the ledger. `apply` writes the plan file's lines and rolls back on failure.
 * `remove` deletes resources recorded in the ledger. `repair` changes only the ledger.
 */
type KindAction = 'read' | 'apply' | 'remove' | 'repair';

const actions: Readonly<Record<RunKind, KindAction>> = {
  plan: 'read',
  apply: 'apply',
  destroy: 'remove',
  prune: 'remove',
  drift: 'read',
  recover: 'repair',
};

export const initialKind = (intent: RunIntent): RunKind => (intent === 'follow' ? 'apply' : intent);

/** A run whose kind is not decided yet has no action. */
const actionOf = (kind?: RunIntent): KindAction | undefined =>
  kind === undefined || kind === 'follow' ? undefined : actions[kind];

export const isReadOnly = (kind?: RunIntent): boolean => actionOf(kind) === 'read';
export const appliesPlan = (kind?: RunIntent): boolean => actionOf(kind) === 'apply';
export const isRemoval = (kind?: RunIntent): boolean => actionOf(kind) === 'remove';
export const isScan = (kind?: RunIntent): boolean => kind === 'drift';
