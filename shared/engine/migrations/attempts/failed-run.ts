import type { FailedMigrations } from '../../../model/iac/tool-work.ts';
import type { CommandRecord } from '../../../model/ledger/command-entry.ts';
import type { MigrationRecord } from '../../../model/ledger/migration-record.ts';
import { pairMigrations } from '../history/pairs.ts';
import { newestPaths, pathOf } from '../model/migration.ts';
import {
  hasRun,
  isDefinite,
  packMigrations,
  type RecordedMigration,
  slotOf,
  slotsOf,
  unpackMigrations,
} from '../model/record.ts';
import { withMarked } from './marks.ts';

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
  const kept = current.flatMap((file): RecordedMigration | [] => {
    const before = known.get(file);
    const stands = before ? !before.caveat && (acceptsEdits || before.digest === file.digest) : file.isInherited;
    if (!notRun.has(slotOf(file)) && !unfinished.has(slotOf(file))) return { ...file, isPartial: true };
    if (stands) return file;
    if (notRun.has(slotOf(file))) return before ? { ...file, digest: before.digest, caveat: before.caveat } : [];
    return { ...file, caveat: file.caveat ?? 'unfinished' };
  });
  // A tool with a journal runs all new files in one transaction, so its table has none of the new times.
  const times = begun.migrations.latestTimes &&
    kept.filter(hasRun).length < current.length && { latestTimes: earlier.latestTimes ?? {} };
  return { ...entry, begun: { ...begun, migrations: { ...begun.migrations, ...packMigrations(kept), ...times } } };
}

/** Tells whoever corrects the failure which files have joined the history, or may be half applied. */
export function failureNote({ begun }: CommandRecord, earlier: MigrationRecord | undefined): Record<string, string> {
  const own = unpackMigrations(begun?.migrations ?? emptyRecord).filter(
    (file) => isDefinite(file) && !file.isInherited,
  );
  const known = pairMigrations(own, unpackMigrations(earlier ?? emptyRecord));
  const paths = own.filter((file) => file.isUncertain || !hasRun(known.get(file))).map(pathOf);
  return paths.length > 0
    ? { 'counts as run': `${newestPaths(paths)}, so a change there can rebuild a preview’s database` }
    : {};
}
