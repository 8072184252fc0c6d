import type { Problem } from '../../errors/error.ts';
import { jsonEquals } from '../../json/json-value.ts';
import { reachable } from '../../model/config/reachable.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import { continuesOnFailure, isLeftOut } from '../../model/run/on-failure.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLinesOfRound } from '../../store/runs/run-store.ts';
import { failedLineBehind } from '../values/failed-dependency.ts';
import { isPlanLine } from './line-results.ts';
import { groupOf, sameProvider } from './with-redeploys.ts';

/**
 * Why a run that continues after a failure must not start this redeploy: a line that writes into the deployment is left out, so the build
 * would get only some of the release's values.
 */
export async function findFailedWriter(
  ports: Pick<Ports, 'table' | 'registry'>,
  run: Run,
  redeploy: LineSpec,
): Promise<Problem | undefined> {
  if (!continuesOnFailure(run) || run.phase !== 'applying') return undefined;
  const writesInto = (spec: LineSpec): boolean =>
    isSameProject(spec, redeploy) && groupOf(ports, run, spec) === redeploy.redeploy?.group;
  const lines = (await readLinesOfRound(ports.table, run)).filter(isPlanLine);
  // A writer that has not run yet, or that a stale plan skipped, does not show that it depends on a failed line.
  const needs = new Map(lines.map(({ spec }) => [spec.id, spec.needs]));
  const writers = lines.filter(({ spec }) => writesInto(spec)).map(({ spec }) => spec.id);
  const needed = reachable(writers, (id) => needs.get(id));
  const leftOut = lines.find(({ spec, result }) => needed.has(spec.id) && result && isLeftOut(result));
  if (!leftOut) return undefined;
  const failed = failedLineBehind(leftOut);
  const message = `The values are not deployed, because line ${failed} failed. The next run deploys them.`;
  return { code: 'DEPENDENCY_BLOCKED', message, details: { line: leftOut.spec.id, failed } };
}

const isSameProject = (a: LineSpec, b: LineSpec): boolean =>
  sameProvider(a, b) || (a.adapter === b.adapter && a.account !== undefined && jsonEquals(a.account, b.account));
