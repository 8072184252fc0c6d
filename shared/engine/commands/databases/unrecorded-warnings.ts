/** The warnings when a command succeeds, and its tool's table lacks some of the migrations. */

import { posix } from 'node:path';
import type { Step } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import type { CommandRecord } from '../../../model/ledger/command-entry.ts';
import { type MigrationRecord, migrationsChanged } from '../../../model/ledger/migration-record.ts';
import type { Run } from '../../../model/run/run.ts';
import { recreateStep } from '../../inspect/values/recreate-advice.ts';
import { skippedIn } from '../../migrations/attempts/marks.ts';
import { newestPaths, pathOf } from '../../migrations/model/path-list.ts';
import { fromTools } from '../../migrations/tools/registry.ts';

const ifUnchanged = (line: string, run: Run): Step => ({
  ...recreateStep([line], run),
  when: 'If the line then stays unchanged',
});

export function unrecordedWarning(run: Run, line: string, paths: readonly string[]): Problem {
  const message = `Line ${line} did not apply ${newestPaths(paths, 3)}, according to the migration tool’s table.`;
  const ending = posix.extname(paths.at(-1) ?? '');
  const ofTools = fromTools(({ advice }) => advice?.unrecorded).filter(({ extension }) => extension === ending);
  return migrationsChanged(
    'warn',
    message,
    'Check that the tool’s settings include it, and that `run` does not hide a failure, as `| tee` does.',
    ...ofTools.map(({ hint }) => hint),
    ifUnchanged(line, run),
  ).problem;
}

export function laggingWarnings(run: Run, line: string, record: MigrationRecord | undefined): Problem[] {
  if (record?.lagging === undefined) return [];
  const message = `Line ${line} did not apply ${record.lagging} in every schema that has the migration tool’s table.`;
  const hint = `Check that \`run\` covers each schema and hides no failure, as a loop without \`set -e\` does. If a schema is no longer in use, rename its table.`;
  return [migrationsChanged('warn', message, hint, ifUnchanged(line, run)).problem];
}

/** Repeats the warning of the last run, so that an unchanged line does not look complete. */
export function standingWarning(run: Run, line: string, last: CommandRecord['last']): Problem | undefined {
  const skipped = skippedIn(last?.migrations);
  if (skipped.length > 0) return unrecordedWarning(run, line, skipped.map(pathOf));
  return laggingWarnings(run, line, last?.migrations)[0];
}
