import type { Rule } from '../config/policy.ts';
import type { RuleAction, Verdict } from '../config/rule.ts';
import type { SchemaFacts } from './plan-facts.ts';

/** What a policy's rules say about one plan. It holds names, never values. */
export interface Ruling {
  /** The strictest result. `allow` only if `allow` rules cover every effect and nothing else objects. */
  readonly verdict: Verdict;
  /** One for each write of the plan, strictest first. */
  readonly effects: readonly EffectVerdict[];
  /** Empty unless the verdict is `deny`. */
  readonly denials: readonly Denial[];
  /** The `review` rules that matched. */
  readonly reviews: readonly RequiredReview[];
  /** The names of the rules that cover the plan, sorted. Empty unless the verdict is `allow`. */
  readonly allowedBy: readonly string[];
}

export interface EffectVerdict {
  readonly line: string;
  /** What `match.address` is compared with. Absent if the verdict is about the whole line. */
  readonly resource?: string;
  readonly action?: RuleAction;
  readonly verdict: Verdict;
  /** The rules that gave the verdict. Empty if the effect needs review because none covers it. */
  readonly rules: readonly string[];
  /** A phrase without a full stop, such as `denied by rule "keep data"`. */
  readonly reason: string;
}

export interface Denial {
  readonly rule: string;
  readonly line?: string;
  readonly resource?: string;
  /** A sentence that names the rule and the resource. */
  readonly message: string;
  /** For a rule on losses: why it matches. */
  readonly schema?: SchemaFacts['causes'];
}

/** Without `approvers` and `teams`, the environment's approvers count. Without `required`, one approval does. */
export interface RequiredReview extends Pick<Rule, 'required' | 'approvers' | 'teams'> {
  readonly rule: string;
  /** The environment that has the rule. */
  readonly environment: string;
  /** A rule on losses that is newer than the plan. Only a decision on this very request has seen what it matches. */
  readonly isNew?: true;
}

export const strictest = (results: readonly Verdict[]): Verdict =>
  results.includes('deny') ? 'deny' : results.includes('review') ? 'review' : 'allow';
