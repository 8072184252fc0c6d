import type { Run } from '../../../../shared/model/run/run.ts';
import { reportsOf } from '../../../simulation/property/report.ts';
import type { Workbench } from '../../../support/ports/workbench.ts';

/** The sorted error codes of a run, its latest report and its lines. */
export function codesOf(bench: Workbench, { id, problem }: Run): string[] {
  const report = reportsOf(bench, id).at(-1);
  return [...new Set([problem, report?.problem, ...(report?.lines ?? []).map((line) => line.problem)].flatMap((one) => one?.code ?? []))].sort();
}
