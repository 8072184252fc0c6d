/** Finds rules, and values of rules, that can match nothing. */

import type { Rule } from '../../model/config/policy.ts';
import type { RuleAction } from '../../model/config/rule.ts';
import type { OpRegistry } from '../../model/op/op.ts';
import { builtinRecipes } from '../../plan/recipes/builtin/index.ts';
import { matchesGlob } from '../../text/name-glob.ts';
import { nearest } from '../../text/nearest.ts';
import { listed, quoted } from '../../text/quoted.ts';
import type { GuardWarning } from './guard-warning.ts';
import { type GlobKey, isMalformed } from './malformed-values.ts';
import { everyShape, globsOverlap, type KnownLine, type OpShape, shapeOf } from './op-shapes.ts';
import { shadowingRules } from './shadowed-rules.ts';
import {
  type Candidates,
  hasOpPrefix,
  isUnmatchedAddress,
  isUnmatchedPath,
  isUnmatchedType,
  knownValues,
} from './unmatched-values.ts';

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

/** Its path and message start below the rule. */
type Finding = GuardWarning;

export function ruleWarnings(rules: readonly Rule[], context: RuleContext): GuardWarning[] {
  return rules.flatMap((rule, at) =>
    findingsOf(rule, rules, context).map(({ path, message, hint }) => ({
      path: ['rules', at, ...path],
      message: `${rule.verdict} rule "${rule.name}" of ${context.environment}: ${message}.`,
      hint,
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
  const named = context.lines.filter(({ id }) => matchesSome(match.line, [id]));
  const candidates = candidatesOf(rule, named, context);
  const typed = { ...candidates, shapes: candidates.shapes.filter((shape) => mayHaveType(rule, shape)) };
  const unmatched = (key: GlobKey, isUnmatched: (glob: string) => boolean): Finding[] =>
    (match[key] ?? []).flatMap((glob, at) => {
      if (!isUnmatched(glob)) return [];
      const known = { ...knownValues(candidates), line: context.lines.map(({ id }) => id), op: [] };
      return [{ path: ['match', key, at], ...matchesNothing(key, glob, known[key]) }];
    });
  const steps: (() => Finding[])[] = [
    () =>
      (['line', 'op', 'type', 'address', 'path'] as const).flatMap((key) =>
        unmatched(key, (glob) => isMalformed(key, glob)),
      ),
    () => [
      ...unmatched('line', (glob) => isMissingLine(glob, rule, named, context)),
      ...linesElsewhere(rule, named, context),
    ],
    () => (candidates.shapes.length === 0 ? [otherOp(named)] : []),
    () => (isOnLedgerOnly(rule) ? [] : unmatched('type', (glob) => isUnmatchedType(glob, candidates))),
    () =>
      actionFindings(
        rule,
        typed.shapes.filter((shape) => mayHaveAddress(rule, shape)),
        named,
      ),
    () => [
      ...unmatched('address', (glob) => isUnmatchedAddress(glob, typed)),
      ...unmatched('path', (glob) => isUnmatchedPath(glob, typed)),
    ],
    () => schemaFindings(rule, typed, context),
    () => allowFindings(rule),
    () => shadowFindings(rule, rules, candidates.shapes),
  ];
  return steps.reduce<Finding[]>((found, step) => (found.length > 0 ? found : step()), []);
}

const howToWrite: Readonly<Record<GlobKey, string>> = {
  line: 'Write an `id` of the plan file. For a line that does not exist yet, use `op`, `type` or `address`',
  op: 'Write an op, such as `command.run`',
  type: 'Write an op, or a type as a plan shows it, such as `aws_iam_role`, `aws:iam/role:Role` or `Role`',
  address: 'Write the address as a plan shows it beside its verdict',
  path: 'Write an attribute as a plan shows it, such as `spec.containers[*].image`',
};

/** The nearest value is one that the glob matches in another letter case, one that ends with it, or one that is spelled alike. */
function matchesNothing(key: GlobKey, glob: string, known: readonly string[]): Omit<Finding, 'path'> {
  const [near = nearest(glob, known)] = [glob, `*:${glob}`, `*.${glob}`].flatMap((form) =>
    known.filter((value) => matchesGlob(form.toLowerCase(), value.toLowerCase())),
  );
  return {
    message: `${quoted(`${key}: ${glob}`)} matches nothing${near ? `; the nearest is ${quoted(near)}` : ''}`,
    hint: `${howToWrite[key]}. Every character but \`*\` stands for itself, and several values need a list, as in \`[a, b]\`.`,
  };
}

const isOnly = ({ match }: Rule, actions: readonly RuleAction[]): boolean =>
  match.action?.every((action) => actions.includes(action)) ?? false;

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
function isMissingLine(glob: string, rule: Rule, named: readonly KnownLine[], { lines, knows }: RuleContext): boolean {
  const ids = lines.map(({ id }) => id);
  if (knows === 'some plans' || matchesSome([glob], ids)) return false;
  const isTypo = !glob.includes('*') && nearest(glob, ids) !== undefined;
  return isTypo || (knows === 'every plan' && named.length === 0 && rule.verdict !== 'allow');
}

function linesElsewhere(rule: Rule, named: readonly KnownLine[], { environment, knows }: RuleContext): Finding[] {
  // The line may have been applied there before, and be an orphan now.
  const allowsRemoval = rule.verdict === 'allow' && isOnly(rule, ['delete', 'forget', 'move']);
  if (knows === 'some plans' || allowsRemoval) return [];
  return (rule.match.line ?? []).flatMap((glob, at) => {
    const own = named.filter(({ id }) => matchesGlob(glob, id));
    if (own.length === 0 || own.some((line) => isJudgedIn(environment, line))) return [];
    const message = `${quoted(`line: ${glob}`)} matches nothing: the line is not applied in ${environment}`;
    const hint = 'Correct the line’s `environments`, or move the rule to an environment that has the line.';
    return [{ path: ['match', 'line', at], message, hint }];
  });
}

function otherOp(named: readonly KnownLine[]): Finding {
  const ops = listed([...new Set(named.map((line) => line.ops.at(-1) ?? ''))], 'or', 4);
  return {
    path: ['match', 'op'],
    message: `\`op\` and \`line\` exclude each other: an effect must match every key, and the line is a ${ops}`,
    hint: 'Remove one of the two keys, or write a rule for each.',
  };
}

/** A removal runs a command's or request's counterpart, which `deny` and `review` take for a deletion. */
function takesAction({ match, verdict }: Rule, { kind, actions }: OpShape): boolean {
  const implied = verdict !== 'allow' && kind !== 'resource' && kind !== 'stack' ? ['delete'] : [];
  return !actions || matchesSome(match.action, [...actions, ...implied]);
}

/** Judges each listed op and line by itself, since the others would hide one that never takes the action. */
function actionFindings(rule: Rule, shapes: readonly OpShape[], named: readonly KnownLine[]): Finding[] {
  const { action, op = [], line = [] } = rule.match;
  const key = (['address', 'type', 'line'] as const).find((name) => rule.match[name]) ?? 'op';
  const withOp = (glob: string): OpShape[] => shapes.filter(({ ops }) => matchesSome([glob], ops));
  const groups: (readonly [string, readonly OpShape[]])[] = [
    ...op.map((glob) => [`op: ${glob}`, withOp(glob)] as const),
    ...named.flatMap(({ id, ops }) => (line.includes(id) ? [[`line: ${id}`, withOp(ops.at(-1) ?? '')] as const] : [])),
    [`${key}: ${rule.match[key]?.join(', ')}`, shapes],
  ];
  const [name, group] =
    groups.find(([, some]) => some.length > 0 && !some.some((shape) => takesAction(rule, shape))) ?? [];
  if (!action || name === undefined || !group) return [];
  const taken = [...new Set(group.flatMap(({ actions = [] }) => actions))];
  const message = `${quoted(`action: ${action.join(', ')}`)} matches nothing of ${quoted(name)}: its actions are ${listed(taken)}`;
  return [{ path: ['match', 'action'], message, hint: 'List one of those, or remove `action` to match them all.' }];
}

function schemaFindings({ match }: Rule, { shapes, lines }: Candidates, { knows }: RuleContext): Finding[] {
  if (!match.schema) return [];
  const nothing = (why: string, hint: string): Finding[] => [
    { path: ['match', 'schema'], message: `\`schema: loss\` matches nothing: ${why}`, hint },
  ];
  if (!shapes.some(({ kind, migratesBy }) => !kind || (migratesBy && matchesSome(match.action, [migratesBy]))))
    return nothing('it is about the `run` of a command with `migrations`', 'Remove the keys that exclude one.');
  // A run also lists the lines of other environments, whose parameters it does not know.
  const isUndeclared = knows === 'every plan' && lines.every(({ migrates }) => migrates === false);
  return isUndeclared
    ? nothing('none of its lines has `migrations`', 'Add `migrations` to the line that changes the schema.')
    : [];
}

function allowFindings(rule: Rule): Finding[] {
  const never = (key: string, why: string, hint: string): Finding[] => [
    { path: ['match', key], message: `it can allow nothing: ${why}`, hint },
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
  const message = `it has no effect: all that it matches also falls under ${names.join(' or ')}, and the strictest rule wins in any order`;
  return [{ path: [], message, hint: 'A rule cannot be an exception. Narrow the stricter rule instead.' }];
}
