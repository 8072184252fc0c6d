import type { Person } from '../approval/decision.ts';
import type { Hotfix, HotfixGate } from '../approval/hotfix.ts';
import type { RunApproval } from './run-approval.ts';

/** A hotfix in a report or receipt. */
export interface ReportedHotfix extends Pick<Hotfix, 'rehearsal'> {
  readonly by: string;
  readonly through: Person['through'];
  /** Masked user input. Escape it for display. */
  readonly reason: string;
  readonly at: string;
  /** What the run skipped. In the report of a run that still waits, what it may skip. */
  readonly skipped: readonly HotfixGate[];
}

/** Oldest first. A hotfix that the run did not need is left out of its result. */
export function reportedHotfixes(
  { hotfixes = [] }: RunApproval,
  isAwaiting: boolean,
): { readonly hotfixes?: readonly ReportedHotfix[] } {
  const reported = hotfixes.toReversed().flatMap(({ person, reason, at, skips, skipped = [], rehearsal }) => {
    const gates = isAwaiting ? skips : skipped;
    const shown = { by: person.name, through: person.through, reason, at, skipped: gates };
    return gates.length === 0 ? [] : [{ ...shown, ...(rehearsal && { rehearsal }) }];
  });
  return reported.length === 0 ? {} : { hotfixes: reported };
}
