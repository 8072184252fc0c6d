/**
 * What a line has deployed keeps using a dependency after the plan drops it. The ledger's `needs` therefore keeps the
 * dependency until the line has been applied without it. One that left the plan is kept until it is removed.
 */

import { reachable } from '../config/reachable.ts';
import type { LedgerLine } from '../ledger/entry.ts';
import { describeEntry } from './entry-kinds.ts';

/** Dependencies by line. */
export type Needs = ReadonlyMap<string, readonly string[]>;

/** For a run that is about to apply the `planned` lines. */
export function needsBeforeApply(
  ledger: readonly LedgerLine[],
  planned: Needs,
  isDeclared: (id: string) => boolean,
): Needs {
  const held = new Set(ledger.filter(({ entries }) => entries.length > 0).map(({ line }) => line));
  const former = new Map(ledger.map(({ line, needs }) => [line, needs.filter((id) => held.has(id))]));
  // A line without entries may be the new name of one that is leaving.
  const inheritable = ledger
    .filter(({ line, entries }) => !isDeclared(line) && entries.some(({ orphan }) => !orphan))
    .flatMap(({ line }) => former.get(line) ?? []);
  const possible = new Map([...planned.keys()].map((id) => [id, held.has(id) ? [] : inheritable]));
  return merged(former, planned, possible);
}

export interface EndedApply {
  readonly planned: Needs;
  readonly isDeclared: (id: string) => boolean;
  /** The lines that were applied in full. */
  readonly applied: ReadonlySet<string>;
  /** The ledger in the previous run's receipt. An entry that is now in another line shows that its line was renamed. */
  readonly before: readonly LedgerLine[];
}

/** Also for the lines that were not in the run, whose dependencies may have been renamed or be about to go. */
export function needsAfterApply(
  ledger: readonly LedgerLine[],
  { planned, isDeclared, applied, before }: EndedApply,
): Needs {
  const recorded = new Map(ledger.map(({ line, needs }) => [line, needs]));
  const moves = movesBetween(before, ledger);
  const [deployed, possible] = [new Map<string, readonly string[]>(), new Map<string, readonly string[]>()];
  for (const held of ledger) {
    const { line, needs } = held;
    if (applied.has(line) && !lags(held)) {
      possible.set(
        line,
        needs.filter((id) => !isDeclared(id)),
      );
      continue;
    }
    const taken = moves.flatMap(({ from, to }) => (to === line ? (recorded.get(from) ?? []) : []));
    // A dependency that has left the plan may be removed first, so this line also records what that one depends on.
    const all = reachable([...needs, ...taken], (id) => (isDeclared(id) ? [] : recorded.get(id)));
    possible.set(line, [...all, ...moves.flatMap(({ from, to }) => (all.has(from) ? to : []))]);
    if (!applied.has(line)) deployed.set(line, needs);
  }
  return merged(deployed, planned, possible);
}

/** For the lines that stay. A chain of dependencies holds although a line in it was pruned, forgotten or moved. */
export function needsAfterRemoval(ledger: readonly LedgerLine[]): Needs {
  const emptied = new Map(ledger.filter(({ entries }) => entries.length === 0).map(({ line, needs }) => [line, needs]));
  const bridged = ({ line, needs }: LedgerLine): [string, string[]] => {
    const all = reachable(needs, (id) => emptied.get(id)?.filter((next) => next !== line));
    return [line, [...all]];
  };
  return new Map(ledger.filter(({ line }) => !emptied.has(line)).map(bridged));
}

/** Whether the line may still use its old dependencies: a failed run left a `destroy` command to run, or a redeploy is due. */
const lags = ({ entries }: LedgerLine): boolean =>
  entries.some((entry) => entry.redeployDue !== undefined || describeEntry(entry).hasLeftovers);

/** An entry keeps its `sequence` when its line is renamed. */
function movesBetween(before: readonly LedgerLine[], after: readonly LedgerLine[]): { from: string; to: string }[] {
  const holders = new Map(before.flatMap(({ line, entries }) => entries.map(({ sequence }) => [sequence, line])));
  return after.flatMap(({ line: to, entries }) =>
    [...new Set(entries.flatMap(({ sequence }) => holders.get(sequence) ?? []))]
      .filter((from) => from !== to)
      .map((from) => ({ from, to })),
  );
}

/** Starts from what is deployed, and adds the planned and then the possible dependencies that close no cycle. */
function merged(deployed: Needs, planned: Needs, possible: Needs): Needs {
  const isPlanned = (needs: Needs): boolean =>
    [...needs].every(([line, some]) => some.every((id) => planned.get(line)?.includes(id)));
  if (isPlanned(deployed) && isPlanned(possible)) return planned;
  const graph = new Map([...deployed].map(([line, needs]) => [line, new Set(needs)]));
  for (const [line, needs] of [...planned, ...possible]) {
    const own = graph.get(line) ?? new Set<string>();
    graph.set(line, own);
    for (const id of needs) if (!own.has(id) && !reachable([id], (next) => graph.get(next)).has(line)) own.add(id);
  }
  return new Map(
    [...graph].map(([line, own]) => [
      line,
      [...new Set([...(planned.get(line) ?? []).filter((id) => own.has(id)), ...own])],
    ]),
  );
}
