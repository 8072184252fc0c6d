/** A network lists its subnets, even those that other resources declare. The drift reader knows such lists only for the AWS provider. */

import { isSameSet } from '../../../drift/readers/refresh/equivalence.ts';
import { blockOf } from '../../../drift/readers/terraform-graph.ts';
import { type AttributePath, valueAt } from '../../../json/attribute-path.ts';
import { isList, isMap, type Json, type JsonMap } from '../../../json/json-value.ts';

/** Returns a test of whether each new item of a drifted list has a value of a resource that depends on the list's owner. */
export function echoFinder(plan: Json): (drifted: JsonMap, path: AttributePath) => boolean {
  const dependants = Map.groupBy(
    resourcesIn(valueAt(plan, ['prior_state', 'values', 'root_module'])).flatMap((resource) =>
      itemsOf(valueAt(resource, ['depends_on'])).map((used) => ({ block: blockOf(String(used)), resource })),
    ),
    ({ block }) => block,
  );
  return (row, path) => {
    const [before, after] = ['before', 'after'].map((phase) => valueAt(row, ['change', phase, ...path]));
    if (!isList(after) || path.length !== 1 || String(row['provider_name']).endsWith('/aws')) return false;
    const others = dependants.get(blockOf(String(row['address']))) ?? [];
    const theirs = new Set(others.flatMap(({ resource }) => textsIn(valueAt(resource, ['values']))));
    const added = after.filter((item) => !itemsOf(before).some((earlier) => isSameSet(earlier, item)));
    // The resource behind a removed item is gone too, so nothing can confirm it.
    return added.every((item) => textsIn(item).some((text) => theirs.has(text)));
  };
}

const itemsOf = (value: Json | undefined): readonly Json[] => (isList(value) ? value : []);

const resourcesIn = (module: Json | undefined): Json[] => [
  ...itemsOf(valueAt(module, ['resources'])),
  ...itemsOf(valueAt(module, ['child_modules'])).flatMap(resourcesIn),
];

/** A text itself, or the texts among an object's own attributes. */
const textsIn = (value: Json | undefined): Json[] =>
  (isMap(value) ? Object.values(value) : [value ?? null]).filter((item) => typeof item === 'string' && item !== '');
