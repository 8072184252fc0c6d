import type { Rule } from '../../model/config/policy.ts';
import { type RuleAction, ruleActions, verdicts } from '../../model/config/rule.ts';
import { matchesGlob } from '../../text/name-glob.ts';
import type { OpShape } from './op-shapes.ts';

/** What else a `deny` or `review` rule matches in an action. */
const alsoMatchedAs: Partial<Record<RuleAction, readonly RuleAction[]>> = {
  replace: ['delete', 'create'],
  adopt: ['update'],
};

/**
 * The stricter rules that together match all that `rule` does. Empty if something may be left.
 * @param shapes the ops that `rule` can match.
 */
export function shadowingRules(rule: Rule, rules: readonly Rule[], shapes: readonly OpShape[]): Rule[] {
  const wider = rules.filter(
    (other) => verdicts.indexOf(other.verdict) > verdicts.indexOf(rule.verdict) && coversPlaces(other, rule, shapes),
  );
  const covering = (rule.match.action ?? ruleActions.filter((action) => action !== 'redeploy')).map((action) =>
    wider.find(({ match }) =>
      match.action
        ? [action, ...(alsoMatchedAs[action] ?? [])].some((name) => match.action?.includes(name))
        : action !== 'redeploy',
    ),
  );
  return covering.every((stricter) => stricter !== undefined) ? [...new Set(covering)] : [];
}

/** Read as a name, the `*` of an inner glob is matched only by a `*` of an outer one. */
const covers = (outer: readonly string[] | undefined, inner: readonly string[] = ['*']): boolean =>
  outer === undefined || inner.every((name) => outer.some((glob) => matchesGlob(glob, name)));

const withChildren = (globs: readonly string[] | undefined): string[] | undefined =>
  globs?.flatMap((glob) => [glob, `${glob}.*`]);

function coversPlaces({ match: outer }: Rule, { match: inner }: Rule, shapes: readonly OpShape[]): boolean {
  const coversOps = (globs: readonly string[] | undefined): boolean =>
    shapes.every(({ ops }) => ops.some((op) => covers(globs, [op])));
  return (
    covers(outer.line, inner.line) &&
    (covers(outer.op, inner.op) || coversOps(outer.op)) &&
    (covers(outer.type, inner.type) || (shapes.every(({ kind }) => kind !== 'stack') && coversOps(outer.type))) &&
    covers(outer.address, inner.address) &&
    covers(outer.schema, inner.schema) &&
    covers(withChildren(outer.path), inner.path)
  );
}
