/** Finds migrations that have run, and that would read other SQL on a new database. */
import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { type HistoryFinding, migrationsChanged } from '../../model/ledger/migration-record.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { hasRun, pairMigrations, pathOf } from './conflicts.ts';
import { filesLoadedBy, isImported } from './helper-files.ts';
import { sourceOf } from './imports.ts';
import { contentOf, fileOf, type Migration, targetOf } from './migration.ts';
import type { Histories } from './parent-changes.ts';
import { dataFile, filesReadBy, listsFolder } from './read-files.ts';
import { isDefinite } from './record.ts';

type Change = Pick<Histories, 'current' | 'ran'> & {
  readonly tree: SourceTree;
  readonly command: Pick<CommandLine, 'path'>;
};

function findStale({ tree, command, current, ran }: Change): Migration | undefined {
  const known = pairMigrations(current, ran);
  const added = current.filter((one) => !isDefinite(one) && !known.has(one) && dataFile.test(one.name));
  if (added.length === 0) return undefined;
  const { applied = [], pending = [] } = Object.groupBy(current.filter(isDefinite), (one) =>
    hasRun(known.get(one)) ? 'applied' : 'pending',
  );
  const pathIn = (one: Migration): string => targetOf(tree, fileOf(one));
  const own = new Set(current.filter((one) => !isImported(one)).map(pathIn));
  const loadedBy = (some: readonly Migration[]): Set<string> =>
    filesLoadedBy(tree, targetOf(tree, command.path), some, own);
  const [earlier, now] = [loadedBy(applied), loadedBy(pending)];
  const listed = listedBy(tree, [...earlier]);
  // A new migration may import a helper that lists a folder for another of its functions.
  const runsNow = (path: string): boolean =>
    now.has(path) && (!listed.has(path) || pending.some((one) => mentions(tree, one, path)));
  return added.find((one) => earlier.has(pathIn(one)) && !runsNow(pathIn(one)));
}

/** The data among `paths` that the code among them may find by listing a folder. */
function listedBy(tree: SourceTree, paths: readonly string[]): Set<string> {
  const { data = [], code = [] } = Object.groupBy(paths, (path) => (dataFile.test(path) ? 'data' : 'code'));
  const listers = code.filter((path) => listsFolder.test(contentOf(tree, path)));
  return new Set(listers.flatMap((path) => filesReadBy(path, contentOf(tree, path), data)));
}

const spaced = (text: string): string =>
  ` ${text
    .match(/[A-Z]?[a-z]+|[A-Z]+|\d+/g)
    ?.join(' ')
    .toLowerCase()} `;

/** Whether the migration's name or code has the name of the file or of its folder, as `loadViews` has `views`. */
function mentions(tree: SourceTree, migration: Migration, path: string): boolean {
  const words = spaced(`${migration.name} ${sourceOf(tree, fileOf(migration))}`);
  const names = [posix.basename(path).replace(/\..*/, ''), posix.basename(posix.dirname(path))];
  return names.some((name) => words.includes(spaced(name)));
}

export function warnOfStaleReader(line: string, change: Change): HistoryFinding | undefined {
  const file = findStale(change);
  if (!file) return undefined;
  const message = `Line ${line} may give a new database another schema, because a migration that has run may read ${pathOf(file)}, which is new or newly tracked.`;
  return migrationsChanged('warn', message, 'Check the schema, and put any missing change in a new migration.');
}
