/** Finds mistakes among migrations that name their predecessors. */

import { type Migration, pathOf, pathsOfPair } from './migration.ts';
import { isDefinite } from './record.ts';

export interface Linked {
  readonly file: Migration;
  /** Its own id, and those that it stands in for. */
  readonly ids: readonly string[];
  readonly parents: readonly string[];
}

export const whyOrphaned = (file: Migration | undefined): string | undefined =>
  file && `${pathOf(file)} depends on a migration that the commit lacks`;

/** Names two heads in one folder, if one of that folder's is in `own`. A head has a predecessor, and none follows it. */
export function whyForked(links: readonly Linked[], own: readonly Migration[]): string | undefined {
  const ids = new Set(links.flatMap((link) => link.ids));
  const followed = new Set(links.flatMap((link) => link.parents));
  const heads = links
    .filter((link) => link.parents.some((id) => ids.has(id)) && !link.ids.some((id) => followed.has(id)))
    .map(({ file }) => file);
  const rivals = [...Map.groupBy(heads, ({ folder }) => folder).values()].find(
    (files) => files.length > 1 && files.some((file) => own.includes(file)),
  );
  return rivals && `neither of ${pathsOfPair(rivals)} follows the other, and no migration merges them`;
}

/** Names a file that can never run, because it or one of its predecessors follows itself. */
export function whyCircular(links: readonly Linked[]): string | undefined {
  const definite = links.filter(({ file }) => isDefinite(file));
  const waiting = new Map(definite.flatMap((link) => link.ids.map((id) => [id, link] as const)));
  for (let before = -1; before !== waiting.size;) {
    before = waiting.size;
    for (const [id, { parents }] of waiting) if (!parents.some((parent) => waiting.has(parent))) waiting.delete(id);
  }
  const [stuck] = waiting.values();
  return stuck && `the predecessors of ${pathOf(stuck.file)} form a cycle`;
}
