import type { Binding, LineFacts } from '../../model/approval/plan-facts.ts';
import type { EffectVerdict } from '../../model/approval/ruling.ts';
import type { Rule } from '../../model/config/policy.ts';
import type { OptIn } from '../../model/config/rule.ts';
import { ruleNames } from '../../render/text/approval/approval-text.ts';
import { listed } from '../../text/quoted.ts';
import { fullyMatches, matchesLine, mayMatch, namesResource } from './match.ts';
import type { SchemaSubject } from './schema-facts.ts';
import type { Subject } from './subjects.ts';

export interface EnvironmentRule extends Rule {
  readonly environment: string;
}

/** The rules that apply to one line. */
export interface LineRules {
  readonly rules: readonly EnvironmentRule[];
  /** Each of these environments must allow an effect. */
  readonly environments: readonly string[];
  readonly facts: LineFacts;
  /** The plan is a branch's or pull request's, and writes to an environment that is not meant for those. */
  readonly needsMerge: boolean;
}

export interface JudgedEffect extends EffectVerdict {
  /** The `deny` and `review` rules that match. */
  readonly objections: readonly EnvironmentRule[];
  readonly schema?: Subject['schema'];
}

type Finding = Pick<JudgedEffect, 'verdict' | 'rules' | 'reason' | 'objections'>;

const namesOf = (rules: readonly Rule[]): string[] => [...new Set(rules.map(({ name }) => name))];

const needsReview = (reason: string): Finding => ({ verdict: 'review', rules: [], reason, objections: [] });

export function judgeEffect(subject: Subject, scope: LineRules): JudgedEffect {
  const { line, resource, action, schema } = subject;
  // mutation-point: rules.strictest
  const objections = scope.rules.filter(({ verdict, match }) => verdict !== 'allow' && mayMatch(match, subject));
  const onLosses = objections.filter(({ match }) => match.schema);
  if (!schema || onLosses.length === 0)
    return { line, resource, action, ...(objectionOf(objections) ?? allowanceOf(subject, scope)) };
  return { line, resource, action, schema, ...findingOnLosses(schema, objections, onLosses) };
}

/** While the evidence has yet to come, a rule on losses neither objects nor lets an `allow` rule promise anything. */
function findingOnLosses(
  { causes, text }: SchemaSubject,
  objections: readonly EnvironmentRule[],
  onLosses: readonly EnvironmentRule[],
): Finding {
  const isOpen = causes.length === 0;
  const found = objectionOf(isOpen ? objections.filter((rule) => !onLosses.includes(rule)) : objections);
  const later = `the release decides ${ruleNames(namesOf(onLosses))}, because ${text}`;
  if (!found) return needsReview(later);
  return { ...found, reason: isOpen ? `${found.reason}; ${later}` : `${found.reason}: ${text}` };
}

/** A redeploy only delivers its line's writes, so their rules cover it. A rule that lists `redeploy` can object to it. */
export function judgeRedeploy(
  where: Required<Pick<EffectVerdict, 'line' | 'resource'>>,
  subjects: readonly Subject[],
  writes: readonly JudgedEffect[],
  { rules }: LineRules,
): JudgedEffect {
  const objections = rules.filter(
    ({ verdict, match }) =>
      verdict !== 'allow' &&
      match.action?.includes('redeploy') &&
      !match.schema &&
      subjects.some((subject) =>
        mayMatch({ ...match, action: ['redeploy'] }, { ...subject, implied: [...subject.implied, 'redeploy'] }),
      ),
  );
  const following = writes.every(({ verdict }) => verdict === 'allow')
    ? allowedBy([...new Set(writes.flatMap((one) => one.rules))])
    : needsReview('it follows a change that is not allowed');
  return { ...where, action: 'redeploy', ...(objectionOf(objections) ?? following) };
}

/** A line whose effects are unknown needs review, unless a rule denies whatever a new line of its kind does first. */
export function judgeUnplanned(line: string, why: string, { rules, facts }: LineRules): JudgedEffect {
  const { ops, firstAction: action } = facts;
  const possible = rules.filter(({ verdict, match }) => verdict === 'deny' && matchesLine(match, { line, ops }));
  const certain = possible.filter(
    ({ match }) =>
      action &&
      (match.action?.includes(action) ?? true) &&
      !match.address &&
      !match.path &&
      !match.schema &&
      (!match.type || matchesLine({ op: match.type }, { line, ops })),
  );
  const denial = objectionOf(certain);
  if (denial && action) return { line, action, ...denial };
  return {
    line,
    ...needsReview(possible.length === 0 ? why : `${why}; ${ruleNames(namesOf(possible))} may still deny it`),
  };
}

function objectionOf(objections: readonly EnvironmentRule[]): Finding | undefined {
  if (objections.length === 0) return undefined;
  const denying = namesOf(objections.filter(({ verdict }) => verdict === 'deny'));
  if (denying.length > 0)
    return { verdict: 'deny', rules: denying, reason: `denied by ${ruleNames(denying)}`, objections };
  const rules = namesOf(objections);
  return { verdict: 'review', rules, reason: `review required by ${ruleNames(rules)}`, objections };
}

const allowedBy = (rules: readonly string[]): Finding => ({
  verdict: 'allow',
  rules,
  reason: `allowed by ${ruleNames(rules)}`,
  objections: [],
});

function allowanceOf(subject: Subject, { rules, environments, facts, needsMerge }: LineRules): Finding {
  const covering: EnvironmentRule[] = [];
  for (const environment of environments) {
    const matching = rules
      .filter(
        (rule) => rule.environment === environment && rule.verdict === 'allow' && fullyMatches(rule.match, subject),
      )
      .map((rule) => ({ rule, gap: whyNotCovered(rule, subject, facts.bindings?.[subject.recordedAs]) }));
    const [first] = matching;
    const none = environments.length > 1 ? `no rule of ${environment} allows it` : 'no rule allows it';
    if (!first) return needsReview(nearMiss(rules, environment, subject) ?? none);
    const found = matching.filter(({ gap }) => gap === undefined).map(({ rule }) => rule);
    if (found.length === 0) return needsReview(`rule "${first.rule.name}" does not cover it: ${first.gap}`);
    covering.push(...found);
  }
  if (needsMerge) return needsReview('rules allow it only on the default branch');
  return allowedBy(namesOf(covering));
}

/** Names the attributes that keep a rule with `path` from matching. A provider often changes others along with one. */
function nearMiss(rules: readonly EnvironmentRule[], environment: string, subject: Subject): string | undefined {
  for (const { name, match } of rules.filter((rule) => rule.environment === environment && rule.verdict === 'allow')) {
    const others = subject.paths.filter((path) => !fullyMatches(match, { ...subject, paths: [path] }));
    if (others.length > 0 && others.length < subject.paths.length)
      return `rule "${name}" does not cover it: its \`path\` lacks ${listed(others.slice(0, 3))}`;
  }
  return undefined;
}

const noveltyTexts: Readonly<Record<OptIn, string>> = {
  secret: 'the line has a new or changed `secret` reference',
  from: 'the line has a new or changed `from` reference',
  adoption: 'it takes over something that Lockkeeper has not written before',
  reconcile: 'it overwrites a change made outside Lockkeeper',
  code: 'the line’s code is new or changed',
};

function whyNotCovered({ match, including = [] }: Rule, subject: Subject, binding?: Binding): string | undefined {
  // mutation-point: rules.unknown
  if (subject.unknown.length > 0) return `${listed(subject.unknown.slice(0, 3))} is not known yet`;
  if (!binding) return 'the plan was made before the rule existed';
  const what = subject.inStack ? 'stack' : 'resource';
  // mutation-point: rules.binding
  if (!binding.managed && !namesResource(match, subject))
    return `line ${subject.line} has not written this ${what} in a finished release, and the rule’s \`address\` does not name it`;
  if (!binding.managed && !binding.knownAccount) return 'no earlier release wrote to this provider account';
  // mutation-point: rules.opt-in
  const missing = [...new Set([...subject.novel, ...binding.novel])].filter((one) => !including.includes(one));
  return missing.length === 0 ? undefined : missing.map((one) => noveltyTexts[one]).join('; ');
}
