import { type Difference, differences, formatAttributePath } from '../../../json/attribute-path.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import { isList, isMap, type Json, toPlainJson } from '../../../json/json-value.ts';
import { type Fingerprint, fingerprint } from '../../../secrets/fingerprint.ts';
import type { FingerprintKey } from '../../../secrets/keys.ts';
import type { Attribute, AttributeFingerprints } from '../../format/record.ts';
import { mayShow, type ShowPattern } from './show.ts';

/** Controls which attribute values may be shown. */
export interface Disclosure {
  /** Attributes whose values may be shown. Others show only their path, plus fingerprints if `key` is set. */
  readonly show: readonly ShowPattern[];
  readonly key?: FingerprintKey;
  /** Reports a map that appeared or disappeared {@link byKey}. */
  readonly listsKeys?: true;
}

export interface MarkedDifference extends Difference {
  readonly sensitive?: boolean;
  readonly part?: string;
  /** The path to report, if the tool's own notation is kept. */
  readonly written?: string;
}

/**
 * Builds one attribute per path, with values only for paths listed in `show`. Masking and `driftRecord` later remove marked values and values
 * with sensitive names.
 * @param type the resource type, matched against `show`.
 */
export function attributesOf(
  differs: readonly MarkedDifference[],
  type: string | undefined,
  disclosure: Disclosure,
): Attribute[] {
  const byPath = new Map<string, Attribute>();
  for (const one of disclosure.listsKeys ? differs.flatMap(byKey) : differs) {
    const path = one.written ?? formatAttributePath(one.segments);
    if (!byPath.has(path))
      byPath.set(path, { path, ...valuesOf(one, type, disclosure), ...(one.part && { part: one.part }) });
  }
  return [...byPath.values()];
}

/** Splits a map that appeared or disappeared into its keys, so that a rule for one tag also covers a first or a last tag. */
export function byKey(difference: MarkedDifference): MarkedDifference[] {
  const { segments, before, after, sensitive } = difference;
  const [from, to] = [before ?? {}, after ?? {}];
  const isSplit = !sensitive && typeof segments.at(-1) === 'string' && isMap(from) && isMap(to);
  const keys = isSplit ? differences(from, to, segments) : [];
  return keys.length > 0 ? keys.map((key) => ({ ...difference, ...key })) : [difference];
}

/** The attributes of a drifted resource, or `detail` as the reason why none is known. */
export const attributesOr = (attributes: Attribute[], detail: string) =>
  attributes.length > 0 ? { attributes } : { attributesUnobserved: { reason: 'cannot-read', detail } as const };

export function valuesOf(
  { segments, before, after, sensitive }: MarkedDifference,
  type: string | undefined,
  disclosure: Disclosure,
): Omit<Attribute, 'path'> {
  const { show, key } = disclosure;
  const fingerprints = fingerprintsOf(before, after, key);
  const rest = fingerprints === undefined ? {} : { fingerprints };
  if (sensitive === true) return { sensitive, ...rest };
  if (!mayShow(show, type, segments) || tooDeep(before) || tooDeep(after)) return rest;
  return {
    ...(before === undefined ? {} : { before: toPlainJson(before) }),
    ...(after === undefined ? {} : { after: toPlainJson(after) }),
  };
}

function fingerprintsOf(
  before: Json | undefined,
  after: Json | undefined,
  key: FingerprintKey | undefined,
): AttributeFingerprints | undefined {
  if (key === undefined) return undefined;
  const mac = (value: Json | undefined): string | undefined =>
    value === undefined ? undefined : fingerprintJson(key, value).mac;
  const [was, is] = [mac(before), mac(after)];
  return { key: key.id, ...(was === undefined ? {} : { before: was }), ...(is === undefined ? {} : { after: is }) };
}

/** The same for any order of keys. */
export const fingerprintJson = (key: FingerprintKey, value: Json): Fingerprint =>
  fingerprint(key, canonicalJson(toPlainJson(value)));

/** Keeps values within the nesting limit of a drift record. */
const maxShownDepth = 60;

function tooDeep(value: Json | undefined, depth = 0): boolean {
  if (depth > maxShownDepth) return true;
  if (isList(value)) return value.some((item) => tooDeep(item, depth + 1));
  return isMap(value) && Object.values(value).some((child) => tooDeep(child, depth + 1));
}
