/** What follows when a command fails, and its job shows that some migrations left nothing in the database. */
import type { CommandEntry } from '../../model/ledger/command-entry.ts';
import type { MigrationRecord } from '../../model/ledger/migration-record.ts';
import { pairMigrations } from './conflicts.ts';
import { isDefinite, packMigrations, type RecordedMigration, slotsOf, unpackMigrations } from './record.ts';

/** The record of a database that the line has never run on. */
export const emptyRecord: MigrationRecord = { folders: {}, names: [] };

/**
 * Takes those files out of the running attempt, so that they stay new and changing them deletes no database.
 * @param earlier what the line had run on this database before. Undefined if that is unknown.
 */
export function withoutNotRun(
  entry: CommandEntry,
  paths: readonly string[],
  earlier: MigrationRecord | undefined,
): CommandEntry {
  const { begun } = entry;
  if (!begun?.migrations || !earlier || paths.length === 0) return entry;
  const current = unpackMigrations(begun.migrations);
  const known = pairMigrations(current, unpackMigrations(earlier));
  // A new migration may be all that applies an edit, as with an SQL file that it reads again.
  if ([...known].some(([now, before]) => isDefinite(before) && now.digest !== before.digest)) return entry;
  const slots = new Set(paths.flatMap(slotsOf));
  const kept = current.flatMap((one): RecordedMigration | [] => {
    const before = known.get(one);
    if (!slots.has(one.id + one.folder)) return one;
    if (!before) return one.isInherited ? one : [];
    return before.doubt ? before : one;
  });
  const latestTimes = earlier.latestTimes ?? {};
  const migrations = {
    ...begun.migrations,
    ...packMigrations(kept),
    ...(begun.migrations.latestTimes && { latestTimes }),
  };
  return { ...entry, begun: { ...begun, migrations } };
}
