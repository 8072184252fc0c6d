import { definedFields } from '../../json/defined-fields.ts';
import type { PlanDocument, PlannedLine } from '../../model/approval/plan-document.ts';
import type { LineFacts, PlanFacts } from '../../model/approval/plan-facts.ts';
import { type Denial, type RequiredReview, type Ruling, strictest } from '../../model/approval/ruling.ts';
import type { Policy } from '../../model/config/policy.ts';
import { verdicts } from '../../model/config/rule.ts';
import { stackOpOf } from '../../model/op/line-kind.ts';
import type { OpRegistry } from '../../model/op/op.ts';
import { mainScope } from '../../plan/scope.ts';
import { environmentPolicy, isProtected } from '../../policy/policy.ts';
import {
  type EnvironmentRule,
  type JudgedEffect,
  judgeEffect,
  judgeRedeploy,
  judgeUnplanned,
  type LineRules,
} from './judge-effect.ts';
import { schemaSubject, unreadMigration } from './schema-facts.ts';
import { type Subject, subjectsOf } from './subjects.ts';

/** Gives each effect of a plan its verdict. Pure. */
export function applyRules(
  registry: OpRegistry,
  policy: Policy,
  document: Pick<PlanDocument, 'kind' | 'environment' | 'scope' | 'lines'>,
  facts: PlanFacts,
): Ruling {
  const judged = document.lines.flatMap((line) => {
    const known = Object.hasOwn(facts, line.id) ? facts[line.id] : undefined;
    const own = known ?? { environments: [document.environment], ops: [`${line.adapter}.${line.op}`] };
    return judgeLine(line, subjectsIn(registry, document, line, own), rulesOfLine(policy, document.scope, own));
  });
  const verdict = strictest(judged.map((one) => one.verdict));
  const reviews = judged.flatMap(({ objections, schema }) =>
    objections.filter((rule) => rule.verdict === 'review').map((rule) => reviewOf(rule, schema)),
  );
  return {
    verdict,
    effects: judged
      .map(({ objections: _objections, schema: _schema, ...effect }) => effect)
      .sort((a, b) => verdicts.indexOf(b.verdict) - verdicts.indexOf(a.verdict)),
    denials: judged.flatMap(denialsOf),
    reviews: [...new Map(reviews.map((review) => [`${review.environment} ${review.rule}`, review])).values()],
    allowedBy: verdict === 'allow' ? [...new Set(judged.flatMap(({ rules }) => rules))].sort() : [],
  };
}

export function subjectsIn(
  registry: OpRegistry,
  { kind }: Pick<PlanDocument, 'kind'>,
  line: PlannedLine,
  facts: LineFacts,
): Subject[] {
  const subjects = subjectsOf(line, facts, kind, (name) => {
    const [adapter = '', op = ''] = name.split('.');
    return stackOpOf(registry.find(adapter, op)) !== undefined;
  });
  const migrates = registry.find(line.adapter, line.op)?.forwardOnly;
  const schema = kind ? undefined : migrates ? unreadMigration : schemaSubject(line, facts.schema);
  return subjects.map((subject) =>
    schema && (migrates || subject.action === 'run') ? { ...subject, schema } : subject,
  );
}

export const rulesIn = (policy: Policy, environments: readonly string[]): EnvironmentRule[] =>
  environments.flatMap((environment) =>
    (environmentPolicy(policy, environment).rules ?? []).map((rule) => ({ ...rule, environment })),
  );

/** A line that writes to no protected environment has no rules, so its effects need review like any other unmatched effect. */
function rulesOfLine(policy: Policy, scope: string, facts: LineFacts): LineRules {
  const guarded = facts.environments.filter((environment) => isProtected(policy, environment));
  const environments = guarded.length > 0 ? guarded : facts.environments;
  const takesPullRequests = (environment: string): boolean =>
    policy.plans.some(({ events }) => events.pullRequest.includes(environment));
  // mutation-point: rules.merged
  const needsMerge = scope !== mainScope && !environments.every(takesPullRequests);
  return { rules: rulesIn(policy, environments), environments, facts, needsMerge };
}

function judgeLine(line: PlannedLine, subjects: readonly Subject[], scope: LineRules): JudgedEffect[] {
  const writes = subjects.map((subject) => judgeEffect(subject, scope));
  const redeploys =
    line.redeploys === undefined
      ? []
      : [judgeRedeploy({ line: line.id, resource: line.redeploys }, subjects, writes, scope)];
  // mutation-point: rules.unplanned
  const unplanned = line.leftOut ? 'it failed, or depends on a line that did' : scope.facts.unplanned;
  if (unplanned === undefined) return [...writes, ...redeploys];
  return [...writes, ...redeploys, judgeUnplanned(line.id, unplanned, scope)];
}

const denialsOf = ({ verdict, rules, line, resource, action, objections, schema }: JudgedEffect): Denial[] =>
  (verdict === 'deny' ? rules : []).map((rule) => {
    const about = { rule, line, ...definedFields({ resource }) };
    if (schema && objections.some(({ name, match }) => name === rule && match.schema))
      return { ...about, message: `Rule "${rule}" denies line ${line}: ${schema.text}.`, schema: schema.causes };
    const what = `${action === 'todo' ? 'ask for' : action} ${resource ?? 'what it declares'}`;
    return { ...about, message: `Rule "${rule}" denies the plan: line ${line} would ${what}.` };
  });

const reviewOf = (
  { name, environment, required, approvers, teams, match }: EnvironmentRule,
  schema: JudgedEffect['schema'],
): RequiredReview => ({
  rule: name,
  environment,
  ...definedFields({ required, approvers, teams }),
  ...(match.schema && schema?.isUnbound && { isNew: true }),
});
