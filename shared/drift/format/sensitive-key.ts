import { tryParseJson } from '../../json/try-parse.ts';
import { credentialParts, isCredentialName } from '../../redact/credentials.ts';

/** Matched against the key after conversion to lower snake case. */
const sensitiveWords =
  /pass(?:word|wd|phrase|code)|secret|credential|token|api_?key|private_?key|authorization|connection_?string|(?:^|_)(?:pwd|pass|auth|dsn)(?:_|$)/;

/** Whether a key looks like the name of a secret: `db_password`, `api_token`, `clientSecret`, `ACCESS-KEY`, `password2`. */
export function isSensitiveKey(key: string): boolean {
  const snake = key
    .replace(/([a-z0-9])([A-Z])/g, '$1_$2')
    .replace(/[^A-Za-z0-9]+/g, '_')
    .replace(/_?\d+$/, '')
    .toLowerCase();
  return sensitiveWords.test(snake) || isCredentialName(snake);
}

/** The keys of an attribute's path: `tags["api.token"].list[0]` has `tags`, `api.token`, `list` and `0`. */
function keysOf(path: string): string[] {
  return [...path.matchAll(/\[\s*"((?:[^"\\]|\\.)*)"\s*\]|\[\s*'((?:[^'\\]|\\.)*)'\s*\]|([^.[\]/]+)/g)].map(
    ([, double, single, plain]) => double ?? single ?? plain ?? '',
  );
}

export const isSensitivePath = (path: string): boolean => keysOf(path).some(isSensitiveKey);

/** Values nested more deeply are treated as sensitive. */
const maxDepth = 64;

/** Whether a value contains a non-empty sensitive key, or a URL or connection string with a password. Also searches JSON embedded in strings. */
export function holdsSensitive(value: unknown, depth = 0): boolean {
  if (depth > maxDepth) return true;
  if (typeof value === 'string') {
    const inside = parseEmbeddedJson(value);
    return inside === undefined ? credentialParts(value).length > 0 : holdsSensitive(inside, depth + 1);
  }
  if (Array.isArray(value)) return value.some((item) => holdsSensitive(item, depth + 1));
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(value).some(
    ([key, child]) => (isSensitiveKey(key) && !isEmpty(child)) || holdsSensitive(child, depth + 1),
  );
}

const isEmpty = (value: unknown): boolean =>
  value === null || value === undefined || value === '' || typeof value === 'boolean';

/** Parses a string that holds a JSON list, object or string. Returns undefined for other text. */
export const parseEmbeddedJson = (text: string): unknown => (/^\s*[[{"]/.test(text) ? tryParseJson(text) : undefined);

export const sensitivePlaceholder = '(sensitive)';

/** Copies a value, replacing sensitive keys' values and whole strings that contain secrets. The caller must have checked the nesting depth. */
export function withoutSensitive(value: unknown): unknown {
  if (typeof value === 'string') return holdsSensitive(value) ? sensitivePlaceholder : value;
  if (Array.isArray(value)) return value.map(withoutSensitive);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, child]) => [
      key,
      isSensitiveKey(key) ? sensitivePlaceholder : withoutSensitive(child),
    ]),
  );
}
