import { type Entry, isOneTimeEntry } from '../../../shared/model/ledger/entry.ts';
import { identityHash } from '../../../shared/model/ledger/identity.ts';
import type { Item } from '../../../shared/ports/table.ts';
import type { Harness } from '../harness/harness.ts';
import { entriesOfItem } from './entries.ts';
import { brokenReceipts } from './receipts.ts';
import { decryptableRunItems } from './run-secrets.ts';
import { withoutUses } from './uses.ts';

/**
 * Checks an idle system: runs are finished (I11), no lease is live (I9), entries, claims and resources other than `foreign` match (I2, I8), no
 * run secrets remain (I1), and receipts form a chain (I6). Returns the violations.
 */
export function consistencyViolations(harness: Harness, foreign: readonly string[] = []): string[] {
  const items = harness.memory.items();
  const wrong: string[] = [];
  const entries = items
    .filter((item) => item.sk.startsWith('LEDGER#'))
    .flatMap((item) => ownedEntries(items, item))
    .filter(({ entry }) => !isOneTimeEntry(entry));
  for (const { entry, owner } of entries) {
    const claim = items.find((item) => item.pk === `CLAIM#${identityHash(entry)}`);
    if (claim === undefined) wrong.push(`${owner} has an entry ${entry.key} without a claim`);
    else if (entry.takenFrom === claim['line'])
      continue; // a copy: neither written nor destroyed (P4)
    else if (`${claim['scope']} ${claim['line']}` !== owner)
      wrong.push(`${owner} has an entry ${entry.key} that ${claim['scope']} ${claim['line']} claims`);
    if (entry.createdBy === 'intent') wrong.push(`${owner} still has an intent for ${entry.key}`);
  }
  // Stacks and list items do not live at the example provider.
  const things = entries.filter(({ entry }) => entry.kind !== 'stack' && entry.key.startsWith('thing:'));
  const known = new Set(
    things
      .filter(({ entry }) => entry.createdBy !== 'intent')
      .map(({ entry }) => `${placeOf(entry)}${entry.key.slice('thing:'.length)}`),
  );
  const there = harness.provider.names().map((name) => name.slice(0, name.indexOf('=')));
  for (const name of there)
    if (!known.has(name) && !foreign.includes(name)) wrong.push(`${name} is at the provider and in no ledger`);
  for (const name of known) if (!there.includes(name)) wrong.push(`${name} is in the ledger and not at the provider`);
  if (new Set(there).size < there.length) wrong.push(`something is there twice: ${there}`);
  return [...wrong, ...unfinishedWork(harness, items), ...liveLeases(harness), ...brokenReceipts({ harness })];
}

/** Claims without an entry. A crash during removal can leave one, and any scope may take it (P4). */
export function abandonedClaims(harness: Harness): string[] {
  const items = harness.memory.items();
  const held = new Set(
    items.filter((item) => item.sk.startsWith('LEDGER#')).flatMap((item) => entriesOfItem(item).map(identityHash)),
  );
  return items
    .filter((item) => item.pk.startsWith('CLAIM#') && !held.has(item.pk.slice('CLAIM#'.length)))
    .map((item) => item.pk);
}

function ownedEntries(items: readonly Item[], item: Item): { entry: Entry; owner: string }[] {
  return withoutUses(items, item).map((entry) => ({
    entry,
    owner: `${item.pk.slice('SCOPE#'.length)} ${item['line']}`,
  }));
}

const placeOf = (entry: Entry) => (entry.account['place'] === 'here' ? '' : `${entry.account['place']}/`);

function unfinishedWork(harness: Harness, items: readonly Item[]): string[] {
  const runs = items.filter(
    (item) => item['item'] === 'run' && item['phase'] !== 'done' && item['phase'] !== 'waiting',
  );
  const resting = new Set(
    items.filter((item) => item['item'] === 'run' && item['phase'] === 'waiting').map((item) => item.pk),
  );
  const sealed = decryptableRunItems(items).filter(({ pk }) => !resting.has(pk));
  return [
    ...runs.map((run) => `run ${run['id']} rests in ${run['phase']}`),
    ...sealed.map((item) => `${item.pk} ${item.sk} is still sealed`),
    ...harness.queues.waiting().map((message) => `a message is left: ${JSON.stringify(message)}`),
  ];
}

export function liveLeases({ memory, clock }: Harness): string[] {
  const live = memory.items(
    (item) => item.sk === 'LEASE' && item['released'] !== true && (item['expiresAt'] as number) >= clock.now(),
  );
  return live.map((item) => `${item.pk} is still held by ${item['holder']}`);
}
