/** Corrects an attempt's record with what its job found in the tool's table. */

import type { CommandRecord } from '../../../model/ledger/command-entry.ts';
import type { MigrationRecord } from '../../../model/ledger/migration-record.ts';
import { pairMigrations } from '../history/pairs.ts';
import { newestPaths } from '../model/migration.ts';
import {
  isDefinite,
  packMigrations,
  type RecordedMigration,
  slotOf,
  slotsOf,
  unpackMigrations,
} from '../model/record.ts';

/** Notes the files that only some schemas have. They still count as run, because the other schemas would skip an edit. */
export function withLagging(entry: CommandRecord, paths: readonly string[] = []): CommandRecord {
  const { begun } = entry;
  if (!begun?.migrations || paths.length === 0) return entry;
  return { ...entry, begun: { ...begun, migrations: { ...begun.migrations, lagging: newestPaths(paths, 3) } } };
}

export const skippedIn = (record: MigrationRecord | undefined): RecordedMigration[] =>
  record ? unpackMigrations(record).filter(({ caveat }) => caveat === 'skipped') : [];

export function hasGainedMigrations(now: MigrationRecord, before: MigrationRecord): boolean {
  const definite = unpackMigrations(now).filter(isDefinite);
  return pairMigrations(definite, unpackMigrations(before)).size < definite.length;
}

/** Marks the files that the table lacks in the running attempt, so that changing them deletes no database. */
export const withUnrecorded = (entry: CommandRecord, paths: readonly string[] = []): CommandRecord =>
  withMarked(entry, paths, { caveat: 'skipped' });

export function withMarked(
  entry: CommandRecord,
  paths: readonly string[],
  mark: Pick<RecordedMigration, 'caveat' | 'isInherited' | 'isUncertain'>,
): CommandRecord {
  const { begun } = entry;
  if (!begun?.migrations || paths.length === 0) return entry;
  const keys = new Set(paths.flatMap(slotsOf));
  const marked = unpackMigrations(begun.migrations).map(
    (file): RecordedMigration => (keys.has(slotOf(file)) ? { ...file, ...mark } : file),
  );
  return { ...entry, begun: { ...begun, migrations: { ...begun.migrations, ...packMigrations(marked) } } };
}
