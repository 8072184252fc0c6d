import type { Run } from '../../../../shared/model/run/run.ts';
import { reportsOf } from '../../../simulation/property/report.ts';
import type { Harness } from '../../../support/harness/harness.ts';

/** The sorted error codes of a run, its latest report and its lines. */
export function codesOf(harness: Harness, { id, progress }: Run): string[] {
  const report = reportsOf(harness, id).at(-1);
  return [
    ...new Set(
      [progress.problem, report?.problem, ...(report?.lines ?? []).map((line) => line.problem)].flatMap(
        (one) => one?.code ?? [],
      ),
    ),
  ].sort();
}
