/** What follows when a command fails, and its job shows which migrations were rolled back or never started. */
import type { FailedMigrations } from '../../model/iac/tool-work.ts';
import type { CommandEntry } from '../../model/ledger/command-entry.ts';
import type { MigrationRecord } from '../../model/ledger/migration-record.ts';
import { pairMigrations, pathOf } from './conflicts.ts';
import { newestPaths } from './path-list.ts';
import { packMigrations, type RecordedMigration, slotsOf, unpackMigrations } from './record.ts';

/** The record of a database that the line has never run on. */
export const emptyRecord: MigrationRecord = { folders: {}, names: [] };

interface Start {
  /** What the line had run on this database before. Undefined if that is unknown. */
  readonly earlier: MigrationRecord | undefined;
  /** The command ran despite a finding, so its edits are accepted. Other edits come with a migration that applies them. */
  readonly acceptsEdits: boolean;
}

/** Corrects the running attempt's record, so that changing those files deletes no database. */
export function withRolledBack(
  entry: CommandEntry,
  failed: FailedMigrations | undefined,
  { earlier, acceptsEdits }: Start,
): CommandEntry {
  const { begun } = entry;
  if (!begun?.migrations || !earlier || !failed) return entry;
  const current = unpackMigrations(begun.migrations);
  const known = pairMigrations(current, unpackMigrations(earlier));
  const [notRun, unfinished] = [new Set(failed.notRun.flatMap(slotsOf)), new Set(failed.unfinished.flatMap(slotsOf))];
  const kept = current.flatMap((one): RecordedMigration | [] => {
    const before = known.get(one);
    const stands = before ? !before.doubt && (acceptsEdits || before.digest === one.digest) : one.isInherited;
    if (stands) return one;
    if (notRun.has(one.id + one.folder)) return before ?? [];
    return unfinished.has(one.id + one.folder) ? { ...one, doubt: one.doubt ?? 'unfinished' } : one;
  });
  // Drizzle runs all new files in one transaction.
  const times = begun.migrations.latestTimes &&
    notRun.size + unfinished.size > 0 && { latestTimes: earlier.latestTimes ?? {} };
  return { ...entry, begun: { ...begun, migrations: { ...begun.migrations, ...packMigrations(kept), ...times } } };
}

/** Tells whoever corrects the failure which files are now part of the history. */
export function failureNote({ begun }: CommandEntry): Record<string, string> {
  if (!begun?.migrations) return {};
  const paths = unpackMigrations(begun.migrations)
    .filter(({ isUncertain }) => isUncertain)
    .map(pathOf);
  return paths.length > 0
    ? { 'counts as run': `${newestPaths(paths)}, so a change there can rebuild a preview’s database` }
    : {};
}
