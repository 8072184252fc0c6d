import { isMarked, markAt } from '../../drift/readers/parsing/sensitive-marks.ts';
import { type AttributePath, formatAttributePath, valueAt } from '../../json/attribute-path.ts';
import { isList, isMap, type Json, jsonEquals } from '../../json/json-value.ts';

/** A resource before and after a change, unmasked. Marks are trees of `true` in the shape of the value, as in Terraform's JSON plan. */
export interface ResourceValues {
  readonly before: Json | undefined;
  readonly after: Json | undefined;
  readonly unknown: Json | undefined;
  readonly sensitive: readonly (Json | undefined)[];
  /** Paths at which a secret counts as changed although it reads the same before and after, because the tool prints a placeholder. */
  readonly changedSecrets?: readonly string[];
}

/** One leaf of a resource, unmasked. Null counts as absent. */
export interface AttributeDiff {
  readonly segments: AttributePath;
  readonly before: Json | undefined;
  readonly after: Json | undefined;
  readonly changed: boolean;
  /** The new value is known only after the apply. */
  readonly unknown: boolean;
  /** The tool marks the old or the new value as sensitive. */
  readonly sensitive: boolean;
}

/** Replaces the secrets in a text. */
export type Mask = (text: string) => string;

/** Flattens a resource to its leaves. A sensitive map or list stays one leaf, because its keys and its length are sensitive too. */
export function attributeDiffs(values: ResourceValues, segments: AttributePath = []): AttributeDiff[] {
  const [before, after] = [values.before, values.after].map((value) => valueAt(value, segments) ?? undefined);
  const pending = markAt(values.unknown, segments);
  const unknown = pending === true;
  const present = [before, after].filter((value) => value !== undefined);
  const isOpaque =
    segments.length > 0 && (unknown || values.sensitive.some((marks) => markAt(marks, segments) === true));
  const steps =
    !isOpaque && (present.every(isMap) || present.every(isList))
      ? [...new Set([...present, pending].flatMap(stepsOf))]
      : [];
  if (steps.length > 0 || segments.length === 0)
    return steps.sort((a, b) => (a < b ? -1 : 1)).flatMap((step) => attributeDiffs(values, [...segments, step]));
  if (present.length === 0 && !unknown) return [];
  const sensitive = values.sensitive.some((marks) => isMarked(marks, segments));
  const rotated =
    sensitive && (values.changedSecrets ?? []).some((path) => overlaps(path, formatAttributePath(segments)));
  return [{ segments, before, after, changed: unknown || rotated || !jsonEquals(before, after), unknown, sensitive }];
}

const stepsOf = (value: Json | undefined): AttributePath =>
  isList(value) ? [...value.keys()] : isMap(value) ? Object.keys(value) : [];

/** Masks each key and leaf separately: a secret too short to search for is still recognised as a whole value. */
export function maskValue(value: Json, mask: Mask): Json {
  if (value === null || typeof value === 'boolean') return value;
  if (isList(value)) return value.map((item) => maskValue(item, mask));
  if (isMap(value))
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [mask(key), maskValue(item, mask)]));
  const text = typeof value === 'object' ? value.digits : String(value);
  const masked = mask(text);
  return masked === text ? value : masked;
}

/** Whether `path` is `parent` or lies below it. */
export const isWithin = (path: string, parent: string): boolean =>
  path.startsWith(parent) && ['', '.', '['].includes(path.charAt(parent.length));

/** Whether one of the paths contains the other. */
export const overlaps = (one: string, other: string): boolean => isWithin(one, other) || isWithin(other, one);
