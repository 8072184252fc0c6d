/** A parsed JSON value. Numbers that a double cannot represent are `ExactNumber`. */
export type Json = null | boolean | number | string | ExactNumber | readonly Json[] | JsonMap;
export interface JsonMap {
  readonly [key: string]: Json;
}

/** A number kept as its source text, and compared by that text. */
export class ExactNumber {
  readonly digits: string;

  constructor(digits: string) {
    this.digits = digits;
  }

  toJSON(): string {
    return this.digits;
  }
}

export const isMap = (value: Json | undefined): value is JsonMap =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof ExactNumber);

export const isList = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);

/** Reads an own property, ignoring the prototype. */
export const memberOf = (map: JsonMap, key: string): Json | undefined =>
  Object.hasOwn(map, key) ? map[key] : undefined;

/** Deep equality, ignoring key order. */
export function jsonEquals(a: Json | undefined, b: Json | undefined): boolean {
  if (a === b) return true;
  if (a instanceof ExactNumber || b instanceof ExactNumber)
    return a instanceof ExactNumber && b instanceof ExactNumber && a.digits === b.digits;
  if (isList(a)) return isList(b) && a.length === b.length && a.every((item, index) => jsonEquals(item, b[index]));
  if (!isMap(a) || !isMap(b)) return false;
  const keys = Object.keys(a);
  return (
    keys.length === Object.keys(b).length && keys.every((key) => Object.hasOwn(b, key) && jsonEquals(a[key], b[key]))
  );
}

/** Converts each `ExactNumber` to a string of its digits. */
export function toPlainJson(value: Json): unknown {
  if (value instanceof ExactNumber) return value.digits;
  if (isList(value)) return value.map(toPlainJson);
  return isMap(value)
    ? Object.fromEntries(Object.entries(value).map(([key, child]) => [key, toPlainJson(child)]))
    : value;
}

/** Whether a value is an object other than an array. */
export const isPlainMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Undefined if the text is not JSON. The parser's error is dropped, because it quotes the text. */
export function tryParseJson(text: string): unknown {
  // A thrown error costs far more than this test, and empty bodies are common.
  if (!/^\s*[-\d"[{tfn]/.test(text)) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Undefined unless the text is a JSON object. */
export function tryParseObject(text: string): Record<string, unknown> | undefined {
  const value = tryParseJson(text);
  return isPlainMap(value) ? value : undefined;
}

export const isJsonText = (text: string): boolean => tryParseJson(text) !== undefined;
