/** Evaluates the simple expressions that name other stacks. Anything else is `undefined`; nothing is run. */
import { posix } from 'node:path';
import { type Body, blocksOf, constantOf, type Entry, type Expression, mergeBodies } from '../../hcl/syntax.ts';

/** Maps are functions, so that only the entries in use are evaluated. Numbers and booleans are text. */
export type Value = string | readonly Value[] | Lookup | undefined;
export type Lookup = (name: string) => Value;

export interface Scope {
  /** Names such as `local` and `var`. */
  readonly names: Lookup;
  call?(name: string, args: readonly Value[]): Value;
}

/** An entry that is set, but to something that cannot be evaluated. So are its members, which must not pass for unset. */
const computed: Lookup = () => computed;

export const member = (value: Value, name: string): Value => (typeof value === 'function' ? value(name) : undefined);
export const textOf = (value: Value): string | undefined => (typeof value === 'string' ? value : undefined);
export const itemsOf = (value: Value): readonly Value[] => (Array.isArray(value) ? value : [undefined]);

/** Evaluates each attribute once. One that refers to itself is unknown. */
export function attributesOf({ attributes }: Pick<Body, 'attributes'>, scope: Scope): Lookup {
  const known = new Map<string, Value>();
  return (name) => {
    const expression = attributes.get(name);
    if (expression === undefined || known.has(name)) return known.get(name);
    known.set(name, computed);
    return known.set(name, evaluate(expression, scope) ?? computed).get(name);
  };
}

export const literals: Scope = { names: () => undefined };

export const lastOf =
  (lookups: readonly Lookup[]): Lookup =>
  (name) =>
    lookups.map((lookup) => lookup(name)).findLast((value) => value !== undefined);

/** The defaults of a module's variables. */
export const defaultsOf =
  (body: Body): Lookup =>
  (name) =>
    attributesOf(mergeBodies(blocksOf(body, 'variable', name)), literals)('default');

export function withLocals(body: Body, outer: Scope): Scope {
  const scope: Scope = { ...outer, names: (name) => (name === 'local' ? locals : outer.names(name)) };
  const locals = attributesOf(
    { attributes: new Map(blocksOf(body, 'locals').flatMap((b) => [...b.attributes])) },
    scope,
  );
  return scope;
}

/** A longer text is data, not the name of a stack. */
const maxText = 4096;

function evaluate(node: Expression, scope: Scope): Value {
  const each = (nodes: readonly Expression[]): Value[] => nodes.map((item) => evaluate(item, scope));
  switch (node.kind) {
    case 'literal':
      return node.text === 'null' ? undefined : node.text;
    case 'text':
      return node.text;
    case 'template':
      return node.isHeredoc ? undefined : template(each(node.parts));
    case 'name':
      return scope.names(node.name);
    case 'traversal':
      return node.steps.reduce<Value>(
        (value, step) => {
          const name = typeof step === 'string' ? step : textOf(evaluate(step, scope));
          return name === undefined ? undefined : member(value, name);
        },
        evaluate(node.of, scope),
      );
    case 'call':
      return call(node.name, each(node.args), scope);
    case 'conditional': {
      const branch = node.branches[['true', 'false'].indexOf(textOf(evaluate(node.condition, scope)) ?? '')];
      return branch && evaluate(branch, scope);
    }
    case 'list':
      return each(node.items);
    case 'object':
      return object(node.entries, scope);
    default:
      return undefined;
  }
}

/** A computed key could be any key. */
function object(entries: readonly Entry[], scope: Scope): Value {
  const attributes = new Map<string, Expression>();
  for (const { key, value } of entries) {
    const name = constantOf(key) ?? textOf(evaluate(key, scope));
    if (name === undefined) return undefined;
    attributes.set(name, value);
  }
  return attributesOf({ attributes }, scope);
}

/** A template that is one interpolation has that value, whatever its type. */
function template(values: readonly Value[]): Value {
  const isText = values.every((value) => typeof value === 'string');
  if (!isText) return values.length === 1 ? values[0] : undefined;
  const joined = values.join('');
  return joined.length <= maxText ? joined : undefined;
}

function call(name: string, args: readonly Value[], scope: Scope): Value {
  const text = textOf(args[0]);
  if (name === 'merge' && args.every((map) => typeof map === 'function' && map !== computed))
    return (key) => args.map((map) => member(map, key)).findLast((value) => value !== undefined);
  if (name === 'dirname' || name === 'basename') return text && posix[name](text);
  if (name === 'format' && args.every((arg) => typeof arg === 'string')) {
    const rest = args.slice(1);
    return text?.replace(/%[sv]/g, () => String(rest.shift()));
  }
  return scope.call?.(name, args);
}
