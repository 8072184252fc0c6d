/** The given lines and all that `next` leads to from them, nearest first. A cycle is followed once. */
export function reachable(start: Iterable<string>, next: (id: string) => Iterable<string> | undefined): Set<string> {
  const reached = new Set(start);
  for (const id of reached) for (const other of next(id) ?? []) reached.add(other);
  return reached;
}
