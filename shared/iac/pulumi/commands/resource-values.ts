import { type AttributePath, formatAttributePath, valueAt } from '../../../json/attribute-path.ts';
import { isList, isMap, type Json, type JsonMap, jsonEquals } from '../../../json/json-value.ts';
import { isWithin, type ResourceValues } from '../../diff/attributes.ts';
import { isSecret } from '../refresh/findings.ts';
import { isUnknown, type PulumiState } from './state.ts';

/**
 * A resource's inputs before and after. Where the tool reports a change, the old value is the provider's, so that a repair shows what it overwrites.
 * Internal properties are left out: the serialised program of a dynamic provider can capture secrets.
 *
 * @param paths the changed paths.
 */
export function resourceValues(
  before: PulumiState | undefined,
  after: PulumiState | undefined,
  paths: readonly string[],
): ResourceValues {
  const wanted = after?.inputs ?? {};
  const values = markedValues(
    withoutInternals(before ? (oldValue(before, wanted, paths) ?? {}) : {}),
    withoutInternals(wanted),
  );
  return {
    ...values,
    sensitive: [
      ...values.sensitive,
      ...[before?.inputs, before?.outputs, after?.outputs].map((values) => marksOf(values ?? {}, isSecret)),
    ],
    changedSecrets: paths,
  };
}

/** Turns Pulumi's inline placeholders for secret and unknown values into marks. */
export const markedValues = (before: Json, after: Json): ResourceValues => ({
  before,
  after,
  unknown: marksOf(after, isUnknown),
  sensitive: [marksOf(before, isSecret), marksOf(after, isSecret)],
});

/** Outputs also hold the provider's defaults. Those stay out unless the tool names them, or they would look like removals. */
function oldValue(
  before: PulumiState,
  wanted: JsonMap,
  paths: readonly string[],
  segments: AttributePath = [],
): Json | undefined {
  const [input, live, next] = [before.inputs, before.outputs, wanted].map((values) => valueAt(values, segments));
  const path = formatAttributePath(segments);
  const isNamed = segments.length === 0 || paths.some((named) => isWithin(named, path));
  if (live === undefined || !isNamed) return input;
  if (paths.includes(path))
    return (typeof live !== 'object' || input === undefined || jsonEquals(input, next)) && !jsonEquals(live, next)
      ? live
      : input;
  const below = (step: AttributePath[number]): Json => oldValue(before, wanted, paths, [...segments, step]) ?? null;
  if (isList(live))
    return Array.from({ length: Math.max(live.length, isList(input) ? input.length : 0) }, (_, index) => below(index));
  return isMap(live)
    ? Object.fromEntries(Object.keys({ ...(isMap(input) ? input : {}), ...live }).map((key) => [key, below(key)]))
    : input;
}

function withoutInternals(value: Json, prefix = '__'): Json {
  if (isList(value)) return value.map((item) => withoutInternals(item, prefix));
  if (!isMap(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([name, item]) =>
      name.startsWith(prefix) ? [] : [[name, withoutInternals(item, '__defaults')]],
    ),
  );
}

function marksOf(value: Json, isMarked: (value: Json) => boolean): Json {
  if (isMarked(value)) return true;
  if (isList(value)) return value.map((item) => marksOf(item, isMarked));
  return isMap(value) && Object.fromEntries(Object.entries(value).map(([key, item]) => [key, marksOf(item, isMarked)]));
}
