import { LockkeeperError } from '../../errors/error.ts';
import type { Scalar } from '../../model/config/plan.ts';
import { isValue, type ResolvedParams, type Value } from '../../model/op/value.ts';
import { invalid, keyText } from '../../plan/params/param.ts';
import { entriesAt } from '../../plan/params/value-tree.ts';

/** Matches `{name}` (a line variable) or `{id}` (the provider's id), but not the plan file's `${…}` syntax. */
export const placeholder = /(?<!\$)\{([a-z][a-z0-9_]*)\}/g;

export const placeholdersIn = (path: string): readonly string[] => [
  ...new Set([...path.matchAll(placeholder)].map(([, name]) => name as string)),
];

/**
 * Substitutes URI-encoded values, leaving unknown placeholders in place.
 * @throws LockkeeperError PARAM_INVALID for an empty value or a `.` or `..` segment, which would address a different resource.
 */
export function expandPath(path: string, values: Readonly<Record<string, string>>): string {
  const expanded = path.replaceAll(placeholder, (text, name: string) =>
    Object.hasOwn(values, name) ? encodeURIComponent(values[name] as string) : text,
  );
  const [pathname = ''] = expanded.split(/[?#]/);
  const segments = pathname.split('/').slice(1);
  const empty = Object.entries(values).find(([name, value]) => value === '' && path.includes(`{${name}}`));
  if (empty) throw invalidPath(path, `\`${empty[0]}\` is empty`);
  if (!path.startsWith('/')) throw invalidPath(path, 'it must start with `/`');
  if (expanded.includes('#') || segments.some((step) => /^(\.|%2e){1,2}$/i.test(step)))
    throw invalidPath(path, 'it must not contain `#` or a `.` or `..` segment');
  return expanded;
}

/** Expands a path for keys and labels. Placeholders for pending outputs stay unencoded so that they can be substituted later. */
export function displayPath(path: string, values: Readonly<Record<string, string>>): string {
  const encode = (value: string) => (/^\{[^{}]+\}$/.test(value) ? value : encodeURIComponent(value));
  return path.replaceAll(placeholder, (text, name: string) =>
    Object.hasOwn(values, name) ? encode(values[name] as string) : text,
  );
}

const invalidPath = (path: string, reason: string): LockkeeperError =>
  new LockkeeperError({
    code: 'PARAM_INVALID',
    message: `Invalid request path \`${path}\`: ${reason}.`,
    details: { path },
  });

/** Returns `vars` as strings. They end up in resource keys, so they cannot be secret. @throws LockkeeperError SECRET_IN_IDENTITY; PARAM_INVALID for `keep`. */
export const variablesOf = (params: ResolvedParams): Readonly<Record<string, string>> =>
  Object.fromEntries(
    entriesAt(params, 'vars').map(([name, tree]) => [name, String(identityValue(tree as Value, `vars.${name}`))]),
  );

/** Unwraps a value that identifies a resource. It must be known and not secret. */
export function identityValue(value: Value, name: string): Scalar {
  if (!isValue(value)) throw invalid(`\`${name}\` must be a single value.`);
  keyText({ [name]: value }, name);
  return value.kind === 'known' ? value.value : '';
}

/** Substitutes placeholders in the strings of a JSON value. A string that is exactly one placeholder takes the value's type. */
export function expandJson(json: unknown, values: Readonly<Record<string, Scalar>>): unknown {
  if (Array.isArray(json)) return json.map((item) => expandJson(item, values));
  if (typeof json === 'object' && json !== null)
    return Object.fromEntries(Object.entries(json).map(([name, item]) => [name, expandJson(item, values)]));
  if (typeof json !== 'string') return json;
  const whole = Object.entries(values).find(([name]) => json === `{${name}}`);
  return whole
    ? whole[1]
    : json.replaceAll(placeholder, (text, name: string) => (Object.hasOwn(values, name) ? String(values[name]) : text));
}
