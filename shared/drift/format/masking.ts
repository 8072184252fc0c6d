import { tryParseJson } from '../../json/json-value.ts';
import { credentialParts, isCredentialName } from '../../redact/credentials.ts';
import { createRedactor, type Redactor } from '../../redact/redactor.ts';
import type { Attribute, DriftFields } from './record.ts';
import { assignmentIn, createSettings } from './secret-settings.ts';
import { knownFieldsOf } from './set-apart.ts';
import { fieldOrder, isJson } from './validate-record.ts';

/**
 * Removes values that a tool marked as sensitive from everything derived from the same input. Tools mark a value in one place and print it, or
 * parts of it, unmarked in another. Readers therefore make two passes: `mark` every sensitive value, then `mask` each record.
 */
export interface Masking {
  /** Registers every leaf of `value` as secret, including leaves of JSON embedded in strings. A list holds whole secrets, and a map their parts. */
  mark(value: unknown): void;
  /**
   * Registers names that are no secret, before or after `mark`. A plain part of a secret that occurs in one is a setting, and is not masked,
   * unless it has a credential's name or is also a whole secret.
   */
  publish(names: Iterable<string>): void;
  /** Masks a record. An attribute that contains a secret loses both values. Distinct addresses and paths stay distinct. */
  mask(fields: DriftFields): DriftFields;
  /** Masks free text, such as a note or an error message. */
  maskText(text: string): string;
  /** Like `maskText`, for the whole output of a tool. See `Redactor.maskOutput`. */
  maskOutput(text: string): string;
  /** See `Redactor.maskSoFar`. */
  maskSoFar(text: string): string;
  /** Masks an address or a path, in which plain words stay. */
  maskName(name: string): string;
}

/** What learns the secrets and the names in a tool's document. */
export type Marker = Pick<Masking, 'mark' | 'publish'>;

/** Where a value stands in a secret: on its own, under an ordinary key of a map, or under a key such as `password`. */
type Place = 'whole' | 'part' | 'credential';

const placeholder = '[REDACTED]';

/** Budget for registered secrets: their length plus a fixed cost per value. Over budget, all text is redacted. */
const maxCost = 512 * 1024;
const costPerValue = 64;

const maxDepth = 64;

/**
 * Plain words and short values are not masked in addresses, paths and types. Those names come from source code, tools keep sensitive values
 * out of them, and an address must be stable across reads.
 */
const plainWords = /^[a-z]+(?:[-_.:/][a-z]+)*$/i;
const minSecretLengthInName = 8;
const nameParts = /[^.[\]"/$:]+/g;

export function createMasking(): Masking {
  const settings = createSettings();
  const newRedactor = (): Redactor => createRedactor(new Set(), isSettingLine);
  let [texts, names] = [newRedactor(), newRedactor()];
  /** Each masked text, and whether it is only a part that a later name may show to be a setting. */
  const leaves = new Map<string, boolean>();
  const renamed = new Map<string, Map<string, string>>();
  let cost = 0;

  function markAt(place: Place, value: unknown, depth: number): void {
    if (value === null || value === undefined || typeof value === 'boolean' || value === '') return;
    if (depth > maxDepth) cost = Number.POSITIVE_INFINITY;
    else if (typeof value === 'string' || typeof value === 'number') markLeaf(place, value, depth);
    else if (Array.isArray(value)) for (const item of value) markAt(place, item, depth + 1);
    else if (typeof value === 'object')
      for (const [key, member] of Object.entries(value)) {
        const isCredential = place === 'credential' || isSensitiveKey(key) || (key === 'value' && namesSecret(value));
        markAt(isCredential ? 'credential' : 'part', member, depth + 1);
      }
  }

  function markLeaf(place: Place, value: string | number, depth: number): void {
    const text = String(value);
    const isPart = place === 'part';
    if (cost > maxCost || (isPart && settings.has(text))) return;
    const known = leaves.get(text);
    leaves.set(text, isPart && known !== false);
    if (known !== undefined) return;
    cost += costPerValue + text.length;
    if (cost > maxCost) return;
    register(text);
    // A document under a credential's name, such as `secret_string`, has settings too.
    if (typeof value === 'string') markAt('whole', parseEmbeddedJson(value), depth + 1);
  }

  function register(leaf: string): void {
    texts.register(leaf);
    if (isSecretLooking(leaf)) names.register(leaf);
  }

  function isSettingLine(line: string): boolean {
    const found = assignmentIn(line);
    return found !== undefined && !isSensitiveKey(found.name) && settings.has(found.value);
  }

  function publish(all: Iterable<string>): void {
    if (!settings.publish(all) || cost > maxCost) return;
    // A redactor cannot forget a secret.
    [texts, names] = [newRedactor(), newRedactor()];
    for (const [leaf, isPart] of leaves)
      if (isPart && settings.has(leaf)) leaves.delete(leaf);
      else register(leaf);
  }

  const maskText = (text: string): string => (cost > maxCost || leaves.has(text) ? placeholder : texts.mask(text));
  const maskOutput = (text: string): string =>
    cost > maxCost || leaves.has(text) ? placeholder : texts.maskOutput(text);
  const maskSoFar = (text: string): string => (cost > maxCost ? `${placeholder}\n` : texts.maskSoFar(text));
  const maskName = (name: string): string =>
    cost > maxCost ? name.replace(nameParts, (part) => (isSecretLooking(part) ? placeholder : part)) : names.mask(name);

  /** Masks a name consistently, adding a number if two different names would otherwise collide. */
  function maskUniquely(kind: string, name: string): string {
    const masked = maskName(name);
    if (masked === name) return name;
    const known = renamed.get(masked) ?? new Map<string, string>();
    renamed.set(masked, known);
    const id = `${kind} ${name}`;
    const unique = known.get(id) ?? (known.size === 0 ? masked : `${masked} (${known.size + 1})`);
    known.set(id, unique);
    return unique;
  }

  function containsSecret(value: unknown): boolean {
    if (cost > maxCost) return value !== undefined;
    if (typeof value === 'string' || typeof value === 'number')
      return leaves.has(String(value)) || texts.contains(String(value));
    if (typeof value !== 'object' || value === null) return false;
    if (!isJson(value)) return true;
    return (
      Object.entries(value).some(([key, child]) => texts.contains(key) || containsSecret(child)) ||
      texts.contains(JSON.stringify(value))
    );
  }

  function maskAttribute({ path, before, after, ...rest }: Attribute): Attribute {
    const hidden = containsSecret(before) || containsSecret(after);
    const values = hidden
      ? { sensitive: true }
      : { ...(before === undefined ? {} : { before }), ...(after === undefined ? {} : { after }) };
    return { ...rest, path: maskUniquely('path', path), ...values };
  }

  function maskLeaves(value: unknown): unknown {
    if (typeof value === 'string') return maskText(value);
    if (typeof value === 'number') return containsSecret(value) ? placeholder : value;
    if (Array.isArray(value)) return value.map(maskLeaves);
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, child]) => [maskName(key), maskLeaves(child)]));
  }

  function mask(fields: DriftFields): DriftFields {
    const unknownFields = Object.entries(fields).filter(([name, value]) => !fieldOrder.includes(name) && isJson(value));
    const {
      address,
      node,
      instanceOf,
      resourceType,
      unobserved,
      attributes,
      attributesUnobserved,
      setApart,
      ownership,
      evidence,
    } = fields;
    const known = Object.fromEntries(
      Object.entries(fields).filter(([name]) => fieldOrder.includes(name)),
    ) as unknown as DriftFields;
    return {
      ...known,
      ...(maskLeaves(Object.fromEntries(unknownFields)) as object),
      address: maskUniquely('address', address),
      node: node === null ? null : maskName(node),
      ...(instanceOf === undefined ? {} : { instanceOf: maskName(instanceOf) }),
      ...(resourceType === undefined ? {} : { resourceType: maskName(resourceType) }),
      ...(unobserved === undefined ? {} : { unobserved: maskFreeText(unobserved, maskText) }),
      ...(attributes === undefined ? {} : { attributes: attributes.map(maskAttribute) }),
      ...(attributesUnobserved === undefined
        ? {}
        : { attributesUnobserved: maskFreeText(attributesUnobserved, maskText) }),
      ...(setApart && { setApart: setApart.map((one) => ({ ...knownFieldsOf(one), path: maskName(one.path) })) }),
      ...(ownership === undefined ? {} : { ownership: maskFreeText(ownership, maskText) }),
      ...(evidence === undefined ? {} : { evidence: maskFreeText(evidence, maskText) }),
    };
  }

  return { mark: (value) => markAt('whole', value, 0), publish, mask, maskText, maskOutput, maskSoFar, maskName };
}

const isSecretLooking = (text: string): boolean => text.length >= minSecretLengthInName && !plainWords.test(text);

/** Enumerated values are never masked. */
const enumFields: ReadonlySet<string> = new Set(['reason', 'verdict', 'by']);

function maskFreeText<T extends object>(part: T, maskText: (text: string) => string): T {
  // The cast is safe because only string values change.
  return Object.fromEntries(
    Object.entries(part).map(([name, value]) => [
      name,
      typeof value === 'string' && !enumFields.has(name) ? maskText(value) : value,
    ]),
  ) as T;
}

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

/** Whether this is a pair such as `{ name: "DB_PASSWORD", value: … }`. */
export const namesSecret = (pair: object): boolean =>
  'value' in pair &&
  Object.entries(pair).some(
    ([key, name]) => (key === 'name' || key === 'key') && typeof name === 'string' && isSensitiveKey(name),
  );

/** The keys of an attribute's path: `tags["api.token"].list[0]` has `tags`, `api.token`, `list` and `0`. */
function keysOf(path: string): string[] {
  return [...path.matchAll(/\[\s*"((?:[^"\\]|\\.)*)"\s*\]|\[\s*'((?:[^'\\]|\\.)*)'\s*\]|([^.[\]/]+)/g)].map(
    ([, double, single, plain]) => double ?? single ?? plain ?? '',
  );
}

export const isSensitivePath = (path: string): boolean => keysOf(path).some(isSensitiveKey);

/** Values nested more deeply are treated as sensitive. */
const maxSearchDepth = 64;

/** Whether a value contains a non-empty sensitive key, or a URL or connection string with a password. Also searches JSON embedded in strings. */
export function holdsSensitive(value: unknown, depth = 0): boolean {
  if (depth > maxSearchDepth) return true;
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
