/**
 * What a line has deployed keeps using a dependency after the plan drops it. The ledger's `needs` therefore keeps the
 * dependency until the line has been applied without it. One that left the plan is kept until it is removed.
 */

import type { LedgerLine } from './entry.ts';

type Needs = (line: string, planned: readonly string[]) => string[];

/**
 * For a run that is about to apply.
 * @param declared the ids of the plan's lines.
 */
export function needsBeforeApply(ledger: readonly LedgerLine[], declared: ReadonlySet<string>): Needs {
  const held = new Map(ledger.filter(({ entries }) => entries.length > 0).map((one) => [one.line, one]));
  const known = new Map(ledger.map((one) => [one.line, one]));
  // A line without entries may be the new name of one that is leaving.
  const inheritable = [...held.values()]
    .filter(({ line, entries }) => !declared.has(line) && entries.some(({ orphan }) => !orphan))
    .flatMap(({ needs }) => needs);
  return (line, planned) => {
    const former = [...(known.get(line)?.needs ?? []), ...(held.has(line) ? [] : inheritable)];
    return [...new Set([...planned, ...former.filter((id) => id !== line && held.has(id))])];
  };
}

/** For a line that has been applied in full. The teardown of a failed run, or a build with the old values, may still need anything. */
export function needsAfterApply(
  { needs, entries }: LedgerLine,
  planned: readonly string[],
  declared: ReadonlySet<string>,
): readonly string[] {
  if (entries.some(({ command, redeployDue }) => redeployDue !== undefined || (command?.teardowns?.length ?? 0) > 1))
    return needs;
  return needs.filter((id) => planned.includes(id) || !declared.has(id));
}
