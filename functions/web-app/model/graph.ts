/** Chooses the part of a dependency graph to draw. Layout time grows steeply with the number of nodes and of long edges. */

export interface GraphNode {
  readonly line: string;
  readonly needs: readonly string[];
}

/** Returns at most `limit` lines, in their given order: those nearest to `focus`, then unrelated ones. */
export function nearestLines<T extends GraphNode>(lines: readonly T[], focus: string, limit: number): readonly T[] {
  if (lines.length <= limit) return lines;
  const neighbors = new Map(lines.map(({ line, needs }) => [line, [...needs]]));
  for (const { line, needs } of lines) for (const need of needs) neighbors.get(need)?.push(line);
  // Iterating a set visits the members added meanwhile, which makes this a breadth-first search.
  const reached = new Set([focus]);
  for (const line of reached) for (const next of neighbors.get(line) ?? []) if (neighbors.has(next)) reached.add(next);
  const nearest = new Set([...new Set([...reached, ...neighbors.keys()])].slice(0, limit));
  return lines.filter(({ line }) => nearest.has(line));
}

/** The dependencies among `lines`, without those that a longer path implies (the transitive reduction). */
export function directEdges(lines: readonly GraphNode[]): [from: string, to: string][] {
  const needsOf = new Map(lines.map(({ line, needs }) => [line, needs]));
  return lines.flatMap(({ line, needs }) => {
    const implied = new Set(needs.flatMap((need) => needsOf.get(need) ?? []));
    for (const ancestor of implied) for (const next of needsOf.get(ancestor) ?? []) implied.add(next);
    return needs
      .filter((need) => needsOf.has(need) && !implied.has(need))
      .map((need): [string, string] => [need, line]);
  });
}

/** Groups lines by the length of their longest chain of dependencies, starting with those that have none. */
export function groupByDepth<T extends GraphNode>(lines: readonly T[]): T[][] {
  const needsOf = new Map(lines.map(({ line, needs }) => [line, needs]));
  const depths = new Map<string, number>();
  function depthOf(line: string): number {
    const needs = needsOf.get(line);
    if (needs && !depths.has(line)) {
      // Set first, so that a cycle in damaged data ends.
      depths.set(line, 0);
      depths.set(line, 1 + Math.max(0, ...needs.map(depthOf)));
    }
    return depths.get(line) ?? 0;
  }
  return [...Map.groupBy(lines, ({ line }) => depthOf(line))].sort(([a], [b]) => a - b).map(([, group]) => group);
}
