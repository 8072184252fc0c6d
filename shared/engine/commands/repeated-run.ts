/** A migration tool skips the files that it has run, so whatever made the line due does not reach those. */

import type { Problem } from '../../errors/error.ts';
import { migrationsChanged } from '../../model/ledger/migration-record.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import { listed } from '../../text/quoted.ts';
import { pairMigrations } from '../migrations/history/pairs.ts';
import { hasRun, isDefinite, unpackMigrations } from '../migrations/model/record.ts';
import { anyTool } from '../migrations/tools/registry.ts';
import { isNewDatabase } from './databases/new-database.ts';
import { editedVariables } from './databases/seed-edits.ts';
import type { CommandEvaluation } from './evaluate.ts';
import type { CommandContext } from './records/context.ts';

const rollbackWarning = (line: string): Problem =>
  migrationsChanged(
    'warn',
    `Line ${line} only runs the earlier commit’s command. Newer migrations stay applied, unless that command undoes them.`,
    'To undo one, release a new migration that reverses it.',
  ).problem;

/** What to say about a due line whose database has run migrations before. */
export function repeatedRun(
  job: CommandContext,
  evaluation: CommandEvaluation,
): Pick<LineResult, 'notes' | 'warnings'> {
  const { command, inputs, last } = evaluation;
  if (command.migrations && hasPurpose(job.run, 'rollback')) return { warnings: [rollbackWarning(job.line.spec.id)] };
  if (!inputs.migrations || !last?.migrations || last.outcome !== 'succeeded' || isNewDatabase(evaluation, last))
    return {};
  const current = unpackMigrations(inputs.migrations);
  const known = pairMigrations(current, unpackMigrations(last.migrations));
  const ran = current.filter((one) => hasRun(known.get(one)));
  if (!ran.some(isDefinite)) return {};
  const hasArgument = anyTool(({ options }) => options?.argument?.test([command.run].flat().join(' ')));
  const hasNewArgument = hasArgument && inputs.definition !== last.definition;
  const variables = editedVariables(job, evaluation, last);
  const what = variables.length > 0 ? listed(variables, 'and') : 'its command';
  const message = `Line ${job.line.spec.id} changes ${what}, which does not affect the migrations that have already run.`;
  const { problem } = migrationsChanged('warn', message, 'If one of them uses it, put the change in a new migration.');
  return {
    ...(ran.length === current.length &&
      !evaluation.finding &&
      // A person repeats the line when the database lacks a file.
      !job.run.request.options.recreate?.includes(job.line.spec.id) && {
        notes: { history: 'no migration in `migrations` is new, and the tool skips those that it has run' },
      }),
    ...((variables.length > 0 || hasNewArgument) && { warnings: [problem] }),
  };
}
