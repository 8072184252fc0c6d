import { UnreadableError } from './input-bytes.ts';
import { isList, isMap, type Json, type JsonMap, memberOf } from './json-value.ts';

/** A value with its JSON pointer, for error messages. Pointers contain only known field names and indexes, because user-defined keys may be secret. */
export interface JsonNode {
  readonly value: Json | undefined;
  readonly pointer: string;
}

export const rootNode = (value: Json): JsonNode => ({ value, pointer: '' });

/** Returns a field, which may be absent. Throws if the node is not a map. */
export function childNode(node: JsonNode, key: string): JsonNode {
  return { value: memberOf(mapIn(node), key), pointer: `${node.pointer}/${key}` };
}

/** Like `childNode`, but the parent may be absent too. */
export const optionalChild = (node: JsonNode, key: string): JsonNode =>
  hasValue(node) ? childNode(node, key) : { value: undefined, pointer: `${node.pointer}/${key}` };

/** Builds a parse error that points at this node. */
export const unreadable = ({ pointer }: JsonNode, reason: string, hint?: string): UnreadableError =>
  new UnreadableError(reason, { pointer }, hint);

export const hasValue = ({ value }: JsonNode): boolean => value !== undefined && value !== null;

export function mapIn(node: JsonNode): JsonMap {
  if (!isMap(node.value)) throw unreadable(node, `expected a map${missingSuffix(node)}`);
  return node.value;
}

/** Returns a list's items. Null or absent counts as empty. */
export function itemsIn(node: JsonNode): readonly JsonNode[] {
  if (!hasValue(node)) return [];
  if (!isList(node.value)) throw unreadable(node, 'expected a list');
  return node.value.map((value, index) => ({ value, pointer: `${node.pointer}/${index}` }));
}

/** Returns the entries of a map with user-defined keys; pointers use their index. Null or absent counts as empty. */
export function membersIn(node: JsonNode): readonly (readonly [string, JsonNode])[] {
  if (!hasValue(node)) return [];
  return Object.entries(mapIn(node)).map(([key, value], index) => [
    key,
    { value, pointer: `${node.pointer}/(member ${index + 1})` },
  ]);
}

export function textIn(node: JsonNode): string {
  if (typeof node.value !== 'string' || node.value === '')
    throw unreadable(node, `expected a non-empty string${missingSuffix(node)}`);
  return node.value;
}

/** Reads a string that must match `pattern`. */
export function textOf(node: JsonNode, pattern: RegExp, what: string): string {
  const text = textIn(node);
  if (!pattern.test(text)) throw unreadable(node, `expected ${what}`);
  return text;
}

export function textOrNone(node: JsonNode, pattern: RegExp, what: string): string | undefined {
  return hasValue(node) && node.value !== '' ? textOf(node, pattern, what) : undefined;
}

/** Reads a boolean that defaults to false. */
export function flagIn(node: JsonNode): boolean {
  if (!hasValue(node)) return false;
  if (typeof node.value !== 'boolean') throw unreadable(node, 'expected true or false');
  return node.value;
}

export function countIn(node: JsonNode): number {
  if (typeof node.value !== 'number' || !Number.isSafeInteger(node.value) || node.value < 0)
    throw unreadable(node, 'expected a non-negative integer');
  return node.value;
}

const missingSuffix = ({ value }: JsonNode): string => (value === undefined ? ', but the field is missing' : '');

/** Any single line of up to 2,048 characters. */
export const namePattern = /^[^\p{Cc}\p{Cs}\u2028\u2029]{1,2048}$/u;
/** An engine's enumerated value, such as `UNOWNED` or `delete_because_no_module`. */
export const tokenPattern = /^[A-Za-z][A-Za-z0-9_-]{0,79}$/;
export const versionPattern = /^v?\d{1,6}\.\d{1,6}\.\d{1,6}(?:[-+][A-Za-z0-9.-]{1,40})?$/;
