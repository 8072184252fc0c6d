/** A repository can have a folder for each dialect or customer, with the same versions. A table's row then fits them all. */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { contentOf, isTimed, type Migration } from '../model/migration.ts';
import { isDefinite, type RecordedMigration } from '../model/record.ts';
import { fromTools, toolsFor } from '../tools/registry.ts';

interface Change {
  readonly tree: SourceTree;
  readonly commands: string;
  readonly current: readonly Migration[];
  readonly ran: readonly RecordedMigration[];
}

/** The text in which a line chooses its folders. */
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
