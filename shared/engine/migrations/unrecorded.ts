/** What follows when a command succeeds, and its tool's table lacks some of the migrations. */

import { posix } from 'node:path';
import type { Step } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import type { CommandRecord } from '../../model/ledger/command-entry.ts';
import { type MigrationRecord, migrationsChanged } from '../../model/ledger/migration-record.ts';
import type { Run } from '../../model/run/run.ts';
import { recreateStep } from '../inspect/recreate-advice.ts';
import { pairMigrations, pathOf } from './conflicts.ts';
import { newestPaths } from './path-list.ts';
import { isDefinite, packMigrations, type RecordedMigration, slotsOf, unpackMigrations } from './record.ts';

const maxShown = 3;
const toolHints: Readonly<Record<string, string>> = {
  '.py':
    ' Django needs an installed app with `migrations/__init__.py`. Alembic needs a target that leads through it, and an `env.py` that commits.',
  '.sql': ' If the tool is Drizzle, it needs a `when` after every `created_at` in its table.',
};

const ifUnchanged = (line: string, run: Run): Step => ({
  ...recreateStep([line], run),
  when: 'If the line then stays unchanged',
});

export function unrecordedWarning(run: Run, line: string, paths: readonly string[]): Problem {
  const message = `Line ${line} did not apply ${newestPaths(paths, maxShown)}, according to the migration tool’s table.`;
  const hint = toolHints[posix.extname(paths.at(-1) ?? '')] ?? '';
  return migrationsChanged(
    'warn',
    message,
    `Check that the tool’s settings include it, and that \`run\` does not hide a failure, as \`| tee\` does.${hint}`,
    ifUnchanged(line, run),
  ).problem;
}

export function laggingWarnings(run: Run, line: string, record: MigrationRecord | undefined): Problem[] {
  if (record?.lagging === undefined) return [];
  const message = `Line ${line} did not apply ${record.lagging} in every schema that has the migration tool’s table.`;
  const hint = `Check that \`run\` covers each schema and hides no failure, as a loop without \`set -e\` does. If a schema is no longer in use, rename its table.`;
  return [migrationsChanged('warn', message, hint, ifUnchanged(line, run)).problem];
}

/** Those files still count as run, because the other schemas would skip an edit. */
export function withLagging(entry: CommandRecord, paths: readonly string[] = []): CommandRecord {
  const { begun } = entry;
  if (!begun?.migrations || paths.length === 0) return entry;
  return { ...entry, begun: { ...begun, migrations: { ...begun.migrations, lagging: newestPaths(paths, maxShown) } } };
}

export const skippedIn = (record: MigrationRecord | undefined): RecordedMigration[] =>
  record ? unpackMigrations(record).filter(({ doubt }) => doubt === 'skipped') : [];

export function hasGainedMigrations(now: MigrationRecord, before: MigrationRecord): boolean {
  const definite = unpackMigrations(now).filter(isDefinite);
  return pairMigrations(definite, unpackMigrations(before)).size < definite.length;
}

/** Repeats the warning of the last run, so that an unchanged line does not look complete. */
export function standingWarning(run: Run, line: string, last: CommandRecord['last']): Problem | undefined {
  const skipped = skippedIn(last?.migrations);
  if (skipped.length > 0) return unrecordedWarning(run, line, skipped.map(pathOf));
  return laggingWarnings(run, line, last?.migrations)[0];
}

/** Marks those files in the running attempt, so that changing them deletes no database. */
export const withUnrecorded = (entry: CommandRecord, paths: readonly string[] = []): CommandRecord =>
  withMarked(entry, paths, { doubt: 'skipped' });

export function withMarked(
  entry: CommandRecord,
  paths: readonly string[],
  mark: Pick<RecordedMigration, 'doubt' | 'isInherited' | 'isUncertain'>,
): CommandRecord {
  const { begun } = entry;
  if (!begun?.migrations || paths.length === 0) return entry;
  const keys = new Set(paths.flatMap(slotsOf));
  const marked = unpackMigrations(begun.migrations).map(
    (one): RecordedMigration => (keys.has(one.id + one.folder) ? { ...one, ...mark } : one),
  );
  return { ...entry, begun: { ...begun, migrations: { ...begun.migrations, ...packMigrations(marked) } } };
}
