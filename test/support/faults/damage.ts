import { isPlainMap } from '../../../shared/json/json-value.ts';
import { always, type Item } from '../../../shared/ports/table.ts';
import type { MemoryTable } from '../ports/memory-table.ts';

export interface Damage {
  /** Such as `entries.0.action.undo`. */
  readonly path: string;
  readonly wrong: unknown;
  readonly item: Item;
}

function* changed(value: unknown, depth: number): Generator<[path: string[], wrong: unknown, whole: unknown]> {
  if (depth === 0 || typeof value !== 'object' || value === null || value instanceof Set) return;
  for (const [name, member] of Object.entries(value)) {
    if (member === undefined) continue;
    const withMember = (other: unknown): unknown =>
      Array.isArray(value) ? value.with(Number(name), other) : { ...value, [name]: other };
    const wrongs = [null, isPlainMap(member) ? [] : {}, typeof member === 'number' ? 'seven' : 7];
    for (const wrong of wrongs) if (wrong !== member) yield [[name], wrong, withMember(wrong)];
    for (const [path, wrong, whole] of changed(member, depth - 1)) yield [[name, ...path], wrong, withMember(whole)];
  }
}

/** The item with each field in turn set to null and to values of other types. The key stays. */
export const damagesOf = (item: Item, depth = Number.POSITIVE_INFINITY): Damage[] =>
  [...changed(item, depth)]
    .filter(([[name]]) => name !== 'pk' && name !== 'sk')
    .map(([path, wrong, whole]) => ({ path: path.join('.'), wrong, item: whole as Item }));

/** Alters every encrypted value in the ledgers. Its key id stays. */
export async function damageCiphertexts(memory: MemoryTable): Promise<void> {
  for (const { pk, sk, entries } of memory.items((item) => item.sk.startsWith('LEDGER#'))) {
    const altered = JSON.stringify(entries).replace(/("lk1[^"]*)[^"]{4}([^"]{8}")/g, '$1AAAA$2');
    await memory.table.write({ pk, sk }, { set: { entries: JSON.parse(altered) } }, always);
  }
}
