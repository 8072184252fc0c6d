import { LockkeeperError } from '../../errors/error.ts';

/** Matches `{name}` (a line variable) or `{id}` (the provider's id), but not the plan file's `${…}` syntax. */
const placeholder = /(?<!\$)\{([a-z][a-z0-9_]*)\}/g;

export const placeholdersIn = (path: string): readonly string[] => [...new Set([...path.matchAll(placeholder)].map(([, name]) => name as string))];

/**
 * Substitutes URI-encoded values, leaving unknown placeholders in place.
 * @throws LockkeeperError PARAM_INVALID for an empty value or a `.` or `..` segment, which would address a different resource.
 */
export function expandPath(path: string, values: Readonly<Record<string, string>>): string {
  const expanded = path.replaceAll(placeholder, (text, name: string) => (Object.hasOwn(values, name) ? encodeURIComponent(values[name] as string) : text));
  const [pathname = ''] = expanded.split(/[?#]/);
  const segments = pathname.split('/').slice(1);
  const empty = Object.entries(values).find(([name, value]) => value === '' && path.includes(`{${name}}`));
  if (empty) throw invalid(path, `\`${empty[0]}\` is empty`);
  if (!path.startsWith('/')) throw invalid(path, 'it must start with `/`');
  if (expanded.includes('#') || segments.some((step) => /^(\.|%2e){1,2}$/i.test(step))) throw invalid(path, 'it must not contain `#` or a `.` or `..` segment');
  return expanded;
}

/** Expands a path for keys and labels. Placeholders for pending outputs stay unencoded so that they can be substituted later. */
export function displayPath(path: string, values: Readonly<Record<string, string>>): string {
  const encode = (value: string) => (/^\{[^{}]+\}$/.test(value) ? value : encodeURIComponent(value));
  return path.replaceAll(placeholder, (text, name: string) => (Object.hasOwn(values, name) ? encode(values[name] as string) : text));
}

const invalid = (path: string, reason: string): LockkeeperError =>
  new LockkeeperError({ code: 'PARAM_INVALID', message: `Invalid request path \`${path}\`: ${reason}.`, details: { path } });
