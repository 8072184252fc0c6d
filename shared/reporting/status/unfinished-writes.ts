/** A run leaves a receipt only when it ends or waits for an event. Until then, the ledger says what it has written. */
import { hasEnded, isWaitingForEvent } from '../../model/phase/phase.ts';
import { appliesPlan } from '../../model/run/purpose/run-kind.ts';
import { kindOf, type Run } from '../../model/run/run.ts';
import type { CurrentRelease, NextRun } from '../../model/run/status/environment-status.ts';
import type { Table } from '../../ports/table.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { writerOf } from '../../store/ledger/written-by.ts';
import { listed } from '../../text/quoted.ts';

const maxNamedLines = 5;

const mayHaveWritten = (run: Run): boolean =>
  appliesPlan(kindOf(run)) && !hasEnded(run) && !isWaitingForEvent(run) && (run.round > 1 || run.phase === 'applying');

/** Names the lines that open runs have written, and drops what older receipts say of them. */
export async function withUnfinishedWrites(
  table: Table,
  scope: string,
  runs: readonly Run[],
  { current, next }: { readonly current: CurrentRelease; readonly next: readonly NextRun[] },
): Promise<{ readonly current: CurrentRelease; readonly next: readonly NextRun[] }> {
  const open = runs.filter(mayHaveWritten).map(({ id }) => id);
  if (open.length === 0) return { current, next };
  const ledger = await readLedger(table, scope);
  const linesOf = (run: string): string[] =>
    ledger.filter(({ entries }) => entries.some((entry) => writerOf(entry) === run)).map(({ line }) => line);
  const written = open.flatMap(linesOf);
  const { differs: before = [], ...rest } = current;
  const differs = before.filter(({ line }) => !written.includes(line));
  return {
    current: { ...rest, ...(differs.length > 0 && { differs }) },
    next: next.map((one) => {
      const lines = one.run !== undefined && open.includes(one.run) ? linesOf(one.run) : [];
      const [first, ...others] = one.waits;
      if (lines.length === 0 || !first) return one;
      const text = `It has already written to ${listed(lines, 'and', maxNamedLines)}. ${first.text}`;
      return { ...one, waits: [{ ...first, text }, ...others] };
    }),
  };
}
