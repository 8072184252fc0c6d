/** A record as it is stored, queued or printed. */
export type Stored = Record<string, unknown>;

/**
 * Converts between a record's names in code and its released names in storage and JSON. Both directions keep the order
 * of keys and every attribute that they do not know. Whatever is hashed, signed or measured must be encoded first.
 */
export interface Codec<T> {
  /** Also takes the part of a record that an update sets. */
  readonly encode: (value: { readonly [K in keyof T]?: T[K] | undefined }) => Stored;
  /** Does not validate. A reader checks the stored form first. */
  readonly decode: (stored: unknown) => T;
  /** A field's stored name, for conditions and removals. */
  readonly attribute: (field: keyof T & string) => string;
}

type Element<V> = NonNullable<V> extends readonly (infer E)[] ? E : NonNullable<V>;
/** A field's stored name, the codec of its value or of its list's elements, or both. */
type Field<V> = string | Pick<Codec<Element<V>>, 'decode'> | readonly [string, Pick<Codec<Element<V>>, 'decode'>];
type Conversions = Map<string, { readonly name: string; readonly convert: ((value: never) => unknown) | undefined }>;

/** @example codec<Line>({ inCode: 'stored', entries: entryCodec }) */
export function codec<T>(fields: NoInfer<{ readonly [K in keyof T]?: Field<T[K]> }>): Codec<T> {
  const encoding: Conversions = new Map();
  const decoding: Conversions = new Map();
  for (const [name, field] of Object.entries<unknown>(fields)) {
    const parts = [field].flat() as (string | Codec<unknown>)[];
    const stored = parts.find((part) => typeof part === 'string') ?? name;
    const inner = parts.find((part) => typeof part !== 'string');
    encoding.set(name, { name: stored, convert: inner?.encode });
    decoding.set(stored, { name, convert: inner?.decode });
  }
  return {
    encode: (value) => converted(value, encoding) as Stored,
    decode: (stored) => converted(stored, decoding) as T,
    attribute: (field) => encoding.get(field)?.name ?? field,
  };
}

function converted(value: unknown, conversions: Conversions): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((element) => converted(element, conversions));
  const result: Stored = {};
  for (const key of Object.keys(value)) {
    const member = (value as Stored)[key];
    const field = conversions.get(key);
    if (field) result[field.name] = field.convert ? field.convert(member as never) : member;
    else if (key !== '__proto__') result[key] = member;
    // Assigning that key would set the prototype.
    else Object.defineProperty(result, key, { value: member, enumerable: true });
  }
  return result;
}

/** How a union's cases are stored: `{ kind: 'stack', record }` as `{ stack: record }`. */
interface Cases {
  /** The member that holds a case's own data. */
  readonly member: string;
  /** The kinds that have it. If a record is stored with several, the first counts and the others stay as they are. */
  readonly kinds: readonly string[];
  /** The kind of a record that has none. */
  readonly otherwise?: string;
}

/** For a union on `kind`. @param fields translates the other names, and sees a case's data under the name of its kind. */
export function unionCodec<T>({ member, kinds, otherwise }: Cases, fields: Codec<Stored>): Codec<T> {
  function underKind({ kind, ...value }: Stored): Stored {
    return Object.fromEntries(Object.entries(value).map(([key, data]) => [key === member ? kind : key, data]));
  }
  function withKind(value: Stored): Stored {
    const kind = kinds.find((name) => value[name] !== undefined);
    if (kind === undefined) return otherwise === undefined ? value : { kind: otherwise, ...value };
    return Object.fromEntries([
      ['kind', kind],
      ...Object.entries(value).map(([key, data]) => [key === kind ? member : key, data]),
    ]);
  }
  return {
    encode: (value) => fields.encode(eachRecord(value, underKind) as Stored),
    decode: (stored) => eachRecord(fields.decode(stored), withKind) as T,
    attribute: fields.attribute,
  };
}

function eachRecord(value: unknown, convert: (record: Stored) => Stored): unknown {
  if (typeof value !== 'object' || value === null) return value;
  return Array.isArray(value) ? value.map((element) => eachRecord(element, convert)) : convert(value as Stored);
}
