import type { ActiveLine } from '../model/config/plan.ts';

/** Returns the requested lines and their transitive dependencies, in plan order. Unknown ids are ignored. */
export function withDependencies(lines: readonly ActiveLine[], wanted: Iterable<string>): ActiveLine[] {
  const known = new Map(lines.map((line) => [line.id, line]));
  const taken = new Set<string>();
  const take = (id: string): void => {
    if (taken.has(id)) return;
    taken.add(id);
    for (const needed of known.get(id)?.needs ?? []) take(needed);
  };
  for (const id of wanted) take(id);
  return lines.filter(({ id }) => taken.has(id));
}
