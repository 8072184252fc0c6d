import { advised } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import type { SchemaFacts } from '../../model/approval/plan-facts.ts';
import type { Ruling } from '../../model/approval/ruling.ts';
import type { RunWithRequest } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { DecisionOutcome } from './evaluate-decisions.ts';

const maxNamedDenials = 5;

/** A plan that keeps becoming stale would be allowed and planned again for ever (I11), so later requests go to a person. */
export const maxUnattendedRequests: number = 10;

const schemaAdvice: Readonly<Record<SchemaFacts['causes'][number], string>> = {
  loss: 'If the loss is intended, change the rule to `then: review` on the default branch, and change it back after the release. Otherwise remove the migration.',
  unrehearsed:
    'To get a migration rehearsed, release it through the upstream environment, or set `commands.rehearse` and fix what prevents it. If it was edited after the upstream ran it, restore that text, and put the change in a new migration. To release it without that, change the rule to `then: review` on the default branch.',
};

/** The error for a denied plan. Undefined if no rule denies it. */
export function denialOf(ruling: Ruling | undefined): Problem | undefined {
  // mutation-point: rules.deny
  if (ruling?.verdict !== 'deny') return undefined;
  const named = ruling.denials.slice(0, maxNamedDenials).map(({ message }) => message);
  const more = ruling.denials.length - named.length;
  const message = `${named.join(' ')}${more > 0 ? ` There are ${more} more denials.` : ''}`;
  const causes = new Set(ruling.denials.flatMap(({ schema = [] }) => schema));
  return {
    code: 'RULE_DENIED',
    message,
    ...(causes.size > 0 && advised(...[...causes].map((cause) => schemaAdvice[cause]))),
  };
}

/** Approves a request that `allow` rules cover, unless people have decided it. */
export function withAllowRules(
  { codeHost }: Pick<Ports, 'codeHost'>,
  run: RunWithRequest,
  ruling: Ruling | undefined,
  outcome: DecisionOutcome,
): DecisionOutcome {
  // mutation-point: rules.allow
  if (ruling?.verdict !== 'allow' || outcome.verdict !== undefined) return outcome;
  // Rules that were added after planning can only make a request stricter.
  if (!run.settings.ruled) return outcome;
  // During a GitHub outage the policy is a copy, and rejections cannot be evaluated.
  if (codeHost.unverified || run.approval.request.q > maxUnattendedRequests) return outcome;
  const approvals = { by: outcome.approvals?.by ?? [], required: 0, allowedBy: ruling.allowedBy };
  return { ...outcome, verdict: 'approve', approvals };
}
