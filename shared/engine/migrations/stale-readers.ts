/** Finds migrations that have run, and that would read other SQL on a new database. */

import type { SourceTree } from '../../iac/checkout/tree.ts';
import { type HistoryFinding, migrationsChanged } from '../../model/ledger/migration-record.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { hasRun, pairMigrations, pathOf } from './conflicts.ts';
import { filesLoadedBy, isImported, type LoadedFiles } from './helper-files.ts';
import { sourceOf } from './imports.ts';
import { listsFolder, quotedPaths } from './listed-folders.ts';
import { fileOf, type Migration, targetOf } from './migration.ts';
import type { Histories } from './parent-changes.ts';
import { dataFile } from './read-files.ts';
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
  const loadedBy = (some: readonly Migration[]): LoadedFiles =>
    filesLoadedBy(tree, targetOf(tree, command.path), some, own);
  const [earlier, now] = [loadedBy(applied), loadedBy(pending)];
  const texts = pending.map((one) => sourceOf(tree, pathIn(one)));
  const isNamed = (path: string): boolean =>
    texts.some((text) => [...quotedPaths(text)].some((name) => `/${path}`.endsWith(`/${name}`)));
  const listedAgain = loadedBy(pending.filter((_, at) => listsFolder.test(texts[at] ?? ''))).listed;
  // An import of the helper that lists the folder proves nothing, because it may be for another function.
  const runsNow = (path: string): boolean =>
    now.all.has(path) && (!earlier.listed.has(path) || isNamed(path) || listedAgain.has(path));
  return added.find((one) => earlier.all.has(pathIn(one)) && !runsNow(pathIn(one)));
}

export function warnOfStaleReader(line: string, change: Change): HistoryFinding | undefined {
  const file = findStale(change);
  if (!file) return undefined;
  const message = `Line ${line} may give a new database another schema, because a migration that has run may read ${pathOf(file)}, which is new or newly tracked.`;
  return migrationsChanged('warn', message, 'Unless a new migration reads that file too, put its change in one.');
}
