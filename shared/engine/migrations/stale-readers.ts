/** Finds migrations that have run, and that would read other SQL on a new database. */
import type { Problem } from '../../errors/error.ts';
import { migrationsChanged } from '../../model/ledger/migration-record.ts';
import { hasRun, pairMigrations, pathOf } from './conflicts.ts';
import { contentOf, fileOf, type Migration } from './migration.ts';
import { filesMaybeReadBy, filesReadBy } from './read-files.ts';
import { isDefinite } from './record.ts';
import type { Change } from './unclear-order.ts';

function findStale({ tree, current, own, ran }: Change): Migration | undefined {
  const known = pairMigrations(current, ran);
  const isApplied = (one: Migration): boolean => hasRun(known.get(one));
  // Production will never see the earlier text, so it lacks whatever the edit has dropped.
  const reread = current.find((one) => {
    const { readers = [], digest } = one;
    const isEdited = digest !== (known.get(one)?.digest ?? digest);
    return isEdited && !readers.every(isApplied) && readers.some((reader) => own.includes(reader) && isApplied(reader));
  });
  const added = current.filter((one) => !known.has(one) && !isDefinite(one)).map(fileOf);
  if (reread || added.length === 0) return reread;
  const readBy = (one: Migration): string[] => {
    const text = contentOf(tree, fileOf(one));
    return [...filesReadBy(fileOf(one), text, added), ...filesMaybeReadBy(text, added)];
  };
  const { applied = [], pending = [] } = Object.groupBy(current.filter(isDefinite), (one) =>
    isApplied(one) ? 'applied' : 'pending',
  );
  const [earlier, now] = [new Set(applied.flatMap(readBy)), new Set(pending.flatMap(readBy))];
  return current.find((one) => earlier.has(fileOf(one)) && !now.has(fileOf(one)));
}

export function staleReaderWarning(line: string, change: Change): Problem | undefined {
  const file = findStale(change);
  if (!file) return undefined;
  const message = `Line ${line} may give a new database another schema, because ${pathOf(file)} is newer than a migration that has run and may read it.`;
  return migrationsChanged('warn', message, 'Check the schema, and put any missing change in a new migration.').problem;
}
