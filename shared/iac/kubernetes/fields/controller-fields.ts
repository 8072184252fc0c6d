/** A line's `controller_fields`. The declared value is only the first one, and an apply keeps whatever is live. */

import { type AttributePath, parseFieldPattern, valueAt } from '../../../json/attribute-path.ts';
import { isList, isMap, type Json, memberOf } from '../../../json/json-value.ts';
import type { ClusterLine } from '../../../model/iac/cluster-work.ts';
import { matchesGlob } from '../../../text/name-glob.ts';
import { isAtomic, type Managed, managedFields, managedItem, managedMember } from '../managed-fields.ts';
import type { Versions } from '../merge.ts';
import { groupKindOf, isSecret, type KubeObject, listAt, mapAt, textAt } from '../object.ts';
import type { Field } from './field-set.ts';

type Setting = NonNullable<ClusterLine['controllerFields']>;

/** Whether a key, `<kind>/<name>`, names the object. The kind may have its group, and the name one `*`. */
function namesObject(key: string, object: KubeObject): boolean {
  const [kind, name = ''] = key.split('/');
  return matchesGlob(name, object.metadata.name) && (kind === object.kind || kind === groupKindOf(object));
}

export const leftPaths = (setting: Setting | undefined, object: KubeObject): AttributePath[] =>
  Object.entries(setting ?? {})
    .flatMap(([key, paths]) => (namesObject(key, object) ? paths : []))
    .map((text) => parseFieldPattern(text) ?? [text])
    .map((path) => (isSecret(object) && path[0] === 'stringData' ? ['data', ...path.slice(1)] : path));

/** A managed field does not tell an item's index, so any item matches. */
export const isLeftField = (field: Field, path: AttributePath): boolean =>
  path.length <= field.length &&
  path.every((step, at) => step === '*' || field[at] === `f:${step}` || !field[at]?.startsWith('f:'));

/** The declaration as it is applied, so that it leaves the paths as they are live. */
export function withLeftFields(
  { desired, previous, live }: Versions<KubeObject>,
  paths: readonly AttributePath[],
  manager: string,
): KubeObject {
  const managed = managedFields(live, manager);
  return paths.reduce(
    (object, path) => leave({ desired: object, previous, live }, path, managed, false) as KubeObject,
    desired,
  );
}

/** @param isPart the value is inside an atomic map or list, which an apply replaces whole. */
function leave(versions: Versions, path: AttributePath, managed: Managed, isPart: boolean): Json | undefined {
  const { desired, previous, live } = versions;
  // The field also stays if it, or the map around it, leaves the files.
  if (desired === undefined && isMap(live) && !isAtomic(managed)) {
    const rest = mapAt(leave({ ...versions, desired: {} }, path, managed, false));
    return Object.keys(rest).length > 0 ? rest : undefined;
  }
  if (path.length === 0) {
    if (live === undefined) return previous === undefined ? desired : undefined;
    if (isPart) return live;
    // The server would remove a field that only we have set. Any other is best not sent: it can change meanwhile.
    if (managed.ours.length === 0) return undefined;
    if (isAtomic(managed) || !isMap(desired)) return live;
  }
  const [step = '*', ...rest] = path;
  if (isList(desired) && isList(live))
    return desired.flatMap((item, index) => {
      const found = counterpart(live, item, index);
      if (found === undefined || (step !== '*' && step !== index)) return [item];
      const inner = { desired: item, previous: counterpart(listAt(previous), item, index), live: found };
      return [leave(inner, rest, managedItem(managed, found), rest.length === 0 || isAtomic(managed)) ?? item];
    });
  if (!isMap(desired) || !isMap(live)) return desired;
  const entries = [...new Set([...Object.keys(desired), ...Object.keys(live)])].flatMap((key) => {
    const inner = {
      desired: memberOf(desired, key),
      previous: memberOf(mapAt(previous), key),
      live: memberOf(live, key),
    };
    const value =
      step === '*' || step === key ? leave(inner, rest, managedMember(managed, key), isAtomic(managed)) : inner.desired;
    return value === undefined ? [] : [[key, value] as const];
  });
  return Object.fromEntries(entries);
}

function counterpart(list: readonly Json[], item: Json, index: number): Json | undefined {
  const name = textAt(item, 'name');
  return name === undefined ? list[index] : list.find((one) => textAt(one, 'name') === name);
}

/** Whether the object has a value at the path. */
export function hasPath(value: Json | undefined, [step, ...rest]: AttributePath): boolean {
  if (step === undefined || value === undefined) return value !== undefined;
  const children = step === '*' ? [...listAt(value), ...Object.values(mapAt(value))] : [valueAt(value, [step])];
  return children.some((child) => hasPath(child, rest));
}
