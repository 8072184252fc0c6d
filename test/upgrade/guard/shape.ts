/** Reduces the JSON that programs read to what they can rely on, and finds what it has lost. */
import { isPlainMap } from '../../../shared/json/json-value.ts';
import { type Normalize, namingKeys } from './facts.ts';

/** JSON in which each single value is a text: its type, or the value itself. */
export type Shape = string | readonly Fields[] | Fields;
export interface Fields {
  readonly [key: string]: Shape;
}

export interface Loss {
  readonly field: string;
  readonly released: string;
  readonly today: string;
}

export const absent = '<absent>';

/** Programs branch on the values of these keys. */
const enumerated = 'action adapter cause code environment errorCode kind op outcome phase scope state status verdict';
const valueKeys = new Set(enumerated.split(' '));

/** Keeps booleans, codes, statuses, the names of items and the outputs of lines. Of other values it keeps the type. */
export function shapeOf(json: Readonly<Record<string, unknown>>, normalize: Normalize, ownKey = '[]'): Fields {
  function visit(key: string, value: unknown): Shape {
    // A list of texts is wording.
    if (Array.isArray(value)) return value.filter(isPlainMap).map((item) => shapeOf(item, normalize));
    if (isPlainMap(value)) return shapeOf(value, normalize, key);
    const isWord = (valueKeys.has(key) || (ownKey === '[]' && namingKeys.includes(key))) && !/\s/.test(String(value));
    if (typeof value === 'string' && (isWord || ownKey === 'outputs')) return normalize(value);
    const hasValue = value === null || typeof value === 'boolean' || ownKey === 'outputs';
    return hasValue ? normalize(String(value)) : `<${typeof value}>`;
  }
  // The key of a note is its label.
  const kept = Object.entries(json).filter(
    ([key, value]) => value !== undefined && !(ownKey === 'notes' && key.includes(' ')),
  );
  return Object.fromEntries(kept.map(([key, value]) => [normalize(key), visit(key, value)]));
}

const isList = (shape: Shape): shape is readonly Fields[] => Array.isArray(shape);

const describe = (shape: Shape | undefined): string =>
  typeof shape === 'object' ? (isList(shape) ? '<list>' : '<object>') : (shape ?? absent);

/** What `was` has and `is` lacks or has changed. New keys and items are no loss. */
export function losses(was: Shape, is: Shape | undefined, field = ''): Loss[] {
  if (typeof was === 'object' && typeof is === 'object') {
    if (isList(was) && isList(is)) return itemLosses(was, is, field);
    if (!isList(was) && !isList(is))
      return Object.entries(was).flatMap(([key, shape]) => losses(shape, is[key], field ? `${field}.${key}` : key));
  }
  return was === is ? [] : [{ field, released: describe(was), today: describe(is) }];
}

/** Items may move: the order of runs that began at the same time depends on their ids. */
function itemLosses(was: readonly Fields[], is: readonly Fields[], field: string): Loss[] {
  const free = new Set(is);
  function take(fits: (item: Fields) => boolean): Fields | undefined {
    const found = [...free].find(fits);
    if (found) free.delete(found);
    return found;
  }
  // An item with few keys could otherwise take the partner of one with more.
  const largestFirst = was.toSorted((a, b) => JSON.stringify(b).length - JSON.stringify(a).length);
  const unmatched = largestFirst.filter((item) => !take((other) => losses(item, other).length === 0));
  return unmatched.flatMap((item) => {
    const key = namingKeys.find((name) => typeof item[name] === 'string' && !String(item[name]).includes('<'));
    const partner = take((other) => key === undefined || other[key] === item[key]);
    return losses(item, partner, `${field}[${key ? item[key] : was.indexOf(item)}]`);
  });
}
