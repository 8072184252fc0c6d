import { expect, test } from 'vitest';
import { manualClock } from '../../../test/support/ports/manual-clock.ts';
import { memoryTable } from '../../../test/support/ports/memory-table.ts';
import { always } from '../../ports/table.ts';
import { headKey, leaseKey, ledgerKey, ledgerPrefix } from '../../table/keys.ts';
import { readAheadMs } from '../../table/read-ahead.ts';
import { readWithLease } from './read-with-lease.ts';

const scope = 'repo#main#preview#pr-7';
const [lease, head, line] = [leaseKey(scope), headKey(scope), ledgerKey(scope, 'db')];

async function fencedScope() {
  const { table, calls, faults } = memoryTable();
  const clock = manualClock();
  await table.write(lease, { put: { holder: 'run', fence: 2, sealedAt: 2, expiresAt: clock.now() + 60_000 } }, always);
  for (const key of [head, line]) await table.write(key, { put: { fence: 2 } }, always);
  return {
    table,
    calls,
    faults,
    clock,
    read: () => readWithLease({ table, clock }, scope, 'run', [head, { pk: line.pk, prefix: ledgerPrefix }]),
  };
}

test('answers only the first read of each item without a request', async () => {
  const { calls, read } = await fencedScope();
  const ahead = await read();
  const before = calls.length;
  expect(await ahead.get(lease)).toMatchObject({ holder: 'run' });
  expect(await ahead.query(line.pk, ledgerPrefix)).toMatchObject([line]);
  expect(calls).toHaveLength(before);
  await ahead.get(lease);
  expect(calls).toHaveLength(before + 1);
});

test.each([
  ['a ledger line was read before its fencing', line, { fence: 1 }],
  ['the head was read before its fencing', head, { fence: 1 }],
  ['a ledger line has a newer fence', line, { fence: 3 }],
  ['fencing is unfinished', lease, { sealedAt: 1 }],
  ['another run holds the lease', lease, { holder: 'other' }],
  ['the lease is released', lease, { released: true }],
  ['the lease could expire before its use', lease, { expiresAt: manualClock().now() + readAheadMs }],
])('reads again if %s (P3)', async (_name, key, set) => {
  const { table, read } = await fencedScope();
  await table.write(key, { set }, always);
  const ahead = await read();
  await table.write(line, { set: { version: 'late' } }, always);
  expect(await ahead.query(line.pk, ledgerPrefix)).toMatchObject([{ version: 'late' }]);
});

test('a job sees its own writes', async () => {
  const ahead = await (await fencedScope()).read();
  for (const key of [head, line]) await ahead.write(key, { set: { version: 'own' } }, always);
  expect([await ahead.get(head), ...(await ahead.query(line.pk, ledgerPrefix))]).toMatchObject([
    { version: 'own' },
    { version: 'own' },
  ]);
});

test('a job that stalls reads again', async () => {
  const { table, clock, read } = await fencedScope();
  const ahead = await read();
  await table.write(lease, { set: { holder: 'other' } }, always);
  clock.advance(readAheadMs + 1);
  expect(await ahead.get(lease)).toMatchObject({ holder: 'other' });
});

test('a failed read throws where it is used, and never looks like an empty ledger', async () => {
  const { faults, read } = await fencedScope();
  faults.fail(({ op }) => op === 'query', new Error('unreachable'));
  const ahead = await read();
  await expect(ahead.query(line.pk, ledgerPrefix)).rejects.toThrow('unreachable');
});
