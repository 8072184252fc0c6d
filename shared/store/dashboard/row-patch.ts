import type { RowContent } from './row-store.ts';

/** A partial row. An explicit `undefined` removes the field. */
export type RowPatch = { readonly [Field in keyof RowContent]?: RowContent[Field] | undefined };

/** Clears a row after a destroy, undo or recovery has made its data unreliable. */
export const resetRow: RowPatch = {
  pending: undefined,
  drift: undefined,
  failed: undefined,
  check: undefined,
  lastFailed: undefined,
  applied: undefined,
  repaired: undefined,
  orphans: undefined,
  unsure: true,
};

export function withoutUndefined(content: RowPatch): RowContent {
  return Object.fromEntries(Object.entries(content).filter(([, value]) => value !== undefined)) as RowContent;
}
