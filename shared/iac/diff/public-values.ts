import {
  holdsSensitive,
  isSensitiveKey,
  isSensitivePath,
  parseEmbeddedJson,
} from '../../drift/format/sensitive-key.ts';
import { mayShow, type ShowPattern } from '../../drift/readers/parsing/show.ts';
import { formatAttributePath, valueAt } from '../../json/attribute-path.ts';
import { type Json, jsonEquals, toPlainJson } from '../../json/json-value.ts';
import type { StackChange } from '../../model/iac/tool-work.ts';
import {
  type AttributeDiff,
  attributeDiffs,
  isWithin,
  type Mask,
  maskValue,
  type ResourceValues,
} from './attributes.ts';

/** Selects the values of a change that comments, checks and Slack may show under the policy, and records why the others are withheld. */
export function publicValues(
  { type, paths }: Pick<StackChange, 'type' | 'paths'>,
  values: ResourceValues,
  show: readonly ShowPattern[],
  mask: Mask,
): Pick<StackChange, 'shown' | 'withheld'> {
  const leaves = attributeDiffs(values)
    .filter(({ changed }) => changed)
    .map((leaf) => ({ ...leaf, path: formatAttributePath(leaf.segments), listed: mayShow(show, type, leaf.segments) }));
  // If the policy shows only part of a new block, list the other attribute names too, or the block would look complete.
  const expanded = paths.filter((parent) => leaves.some(({ path, listed }) => listed && isWithin(path, parent)));
  const named = leaves
    .filter(
      ({ path, listed, unknown, sensitive }) =>
        listed ||
        expanded.some((parent) => isWithin(path, parent)) ||
        ((unknown || sensitive) && paths.some((one) => isWithin(one, path))),
    )
    .map((leaf) => ({
      ...leaf,
      path: paths.includes(leaf.path) ? leaf.path : mask(leaf.path).slice(0, longestPath),
      sensitive: leaf.sensitive || (leaf.listed && looksSecret(leaf, values, mask)),
    }));
  const shown = named
    .filter(({ listed, sensitive }) => listed && !sensitive)
    .map(({ path, before, after, unknown }) => ({
      path,
      ...(before === undefined ? {} : { before: toPlainJson(before) }),
      ...(after === undefined || unknown ? {} : { after: toPlainJson(after) }),
    }));
  const withheld = named
    .filter(({ listed, sensitive, unknown }) => !listed || sensitive || unknown)
    .map(({ path, sensitive, unknown }) => ({
      path,
      ...(sensitive ? { sensitive } : {}),
      ...(unknown ? { unknown } : {}),
    }));
  return { ...(shown.length === 0 ? {} : { shown }), ...(withheld.length === 0 ? {} : { withheld }) };
}

/** The outcome schema rejects longer paths. */
const longestPath = 4096;

/** Tools do not mark every secret, so also check names, contents and pairs like `{ name: "DB_PASSWORD", value: … }`. */
function looksSecret({ segments, before, after }: AttributeDiff, values: ResourceValues, mask: Mask): boolean {
  const names =
    segments.at(-1) === 'value'
      ? [values.before, values.after].flatMap((object) =>
          ['name', 'key'].map((key) => valueAt(object, [...segments.slice(0, -1), key])),
        )
      : [];
  const holdsSecret = (value: Json | undefined): boolean =>
    value !== undefined &&
    (holdsSensitive(value) || holdsSecretPair(value) || !jsonEquals(value, maskValue(value, mask)));
  return (
    isSensitivePath(formatAttributePath(segments)) ||
    names.some((name) => typeof name === 'string' && isSensitiveKey(name)) ||
    [before, after].some(holdsSecret)
  );
}

/** Finds a secret name/value pair nested in a value, such as the JSON text of a container definition. */
function holdsSecretPair(value: unknown): boolean {
  if (typeof value === 'string') return holdsSecretPair(parseEmbeddedJson(value));
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(value).some(
    ([key, item]) =>
      ('value' in value && (key === 'name' || key === 'key') && typeof item === 'string' && isSensitiveKey(item)) ||
      holdsSecretPair(item),
  );
}
