/** Finds rules, and values of rules, that can match nothing. */

import type { Rule } from '../../model/config/policy.ts';
import type { RuleAction } from '../../model/config/rule.ts';
import type { OpRegistry } from '../../model/op/op.ts';
import { builtinRecipes } from '../../plan/recipes/builtin/index.ts';
import { didYouMean } from '../../text/nearest.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { matchesGlob } from '../name-glob.ts';
import type { Doubt, Mistake } from './doubt.ts';
import { type GlobKey, globMistake } from './glob-mistakes.ts';
import { everyShape, globsOverlap, type KnownLine, type OpShape, shapeOf } from './op-shapes.ts';
import { shadowingRules } from './shadowed-rules.ts';
import {
  addressMistake,
  type Candidates,
  hasOpPrefix,
  lineIdMistake,
  pathMistake,
  typeMistake,
} from './value-mistakes.ts';

export interface RuleContext {
  readonly registry: OpRegistry;
  readonly environment: string;
  readonly lines: readonly KnownLine[];
  /**
   * What is known of the lines. `every plan`: all of them, as the author checks the files. `only plan`: those of a run,
   * where a rule against a line that does not exist yet should raise no warning. `some plans`: others may exist.
   */
  readonly knows: 'every plan' | 'only plan' | 'some plans';
}

type Finding = Mistake & { readonly path: readonly (string | number)[]; readonly what: string };

export function ruleDoubts(rules: readonly Rule[], context: RuleContext): Doubt[] {
  return rules.flatMap((rule, at) =>
    findingsOf(rule, rules, context).map(({ path, what, why, fix }) => ({
      path: ['rules', at, ...path],
      message: `${rule.verdict} rule "${rule.name}" of ${context.environment}: ${what}: ${why}.`,
      hint: fix,
    })),
  );
}

const matchesSome = (globs: readonly string[] | undefined, names: readonly string[]): boolean =>
  globs?.some((glob) => names.some((name) => matchesGlob(glob, name))) ?? true;

const isJudgedIn = (environment: string, { environments }: KnownLine): boolean =>
  environments?.includes(environment) ?? true;

/** Each key is judged among what the keys before it leave, and the first with a mistake ends the search. */
function findingsOf(rule: Rule, rules: readonly Rule[], context: RuleContext): Finding[] {
  const { match } = rule;
  const ofValues = (key: GlobKey, mistakeOf: (glob: string) => Mistake | undefined): Finding[] =>
    (match[key] ?? []).flatMap((glob, at) => {
      const mistake = mistakeOf(glob);
      return mistake
        ? [{ path: ['match', key, at], what: `${quoted(`${key}: ${glob}`)} matches nothing`, ...mistake }]
        : [];
    });
  const textMistake = (key: GlobKey, glob: string): Mistake | undefined =>
    globMistake(key, glob) ?? (key === 'line' ? lineIdMistake(glob) : undefined);
  const named = context.lines.filter(({ id }) => matchesSome(match.line, [id]));
  const candidates = candidatesOf(rule, named, context);
  const typed = { ...candidates, shapes: candidates.shapes.filter((shape) => mayHaveType(rule, shape)) };
  const steps: (() => Finding[])[] = [
    () =>
      (['line', 'op', 'type', 'address', 'path'] as const).flatMap((key) =>
        ofValues(key, (glob) => textMistake(key, glob)),
      ),
    () => ofValues('line', (glob) => missingLine(glob, rule, named, context)),
    () => (candidates.shapes.length === 0 ? [otherOp(named)] : []),
    () => (isOnLedgerOnly(rule) ? [] : ofValues('type', (glob) => typeMistake(glob, candidates))),
    () =>
      actionFindings(
        rule,
        typed.shapes.filter((shape) => mayHaveAddress(rule, shape)),
        named,
      ),
    () => [
      ...ofValues('address', (glob) => addressMistake(glob, typed)),
      ...ofValues('path', (glob) => pathMistake(glob, typed)),
    ],
    () => allowFindings(rule),
    () => shadowFindings(rule, rules, candidates.shapes),
  ];
  return steps.reduce<Finding[]>((found, step) => (found.length > 0 ? found : step()), []);
}

const isOnly = ({ match }: Rule, actions: readonly RuleAction[]): boolean =>
  match.action?.every((one) => actions.includes(one)) ?? false;

/** These act on a whole stack, whose type is then its op. */
const isOnLedgerOnly = (rule: Rule): boolean => isOnly(rule, ['forget', 'move']);

const recipeOps = (): string[][] =>
  [...builtinRecipes].flatMap(([provider, { ops }]) =>
    Object.entries(ops).map(([name, { kind }]) => [`http.${kind}`, `${provider}.${name}`]),
  );

function candidatesOf({ match }: Rule, named: readonly KnownLine[], context: RuleContext): Candidates {
  const { registry, environment, lines, knows } = context;
  const inPlans = lines.map(({ ops }) => shapeOf(registry, ops));
  const namesKnownLines =
    knows !== 'some plans' &&
    match.line?.every((glob) => glob !== '*' && named.some(({ id }) => matchesGlob(glob, id))) === true;
  const known = [...everyShape(registry, recipeOps()), ...inPlans];
  // A repository's recipe that no line uses yet.
  const others = (match.op ?? []).filter((glob) => !known.some(({ ops }) => matchesSome([glob], ops)));
  const shapes = namesKnownLines
    ? named.map(({ ops }) => shapeOf(registry, ops))
    : [...known, ...others.map((glob) => shapeOf(registry, [glob]))];
  return {
    environment,
    shapes: shapes.filter(({ ops }) => matchesSome(match.op, ops)),
    lines: named.filter((line) => matchesSome(match.op, line.ops) && isJudgedIn(environment, line)),
    hasNoStack: knows !== 'some plans' && lines.length > 0 && inPlans.every(({ kind }) => kind !== 'stack'),
  };
}

/** A stack's resources have types of every form but that of an op. */
function mayHaveType(rule: Rule, { kind, ops }: OpShape): boolean {
  const { type } = rule.match;
  if (!kind || matchesSome(type, ops)) return true;
  return kind === 'stack' && !type?.every((glob) => /^[a-z0-9_]+\.[a-z_*]+$/.test(glob));
}

const mayHaveAddress = ({ match }: Rule, { kind, addresses }: OpShape): boolean =>
  match.address?.some((glob) =>
    kind === 'stack' ? !hasOpPrefix(glob) : (addresses?.some((form) => globsOverlap(glob, form)) ?? true),
  ) ?? true;

/** An `allow` rule that matches nothing does no harm, and any rule may keep a former line in its list. */
function missingLine(glob: string, rule: Rule, named: readonly KnownLine[], context: RuleContext): Mistake | undefined {
  const { environment, lines, knows } = context;
  if (knows === 'some plans') return undefined;
  const own = named.filter(({ id }) => matchesGlob(glob, id));
  if (own.length > 0) {
    if (own.some((line) => isJudgedIn(environment, line))) return undefined;
    // It may have been applied there before, and be an orphan now.
    if (isOnly(rule, ['delete', 'forget', 'move']) && rule.verdict === 'allow') return undefined;
    return {
      why: `the line is not applied in ${environment}`,
      fix: 'Correct the line’s `environments`, or move the rule to an environment that has the line.',
    };
  }
  const ids = lines.map(({ id }) => id);
  const guess = glob.includes('*') ? '' : didYouMean(glob, ids);
  if (guess === '' && (knows !== 'every plan' || named.length > 0 || rule.verdict === 'allow')) return undefined;
  return {
    why: `no plan has a line ${quoted(glob)}${guess}`,
    fix: 'Correct the id. To stop a line that does not exist yet, use `op`, `type` or `address`: its author chooses the id.',
  };
}

const otherOp = (named: readonly KnownLine[]): Finding => ({
  path: ['match', 'op'],
  what: '`op` and `line` exclude each other',
  why: `an effect must match every key, and the line is a ${listed([...new Set(named.map(({ ops }) => ops.at(-1) ?? ''))], 'or', 4)}`,
  fix: 'Remove one of the two keys, or write a rule for each.',
});

/** A removal runs a command's or request's counterpart, which `deny` and `review` take for a deletion. */
function takesAction({ match, verdict }: Rule, { kind, actions }: OpShape): boolean {
  const implied = verdict !== 'allow' && kind !== 'resource' && kind !== 'stack' ? ['delete'] : [];
  return !actions || matchesSome(match.action, [...actions, ...implied]);
}

/** Judges each listed op and line by itself, since the others would hide one that never takes the action. */
function actionFindings(rule: Rule, shapes: readonly OpShape[], named: readonly KnownLine[]): Finding[] {
  const { action, op = [], line = [] } = rule.match;
  const key = (['address', 'type', 'line'] as const).find((one) => rule.match[one]) ?? 'op';
  const withOp = (glob: string): OpShape[] => shapes.filter(({ ops }) => matchesSome([glob], ops));
  const groups: (readonly [string, readonly OpShape[]])[] = [
    ...op.map((glob) => [`op: ${glob}`, withOp(glob)] as const),
    ...named.flatMap(({ id, ops }) => (line.includes(id) ? [[`line: ${id}`, withOp(ops.at(-1) ?? '')] as const] : [])),
    [`${key}: ${rule.match[key]?.join(', ')}`, shapes],
  ];
  const [name, group] = groups.find(([, some]) => some.length > 0 && !some.some((one) => takesAction(rule, one))) ?? [];
  if (!action || name === undefined || !group) return [];
  const taken = [...new Set(group.flatMap(({ actions = [] }) => actions))];
  return [
    {
      path: ['match', 'action'],
      what: `${quoted(`action: ${action.join(', ')}`)} matches nothing of ${quoted(name)}`,
      why: `its actions are ${listed(taken)}`,
      fix: 'List one of those, or remove `action` to match them all.',
    },
  ];
}

function allowFindings(rule: Rule): Finding[] {
  const never = (key: string, why: string, fix: string): Finding[] => [
    { path: ['match', key], what: 'it can allow nothing', why, fix },
  ];
  if (rule.verdict !== 'allow') return [];
  if (isOnly(rule, ['redeploy']))
    return never('action', 'a redeploy is allowed with the writes that cause it', 'Allow those writes instead.');
  if (rule.match.path && isOnly(rule, ['delete', 'replace', 'import', 'forget', 'move']))
    return never('path', '`path` covers only updates and creates', 'Remove `path`.');
  if (isOnly(rule, ['adopt', 'import']) && !rule.including?.includes('adoption'))
    return never('action', 'an adoption or import needs approval by default', 'Add `including: [adoption]`.');
  return [];
}

function shadowFindings(rule: Rule, rules: readonly Rule[], shapes: readonly OpShape[]): Finding[] {
  const names = shadowingRules(rule, rules, shapes).map(({ verdict, name }) => `${verdict} rule "${name}"`);
  if (names.length === 0) return [];
  const why = `all that it matches also falls under ${names.join(' or ')}, and the strictest rule wins in any order`;
  return [
    {
      path: [],
      what: 'it has no effect',
      why,
      fix: 'A rule cannot be an exception. Narrow the stricter rule instead.',
    },
  ];
}
