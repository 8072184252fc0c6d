import { expect, test } from 'vitest';
import { createHarness } from '../../../../../test/support/harness/harness.ts';
import type { Names } from '../../../checkout/git/repository.ts';
import { chooseRepository, type History } from './choose.ts';
import { readRecords, recordNames } from './records.ts';

const records = [
  { id: 'shop', addresses: ['shop'], declared: ['alias'], host: 'hub/1' },
  { id: 'blog', addresses: ['blog'], declared: [], host: 'hub/2' },
];
const histories: Record<string, History> = { old: 'shared', rejected: 'planned', stranger: 'unrelated' };
const choose = (names: Names) => chooseRepository(names, records, async (id) => histories[id] ?? 'none');

test.each<[string, Names, string]>([
  ['a rename', { address: 'store', host: 'hub/1' }, 'known shop'],
  ['a rename to a name that another repository had', { address: 'blog', host: 'hub/1' }, 'known shop'],
  ['an id that is edited to another repository’s', { address: 'shop', declared: 'blog' }, 'known shop'],
  ['state of 0.2.0 with any new id', { address: 'old', declared: 'blog', host: 'hub/3' }, 'known old'],
  ['state of 0.2.0 after a rename', { address: 'new', declared: 'old' }, 'known old'],
  ['a rename before the first release', { address: 'new', declared: 'rejected' }, 'known rejected'],
  ['a clone at an unknown address', { address: 'store', declared: 'alias' }, 'unconfirmed shop'],
  ['a copy in a database of its own', { address: 'copy', declared: 'elsewhere' }, 'new copy'],
  ['a new repository with a former name', { address: 'shop', declared: 'own', host: 'hub/3' }, 'new own'],
])('%s finds the right state', async (_what, names, expected) => {
  const { is, id } = await choose(names);
  expect(`${is} ${id}`).toBe(expected);
});

test('a copy, a fork or a successor to the name never gets another repository’s state [SEC-801]', async () => {
  for (const names of [
    { address: 'copy', declared: 'shop', host: 'hub/3' },
    { address: 'copy', declared: 'stranger' },
    { address: 'shop', host: 'hub/3' },
  ])
    await expect(choose(names)).rejects.toMatchObject({ code: 'STATE_IDENTITY' });
});

test.each([undefined, 'alias'])('a recreated repository is told how to go on, with the id %s', async (declared) => {
  await expect(choose({ address: 'shop', declared, host: 'hub/3' })).rejects.toMatchObject({
    problem: { hint: expect.stringContaining('LOCKKEEPER_STATE_REPOSITORY=id:shop. 0.2.0 went by the address alone') },
  });
});

test.each(['lost', 'unsent'] as const)(
  'overlapping jobs record each name once, also if a write is %s',
  async (fate) => {
    const harness = createHarness();
    const ports = harness.world();
    await recordNames(ports, 'blog', { address: 'blog' });
    harness.fates.plan(3, fate);
    await Promise.all(
      ['shop', 'shop', 'store'].map((address) =>
        recordNames(ports, 'shop', { address, declared: 'blog', host: 'hub/1' }),
      ),
    );
    const [, shop] = await readRecords(ports.table);
    expect(harness.fates.met()).toContain('table.write');
    expect([shop?.addresses.toSorted(), shop?.declared, shop?.host]).toEqual([['shop', 'store'], [], 'hub/1']);
  },
);
