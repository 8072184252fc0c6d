/** Lists the values in a JSON document by pointer, and finds those that a request body leaves out. */
import { isPlainMap } from './json-value.ts';
import { childPointer, isWithin, valueAt, withValueAt } from './pointer.ts';

/** A value in a JSON document. */
export interface Member {
  readonly pointer: string;
  readonly name: string;
  readonly value: unknown;
  readonly inList: boolean;
}

/** The direct members of a map or list. */
const membersOf = (node: unknown, at = '', inList = false): Member[] =>
  Object.entries(typeof node === 'object' && node !== null ? node : {}).map(([name, value]) => ({
    pointer: childPointer(at, name),
    name,
    value,
    inList: inList || Array.isArray(node),
  }));

/** The members at every depth, each before its own members. */
export const descendantsOf = (node: unknown, at = '', inList = false): Member[] =>
  membersOf(node, at, inList).flatMap((member) => [
    member,
    ...descendantsOf(member.value, member.pointer, member.inList),
  ]);

/** The outermost members of `live` that are not in `body`. A field in `excluded` is left out whole. */
export function missingFrom(body: unknown, live: unknown, excluded: readonly string[], at = ''): Member[] {
  if (!isPlainMap(live)) return [];
  return membersOf(live, at).flatMap((member) => {
    const { pointer, value } = member;
    if (excluded.some((field) => isWithin(pointer, field))) return [];
    const sent = valueAt(body, pointer);
    if (sent !== undefined && !isPlainMap(sent)) return [];
    const isSplit = sent !== undefined || (isPlainMap(value) && excluded.some((field) => isWithin(field, pointer)));
    return isSplit ? missingFrom(body, value, excluded, pointer) : [member];
  });
}

export const withMembers = (body: unknown, members: readonly Member[]): unknown =>
  members.reduce((whole, { pointer, value }) => withValueAt(whole, pointer, value), body);

/** A list is always written whole, so a field such as `/rules/0/to` needs the rest of the live list around it. */
export function withWholeLists(body: unknown, live: unknown, managed: readonly string[]): unknown {
  const lists = descendantsOf(body).filter(
    ({ pointer, value }) =>
      isPlainMap(value) && Array.isArray(valueAt(live, pointer)) && !managed.some((field) => isWithin(pointer, field)),
  );
  const inLists = managed.filter((field) => lists.some(({ pointer }) => isWithin(field, pointer)));
  return inLists.reduce(
    (whole, field) => withValueAt(whole, field, valueAt(body, field)),
    withMembers(
      body,
      lists.map((list) => ({ ...list, value: valueAt(live, list.pointer) })),
    ),
  );
}

export const isEmpty = (value: unknown): boolean =>
  value === undefined ||
  value === null ||
  value === '' ||
  (typeof value === 'object' && Object.keys(value).length === 0);
