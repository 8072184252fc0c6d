/**
 * Type checks for stored records that every job reads. Unlike a schema, they copy nothing and cost nothing at a cold
 * start. Unknown fields pass, because a newer version may have added them.
 */
import { isPlainMap } from './json-value.ts';

export type Shape = (value: unknown) => boolean;
type Fields = Readonly<Record<string, Shape>>;

export const text: Shape = (value) => typeof value === 'string';
export const number: Shape = (value) => Number.isFinite(value);
export const boolean: Shape = (value) => typeof value === 'boolean';
/** A field that is either `true` or absent. */
export const flag: Shape = (value) => value === true;
export const set: Shape = (value) => value instanceof Set;
export const scalar: Shape = (value) => text(value) || number(value) || boolean(value);

export const oneOf =
  (...values: readonly unknown[]): Shape =>
  (value) =>
    values.includes(value);

export const either =
  (...shapes: readonly Shape[]): Shape =>
  (value) =>
    shapes.some((shape) => shape(value));

export const listOf =
  (element: Shape): Shape =>
  (value) =>
    Array.isArray(value) && value.every(element);

export const mapOf =
  (member: Shape): Shape =>
  (value) =>
    isPlainMap(value) && Object.values(value).every((one) => one === undefined || member(one));

export const texts: Shape = listOf(text);
export const textMap: Shape = mapOf(text);

export function record(required: Fields, optional: Fields = {}): Shape {
  const names = Object.keys(required);
  const shapes = new Map(Object.entries({ ...optional, ...required }));
  return (value) => {
    if (!isPlainMap(value)) return false;
    for (const name of names) if (value[name] === undefined) return false;
    for (const name in value) if (value[name] !== undefined && shapes.get(name)?.(value[name]) === false) return false;
    return true;
  };
}
