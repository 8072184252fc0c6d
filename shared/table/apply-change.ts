import type { Change, Item, Key } from '../ports/table.ts';

/**
 * Applies a change with DynamoDB's semantics: any update creates a missing item, and an empty set is removed. Returns undefined for a delete.
 * Never mutates its inputs, but shares values with them.
 */
export function applyChange(key: Key, before: Item | undefined, change: Change): Item | undefined {
  if ('delete' in change) return undefined;
  if ('put' in change) return stored({ ...change.put, ...key });

  const item: Record<string, unknown> = { ...before };
  for (const [name, value] of Object.entries(change.set ?? {})) if (value !== undefined) item[name] = value;
  for (const name of change.remove ?? []) delete item[name];
  for (const [name, members] of Object.entries(change.add ?? {}))
    item[name] = new Set([...setOf(name, item[name]), ...members]);
  for (const [name, members] of Object.entries(change.drop ?? {}))
    item[name] = new Set([...setOf(name, item[name])].filter((member) => !members.includes(member)));
  return stored(Object.assign(item, key));
}

function stored(item: Item): Item {
  for (const name in item)
    if (isAbsent(item[name]))
      return Object.fromEntries(Object.entries(item).filter(([, one]) => !isAbsent(one))) as Item;
  return item;
}

const isAbsent = (value: unknown): boolean => value === undefined || (value instanceof Set && value.size === 0);

function setOf(name: string, value: unknown): Set<string> {
  if (value === undefined) return new Set();
  if (value instanceof Set) return value as Set<string>;
  throw new Error(`${name} is no set: DynamoDB would refuse the update`);
}
