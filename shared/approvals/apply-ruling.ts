import type { Problem } from '../errors/error.ts';
import { findingsOf } from '../model/approval/gate-findings.ts';
import { findPlanDocument } from '../model/approval/plan-document.ts';
import type { Ruling } from '../model/approval/ruling.ts';
import type { RunWithRequest } from '../model/run/run.ts';
import type { Ports } from '../runtime/ports.ts';
import type { DecisionOutcome } from './evaluate-decisions.ts';
import { bindingHolds, holdsOfRun } from './gate/holds-of-run.ts';
import { refusing, writtenValues } from './gate/refused-values.ts';

const maxNamedDenials = 5;

/** A plan that keeps becoming stale would be allowed and planned again for ever (I11), so later requests go to a person. */
export const maxUnattendedRequests: number = 10;

/** The error for a denied plan. Undefined if no rule denies it. */
export function denialOf(ruling: Ruling | undefined): Problem | undefined {
  // mutation-point: rules.deny
  if (ruling?.verdict !== 'deny') return undefined;
  const named = ruling.denials.slice(0, maxNamedDenials).map(({ message }) => message);
  const more = ruling.denials.length - named.length;
  return { code: 'RULE_DENIED', message: `${named.join(' ')}${more > 0 ? ` There are ${more} more denials.` : ''}` };
}

/** Approves a request that `allow` rules cover, unless people have decided it. */
export async function withAllowRules(
  ports: Pick<Ports, 'codeHost' | 'table' | 'objects'>,
  run: RunWithRequest,
  ruling: Ruling | undefined,
  outcome: DecisionOutcome,
): Promise<DecisionOutcome> {
  // mutation-point: rules.allow
  if (ruling?.verdict !== 'allow' || outcome.verdict !== undefined) return outcome;
  // Rules that were added after planning can only make a request stricter.
  if (!run.settings.ruled) return outcome;
  // During a GitHub outage the policy is a copy, and rejections cannot be evaluated.
  if (ports.codeHost.unverified || run.approval.request.q > maxUnattendedRequests) return outcome;
  // mutation-point: rules.after-rejection
  if (await needsPerson(ports, run)) return outcome;
  const approvals = { by: outcome.approvals?.by ?? [], required: 0, allowedBy: ruling.allowedBy };
  return { ...outcome, verdict: 'approve', approvals };
}

/** Holds are read again, because they can be set and lifted while the request waits. */
async function needsPerson(
  { table, objects }: Pick<Ports, 'table' | 'objects'>,
  run: RunWithRequest,
): Promise<boolean> {
  if (run.approval.afterRejection || findingsOf(run.approval)?.needsPerson) return true;
  const holds = await holdsOfRun(table, run);
  if (bindingHolds(run, holds).length > 0) return true;
  if (holds.every(({ refused }) => refused.length === 0)) return false;
  const { document } = await findPlanDocument(objects, run.approval.request.digest);
  // mutation-point: gate.refused-values
  return !document || refusing(holds, writtenValues(document.lines)).length > 0;
}
