/** Finds what a plan's `configuration` gives an argument. It has each expression's constant value or its references, and no `dynamic` blocks. */
import { type AttributePath, parseAttributePath, valueAt } from '../../../json/attribute-path.ts';
import { isList, isMap, type Json } from '../../../json/json-value.ts';
import { textsOf } from './mirror.ts';

export type ConfiguredValue =
  | { readonly kind: 'constant'; readonly value: Json }
  /** The expression refers to this value of a variable and to nothing else. It may still compute another from it. */
  | { readonly kind: 'variable'; readonly value: Json }
  | { readonly kind: 'computed'; readonly usesNull: boolean };

export interface Argument {
  /** Where the argument is in the resource's values. */
  readonly path: AttributePath;
  readonly expression: Json;
}

/**
 * The argument that holds a path, once for each nested block that could be the one at that position: the plan orders a set of blocks
 * differently from the configuration. Empty if one of them omits it, or if the resource has other blocks than the configuration lists.
 */
export function argumentsAt(
  block: Json | undefined,
  live: Json | undefined,
  path: AttributePath,
  depth = 0,
): Argument[] {
  const step = path[depth];
  const expression = step === undefined ? undefined : valueAt(block, [step]);
  if (expression === undefined) return [];
  const at = path.slice(0, depth + 1);
  if (isExpression(expression)) return [{ path: at, expression }];
  const blocks = valueAt(live, at);
  if (isList(expression) && !(isList(blocks) && blocks.length === expression.length)) return [];
  const found = (isList(expression) ? expression : [expression]).map((one) =>
    argumentsAt(one, live, path, depth + (isList(expression) ? 2 : 1)),
  );
  return found.some((one) => one.length === 0) ? [] : found.flat();
}

/** A call of a function with constants has neither key. */
const isExpression = (node: Json): boolean =>
  isMap(node) && Object.keys(node).every((key) => key === 'constant_value' || key === 'references');

/** @param calls the names of the module calls that lead to the expression. */
export function configuredValue(plan: Json, calls: readonly string[], expression: Json): ConfiguredValue {
  const value = valueAt(expression, ['constant_value']);
  if (value !== undefined) return { kind: 'constant', value };
  const listed = textsOf(valueAt(expression, ['references']));
  // `var.a.b` is listed together with `var.a`.
  const references = [...new Set(listed)].filter(
    (one) => !listed.some((other) => other.startsWith(`${one}.`) || other.startsWith(`${one}[`)),
  );
  const values = references.map((one) => referencedValue(plan, calls, parseAttributePath(one) ?? []));
  const [only] = values;
  if (values.length === 1 && only) return only;
  return {
    kind: 'computed',
    usesNull: values.some((one) => (one.kind === 'computed' ? one.usesNull : one.value === null)),
  };
}

const notGiven: ConfiguredValue = { kind: 'computed', usesNull: false };

/** The plan has the values of the root's variables, but not those of locals or of `each`. */
function referencedValue(
  plan: Json,
  calls: readonly string[],
  [scope, name, ...below]: AttributePath,
): ConfiguredValue {
  if (scope !== 'var' || name === undefined) return notGiven;
  const variable = variableValue(plan, calls, name);
  if (variable.kind === 'computed') return variable;
  // An optional attribute of an object is null if the value omits it.
  return { kind: 'variable', value: valueAt(variable.value, below) ?? null };
}

function variableValue(plan: Json, calls: readonly string[], name: string | number): ConfiguredValue {
  const known = (value: Json | undefined): ConfiguredValue =>
    value === undefined ? notGiven : { kind: 'variable', value };
  if (calls.length === 0) return known(valueAt(plan, ['variables', name, 'value']));
  const steps = calls.flatMap((call) => ['module', 'module_calls', call]).slice(1);
  const call = valueAt(plan, ['configuration', 'root_module', ...steps]);
  const passed = valueAt(call, ['expressions', name]);
  return passed === undefined
    ? known(valueAt(call, ['module', 'variables', name, 'default']) ?? null)
    : configuredValue(plan, calls.slice(0, -1), passed);
}
