/** What follows when the database had already run a new migration, perhaps with other text. */

import { posix } from 'node:path';
import type { Problem } from '../../../errors/error.ts';
import type { CommandAttempt, CommandRecord } from '../../../model/ledger/command-entry.ts';
import { migrationsChanged } from '../../../model/ledger/migration-record.ts';
import type { Run } from '../../../model/run/run.ts';
import { mainScope } from '../../../plan/scope.ts';
import { pairMigrations } from '../history/pairs.ts';
import { versionsIn } from '../model/history-table.ts';
import { newestPaths } from '../model/migration.ts';
import { isDefinite, slotOf, slotsOf, unpackMigrations } from '../model/record.ts';
import { withMarked } from './marks.ts';

interface Attempts {
  readonly begun: Pick<CommandAttempt, 'migrations'> | undefined;
  /** The line's previous attempt on this database. */
  readonly earlier: Pick<CommandAttempt, 'migrations'> | undefined;
}

/** @param recordedEarlier the paths that the tool's table had before the command started. */
export function alreadyListedWarnings(
  run: Pick<Run, 'scope' | 'environment' | 'pullRequest'>,
  line: string,
  recordedEarlier: readonly string[],
  { begun, earlier }: Attempts,
): Problem[] {
  // Only a preview knows, from its parent's branch, what its database starts with.
  const isPreview = run.scope !== mainScope && (run.pullRequest !== undefined || run.environment === 'preview');
  if (!begun?.migrations || !(earlier ? earlier.migrations : isPreview)) return [];
  const current = unpackMigrations(begun.migrations);
  const known = pairMigrations(current, earlier?.migrations ? unpackMigrations(earlier.migrations) : []);
  const added = new Set(current.filter((file) => !file.isInherited && !known.has(file)).map(slotOf));
  const paths = recordedEarlier.filter((path) => slotsOf(path).some((slot) => added.has(slot)));
  if (paths.length === 0) return [];
  const message = `Line ${line} did not apply ${newestPaths(paths)}, which the migration tool’s table already listed.`;
  const orRevision = current.some(({ knownBy }) => knownBy === 'revision') ? ', or a revision that now follows it' : '';
  const hint = `This database or its parent ran, in at least one schema, a file with that version or name, perhaps with another extension${orRevision}. If the schema lacks its change, put that in a new migration.`;
  return [migrationsChanged('warn', message, hint).problem];
}

/** Marks the files that a new copy's table had before the command as the parent's, even if its git branch lacks them. */
export const withCopiedFromParent = (entry: CommandRecord, recordedEarlier: readonly string[]): CommandRecord =>
  withMarked(entry, recordedEarlier, { isInherited: true });

const versionOf = (path: string): string => versionsIn(posix.basename(path)).at(-1) ?? path;

/**
 * A table also lists a file that only repeats another's number or name. Renumbering it must not delete the database or stop
 * the line.
 * @param shared what other scopes have run on the same database.
 */
export function withRepeatedVersions(
  entry: CommandRecord,
  recordedEarlier: readonly string[],
  earlier: Attempts['earlier'],
  shared: readonly NonNullable<Attempts['earlier']>[] = [],
): CommandRecord {
  if (!entry.begun?.migrations) return entry;
  const current = unpackMigrations(entry.begun.migrations);
  const pairs = pairMigrations(current, earlier?.migrations ? unpackMigrations(earlier.migrations) : []);
  const ofOthers = shared.flatMap(({ migrations }) =>
    migrations ? unpackMigrations(migrations).filter(isDefinite) : [],
  );
  const texts = new Set(ofOthers.map(({ id, digest }) => id + digest));
  const ranHere = [...pairs].flatMap(([now, before]) => (isDefinite(before) ? now : []));
  const ranThere =
    shared.length > 0 ? current.filter((file) => file.isInherited || texts.has(file.id + file.digest)) : [];
  const ran = new Set([...ranHere, ...ranThere].map(slotOf));
  const isApplied = (path: string): boolean => slotsOf(path).some((slot) => ran.has(slot));
  const theirs = ofOthers.flatMap(({ folder, name }) => (name === undefined ? [] : posix.join(folder, name)));
  const taken = new Set([...recordedEarlier.filter(isApplied), ...theirs].map(versionOf));
  const repeated = recordedEarlier.filter((path) => !isApplied(path) && taken.has(versionOf(path)));
  return withMarked(entry, repeated, { caveat: 'unclear' });
}
