import type { HoldCause } from './hold.ts';

/** A hold as an approval request shows it. */
export interface ShownHold {
  readonly id: string;
  readonly environment: string;
  readonly cause: HoldCause['is'];
  /** Contains masked user input. Escape it for display. */
  readonly text: string;
  /** Set if approving the plan lifts it, provided that enough approvals come from others than `without`. */
  readonly lift?: { readonly without: readonly string[] };
}

/** What the gate found out about a plan when request `q` was made (P7). */
export interface GateFindings {
  readonly q: number;
  /** The approvals of this request answer these holds. Any other hold needs a new request. */
  readonly holds: readonly ShownHold[];
  /** When the newest hold that existed then, in any state, was set. ISO 8601. */
  readonly lastHoldAt?: string;
  /** When a rollback had last written. After a later one, the plan no longer shows what the release would bring back. */
  readonly rolledBackAt?: string;
  /** What approvers should know about the commit, one sentence each. */
  readonly cautions: readonly string[];
  /** Why no `allow` rule may release this commit, as a phrase without a full stop. */
  readonly objection?: string;
  /** The authors of each held change that the plan writes, and that is not among its unreleased commits. */
  readonly heldAuthors?: readonly (readonly string[])[];
  /** A user chose the commit, and the default branch has newer ones. */
  readonly trailsTip?: true;
  /** The commit was the default branch's tip. */
  readonly atTip?: true;
  /** Local runs only: the commit was on its branch, which a local run does not otherwise require. */
  readonly wasOnBranch?: true;
}

/** The findings of the run's latest request. Older versions stored none. */
export const findingsOf = ({
  gate,
  request,
}: {
  readonly gate?: GateFindings;
  readonly request?: { readonly q: number };
}): GateFindings | undefined => (gate?.q === request?.q ? gate : undefined);

/** The findings as members of a report's approval request. */
export const reportedFindings = (
  findings: GateFindings | undefined,
): { readonly heldBy?: readonly ShownHold[]; readonly cautions?: readonly string[] } => ({
  ...(findings && findings.holds.length > 0 && { heldBy: findings.holds }),
  ...(findings && findings.cautions.length > 0 && { cautions: findings.cautions }),
});
