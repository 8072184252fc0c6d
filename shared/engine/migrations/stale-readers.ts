/** Finds migrations that have run, and that would read other SQL on a new database. */
import type { Problem } from '../../errors/error.ts';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { migrationsChanged } from '../../model/ledger/migration-record.ts';
import { hasRun, pairMigrations, pathOf } from './conflicts.ts';
import { isImported } from './helper-files.ts';
import { contentOf, fileOf, type Migration } from './migration.ts';
import type { Histories } from './parent-changes.ts';
import { dataFile, filesReadBy } from './read-files.ts';
import { isDefinite } from './record.ts';

type Change = Pick<Histories, 'current' | 'ran'> & { readonly tree: SourceTree };

function findStale({ tree, current, ran }: Change): Migration | undefined {
  const known = pairMigrations(current, ran);
  const helpers = current.filter((one) => !isDefinite(one));
  const [paths, added] = [helpers.map(fileOf), helpers.filter((one) => !known.has(one))];
  if (added.length === 0) return undefined;
  const readBy = (one: Migration): string[] => filesReadBy(fileOf(one), contentOf(tree, fileOf(one)), paths);
  const { applied = [], pending = [] } = Object.groupBy(current.filter(isDefinite), (one) =>
    hasRun(known.get(one)) ? 'applied' : 'pending',
  );
  const [earlier, now] = [new Set(applied.flatMap(readBy)), new Set(pending.flatMap(readBy))];
  // If no migration is pending, a new data file must belong to one that has already run.
  const isReadByHelper = (one: Migration): boolean =>
    pending.length === 0 && isImported(one) && dataFile.test(one.name);
  return added.find((one) => isReadByHelper(one) || (earlier.has(fileOf(one)) && !now.has(fileOf(one))));
}

export function staleReaderWarning(line: string, change: Change): Problem | undefined {
  const file = findStale(change);
  if (!file) return undefined;
  const message = `Line ${line} may give a new database another schema, because ${pathOf(file)} is newer than a migration that has run and may read it.`;
  return migrationsChanged('warn', message, 'Check the schema, and put any missing change in a new migration.').problem;
}
