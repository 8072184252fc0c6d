import { isList, isMap, type Json, type JsonMap, memberOf } from './json.ts';
import { UnreadableError } from './unreadable.ts';

/** A value with its JSON pointer, for error messages. Pointers contain only known field names and indexes, because user-defined keys may be secret. */
export interface Place {
  readonly value: Json | undefined;
  readonly pointer: string;
}

export const whole = (value: Json): Place => ({ value, pointer: '' });

/** Returns a field, which may be absent. Throws if the node is not a map. */
export function under(place: Place, key: string): Place {
  return { value: memberOf(mapIn(place), key), pointer: `${place.pointer}/${key}` };
}

/** Like `childNode`, but the parent may be absent too. */
export const inside = (place: Place, key: string): Place => (isThere(place) ? under(place, key) : { value: undefined, pointer: `${place.pointer}/${key}` });

/** Builds a parse error that points at this node. */
export const unreadable = ({ pointer }: Place, says: string, hint?: string): UnreadableError => new UnreadableError(says, { pointer }, hint);

export const isThere = ({ value }: Place): boolean => value !== undefined && value !== null;

export function mapIn(place: Place): JsonMap {
  if (!isMap(place.value)) throw unreadable(place, `expected a map${orNothing(place)}`);
  return place.value;
}

/** Returns a list's items. Null or absent counts as empty. */
export function itemsIn(place: Place): readonly Place[] {
  if (!isThere(place)) return [];
  if (!isList(place.value)) throw unreadable(place, 'expected a list');
  return place.value.map((value, index) => ({ value, pointer: `${place.pointer}/${index}` }));
}

/** Returns the entries of a map with user-defined keys; pointers use their index. Null or absent counts as empty. */
export function membersIn(place: Place): readonly (readonly [string, Place])[] {
  if (!isThere(place)) return [];
  return Object.entries(mapIn(place)).map(([key, value], index) => [key, { value, pointer: `${place.pointer}/(member ${index + 1})` }]);
}

export function textIn(place: Place): string {
  if (typeof place.value !== 'string' || place.value === '') throw unreadable(place, `expected a non-empty string${orNothing(place)}`);
  return place.value;
}

/** Reads a string that must match `pattern`. */
export function textOf(place: Place, form: RegExp, what: string): string {
  const text = textIn(place);
  if (!form.test(text)) throw unreadable(place, `expected ${what}`);
  return text;
}

export function textOrNone(place: Place, form: RegExp, what: string): string | undefined {
  return isThere(place) && place.value !== '' ? textOf(place, form, what) : undefined;
}

/** Reads a boolean that defaults to false. */
export function flagIn(place: Place): boolean {
  if (!isThere(place)) return false;
  if (typeof place.value !== 'boolean') throw unreadable(place, 'expected true or false');
  return place.value;
}

export function countIn(place: Place): number {
  if (typeof place.value !== 'number' || !Number.isSafeInteger(place.value) || place.value < 0) throw unreadable(place, 'expected a non-negative integer');
  return place.value;
}

const orNothing = ({ value }: Place): string => (value === undefined ? ', but the field is missing' : '');

/** Any single line of up to 2,048 characters. */
export const name = /^[^\p{Cc}\p{Cs}\u2028\u2029]{1,2048}$/u;
/** An engine's enumerated value, such as `UNOWNED` or `delete_because_no_module`. */
export const token = /^[A-Za-z][A-Za-z0-9_-]{0,79}$/;
export const version = /^v?\d{1,6}\.\d{1,6}\.\d{1,6}(?:[-+][A-Za-z0-9.-]{1,40})?$/;
