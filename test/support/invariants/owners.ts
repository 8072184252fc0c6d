import { identityHash } from '../../../shared/model/ledger/identity.ts';
import type { Harness } from '../harness/harness.ts';
import { entriesOfItem } from './entries.ts';

/** The owners that have both the claim and an entry, as `scope line`. */
function ownersOf(harness: Harness, name: string): string[] {
  const items = harness.memory.items();
  const entries = items
    .filter((item) => item.sk.startsWith('LEDGER#'))
    .flatMap((item) => entriesOfItem(item).map((entry) => ({ item, entry })));
  const owning = entries.filter(({ item, entry }) => {
    const claim = items.find((one) => one.pk === `CLAIM#${identityHash(entry)}`);
    return entry.key === `thing:${name}` && `SCOPE#${claim?.['scope']}` === item.pk && claim?.['line'] === item['line'];
  });
  return owning.map(({ item }) => `${item.pk.split('#').at(-1)} ${item['line']}`);
}

/**
 * Checks after every table write that each resource has exactly one owner. Returns a function that stops checking.
 * @param wrong receives violations. Default: throws.
 */
export function watchOwners(
  harness: Harness,
  names: readonly string[],
  wrong: (sentence: string) => void = thrown,
): () => void {
  const { write } = harness.memory.table;
  harness.memory.table.write = async (...given) => {
    const answer = await write.apply(harness.memory.table, given);
    for (const name of names) {
      const owners = ownersOf(harness, name);
      if (owners.length !== 1) wrong(`${name} is owned by ${owners.join(' and ') || 'nobody'}`);
    }
    return answer;
  };
  return () => {
    harness.memory.table.write = write;
  };
}

function thrown(sentence: string): never {
  throw new Error(sentence);
}
