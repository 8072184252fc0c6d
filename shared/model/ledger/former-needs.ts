/**
 * What a line has deployed keeps using a dependency after the plan drops it. The ledger's `needs` therefore keeps the
 * dependency until the line has been applied without it. One that left the plan is kept until it is removed.
 */

import type { LedgerLine } from './entry.ts';

/** Dependencies by line. */
export type Needs = ReadonlyMap<string, readonly string[]>;

interface PlannedLine {
  readonly id: string;
  readonly adapter: string;
  readonly needs: readonly string[];
}

/** For a run that is about to apply these lines. */
export function needsBeforeApply(
  ledger: readonly LedgerLine[],
  lines: readonly PlannedLine[],
  isDeclared: (id: string) => boolean,
): Needs {
  const held = new Map(ledger.filter(({ entries }) => entries.length > 0).map((one) => [one.line, one]));
  const leaving = [...held.values()].filter(
    ({ line, entries }) => !isDeclared(line) && entries.some(({ orphan }) => !orphan),
  );
  // A line without entries may be the new name of one that is leaving, on either side of a dependency.
  const namesOf = ({ adapter }: LedgerLine): string[] =>
    lines.filter((one) => one.adapter === adapter && !held.has(one.id)).map(({ id }) => id);
  const newNames = new Map(leaving.map((one) => [one.line, namesOf(one)]));
  const former = new Map(ledger.map(({ line, needs }) => [line, needs.filter((id) => held.has(id))]));
  const possible = lines.map(({ id }): [string, string[]] => {
    const inherited = held.has(id) ? [] : leaving.flatMap(({ line }) => former.get(line) ?? []);
    const all = [...(former.get(id) ?? []), ...inherited];
    return [id, [...inherited, ...all.flatMap((one) => newNames.get(one) ?? [])]];
  });
  return merged(former, lines, new Map(possible));
}

/** @param applied the lines that the run has applied in full. */
export function needsAfterApply(
  ledger: readonly LedgerLine[],
  lines: readonly PlannedLine[],
  isDeclared: (id: string) => boolean,
  applied: ReadonlySet<string>,
): Needs {
  const former = ledger.map(({ line, needs, entries }): [string, readonly string[]] => {
    // The teardown of a failed run, or a build with the old values, may still need anything.
    const lags = entries.some(({ command, redeployDue }) => redeployDue ?? (command?.teardowns?.length ?? 0) > 1);
    return [line, applied.has(line) && !lags ? needs.filter((id) => !isDeclared(id)) : needs];
  });
  return merged(new Map(former), lines, new Map());
}

/** Adds the planned dependencies and then the possible ones. One that would close a cycle waits, since what is deployed counts. */
function merged(former: Needs, lines: readonly PlannedLine[], possible: Needs): Needs {
  const planned = new Map(lines.map(({ id, needs }) => [id, needs]));
  const isPlanned = (needs: Needs): boolean =>
    lines.every(({ id }) => (needs.get(id) ?? []).every((one) => planned.get(id)?.includes(one)));
  if (isPlanned(former) && isPlanned(possible)) return planned;
  const graph = new Map([...former].map(([line, needs]) => [line, new Set(needs)]));
  for (const [line, needs] of [...planned, ...possible]) {
    const own = graph.get(line) ?? new Set<string>();
    graph.set(line, own);
    for (const one of needs) if (!own.has(one) && !reaches(graph, one, line)) own.add(one);
  }
  return new Map(
    lines.map(({ id, needs }) => {
      const own = graph.get(id) ?? new Set<string>();
      return [id, [...new Set([...needs.filter((one) => own.has(one)), ...own])]];
    }),
  );
}

function reaches(graph: ReadonlyMap<string, ReadonlySet<string>>, from: string, to: string): boolean {
  const reached = new Set([from]);
  for (const id of reached) for (const next of graph.get(id) ?? []) reached.add(next);
  return reached.has(to);
}
