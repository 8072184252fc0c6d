/** With `on_failure: continue`, a run outlives its failed lines, so each new phase and round has to know them. */

import { isPlanLine } from '../../engine/redeploy/line-results.ts';
import { emptyResult } from '../../engine/values/job-outcomes.ts';
import { isPlanning, type LinePhase } from '../../model/phase/phase.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { hasFailed, isHeldByDependency } from '../../model/run/on-failure.ts';
import type { Run } from '../../model/run/run.ts';
import { mergedResult } from '../../reporting/report/build-report.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { readRunLines } from '../../store/runs/run-store.ts';

/**
 * Gives each line that has failed in this run, or that a preflight check refused, its result in advance. No job then runs for it: an approval
 * does not cover it, and a repeated failure could ask for approvals without end. Its dependants find the result and skip themselves.
 * A repeated step reads what the first one carried over.
 */
export async function carryFailures(
  { table }: Pick<Ports, 'table'>,
  run: Run,
  phase: LinePhase,
  lines: readonly PhaseLine[],
): Promise<PhaseLine[]> {
  const known = new Map((await readRunLines(table, run.id)).filter(isPlanLine).map((line) => [line.spec.id, line]));
  return lines.map((line) => {
    const earlier = known.get(line.spec.id);
    const { refusal } = line.spec;
    // mutation-point: on-failure.carry
    const result =
      (earlier && failureOf(earlier, phase)) ??
      (refusal && { ...emptyResult, status: 'blocked' as const, problem: refusal });
    const isKept = result !== undefined || (earlier !== undefined && hasFinished(earlier));
    return { ...line, spec: { ...line.spec, ...(isKept && { noRollback: true }) }, ...(result && { result }) };
  });
}

function failureOf(line: RunLine, phase: LinePhase): LineResult | undefined {
  const { effects: _effects, unchangedEffects: _unchanged, ...result } = mergedResult(line);
  if (!hasFailed(result) || isHeldByDependency(result) || result.status === 'destroy_failed') return undefined;
  return result.status === 'error' && phase === 'applying' ? { ...result, status: 'failed' } : result;
}

/** Other lines may use what a finished line made, so it stays even if the line fails in a later round. */
const hasFinished = (line: RunLine): boolean =>
  line.spec.noRollback === true || (!isPlanning(line) && ['applied', 'unchanged'].includes(line.result?.status ?? ''));
