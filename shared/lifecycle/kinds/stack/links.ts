import type { ActiveLine } from '../../../model/config/plan.ts';
import { reachable } from '../../../model/config/reachable.ts';
import type { StackLinks } from '../../../model/run/lines/stack-job.ts';
import { outputsIn } from '../../../plan/references.ts';
import { isStack } from '../../../runtime/line-call.ts';
import type { Ports } from '../../../runtime/ports.ts';

/** The links of each stack, by line id. */
export function stackLinks(
  ports: Pick<Ports, 'registry'>,
  lines: readonly ActiveLine[],
): ReadonlyMap<string, StackLinks> {
  const stacks = lines.filter((line) => isStack(ports, line));
  const needs = new Map(lines.map((line) => [line.id, line.needs]));
  const references = lines.flatMap(({ params }) => outputsIn(params));
  const linked = stacks.map(({ id, dependsOn }) => {
    const reached = reachable(dependsOn ?? [], (needed) => needs.get(needed));
    return { id, upstream: stacks.map((stack) => stack.id).filter((other) => reached.has(other)) };
  });
  const awaited = new Set(linked.flatMap(({ upstream }) => upstream));
  const usedOf = (id: string): string[] => [
    ...new Set(references.filter(({ line }) => line === id).map(({ output }) => output)),
  ];
  return new Map(
    linked.map(({ id, upstream }) => [id, { upstream, hasDownstream: awaited.has(id), usedOutputs: usedOf(id) }]),
  );
}
