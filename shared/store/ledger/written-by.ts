import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';

/** Whether the run created the resource or was the last to update it. */
const isWrittenBy = (run: string, entry: Entry): boolean =>
  (entry.run === run && entry.createdBy === 'lockkeeper') || entry.updatedBy === run;

/** Labels of the resources that a run created or was the last to update. */
export function writtenBy(run: string, ledger: readonly LedgerLine[]): string[] {
  return ledger.flatMap(({ entries }) => entries.filter((entry) => isWrittenBy(run, entry)).map(({ label }) => label));
}

/** Labels of the resources that a run has deleted or restored. */
export const undoneBy = (run: string, ledger: readonly LedgerLine[]): string[] =>
  ledger.flatMap(({ undoOutcome }) =>
    undoOutcome?.run === run ? [...undoOutcome.destroyed, ...(undoOutcome.restored ?? [])] : [],
  );

function hasRunIn(run: string, entry: Entry): boolean {
  const { lastAttempt } = describeEntry(entry);
  return lastAttempt?.run === run && lastAttempt.hasSucceeded === true;
}

/** Like {@link writtenBy}, with the commands that it ran, grouped by line. Omits lines with no such resources. */
export function writtenByLine(run: string, ledger: readonly LedgerLine[]): ReadonlyMap<string, readonly string[]> {
  const lines = ledger.map(({ line, entries }): [string, string[]] => [
    line,
    entries.filter((entry) => isWrittenBy(run, entry) || hasRunIn(run, entry)).map(({ label }) => label),
  ]);
  return new Map(lines.filter(([, labels]) => labels.length > 0));
}

/** The run that last wrote the entry's resource. A resource that was adopted because it already matched has none. */
export function writerOf(entry: Entry): string | undefined {
  const { updatedBy, createdBy, run, use } = entry;
  if (use) return undefined;
  return describeEntry(entry).lastAttempt?.run ?? updatedBy ?? (createdBy === 'lockkeeper' ? run : undefined);
}

/**
 * The run that last wrote one of the line's resources. `lastRun` may only have marked an orphan or adopted a matching resource, but it
 * stands in if the ledger shows no single writer.
 */
export function lastWriterOf({ entries, lastRun }: LedgerLine): string {
  const [writer = lastRun, ...others] = new Set(entries.flatMap((entry) => writerOf(entry) ?? []));
  return others.length === 0 ? writer : lastRun;
}
