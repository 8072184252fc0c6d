import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';

/**
 * Orders ledger lines for a destroy or rollback, dependants first. Uses only the ledger, since the plan file may be gone. Dependencies
 * recorded by different plan versions can form a cycle; the closing edge is dropped.
 */
export function destroyLines(
  ledger: readonly LedgerLine[],
  holds: (line: LedgerLine) => boolean = (line) => line.entries.length > 0,
): PhaseLine[] {
  const held = ledger.filter(holds);
  const dependants = dependantsByLine(held);
  return held.map((line, order) => {
    const after = dependants.get(line.line) ?? [];
    return { spec: specOf(line, order, after), after };
  });
}

function dependantsByLine(held: readonly LedgerLine[]): ReadonlyMap<string, readonly string[]> {
  const heirs = new Map(held.map((line) => [line.line, heirsOf(line, held)]));
  const waiting = [...heirs].filter(([, some]) => some.length > 0);
  // Inherited teardowns stand in for their heir, so they follow what depends on it.
  const standIns = ({ line, needs }: LedgerLine): string[] =>
    heirs.get(line)?.length ? [] : waiting.flatMap(([id, some]) => (some.some((one) => needs.includes(one)) ? id : []));
  const needs = withoutCycles(
    new Map(
      held.map((one) => [one.line, [...new Set([...one.needs, ...(heirs.get(one.line) ?? []), ...standIns(one)])]]),
    ),
  );
  const dependants = new Map<string, string[]>(held.map((line) => [line.line, []]));
  for (const [line, needed] of needs) for (const one of needed) dependants.get(one)?.push(line);
  return dependants;
}

/** Inherited teardowns run before their heir is removed, whatever its line is called by then. */
function heirsOf({ entries }: LedgerLine, held: readonly LedgerLine[]): string[] {
  const [heir] = entries.flatMap((entry) => describeEntry(entry).awaits ?? []);
  const lines = heir === undefined ? [] : held.filter((line) => line.entries.some(({ sequence }) => sequence === heir));
  return lines.map(({ line }) => line);
}

/** Iterative depth-first search that drops back edges. */
function withoutCycles(needs: ReadonlyMap<string, readonly string[]>): ReadonlyMap<string, readonly string[]> {
  const kept = new Map<string, string[]>([...needs.keys()].map((line) => [line, []]));
  const state = new Map<string, 'open' | 'closed'>();
  for (const root of needs.keys()) {
    const path = state.has(root) ? [] : [{ line: root, next: 0 }];
    while (path.length > 0) {
      const at = path[path.length - 1] as { line: string; next: number };
      state.set(at.line, 'open');
      const needed = needs.get(at.line)?.[at.next];
      at.next += 1;
      if (needed === undefined) {
        state.set(at.line, 'closed');
        path.pop();
      } else if (needs.has(needed) && state.get(needed) !== 'open') {
        kept.get(at.line)?.push(needed);
        if (!state.has(needed)) path.push({ line: needed, next: 0 });
      }
    }
  }
  return kept;
}

function specOf(line: LedgerLine, order: number, needs: readonly string[]): LineSpec {
  const [first] = line.entries;
  return {
    kind: 'inline',
    id: line.line,
    order,
    adapter: line.adapter,
    op: line.op,
    params: {},
    provider: first?.provider ?? {},
    needs,
    dependants: [],
  };
}
