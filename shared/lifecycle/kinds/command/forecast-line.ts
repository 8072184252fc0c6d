/** Prepares what a plan says about a line's pending migrations. */

import { fileOf, type Migration } from '../../../engine/migrations/model/migration.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { HistoryCheck } from '../../../model/ledger/migration-record.ts';
import { type MigrationList, type PendingMigrations, withoutEvidence } from '../../../model/schema/forecast.ts';
import { foreignText } from '../../../text/quoted.ts';
import type { Context } from './judge-line.ts';

const maxPaths = 20;

const listOf = ({ ports }: Context, files: readonly Migration[]): MigrationList => ({
  paths: files.slice(0, maxPaths).map((file) => foreignText(ports.redactor.mask(fileOf(file)))),
  total: files.length,
});

/** @param pending those of `current` that the line's last database has yet to run. Undefined if it had none. */
export function forecastLine(
  context: Context,
  current: readonly Migration[],
  pending: readonly Migration[] | undefined,
): NonNullable<HistoryCheck['pending']> {
  const of = (files: readonly Migration[] = []): PendingMigrations | undefined => {
    const migrations = listOf(context, files);
    return files.length > 0 ? { migrations, forecast: withoutEvidence(migrations) } : undefined;
  };
  return definedFields({ onSameDatabase: of(pending), onNewDatabase: of(current) });
}
