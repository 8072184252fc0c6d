import { isPlainMap } from './json-value.ts';

/** A field is a top-level name or a JSON Pointer (RFC 6901). The empty string means the whole document, and `/` the member with an empty name. */

export const hasFields = (document: unknown, fields: readonly string[]): boolean =>
  fields.every((field) => valueAt(document, field) !== undefined);

/** Splits a field into segments: `/a/b~1c` gives `a` and `b/c`. */
export function parsePointer(field: string): readonly string[] {
  if (field === '') return [];
  if (!field.startsWith('/')) return [field];
  return field
    .slice(1)
    .split('/')
    .map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));
}

export const childPointer = (parent: string, name: string): string =>
  `${parent}/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`;

/** Whether `field` is `outer` or lies inside it. */
export function isWithin(field: string, outer: string): boolean {
  const steps = parsePointer(field);
  return parsePointer(outer).every((step, index) => step === steps[index]);
}

export const overlaps = (field: string, other: string): boolean => isWithin(field, other) || isWithin(other, field);

/** In a JSON Pointer, `~` must be followed by 0 or 1. */
export const isField = (text: string): boolean => !text.startsWith('/') || !/~(?![01])/.test(text);

/** Returns the field's value, or undefined. Array indexes cannot have leading zeros. */
export function valueAt(document: unknown, field: string): unknown {
  let node = document;
  for (const step of parsePointer(field)) {
    if (Array.isArray(node)) node = /^(0|[1-9]\d*)$/.test(step) ? node[Number(step)] : undefined;
    else if (typeof node === 'object' && node !== null && Object.hasOwn(node, step))
      node = (node as Record<string, unknown>)[step];
    else return undefined;
  }
  return node;
}

/** Returns a copy with the field set, creating intermediate objects as needed. */
export function withValueAt(document: unknown, field: string, value: unknown): unknown {
  return setAt(document, parsePointer(field), value);
}

function setAt(node: unknown, [step, ...rest]: readonly string[], value: unknown): unknown {
  if (step === undefined) return value;
  if (Array.isArray(node) && /^(0|[1-9]\d*)$/.test(step)) {
    const copy = [...node];
    copy[Number(step)] = setAt(node[Number(step)], rest, value);
    return copy;
  }
  const map = isPlainMap(node) ? node : {};
  const member = Object.hasOwn(map, step) ? map[step] : undefined;
  return Object.fromEntries([
    ...Object.entries(map).filter(([name]) => name !== step),
    [step, setAt(member, rest, value)],
  ]);
}

/** Returns a copy without these members of maps. `*` stands for every item of a list. */
export const withoutFields = (document: unknown, fields: readonly string[]): unknown =>
  fields.map(parsePointer).reduce(removeAt, document);

function removeAt(node: unknown, [step, ...rest]: readonly string[]): unknown {
  if (Array.isArray(node))
    return node.map((item, index) => (step === '*' || step === String(index) ? removeAt(item, rest) : item));
  if (step === undefined || !isPlainMap(node) || !Object.hasOwn(node, step)) return node;
  const { [step]: member, ...others } = node;
  return rest.length === 0 ? others : { ...node, [step]: removeAt(member, rest) };
}

/** Merges objects recursively. For other values, `patch` wins. */
export function deepMerge(base: unknown, patch: unknown): unknown {
  if (!isPlainMap(base) || !isPlainMap(patch)) return patch;
  const names = [...new Set([...Object.keys(base), ...Object.keys(patch)])];
  const merged = (name: string): unknown => {
    if (!Object.hasOwn(patch, name)) return base[name];
    return Object.hasOwn(base, name) ? deepMerge(base[name], patch[name]) : patch[name];
  };
  return Object.fromEntries(names.map((name) => [name, merged(name)]));
}
