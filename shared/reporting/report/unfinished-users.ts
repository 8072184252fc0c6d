import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { RunLine } from '../../model/run/run-line.ts';

const unfinished: ReadonlySet<string> = new Set([
  'waiting',
  'failed',
  'blocked',
  'skipped',
  'rolled_back',
  'rollback_failed',
]);

const holdsSome = (line: LedgerLine | undefined): boolean => line?.entries.some(({ orphan }) => !orphan) === true;

/** The lines that the run did not move on from what `needed` made: its dependants, and itself if it was rolled back. */
export function unfinishedUsers(ledger: readonly LedgerLine[], lines: readonly RunLine[], needed: string): string[] {
  const reached = new Set([needed]);
  // A redeploy has no ledger line, and until it is done the old build serves.
  const all = [...ledger, ...lines.map(({ spec }) => ({ line: spec.id, needs: spec.redeploy?.lines ?? spec.needs }))];
  for (const id of reached) for (const { line, needs } of all) if (needs.includes(id)) reached.add(line);
  return lines
    .filter(({ spec, result }) => reached.has(spec.id) && unfinished.has(result?.status ?? ''))
    .map(({ spec }) => spec.id);
}

/** Whether a new line failed that may need the entry to be pruned, as for a unique name or a quota. */
export const mayBeInTheWay = (ledger: readonly LedgerLine[], lines: readonly RunLine[], entry: Entry): boolean =>
  lines.some(
    ({ spec, applied, result }) =>
      spec.adapter === entry.adapter &&
      ['failed', 'blocked'].includes((applied ?? result)?.status ?? '') &&
      !entry.command &&
      !holdsSome(ledger.find(({ line }) => line === spec.id)),
  );
