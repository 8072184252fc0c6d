/** What `drift.ignore` covers. Scans, plans and applies of every kind of line ask here. */
import { isInstanceOf } from '../../drift/format/address.ts';
import { hasDrifted } from '../../drift/format/record.ts';
import { type ComparedRecord, setAttributesApart } from '../../drift/format/set-apart.ts';
import { formatAttributePath, parseAttributePath } from '../../json/attribute-path.ts';
import type { DriftPolicy } from '../config/policy.ts';
import type { ResourceChange } from '../op/resource.ts';
import type { ScannedLine, ScannedResource } from './scanned-line.ts';

/** A `drift.ignore` rule already matched to a line. */
export type IgnoreRule = Omit<DriftPolicy['ignore'][number], 'line'>;

export const ignoreRulesForLine = (line: string, rules: DriftPolicy['ignore']): IgnoreRule[] =>
  rules.filter((rule) => rule.line === undefined || rule.line === line).map(({ line: _line, ...rule }) => rule);

type Named = Pick<ResourceChange, 'key' | 'label'>;

export const ignoreRulesForResource = (rules: readonly IgnoreRule[], named: Named): IgnoreRule[] =>
  rules.filter(({ resource }) => resource === undefined || isNameOf(resource, named));

/** A stack's resource has its address as label, and `<stack>/<address>` as key. */
const inStack = (stack: string, address: string): Named => ({ key: `${stack}/${address}`, label: address });

/** The name of a stack's block, with or without the stack, also names its instances. */
function isNameOf(name: string, { key, label }: Named): boolean {
  if (name === key || name === label) return true;
  if (!key.endsWith(`/${label}`)) return false;
  const stack = key.slice(0, -label.length);
  return isInstanceOf(label, name) || (name.startsWith(stack) && isInstanceOf(label, name.slice(stack.length)));
}

/**
 * Applies ignore rules to a drifted resource. Returns the reasons, the remaining fields (`left`), and whether all drift is ignored (`all`).
 * Path rules do not apply to missing or replaced resources.
 */
export function ignoredPaths<Field extends { readonly path: string }>(
  rules: readonly IgnoreRule[],
  { key, label, fields }: Named & { readonly fields: readonly Field[] },
  drifted: NonNullable<ScannedResource['drifted']>,
): {
  readonly reasons: NonNullable<ScannedResource['ignored']>;
  readonly left: readonly Field[];
  readonly all: boolean;
} {
  const matching = ignoreRulesForResource(rules, { key, label });
  const whole = matching.find(({ path }) => path === undefined);
  if (whole) return { reasons: [{ reason: whole.reason }], left: [], all: true };
  if (drifted !== 'changed') return { reasons: [], left: fields, all: false };
  const ruleOf = (path: string) => matching.find((rule) => rule.path !== undefined && covers(rule.path, path));
  const reasons = fields.flatMap(({ path }) => {
    const rule = ruleOf(path);
    return rule ? [{ path, reason: rule.reason }] : [];
  });
  const left = fields.filter(({ path }) => ruleOf(path) === undefined);
  return { reasons, left, all: reasons.length > 0 && left.length === 0 };
}

/**
 * Applies ignore rules to a stack's record. Ignored attributes are set apart, and a resource with no other drift is in sync. An ignored
 * resource that is gone counts as neither in sync nor missing.
 */
export function withoutIgnored<T extends ComparedRecord>(
  record: T,
  stack: string,
  rules: readonly IgnoreRule[],
): { readonly record: T; readonly reasons: NonNullable<ScannedResource['ignored']> } {
  if (!hasDrifted(record)) return { record, reasons: [] };
  const { address, status, attributes = [] } = record;
  const kind = status === 'missing' ? 'missing' : 'changed';
  const { reasons, left, all } = ignoredPaths(rules, { ...inStack(stack, address), fields: attributes }, kind);
  if (!all || attributes.length > 0) {
    const kept = new Set(left);
    return { record: setAttributesApart(record, 'ignored', (one) => !kept.has(one)), reasons };
  }
  const { attributes: _none, ...rest } = record;
  const why = { reason: 'filtered', detail: `ignored, ${reasons[0]?.reason}` } as const;
  const verdict =
    kind === 'missing' ? { status: 'not-observed', unobserved: why } : { status: 'in-sync', attributesUnobserved: why };
  const changed: Pick<ComparedRecord, 'address'> = { ...rest, ...verdict };
  // The other fields of `T` are in `rest`.
  return { record: changed as T, reasons };
}

/** Terraform's AWS provider, and those derived from it, repeat each tag in these attributes, beside the provider's default tags. */
const tagMirrors = ['tags_all', 'tagsAll'];

/** A rule for a tag covers both of its places. A rule for all of a mirror covers only the mirror, so that `tags` is still compared. */
function covers(rule: string, path: string): boolean {
  const [name = '', ...below] = parseAttributePath(rule) ?? [];
  const isMirrored = tagMirrors.includes(String(name)) && below.length > 0;
  const twins = name === 'tags' ? tagMirrors : isMirrored ? ['tags'] : [];
  return [rule, ...twins.map((twin) => formatAttributePath([twin, ...below]))].some((at) => isAtOrBelow(path, at));
}

/** Compares parsed paths, so `a.b` equals `a["b"]`. */
export function isAtOrBelow(path: string, at: string): boolean {
  const [segments, ancestor] = [parseAttributePath(path), parseAttributePath(at)];
  if (!segments || !ancestor) return path === at;
  return (
    ancestor.length <= segments.length && ancestor.every((step, index) => String(step) === String(segments[index]))
  );
}

/** `resources` is undefined if the line could not be scanned. */
export interface LineIgnoreRules {
  readonly rules: readonly IgnoreRule[];
  readonly resources: readonly Named[] | undefined;
}

/** A stack's `resources` are only those with findings. Its records name the rest, unless they were cut short. */
export function rulesWithResources(
  rules: readonly IgnoreRule[],
  scanned: ScannedLine | undefined,
  stack = '',
): LineIgnoreRules {
  if (scanned?.looked !== 'yes' || scanned.stack?.more) return { rules, resources: undefined };
  const recorded = (scanned.stack?.records ?? []).map(({ address }) => inStack(stack, address));
  return { rules, resources: [...scanned.resources, ...recorded] };
}

/** Lists resource names in ignore rules that match nothing. Skips rules that cover a line that could not be scanned. */
export function unmatchedResourceNames(lines: readonly LineIgnoreRules[]): string[] {
  const named = new Set(
    lines.flatMap(({ rules }) => rules.flatMap(({ resource }) => (resource === undefined ? [] : [resource]))),
  );
  return [...named].filter((name) => {
    const matching = lines.filter(({ rules }) => rules.some(({ resource }) => resource === name));
    return matching.every(({ resources }) => resources !== undefined && !resources.some((one) => isNameOf(name, one)));
  });
}
