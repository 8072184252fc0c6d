/** What follows when a command fails, and its job shows which migrations were rolled back or never started. */
import type { FailedMigrations } from '../../model/iac/tool-work.ts';
import type { CommandRecord } from '../../model/ledger/command-entry.ts';
import type { MigrationRecord } from '../../model/ledger/migration-record.ts';
import { hasRun, pairMigrations, pathOf } from './conflicts.ts';
import { newestPaths } from './path-list.ts';
import { isDefinite, packMigrations, type RecordedMigration, slotsOf, unpackMigrations } from './record.ts';
import { withMarked } from './unrecorded.ts';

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
  entry: CommandRecord,
  failed: FailedMigrations | undefined,
  { earlier, acceptsEdits }: Start,
): CommandRecord {
  const marked = withMarked(entry, failed?.recorded ?? [], { isUncertain: false });
  const { begun } = marked;
  if (!begun?.migrations || !earlier || !failed) return marked;
  const current = unpackMigrations(begun.migrations);
  const known = pairMigrations(current, unpackMigrations(earlier));
  const [notRun, unfinished] = [new Set(failed.notRun.flatMap(slotsOf)), new Set(failed.unfinished.flatMap(slotsOf))];
  const kept = current.flatMap((one): RecordedMigration | [] => {
    const before = known.get(one);
    const stands = before ? !before.doubt && (acceptsEdits || before.digest === one.digest) : one.isInherited;
    if (!notRun.has(one.id + one.folder) && !unfinished.has(one.id + one.folder)) return { ...one, isPartial: true };
    if (stands) return one;
    if (notRun.has(one.id + one.folder)) return before ? { ...one, digest: before.digest, doubt: before.doubt } : [];
    return { ...one, doubt: one.doubt ?? 'unfinished' };
  });
  // Drizzle runs all new files in one transaction.
  const times = begun.migrations.latestTimes &&
    kept.filter(hasRun).length < current.length && { latestTimes: earlier.latestTimes ?? {} };
  return { ...entry, begun: { ...begun, migrations: { ...begun.migrations, ...packMigrations(kept), ...times } } };
}

/** Tells whoever corrects the failure which files have joined the history, or may be half applied. */
export function failureNote({ begun }: CommandRecord, earlier: MigrationRecord | undefined): Record<string, string> {
  const own = unpackMigrations(begun?.migrations ?? emptyRecord).filter((one) => isDefinite(one) && !one.isInherited);
  const known = pairMigrations(own, unpackMigrations(earlier ?? emptyRecord));
  const paths = own.filter((one) => one.isUncertain || !hasRun(known.get(one))).map(pathOf);
  return paths.length > 0
    ? { 'counts as run': `${newestPaths(paths)}, so a change there can rebuild a preview’s database` }
    : {};
}
