/** What Pulumi's state holds about a resource beside its properties: `protect`, its parent, its provider and so on. */
import { isList, isMap, type Json, type JsonMap, jsonEquals } from '../../../json/json-value.ts';

/** The attribute under which a change lists them. */
export const optionsAttribute = 'resourceOptions';

/** Any other field of a resource counts as an option, so that one from a later Pulumi is shown instead of lost. */
const notOptions: ReadonlySet<string> = new Set([
  // The resource itself. An alias shows as a new URN.
  ...['urn', 'type', 'id', 'custom', 'external', 'inputs', 'outputs', 'aliases', 'importID'],
  // Pulumi's own records, which no program sets.
  ...['delete', 'pendingReplacement', 'taint', 'initErrors', 'refreshBeforeUpdate', 'viewOf'],
  ...['created', 'modified', 'sourcePosition', 'stackTrace'],
]);

/** Options whose values are flags, durations, URNs or property names. Every channel may show them. */
export const publicOptions: readonly string[] = [
  'protect',
  'retainOnDelete',
  'parent',
  'provider',
  'dependencies',
  'propertyDependencies',
  'deletedWith',
  'replaceWith',
  'customTimeouts',
  'ignoreChanges',
  'replaceOnChanges',
];

/** The options that a resource sets. A provider is named by its URN alone, because a preview does not know a new one's id. */
export function optionsOf(resource: JsonMap): JsonMap {
  const { provider } = resource;
  const named = { ...resource, provider: typeof provider === 'string' ? provider.replace(/::[^:]*$/, '') : null };
  return normalized(Object.fromEntries(Object.entries(named).filter(([name]) => !notOptions.has(name)))) as JsonMap;
}

/** Replaces the URNs that the plan moves, since a reference to a moved resource is no change of its own. */
export const withMovedUrns = (options: JsonMap, moves: ReadonlyMap<string, string>): JsonMap =>
  normalized(options, moves) as JsonMap;

/** Drops unset values, and sorts lists: Pulumi fills them in the order in which the program happens to run. */
function normalized(value: Json, moves?: ReadonlyMap<string, string>): Json {
  if (typeof value === 'string') return moves?.get(value) ?? value;
  if (isList(value)) return [...new Set(value.map((item) => normalized(item, moves)))].sort();
  if (!isMap(value)) return value;
  const members = Object.entries(value).map(([name, item]) => [name, normalized(item, moves)] as const);
  return Object.fromEntries(members.filter(([, item]) => !unsetValues.some((unset) => jsonEquals(item, unset))));
}

const unsetValues: readonly Json[] = [null, false, '', [], {}];

/** The old and new values of the options that differ, or undefined if none does. */
export function changedOptions(old: JsonMap, now: JsonMap): { before: JsonMap; after: JsonMap } | undefined {
  const differing = [...new Set([...Object.keys(old), ...Object.keys(now)])].filter(
    (name) => !jsonEquals(old[name], now[name]),
  );
  // The dependencies of each property repeat the resource's.
  const names = differing.filter((name) => name !== 'propertyDependencies' || !differing.includes('dependencies'));
  const valuesIn = (own: JsonMap, other: JsonMap): JsonMap =>
    Object.fromEntries(names.map((name) => [name, own[name] ?? (other[name] === true ? false : null)]));
  return names.length === 0 ? undefined : { before: valuesIn(old, now), after: valuesIn(now, old) };
}
