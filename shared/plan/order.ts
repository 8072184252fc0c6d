export interface Order {
  /** Line ids, dependencies first. Ties follow file order, and each line's dependencies are sorted by id. */
  readonly ids: readonly string[];
  /** Dependency cycles. In each, the last line depends on the first. Their lines also appear in `ids`, in no meaningful order. */
  readonly circles: readonly (readonly string[])[];
}

interface Visit {
  readonly id: string;
  readonly needs: readonly string[];
  next: number;
}

/**
 * Sorts lines topologically in linear time. `needs` maps each id, in file order, to its sorted dependencies. Unknown ids are skipped.
 * Iterative, so that a long chain cannot overflow the stack.
 */
export function orderLines(needs: ReadonlyMap<string, readonly string[]>): Order {
  const done = new Set<string>();
  const circles: (readonly string[])[] = [];
  const inCycle = new Set<string>();
  for (const start of needs.keys()) {
    if (done.has(start)) continue;
    const path: Visit[] = [{ id: start, needs: needs.get(start) ?? [], next: 0 }];
    const depth = new Map([[start, 0]]);
    for (let visit = path.at(-1); visit !== undefined; visit = path.at(-1)) {
      const id = visit.needs[visit.next];
      visit.next += 1;
      if (id === undefined) {
        path.pop();
        depth.delete(visit.id);
        done.add(visit.id);
        continue;
      }
      const inner = needs.get(id);
      if (inner === undefined || done.has(id)) continue;
      const at = depth.get(id);
      if (at === undefined) {
        depth.set(id, path.length);
        path.push({ id, needs: inner, next: 0 });
      } else if (!inCycle.has(id)) {
        const cycle = path.slice(at).map((on) => on.id);
        for (const member of cycle) inCycle.add(member);
        circles.push(cycle);
      }
    }
  }
  return { ids: [...done], circles };
}

/** Formats a cycle as `a → b → a`, omitting the middle of a long one. */
export function formatCycle(cycle: readonly string[]): string {
  const closed = [...cycle, cycle[0] ?? ''];
  if (closed.length <= 12) return closed.join(' → ');
  return [...closed.slice(0, 8), `… ${closed.length - 11} more …`, ...closed.slice(-3)].join(' → ');
}
