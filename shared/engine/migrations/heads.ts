import type { Migration } from './migration.ts';

/** A migration that names its predecessors. */
export interface Linked {
  readonly file: Migration;
  /** Its own id, and those that it stands in for. */
  readonly ids: readonly string[];
  readonly parents: readonly string[];
}

/** The heads of each folder that has more than one. A head has a predecessor, and no migration follows it. */
export function findRivalHeads(all: readonly Linked[]): Migration[][] {
  const [ids, followed] = [new Set(all.flatMap((one) => one.ids)), new Set(all.flatMap((one) => one.parents))];
  const heads = all.filter((one) => one.parents.some((id) => ids.has(id)) && !one.ids.some((id) => followed.has(id)));
  const byFolder = Map.groupBy(
    heads.map(({ file }) => file),
    ({ folder }) => folder,
  );
  return [...byFolder.values()].filter((some) => some.length > 1);
}

/** A file that can never run, because it or one of its predecessors follows itself. */
export function findCircular(all: readonly Linked[]): Migration | undefined {
  const waiting = new Map(all.flatMap((one) => one.ids.map((id) => [id, one] as const)));
  for (let before = -1; before !== waiting.size; ) {
    before = waiting.size;
    for (const [id, { parents }] of waiting) if (!parents.some((parent) => waiting.has(parent))) waiting.delete(id);
  }
  return [...waiting.values()][0]?.file;
}
