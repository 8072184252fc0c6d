import { expect, test } from 'vitest';
import { type MemoryObjects, memoryObjects } from '../../../test/support/ports/memory-objects.ts';
import { sha256 } from '../../json/sha256.ts';
import { latestKey, receiptKey } from './chain.ts';
import { verifyChain } from './verify-chain.ts';

const path = 'repo/main/preview/pr-1';
const receipt = (run: string, previous?: string | null) =>
  JSON.stringify({ format: 1, run, round: 1, fence: 1, ledger: [], history: [], previous });

/** A bucket with these versions of the newest receipt, oldest first. */
function bucket(...bodies: readonly string[]): MemoryObjects {
  const memory = memoryObjects();
  for (const body of bodies) memory.plant(latestKey(path), body);
  for (const run of ['a', 'b', 'c']) memory.plant(receiptKey(path, run, 1), receipt(run));
  return memory;
}

const first = receipt('a', null);
const second = receipt('b', sha256(first));

test('an intact chain verifies', async () => {
  const chain = await verifyChain(bucket(first, second, receipt('c', sha256(second))).objects, path);
  expect(chain).toMatchObject({ links: 3, latest: { run: 'c' } });
  expect(chain?.broken).toBeUndefined();
});

test('a scope without a receipt has no chain', async () => {
  expect(await verifyChain(memoryObjects().objects, path)).toBeUndefined();
});

test('a removed version is detected [SEC-115]', async () => {
  expect((await verifyChain(bucket(first, receipt('c', sha256(second))).objects, path))?.broken).toBe(
    'the receipt of run c does not match the digest of the previous receipt',
  );
});

test('a newest version that was edited, added or removed is detected [SEC-190]', async () => {
  const faultOf = async (...bodies: string[]) =>
    (await verifyChain(bucket(...bodies).objects, path, receiptKey(path, 'b', 1)))?.broken;
  expect(await faultOf(first, second.replace('"fence":1', '"fence":2'))).toContain('no matching copy');
  expect(await faultOf(first, second, receipt('added', sha256(second)))).toContain('no matching copy');
  expect(await faultOf(first)).toContain('does not include the latest recorded receipt');
});

test('a head that lags behind the chain is no fault', async () => {
  expect(await verifyChain(bucket(first, second).objects, path, receiptKey(path, 'a', 1))).not.toHaveProperty('broken');
});

test('a missing first receipt is detected', async () => {
  expect((await verifyChain(bucket(second).objects, path))?.broken).toBe(
    'the receipt of run b links to a missing receipt',
  );
});

test('an old version that does not parse breaks the chain, and the newest is shown all the same', async () => {
  expect(await verifyChain(bucket('{', receipt('b', sha256('{'))).objects, path)).toMatchObject({
    latest: { run: 'b' },
    broken: 'A stored receipt is not JSON.',
  });
});

test('a newest version that does not parse is RECEIPT_CORRUPT', async () => {
  await expect(verifyChain(bucket(first, 'nonsense').objects, path)).rejects.toMatchObject({ code: 'RECEIPT_CORRUPT' });
});
