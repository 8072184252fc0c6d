import type { Migration } from './list.ts';

/** A migration that names its predecessors. */
export interface Linked {
  readonly file: Migration;
  /** Its own id, and those that it stands in for. */
  readonly ids: readonly string[];
  readonly parents: readonly string[];
}

/** By folder, the files that continue its history and have no successor, if there are several. */
export function findRivalHeads(all: readonly Linked[]): Migration[][] {
  const [ids, followed] = [new Set(all.flatMap((one) => one.ids)), new Set(all.flatMap((one) => one.parents))];
  const heads = all.filter((one) => one.parents.some((id) => ids.has(id)) && !one.ids.some((id) => followed.has(id)));
  const byFolder = Map.groupBy(
    heads.map(({ file }) => file),
    ({ folder }) => folder,
  );
  return [...byFolder.values()].filter((some) => some.length > 1);
}
