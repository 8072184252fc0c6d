/** Reads `metadata.managedFields`, in which the server records who set each field and how each list is merged. */
import { isMap, type Json, type JsonMap, jsonEquals, memberOf, tryParseJson } from '../../json/json-value.ts';
import { type KubeObject, listAt, mapAt, textAt } from './object.ts';

/** The records about one field. */
export interface Managed {
  /** The records of our field manager. Empty if someone else has changed or removed the field since we set it. */
  readonly ours: readonly JsonMap[];
  readonly all: readonly JsonMap[];
}

export const managersOf = (live: KubeObject): readonly Json[] => listAt(live, 'metadata', 'managedFields');

export const managerNames = (live: KubeObject): string[] =>
  managersOf(live).flatMap((one) => textAt(one, 'manager') ?? []);

export function managedFields(live: KubeObject, manager: string): Managed {
  const fieldsOf = (entries: readonly Json[]): JsonMap[] => entries.map((entry) => mapAt(entry, 'fieldsV1'));
  const entries = managersOf(live);
  return { ours: fieldsOf(entries.filter((entry) => textAt(entry, 'manager') === manager)), all: fieldsOf(entries) };
}

/** An atomic map or list has one record, without children, for all that it holds. */
export const isAtomic = ({ all }: Managed): boolean => all.every((node) => Object.keys(node).length === 0);

function descend(parent: Managed, childrenOf: (node: JsonMap) => (Json | undefined)[]): Managed {
  if (isAtomic(parent)) return parent;
  return { ours: parent.ours.flatMap(childrenOf).filter(isMap), all: parent.all.flatMap(childrenOf).filter(isMap) };
}

export const managedMember = (parent: Managed, key: string): Managed =>
  descend(parent, (node) => [memberOf(node, `f:${key}`)]);

export const unmanaged: Managed = { ours: [], all: [] };

/** What follows `k:` or `v:` in a step: the keys of a list's item, or a set's value. */
export const keyOf = (step: string): Json | undefined => tryParseJson(step.slice(2)) as Json | undefined;

export const managedItem = (list: Managed, item: Json): Managed =>
  descend(list, (node) =>
    Object.entries(node)
      .filter(([step]) =>
        step.startsWith('k:')
          ? Object.entries(mapAt(keyOf(step))).every(([name, value]) => jsonEquals(mapAt(item)[name], value))
          : step.startsWith('v:') && jsonEquals(keyOf(step), item),
      )
      .map(([, child]) => child),
  );

/** Returns what identifies an item in a list that is merged by key or as a set. Undefined for an atomic list. */
export function itemIdentity({ all }: Managed): ((item: Json) => string) | undefined {
  const step = all.flatMap((node) => Object.keys(node)).find((key) => /^[kv]:/.test(key));
  if (step === undefined) return undefined;
  if (step.startsWith('v:')) return (item) => JSON.stringify(item);
  const names = Object.keys(mapAt(keyOf(step)));
  // A port's protocol is the one key of a built-in list that has a default.
  return (item) => JSON.stringify(names.map((name) => mapAt(item)[name] ?? (name === 'protocol' ? 'TCP' : null)));
}

/** People scale through the same subresource as autoscalers, with these programs. */
export const byHand = /^(?:kubectl|oc$|k9s|lens|dashboard|headlamp|Mozilla|node-fetch)/i;
