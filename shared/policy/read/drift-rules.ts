import { parseShowPattern } from '../../drift/readers/parsing/show.ts';
import type { Problem } from '../../errors/error.ts';
import { parseAttributePath } from '../../json/attribute-path.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { Plan } from '../../model/config/plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import { didYouMean, nearest } from '../../text/nearest.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { environmentPolicy, policyPath } from '../policy.ts';
import { type PolicyCheck, selectStrings, selectValues } from './policy-check.ts';

const rules = ['environments', '*', 'drift', 'ignore', '*'] as const;

/** Rejects malformed attribute paths and ignore rules that match everything. */
export function validateDriftRules({ root, refuse }: PolicyCheck): void {
  for (const { value, path } of selectValues(root, rules)) {
    if (isPlainMap(value) && ['line', 'resource', 'path'].every((key) => value[key] === undefined))
      refuse(path, 'this rule would ignore all drift: set `line`, `resource` or `path`');
  }
  for (const { value, path } of selectStrings(root, [...rules, 'path']))
    validatePath(value, (message) => refuse(path, message));
  for (const { value, path } of selectStrings(root, ['environments', '*', 'drift', 'show', '*'])) {
    const [, attribute] = value.split('#');
    if (attribute !== undefined && parseShowPattern(`*#${attribute}`) === undefined)
      validatePath(attribute, (message) => refuse(path, message));
  }
}

/** Keys are matched literally, so a bare `*` is rejected as a mistaken wildcard. */
function validatePath(path: string, refuse: (message: string) => void): void {
  const segments = parseAttributePath(path);
  if (segments === undefined)
    refuse(`${quoted(path)} is not a valid path: write keys as \`a.b\` or \`a["b.c"]\`, and list indexes as \`a[0]\``);
  else if (segments.includes('*') && !path.includes('"*"'))
    refuse(
      `wildcards are not supported: a path already includes everything below it, so write ${segments[0] === '*' ? 'the key' : quoted(path.slice(0, path.indexOf('*')).replace(/\.$/, ''))}`,
    );
}

/** Warns about `drift.show` types that look like a misspelled `<adapter>.<op>`. Other tools' resource types use a different syntax. */
export function checkShownTypes({ root, warn }: PolicyCheck, types: readonly string[]): void {
  const adapters = new Set(types.map((type) => type.split('.')[0]));
  for (const { value, path } of selectStrings(root, ['environments', '*', 'drift', 'show', '*'])) {
    const [type = ''] = value.split('#');
    const isLikelyTypo =
      !types.includes(type) &&
      type.includes('.') &&
      (adapters.has(type.split('.')[0]) || nearest(type, types) !== undefined);
    if (!isLikelyTypo) continue;
    const message = `unknown resource type ${quoted(type)}${didYouMean(type, types)}: use ${listed(types, 'or')}, or another tool’s resource type`;
    warn(path, message);
  }
}

/**
 * Warns about drift rules that refer to lines missing from the plan. Checked during a run, when the plan is known. Skipped with several plans,
 * because the line may belong to another one.
 */
export function unknownLineWarnings(policy: Policy, environment: string, lines: readonly string[]): Problem[] {
  if (policy.plans.length > 1) return [];
  const { drift } = environmentPolicy(policy, environment);
  const referenced = [
    ...(drift.lines ?? []).map((line) => ({ line, what: 'drift.lines', so: 'the entry has no effect' })),
    ...drift.ignore.flatMap(({ line }) =>
      line === undefined ? [] : [{ line, what: 'drift.ignore', so: 'the rule has no effect' }],
    ),
  ];
  const unknown = new Map(
    referenced
      .filter(({ line }) => !lines.includes(line))
      .map((reference) => [`${reference.what} ${reference.line}`, reference]),
  );
  return [...unknown.values()].map(({ line, what, so }) => ({
    code: 'POLICY_DOUBTFUL',
    message: `${policyPath}: ${quoted(what)} for ${environment} refers to ${quoted(line)}, which is not a line in that environment${didYouMean(line, lines)}: ${so}.`,
  }));
}

/** Warns where `after` names an environment that the plan lacks. Each file is valid by itself. */
export const planReferenceWarnings = (policy: Policy, plan: Plan): Problem[] =>
  plan.environments.flatMap((name) => unknownUpstream(policy, plan, name));

function unknownUpstream(policy: Policy, { environments }: Plan, name: string): Problem[] {
  const upstream = environmentPolicy(policy, name).after?.environment;
  if (upstream === undefined || environments.includes(upstream)) return [];
  const lacking = `${quoted(upstream)}, which the plan does not declare${didYouMean(upstream, environments)}`;
  return [
    {
      code: 'POLICY_DOUBTFUL',
      message: `${policyPath}: ${name} comes after ${lacking}: no commit can reach ${name}.`,
      hint: 'Correct `after.environment`, or add that environment to the plan’s `environments`.',
    },
  ];
}
