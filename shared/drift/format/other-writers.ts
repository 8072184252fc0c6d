/** What the published `v1` schema allows other writers, and `driftRecord` does not. */

import { isPlainMap } from '../../json/json-value.ts';
import { isJson } from './validate-record.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Like `JSON.parse`, but repairs lone surrogates, and keeps as text a number that would lose digits. */
export function parseJsonText(text: string): unknown {
  if (!/\\ud[89a-f]|\d{16}|\de\+?\d{3}/i.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_key, value: unknown, { source = '' }: { source?: string } = {}) => {
    if (typeof value === 'string') return value.toWellFormed();
    if (typeof value === 'number')
      return Number.isFinite(value) && (Number.isSafeInteger(value) || !/^-?\d+$/.test(source)) ? value : source;
    return isPlainMap(value)
      ? Object.fromEntries(Object.entries(value).map(([key, child]) => [key.toWellFormed(), child]))
      : value;
  });
}

/** JavaScript's dates have no leap second. */
export const withoutLeapSecond = (time: unknown): unknown =>
  typeof time === 'string' ? time.replace(/(?<=[Tt ]\d\d:\d\d):60/, ':59') : time;

/** Leaves out those of the named fields that are empty or null. */
export const withoutEmpty = (fields: Fields, ...names: readonly string[]): Fields =>
  Object.fromEntries(
    Object.entries(fields).filter(([name, value]) => !names.includes(name) || (value !== '' && value !== null)),
  );

/** Brings another writer's record into our form. Anything invalid is left for `driftRecord` to refuse. */
export function normalizedFields(input: unknown): unknown {
  if (!isPlainMap(input)) return input;
  const { node, instanceOf, observedAt, attributes } = input;
  return {
    ...input,
    observedAt: withoutLeapSecond(observedAt),
    ...((node === '' || node === null) && {
      node: null,
      instanceOf: typeof instanceOf === 'string' ? undefined : instanceOf,
    }),
    ...(Array.isArray(attributes) && attributes.every(isPlainMap) && { attributes: uniqueAttributes(attributes) }),
  };
}

/** The last row of a path wins, unless an earlier one is sensitive. */
function uniqueAttributes(attributes: readonly Fields[]): Fields[] {
  const byPath = new Map<unknown, Fields>();
  for (const { before, after, fingerprints, ...rest } of attributes) {
    if (byPath.get(rest['path'])?.['sensitive'] === true) continue;
    const values = Object.entries({ before, after }).filter(([, value]) => value !== undefined && isJson(value));
    // `fingerprints` is our addition to the format, so another writer's may mean something else.
    const isOurs = isPlainMap(fingerprints) && typeof fingerprints['key'] === 'string';
    byPath.set(rest['path'], { ...rest, ...Object.fromEntries(values), ...(isOurs && { fingerprints }) });
  }
  return [...byPath.values()];
}
