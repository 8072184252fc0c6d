import { expect, test } from 'vitest';
import { mayFail, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { createHarness, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { sha256 } from '../../json/sha256.ts';
import { derivedUsesKey } from '../../table/keys.ts';

const lines = [{ id: 'a', things: { x: '1', y: '1' } }];

/** Pull request 1 creates the resources and `user` relies on them, with every record of that erased, as if an older version had applied it. */
async function relyUnrecorded(harness: Harness, user: number): Promise<void> {
  await harness.release(1, 'one', lines);
  await harness.release(user, 'two', lines);
  const { table } = harness.memory;
  await table.write({ pk: `SCOPE#${scopeOf(user)}`, sk: 'LEDGER#a' }, { set: { entries: [] } }, { is: 'always' });
  for (const { pk, sk } of harness.memory.items().filter((item) => item.sk === 'CLAIM'))
    await table.write({ pk, sk }, { remove: ['users', 'format'] }, { is: 'always' });
  await table.write(derivedUsesKey, { delete: true }, { is: 'always' });
  const key = harness.bucket.keys().find((one) => one.endsWith(`/pr-${user}/latest.json`)) as string;
  const { body, etag } = (await harness.bucket.objects.get(key)) as { body: string; etag: string };
  const receipt = JSON.parse(body);
  const older = {
    ...receipt,
    ledger: receipt.ledger.map((line: object) => ({ ...line, entries: [] })),
    previous: sha256(body),
  };
  await harness.bucket.objects.put(key, JSON.stringify(older), { ifMatch: etag });
}

sweepFaults(
  'wherever one fault falls (I8, I13)',
  {
    'a use that only a receipt shows is derived before its resource is destroyed': [
      async (harness) => {
        await harness.close(1, 'one');
        await runUntilIdle(harness);
        expect(harness.provider.names()).toEqual(['x=1', 'y=1']);
        return 'kept';
      },
      async (harness) => {
        await harness.close(8, 'two');
        await runUntilIdle(harness);
        if (!mayFail(harness)) expect(harness.provider.names()).toEqual([]);
      },
    ],
  },
  { first: (harness) => relyUnrecorded(harness, 8) },
);

test('deriving spans several steps when there are many scopes, and the destroy waits for the last (I13)', async () => {
  const harness = createHarness();
  for (let pull = 10; pull < 50; pull += 1) await harness.release(pull, `of ${pull}`, []);
  await relyUnrecorded(harness, 99);
  const { get } = harness.bucket.objects;
  harness.bucket.objects.get = (...request) => {
    harness.clock.advance(70);
    return get(...request);
  };
  const before = harness.memory.writes.length;
  await harness.close(1, 'one');
  expect(harness.memory.writes.slice(before).filter(({ key }) => key.pk === derivedUsesKey.pk).length).toBeGreaterThan(
    2,
  );
  expect(harness.provider.names()).toEqual(['x=1', 'y=1']);
});
