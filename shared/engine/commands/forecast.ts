/** Chooses among the forecasts that the controller prepared, because only the line's job knows whether its database is new. */

import { commandSettingsOf } from '../../model/kinds/command.ts';
import { rollbackOf } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { needsForecast } from '../../model/run/run.ts';
import { type PendingMigrations, type SchemaForecast, withoutEvidence } from '../../model/schema/forecast.ts';
import { isNewDatabase } from './databases/new-database.ts';
import type { CommandEvaluation } from './evaluate.ts';
import type { CommandContext } from './records/context.ts';

const noList = { paths: [], total: 0 };
const unlisted: PendingMigrations = {
  migrations: noList,
  forecast: withoutEvidence(noList, 'the pending migrations cannot be listed'),
};

/** Undefined if the line is not due, has no pending migration, or is not planned for a protected environment. */
export function pendingMigrations(job: CommandContext, evaluation: CommandEvaluation): PendingMigrations | undefined {
  const { command, last, reasons } = evaluation;
  // Removing `migrations` from a line must not hide what the same commit adds.
  if (!(command.migrations ?? last?.migrations) || reasons.length === 0 || !needsForecast(job.run)) return undefined;
  const { pending, ranOn } = commandSettingsOf(job.line.spec)?.history ?? {};
  if (!pending) return repeatsRelease(job, evaluation) ? undefined : unlisted;
  return ranOn && !isNewDatabase(evaluation, ranOn) ? pending.onSameDatabase : pending.onNewDatabase;
}

/** For a rehearsal that was not possible. What the files did upstream stays, but does not stand in for it. */
export const notRehearsed = ({ migrations, forecast }: PendingMigrations, why: string): SchemaForecast => ({
  ...withoutEvidence(migrations, why),
  evidence: forecast.evidence,
});

/** A rollback or a repair takes a commit whose migrations this database has run, unless the commit's own run failed. */
function repeatsRelease({ run }: CommandContext, evaluation: CommandEvaluation): boolean {
  const { last } = evaluation;
  const { appliesReleased, usesLiveCommits } = traitsOf(run);
  if (!(appliesReleased || usesLiveCommits) || !last || isNewDatabase(evaluation, last)) return false;
  return last.outcome === 'succeeded' || rollbackOf(run) !== undefined;
}
