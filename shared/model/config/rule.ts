/** From the most lenient to the strictest. */
export const verdicts = ['allow', 'review', 'deny'] as const;
export type Verdict = (typeof verdicts)[number];

/** What a rule can name as `action`: the plan's writes, and the redeploys that they cause. */
export const ruleActions = [
  'create',
  'update',
  'replace',
  'delete',
  'adopt',
  'import',
  'forget',
  'move',
  'run',
  'todo',
  'redeploy',
] as const;
export type RuleAction = (typeof ruleActions)[number];

/** What an `allow` rule covers only if it lists it under `including`. */
export const optIns = ['secret', 'from', 'adoption', 'reconcile', 'code'] as const;
export type OptIn = (typeof optIns)[number];

/** An effect must match every key that is present, and any one glob of each. */
export interface RuleMatch {
  readonly line?: readonly string[];
  /** `<adapter>.<op>`, or a recipe's `<provider>.<op>`. */
  readonly op?: readonly string[];
  readonly action?: readonly RuleAction[];
  readonly type?: readonly string[];
  readonly address?: readonly string[];
  readonly path?: readonly string[];
  /** Never in an `allow` rule. `loss` also matches what was not rehearsed. */
  readonly schema?: readonly 'loss'[];
}
