/** Finds each migration's counterpart in another list, such as the record of the last run. */

import type { Migration } from '../model/migration.ts';
import { type RecordedMigration, slotOf } from '../model/record.ts';
import { firstAnswer } from '../tools/registry.ts';

/** Tools know a migration by its name, so one that has moved to another folder is still the same. */
const matchKeys: readonly ((file: RecordedMigration) => string)[] = [
  slotOf,
  ({ id, digest }) => `${id}${digest}`,
  ({ id }) => id,
];

/** Maps each of `current` to its version in `earlier`, if it has one. */
export function pairMigrations<A extends RecordedMigration, B extends RecordedMigration>(
  current: readonly A[],
  earlier: readonly B[],
): ReadonlyMap<A, B> {
  const [pairs, unpaired] = [new Map<A, B>(), new Set(earlier)];
  for (const keyOf of matchKeys) {
    const candidates = Map.groupBy(unpaired, keyOf);
    for (const file of current) {
      const match = pairs.has(file) ? undefined : candidates.get(keyOf(file))?.shift();
      if (!match) continue;
      pairs.set(file, match);
      unpaired.delete(match);
    }
  }
  const byText = Map.groupBy(unpaired, ({ digest }) => digest);
  for (const file of current) {
    // A rename may take two commits. The first records the copy as unclear, so the original is the one that has run.
    const isOpen = !pairs.has(file) || pairs.get(file)?.caveat !== undefined;
    const matches =
      (isOpen && byText.get(file.digest)?.filter((other) => unpaired.has(other) && isRenamed(file, other))) || [];
    const match = matches.find(({ folder }) => folder === file.folder) ?? matches[0];
    if (match && unpaired.delete(match)) pairs.set(file, match);
  }
  return pairs;
}

const identityOf = (file: RecordedMigration): string | undefined =>
  // A name such as `2_b.sql.disabled` hides the file from its tool.
  file.caveat === 'unclear' ? undefined : firstAnswer(({ files }) => files?.identityOf?.(file));

/** Whether the tool takes two files with the same text for one migration, because it does not record the whole name. */
function isRenamed(file: RecordedMigration, other: RecordedMigration): boolean {
  const identity = identityOf(file);
  return identity !== undefined && identity === identityOf(other);
}

/** Those of `current` that one of `lists` has with the same text. */
export function sharedWith(
  current: readonly Migration[],
  lists: readonly (readonly RecordedMigration[])[],
): Set<Migration> {
  const pairs = lists.flatMap((list) => [...pairMigrations(current, list)]);
  return new Set(pairs.flatMap(([file, other]) => (file.digest === other.digest ? file : [])));
}

/** Those of `current` that none of `lists` has with the same text. */
export function notSharedWith(
  current: readonly Migration[],
  lists: readonly (readonly RecordedMigration[])[],
): Migration[] {
  const shared = sharedWith(current, lists);
  return current.filter((file) => !shared.has(file));
}
