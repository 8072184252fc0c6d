import { identityHash } from '../../../../shared/model/ledger/identity.ts';
import { withoutUses } from '../../../support/invariants/uses.ts';
import { entriesIn } from '../observed-harness.ts';
import type { Observations } from '../state.ts';

/** When idle, every entry has its claim, no intent predates the last finalized run, and every resource we created is in a ledger unless it was moved (P4). */
export function inconsistencies(stage: Observations): string[] {
  const { harness, ours, moved } = stage;
  const items = harness.memory.items(({ sk }) => sk === 'CLAIM' || sk === 'HEAD' || sk.startsWith('LEDGER#'));
  const claims = new Map(
    items
      .filter((item) => item.sk === 'CLAIM')
      .map((item) => [item.pk, `${String(item['scope'])} ${String(item['line'])}`]),
  );
  const owned = items
    .filter((item) => item.sk.startsWith('LEDGER#'))
    .flatMap((item) =>
      // A command has no resource that could be claimed.
      withoutUses(items, item)
        .filter(({ kind }) => kind !== 'command')
        .map((entry) => ({
          entry,
          owner: `${item.pk.slice('SCOPE#'.length)} ${String(item['line'])}`,
        })),
    );
  const unclaimed = owned.filter(
    ({ entry, owner }) => claims.get(`CLAIM#${identityHash(entry)}`) !== owner && entry.takenFrom === undefined,
  );
  const known = new Set(entriesIn(harness).flatMap(({ id }) => id ?? []));
  const lost = harness.provider
    .things()
    .filter((thing) => ours.has(thing.id) && !known.has(thing.id) && !moved.has(thing.id));
  const settled = new Map(
    items
      .filter((item) => item.sk === 'HEAD')
      .map((item) => [item.pk, (item['settled'] as { fence: number } | undefined)?.fence ?? 0]),
  );
  const intents = owned.filter(({ entry }) => entry.createdBy === 'intent');
  const left = intents.filter(
    ({ entry, owner }) => (settled.get(`SCOPE#${owner.slice(0, owner.lastIndexOf(' '))}`) ?? 0) > entry.fence,
  );
  // An id that matches a secret is not stored, so match those resources by name.
  const byName = new Set(owned.filter(({ entry }) => entry.id === undefined).map(({ entry }) => entry.key));
  return [
    ...unclaimed.map(
      ({ entry, owner }) =>
        `agreement: ${owner} has ${entry.key}, which is claimed by ${claims.get(`CLAIM#${identityHash(entry)}`) ?? 'nobody'}`,
    ),
    ...left.map(
      ({ entry, owner }) => `agreement: ${owner} has an intent for ${entry.key} that a later run settled over`,
    ),
    ...lost
      .filter((thing) => !byName.has(`thing:${thing.name}`))
      .map((thing) => `agreement: we made ${thing.name} (${thing.id}), and no ledger has it`),
  ];
}
