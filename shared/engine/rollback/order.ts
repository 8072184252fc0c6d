/** A rollback takes a release's steps in reverse, so that old code is live before a setting of the new code is taken away. Pure. */

import { reachable } from '../../model/config/reachable.ts';
import { lineTraitsOf, stackOpOf } from '../../model/op/line-kind.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import { isAppliedWhole, isDownstreamOf, isOpaqueLine, mayBuildFor } from '../../model/run/lines/line-spec.ts';
import { hasApprovedWrites } from '../../model/run/lines/run-line.ts';
import { purposeIf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { outputsIn } from '../../plan/references.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { groupOf, promotedBy, type Registry, sameProvider } from '../redeploy/with-redeploys.ts';

/** Reverses every dependency that only orders two lines. @param lines with their approved effects, plans and redeploys. */
export function inRollbackOrder(ports: Registry, run: Run, lines: readonly PhaseLine[]): PhaseLine[] {
  const specs = new Map(lines.map(({ spec }) => [spec.id, spec]));
  const graph = { ports, run, specs };
  // A build that exists needs no redeploy of the variables.
  const awaitsOf = ({ awaits = [], rollback }: LineSpec): readonly string[] =>
    rollback?.planned?.reusesBuild || rollback?.planned?.stays ? [] : awaits;
  const after = new Map(
    lines.map(({ spec, after: given }) => [spec.id, new Set(spec.redeploy ? given : awaitsOf(spec))]),
  );
  const isAfter = (later: string, earlier: string): boolean => reachable([later], (id) => after.get(id)).has(earlier);
  const pairs = lines.flatMap(({ spec }) => spec.needs.map((id) => [specs.get(id) as LineSpec, spec] as const));
  for (const [needed, line] of pairs) if (mustComeFirst(graph, needed, line)) after.get(line.id)?.add(needed.id);
  for (const [needed, line] of pairs) {
    // mutation-point: rollback.reverse
    if (isAfter(line.id, needed.id)) after.get(line.id)?.add(needed.id);
    else after.get(needed.id)?.add(line.id);
  }
  return lines.map((line) => {
    const { spec } = line;
    if (!spec.rollback) return line;
    const [own, awaits] = [[...(after.get(spec.id) ?? [])], awaitsOf(spec)];
    const precedes = spec.needs.filter((id) => !own.includes(id));
    const follows = own.filter((id) => !spec.needs.includes(id) && !awaits.includes(id));
    return { spec: { ...spec, awaits, rollback: { ...spec.rollback, precedes, follows } }, after: own };
  });
}

interface Graph {
  readonly ports: Registry;
  readonly run: Run;
  readonly specs: ReadonlyMap<string, LineSpec>;
}

/** A line without changes stands for the changing lines on either side of it. */
function mustComeFirst(graph: Graph, needed: LineSpec, line: LineSpec): boolean {
  if (purposeIf(graph.run, 'rollback')?.isForward) return true;
  if (line.rollback?.planned?.reusesBuild && promotedBy(graph.ports, graph.run, line, [{ spec: needed }]).length > 0)
    return false;
  if (usesNewOutput(needed, line) || (isDownstreamOf(needed, line) && hasApprovedWrites(needed))) return true;
  const dependantsOf = ({ id }: LineSpec): string[] =>
    [...graph.specs.values()].flatMap((one) => (one.needs.includes(id) ? one.id : []));
  const earlier = nearestWriters(graph, needed, ({ needs }) => needs);
  const later = earlier.length === 0 ? [] : nearestWriters(graph, line, dependantsOf);
  return earlier.some((one) => later.some((other) => prepares(graph, one, other)));
}

function nearestWriters({ specs }: Graph, start: LineSpec, next: (spec: LineSpec) => readonly string[]): LineSpec[] {
  const specOf = (id: string): LineSpec => specs.get(id) as LineSpec;
  const reached = reachable([start.id], (id) => (hasApprovedWrites(specOf(id)) ? [] : next(specOf(id))));
  return [...reached].map(specOf).filter(hasApprovedWrites);
}

/** Only a stack's plan tells which outputs its apply leaves as they are. */
function usesNewOutput(needed: LineSpec, line: LineSpec): boolean {
  const { outputs = {}, carried } = needed.rollback?.planned ?? {};
  const isKnown = (name: string): boolean =>
    Object.hasOwn(outputs, name) &&
    (!hasApprovedWrites(needed) || (isAppliedWhole(needed) && !carried?.changed.includes(name)));
  return (
    !line.rollback?.planned?.stays &&
    outputsIn(line.params).some((one) => one.line === needed.id && !isKnown(one.output))
  );
}

/** Whether `later` needs what `earlier` writes, even on the way back. */
function prepares({ ports, run }: Graph, earlier: LineSpec, later: LineSpec): boolean {
  const [first, second] = [opOf(ports, earlier), opOf(ports, later)];
  // It brings back something that only the old code needs, or is a step such as a build.
  if (earlier.approved?.some(({ action }) => action === 'create') || !lineTraitsOf(first).hasTarget) return true;
  if (isOpaqueLine(later) && mayBuildFor(earlier, later)) return true;
  if (isDownstreamOf(earlier, later)) return true;
  if (groupOf(ports, run, earlier) !== undefined && sameProvider(earlier, later))
    return !later.rollback?.planned?.reusesBuild;
  if (lineTraitsOf(second).hasTarget) return false;
  // A command after a setting is taken for a deploy script. After a deployment it checks or announces that.
  return !lineTraitsOf(second).isOpaque || first.promotes !== undefined || stackOpOf(first)?.inCluster === true;
}
