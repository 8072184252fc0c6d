import { isList, isMap, type Json, memberOf } from '../../../json/json-value.ts';
import { unknownIn } from './unknown.ts';

/**
 * The attributes of a planned resource that its configuration sets to a value which is known only after the apply. Attributes that the
 * provider computes, such as an id, are left out. The plan's `configuration` omits `dynamic` blocks, so an unknown part of a block that it
 * does not list counts as configured.
 * @param row an item of `resource_changes`.
 */
export function configuredUnknowns(plan: Json | undefined, row: Json | undefined): string[] {
  const marks = unknownIn(at(row, 'change', 'after_unknown'));
  if (!isMap(marks)) return [];
  const resource = resourceIn(at(plan, 'configuration', 'root_module'), row);
  const isConfigured = (name: string, mark: Json): boolean => {
    const expression = at(resource, 'expressions', name);
    return resource === undefined || (expression === undefined ? isList(mark) : sets(expression, mark));
  };
  return Object.entries(marks)
    .filter(([name, mark]) => isConfigured(name, mark))
    .map(([name]) => name)
    .sort();
}

const at = (value: Json | undefined, ...names: readonly string[]): Json | undefined =>
  names.reduce((node, name) => (isMap(node) ? memberOf(node, name) : undefined), value);

function resourceIn(root: Json | undefined, row: Json | undefined): Json | undefined {
  const path = String(at(row, 'module_address') ?? '').replaceAll(/\[(?:"(?:[^"\\]|\\.)*"|\d+)\]/g, '');
  const calls = path.split('.').filter((_name, index) => index % 2 === 1);
  const resources = at(
    calls.reduce((module, name) => at(module, 'module_calls', name, 'module'), root),
    'resources',
  );
  return isList(resources)
    ? resources.find((resource) => ['mode', 'type', 'name'].every((key) => at(resource, key) === at(row, key)))
    : undefined;
}

/** Repeated blocks are a list of maps of expressions. Anything else is one expression, which is known if it is constant. */
function sets(expression: Json | undefined, mark: Json | undefined): boolean {
  if (expression === undefined || mark === undefined || mark === false) return false;
  if (!isList(expression) || !isList(mark)) return at(expression, 'constant_value') === undefined;
  // The plan orders a set of blocks differently from the configuration.
  return mark.some((item) =>
    isMap(item)
      ? Object.entries(item).some(([name, inside]) => expression.some((block) => sets(at(block, name), inside)))
      : item === true,
  );
}
