/**
 * Every apply saves the refreshed state, and with it the outside edits that it does not revert. The tool then reports no drift, so Lockkeeper
 * keeps what the state had before, and compares later reads with that.
 */

import { overlaps } from './edited-paths.ts';

/**
 * `argument`: a configuration could set it. `read-only`: the provider computes it, and it is the only sign of the edit.
 * `side-effect`: the provider computes it, and an argument of the resource was edited too. `echo`: another resource may have caused it.
 */
export const editKinds = ['argument', 'read-only', 'side-effect', 'echo'] as const;

/**
 * What the last read found. `open`: it reported the edit. `undone`: the value is back, but the state still has the edit, so the tool would
 * call the undoing drift. `closed`: the configuration or the policy covers the live value, or the resource is gone.
 */
export const editStatuses = ['open', 'undone', 'closed'] as const;

export interface KnownEdit {
  readonly address: string;
  /** Ends at a list of several items, whose positions can shift. Empty for a resource that was deleted. */
  readonly path: string;
  readonly kind: (typeof editKinds)[number];
  /** The JSON of the value before the edit, unmasked. Absent if there was none. */
  readonly expected?: string;
  /** The JSON of the tool's marks on the sensitive parts of `expected`. */
  readonly marks?: string;
  /** When it was found, the block already had an expression for it, which may be null. */
  readonly isDoubtful?: true;
  readonly status: (typeof editStatuses)[number];
}

/** The part of a stack's change that decides what becomes of an edit. */
interface Change {
  readonly address: string;
  readonly previousAddress?: string;
  readonly actions: readonly string[];
  readonly paths: readonly string[];
}

export const nameOfEdit = ({ address, path }: KnownEdit): string => JSON.stringify([address, path]);

/** Finds the change of an edit's resource, which the same plan may move. */
export function changeFinder(changes: readonly Change[]): (edit: KnownEdit) => Change | undefined {
  const byAddress = new Map(changes.map((change) => [change.previousAddress ?? change.address, change]));
  return ({ address }) => byAddress.get(address);
}

/** Whether the change gives the edited attribute another value. Any update may do so with a value that the provider computes. */
export function isOverwritten({ path, kind }: KnownEdit, change: Change | undefined): boolean {
  const { actions = [], paths = [] } = change ?? {};
  if (actions.some((action) => ['create', 'delete', 'forget', 'import'].includes(action))) return true;
  // Some providers name no path.
  const isAny = kind === 'read-only' || paths.length === 0;
  return actions.includes('update') && (isAny || paths.some((one) => overlaps(one, path)));
}

/** The edits that outlive these finished changes. */
export function afterApply(known: readonly KnownEdit[], changes: readonly Change[]): KnownEdit[] {
  const changeOf = changeFinder(changes);
  const left = known.filter((edit) => !isOverwritten(edit, changeOf(edit)));
  const edited = new Set(left.filter(({ kind }) => kind === 'argument').map(({ address }) => address));
  return left
    .filter(({ kind, address }) => kind !== 'side-effect' || edited.has(address))
    .map((edit) => ({ ...edit, address: changeOf(edit)?.address ?? edit.address }));
}
