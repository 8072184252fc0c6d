/** A repository can have a folder for each dialect or customer, with the same versions. A table's row then fits them all. */

import { foldersUp, type SourceTree } from '../../iac/checkout/tree.ts';
import { contentOf, type Migration } from './migration.ts';
import { isDefinite, type RecordedMigration } from './record.ts';
import { knexfilesIn } from './settings-files.ts';
import { toolsFor } from './tables.ts';

interface Change {
  readonly tree: SourceTree;
  readonly commands: string;
  readonly current: readonly Migration[];
  readonly ran: readonly RecordedMigration[];
}

/** The text in which a line chooses its folders. */
export function folderSettings({ tree, commands, current }: Omit<Change, 'ran'>): string {
  const folders = new Set(current.filter((one) => toolsFor(one).includes('knex')).map(({ folder }) => folder));
  // Those further away are other apps'.
  const nearest = [...folders].flatMap(
    (folder) =>
      foldersUp(folder)
        .map((above) => knexfilesIn(tree, above))
        .find((some) => some.length > 0) ?? [],
  );
  return [commands, ...[...new Set(nearest)].map((path) => contentOf(tree, path))].join('\n');
}

/** Gives a doubt to the files of a folder if the line seems to run its counterpart instead. */
export function doubtAlternatives(change: Change): Pick<Change, 'current' | 'ran'> {
  const { current, ran } = change;
  const numbered = current.filter((one) => isDefinite(one) && one.position !== '' && one.knownBy !== 'time');
  const byVersion = Map.groupBy(numbered, ({ position }) => position.split(' ')[0]);
  const sharing = [...byVersion.values()].map((some) => [...new Set(some.map(({ folder }) => folder))]);
  const folders = [...new Set(sharing.filter((some) => some.length > 1).flat())];
  if (folders.length === 0) return { current, ran };
  const words = new Set(folderSettings(change).match(/[\w.-]+/g));
  const unused = folders.filter((folder) => folders.some((other) => isPassedOver(folder, other, words)));
  const doubted = <M extends RecordedMigration>(one: M): M =>
    unused.includes(one.folder) && isDefinite(one) ? { ...one, doubt: 'unclear' } : one;
  return { current: current.map(doubted), ran: ran.map(doubted) };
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
