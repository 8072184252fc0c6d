/** Finds each migration's counterpart in another list, such as the record of the last run. */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { contentOf, isTimed, type Migration } from '../model/migration.ts';
import { isDefinite, type RecordedMigration, slotOf } from '../model/record.ts';
import { firstAnswer, fromTools, toolsFor } from '../tools/registry.ts';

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

interface Change {
  readonly tree: SourceTree;
  readonly commands: string;
  readonly current: readonly Migration[];
  readonly ran: readonly RecordedMigration[];
}

/** The text in which a line chooses its folders. A repository can have one for each dialect or customer, with the same versions. */
export function folderSettings({ tree, commands, current }: Omit<Change, 'ran'>): string {
  const paths = fromTools((tool) => {
    const own = tool.order?.folderSettings ? current.filter((file) => toolsFor(file).includes(tool)) : [];
    return tool.order?.folderSettings?.(tree, [...new Set(own.map(({ folder }) => folder))]);
  });
  return [commands, ...[...new Set(paths)].map((path) => contentOf(tree, path))].join('\n');
}

/** Marks the files of a folder as unclear if the line seems to run its counterpart instead. */
export function markAlternatives(change: Change): Pick<Change, 'current' | 'ran'> {
  const { current, ran } = change;
  const numbered = current.filter((file) => isDefinite(file) && file.position !== '' && !isTimed(file));
  const byVersion = Map.groupBy(numbered, ({ position }) => position.split(' ')[0]);
  const sharing = [...byVersion.values()].map((files) => [...new Set(files.map(({ folder }) => folder))]);
  const folders = [...new Set(sharing.filter((sharers) => sharers.length > 1).flat())];
  if (folders.length === 0) return { current, ran };
  const words = new Set(folderSettings(change).match(/[\w.-]+/g));
  const unused = folders.filter((folder) => folders.some((other) => isPassedOver(folder, other, words)));
  const marked = <M extends RecordedMigration>(file: M): M =>
    unused.includes(file.folder) && isDefinite(file) ? { ...file, caveat: 'unclear' } : file;
  return { current: current.map(marked), ran: ran.map(marked) };
}

function isPassedOver(folder: string, other: string, words: ReadonlySet<string>): boolean {
  const [own, others] = [folder.split('/'), other.split('/')];
  const [at, ...more] = [...own.keys()].filter((index) => own[index] !== others[index]);
  if (own.length !== others.length || at === undefined || more.length > 0) return false;
  const [name = '', chosen = ''] = [own[at], others[at]];
  if (/^sqlite3?$/.test(name)) return true;
  // A tool finds its default folder without being told.
  return words.has(chosen) && !words.has(name) && name !== 'migrations';
}
