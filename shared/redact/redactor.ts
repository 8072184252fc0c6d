import { credentialParts, isCredentialName } from './credentials.ts';
import { exemptFields } from './exempt-fields.ts';
import { formsOf, minSecretLength } from './forms.ts';
import { joinSpans, type Span } from './matcher.ts';
import { pieceSpans } from './pieces.ts';
import { createScanner } from './scanner.ts';
import { maskUrlPasswords } from './url-passwords.ts';

export const redacted = '[REDACTED]';

/** Numeric secrets with at least this many digits are also masked when they appear as JSON numbers. */
const minNumberDigits = 6;

/** Display-only fields. URL passwords are masked only here, because keys and ids must still identify their resources. */
const displayFields: ReadonlySet<string> = new Set(['value', 'label', 'message', 'why']);

/** Tracks the secrets of one command or invocation and masks them in everything it prints or stores. */
export interface Redactor {
  /** Registers a secret in all its encodings. For a URL or connection string, also registers the embedded credentials. */
  register(value: string, about?: string): void;
  /** Registers the variables that are named like credentials, and the credentials inside the others. */
  registerEnvironment(environment: Readonly<Record<string, string | undefined>>): void;
  mask(text: string): string;
  /** For the whole output of another program: also masks pieces from the middle of a secret. */
  maskOutput(text: string): string;
  /** Like `maskOutput`, for an output that goes on. Leaves out an end that more text could turn into a secret. */
  maskSoFar(text: string): string;
  /**
   * Returns a copy with strings and keys masked, except values of exempt fields. Recurses into arrays, maps, sets and plain objects. Call it
   * before serializing.
   */
  maskJson<T>(value: T): T;
  /** Whether `text` contains a registered secret or a fragment of one. */
  contains(text: string): boolean;
  /** The `about` labels of the secrets that `text` contains as they were registered. */
  namesIn(text: string): readonly string[];
  /** The number of distinct secrets that are too short to mask, for a warning. */
  short(): number;
  /** The `about` labels of the secrets that are too short to mask. */
  shortNames(): readonly string[];
  /** For streams: masks the prefix of `text` that later input cannot affect, and returns the rest unmasked. */
  maskReady(text: string): { readonly masked: string; readonly rest: string };
}

/**
 * @param exempt names of fields whose string values are left alone.
 * @param isSetting selects the lines of a secret that are not masked on their own.
 */
export function createRedactor(
  exempt: ReadonlySet<string> = exemptFields,
  isSetting?: (line: string) => boolean,
): Redactor {
  const scanner = createScanner();
  const registered = new Set<string>();
  const names = new Map<string, string>();
  const tooShort = new Map<string, string>();
  /** Numeric secrets as a JSON parser would read them, without sign or leading zeros. */
  const numbers = new Set<number>();

  function register(value: string, about?: string): void {
    if (value === '' || registered.has(value)) return;
    if ([...value].length < minSecretLength) {
      tooShort.set(value, about ?? 'a value');
      return;
    }
    registered.add(value);
    if (about !== undefined) names.set(value, about);
    if (value.length >= minNumberDigits && /^-?\d+$/.test(value)) numbers.add(Math.abs(Number(value)));
    scanner.add(formsOf(value, isSetting));
    for (const part of credentialParts(value)) register(part, about);
  }

  function registerEnvironment(environment: Readonly<Record<string, string | undefined>>): void {
    for (const [name, value] of Object.entries(environment)) {
      if (value === undefined) continue;
      if (isCredentialName(name)) register(value, name);
      else for (const part of credentialParts(value)) register(part, name);
    }
  }

  // mutation-point: redactor.mask
  const mask = (text: string): string => redactSpans(text, scanner.spans(text));

  const outputSpans = (text: string): Span[] => joinSpans([...scanner.spans(text), ...pieceSpans(text, registered)]);
  const maskOutput = (text: string): string => redactSpans(text, outputSpans(text));

  function maskSoFar(text: string): string {
    const stable = scanner.stableLength(text);
    // A line break can start a piece of a secret, but reveals nothing.
    const cut = text.slice(stable).trim() === '' ? text.length : stable;
    const spans = outputSpans(text).filter(({ start }) => start < cut);
    return redactSpans(text.slice(0, cut), spans);
  }

  function maskLeaf(value: unknown, key: string | undefined): unknown {
    if (typeof value === 'string' && key !== undefined && displayFields.has(key)) return maskUrlPasswords(mask(value));
    if (typeof value === 'string') return key !== undefined && exempt.has(key) ? value : mask(value);
    if (typeof value === 'number' || typeof value === 'bigint') return isSecretNumber(value) ? redacted : value;
    if (Array.isArray(value)) return value.map((one) => maskLeaf(one, key));
    if (value instanceof Set) return new Set([...value].map((one) => maskLeaf(one, key)));
    if (value instanceof Map) return new Map(maskedEntries([...value]));
    if (isPlainObject(value)) return Object.fromEntries(maskedEntries(Object.entries(value)));
    return value;
  }

  /** Numbers keys that would collide after masking. */
  function maskedEntries<K>(entries: readonly (readonly [K, unknown])[]): [K | string, unknown][] {
    const taken = new Set<unknown>();
    return entries.map(([key, value]) => {
      const plain = typeof key === 'string' ? mask(key) : key;
      let name = plain;
      for (let count = 2; taken.has(name); count++) name = `${String(plain)} (${count})`;
      taken.add(name);
      return [name, maskLeaf(value, typeof key === 'string' ? key : undefined)];
    });
  }

  const isSecretNumber = (value: number | bigint): boolean =>
    numbers.size > 0 && numbers.has(Number(value < 0 ? -value : value));

  function maskReady(text: string): { masked: string; rest: string } {
    const spans = scanner.spans(text);
    const open = scanner.stableLength(text);
    const cut = spans.find((span) => span.start < open && open < span.end)?.start ?? open;
    return {
      masked: redactSpans(
        text.slice(0, cut),
        spans.filter((span) => span.end <= cut),
      ),
      rest: text.slice(cut),
    };
  }

  return {
    register,
    registerEnvironment,
    mask,
    maskOutput,
    maskSoFar,
    // The cast is safe because masking preserves the structure.
    maskJson: <T>(value: T): T => maskLeaf(value, undefined) as T,
    contains: (text) => scanner.spans(text).length > 0,
    namesIn: (text) => [...new Set([...names].flatMap(([value, name]) => (text.includes(value) ? [mask(name)] : [])))],
    short: () => tooShort.size,
    shortNames: () => [...new Set(tooShort.values())],
    maskReady,
  };
}

export function redactSpans(text: string, spans: readonly Span[]): string {
  if (spans.length === 0) return text;
  const parts: string[] = [];
  let at = 0;
  for (const span of spans) {
    parts.push(text.slice(at, span.start), redacted);
    at = span.end;
  }
  return parts.join('') + text.slice(at);
}

function isPlainObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}
