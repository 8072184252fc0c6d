/** Builds the record of what a database will have run, once the line's command has succeeded. */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { MigrationRecord } from '../../../model/ledger/migration-record.ts';
import { findSameVersion } from '../history/conflicts.ts';
import { pairMigrations, sharedWith } from '../history/pairs.ts';
import type { Histories } from '../history/parent-changes.ts';
import { isTimed, type Migration } from '../model/migration.ts';
import { hasRun, isDefinite, packMigrations, type RecordedMigration } from '../model/record.ts';
import type { MigrationTool } from '../model/tool.ts';
import { packTableKeys } from '../tables/keys.ts';
import { fromTools } from '../tools/registry.ts';

interface LineHistory extends Histories {
  readonly tree: SourceTree;
  readonly tools: readonly MigrationTool[];
}

/** With a mark for each file that the tool will not run. A preview forgets removed files, because it is rebuilt. */
function migrationsAfterRun(
  line: LineHistory,
  isPreview: boolean,
): { present: Migration[]; gone: RecordedMigration[] } {
  const { tree, tools, current, ran, parent, copied = [] } = line;
  const inherited = sharedWith(current, [parent?.atTip ?? [], parent?.atFork ?? []]);
  const known = pairMigrations(current, ran);
  const applied = [...known].flatMap(([now, before]) => (isDefinite(before) ? now : []));
  const settled = new Set([...applied, ...inherited]);
  const inCopy = (parent?.atTip ?? []).filter(({ id }) => copied.includes(id));
  const repeated = new Set([
    ...fromTools(({ checks }) => checks?.recordedOnly?.(tree, current, settled), tools),
    ...current.filter((file) => !settled.has(file) && findSameVersion([file], inCopy)),
  ]);
  const present = current.map((file) => ({
    ...file,
    ...(repeated.has(file) && { caveat: 'unclear' as const }),
    isUncertain: !hasRun(known.get(file)) || known.get(file)?.isUncertain === true,
    isPartial: known.get(file)?.isPartial === true,
    isInherited: inherited.has(file) || known.get(file)?.isInherited === true,
  }));
  const kept = new Set(known.values());
  // A database that is never rebuilt remembers a reverted migration, so its tool would skip it if it came back.
  const gone = (isPreview ? [] : ran)
    .filter((file) => !kept.has(file) && (isDefinite(file) || file.caveat === 'gone' || file.caveat === 'unfinished'))
    .map((file): RecordedMigration => ({ ...file, caveat: 'gone' }));
  return { present, gone };
}

/**
 * Undefined if there are too many migrations.
 * @param kept the record of the last attempt, unless the line is about to get a new database.
 */
export function nextRecord(
  line: LineHistory,
  isPreview: boolean,
  kept: Pick<MigrationRecord, 'copied' | 'latestTimes'> | undefined,
): MigrationRecord | undefined {
  const { tree, current, parent } = line;
  const { present, gone } = migrationsAfterRun(line, isPreview);
  const packed = packMigrations([...gone, ...present]) ?? packMigrations(present.filter(isDefinite));
  const own = isPreview ? present.filter(({ isInherited }) => !isInherited) : [];
  const details = definedFields({
    tableKeys: packTableKeys(tree, own),
    copied: onlyInCopy(current, kept ? kept.copied : parent?.atTip.map(({ id }) => id)),
    latestTimes: latestTimesOf(current, kept?.latestTimes),
  });
  return packed && { ...packed, ...details };
}

const maxCopied = 200;

/** @param ids the parent's migrations that came with the database. */
function onlyInCopy(current: readonly Migration[], ids: readonly string[] = []): string[] | undefined {
  const present = new Set(current.map(({ id }) => id));
  const copied = ids.filter((id) => !present.has(id)).slice(-maxCopied);
  return copied.length > 0 ? copied : undefined;
}

type Times = MigrationRecord['latestTimes'];

/** The highest time that each folder's journal has had so far. Undefined if no folder has a journal. */
function latestTimesOf(current: readonly Migration[], earlier: Times): Times {
  const times = new Map(Object.entries(earlier ?? {}));
  for (const { folder, position } of current.filter(isTimed))
    times.set(folder, Math.max(times.get(folder) ?? 0, Number(position) || 0));
  return times.size > 0 ? Object.fromEntries(times) : undefined;
}
