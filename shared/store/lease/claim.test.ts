import { describe, expect, test } from 'vitest';
import type { Effect } from '../../../test/support/faults/store-faults.ts';
import { countingIds } from '../../../test/support/ports/counting-ids.ts';
import { manualClock } from '../../../test/support/ports/manual-clock.ts';
import { memoryTable, type TableCall, written } from '../../../test/support/ports/memory-table.ts';
import type { Entry, HeldLease, LedgerLine } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import { createLedgerLine, readLedgerLine, saveLedgerLine } from '../ledger/ledger-line.ts';
import { type Claim, dropClaim, moveClaim, readClaim, takeClaim } from './claim.ts';
import { grantLease, releaseLease } from './lease.ts';

const here = 'repo#main#preview#pr-7';
const there = 'repo#main#preview#pr-8';
const thing: Identity = { adapter: 'example', account: { place: 'here' }, key: 'thing:x' };
const entry: Entry = {
  kind: 'resource',
  ...thing,
  op: 'things',
  opVersion: 1,
  provider: {},
  label: 'thing x',
  createdBy: 'intent',
  run: 'one',
  fence: 1,
  sequence: '1',
};
const isClaim = written('CLAIM#');

function harness() {
  const memory = memoryTable();
  const clock = manualClock();
  const world = { table: memory.table, ids: countingIds(), clock, timing: { leaseTtl: 900_000, skew: 0 } };
  const claim = async () => (await readClaim(world, thing)) as Claim;
  const owner = async () => {
    const found = await readClaim(world, thing);
    return found && `${found.scope} ${found.line}`;
  };
  const take = (scope: string, line = 'a') => takeClaim(world, thing, scope, line);
  async function hold(scope: string, run: string): Promise<HeldLease> {
    const granted = await grantLease(world, scope, run);
    if (!granted.granted) throw new Error('not granted');
    return granted.lease;
  }
  async function record(scope: string, lease: HeldLease): Promise<void> {
    await createLedgerLine(world, scope, lease, 'one', { line: 'a', adapter: 'example', op: 'things', needs: [] });
    await saveLedgerLine(world, scope, lease, 'one', (await readLedgerLine(memory.table, scope, 'a')) as LedgerLine, {
      entries: [entry],
    });
  }
  return { memory, clock, world, claim, owner, take, hold, record };
}

describe('an identity', () => {
  test('ignores the order of account fields', () => {
    const one = { adapter: 'vercel', account: { project: 'p', team: 't' }, key: 'k' };
    const other = { adapter: 'vercel', account: { team: 't', project: 'p' }, key: 'k' };
    expect(identityHash(one)).toBe(identityHash(other));
  });

  test.each<Partial<Identity>>([{ adapter: 'other' }, { account: { place: 'there' } }, { key: 'thing:y' }])(
    'differs with %o',
    (change) => {
      expect(identityHash({ ...thing, ...change })).not.toBe(identityHash(thing));
    },
  );
});

describe('taking a claim (P4)', () => {
  test('succeeds if it is free', async () => {
    const { take, owner } = harness();
    expect(await take(here)).toMatchObject({ ours: true });
    expect(await owner()).toBe(`${here} a`);
  });

  test('renews the writeId if it is already ours', async () => {
    const { take, claim } = harness();
    await take(here);
    const before = await claim();
    const again = await take(here);
    expect(again).toMatchObject({ ours: true });
    expect((await claim()).writeId).not.toBe(before.writeId);
    expect(again.ours && again.writeId).toBe((await claim()).writeId);
  });

  test('whose owner holds a live lease is refused, entry or not', async () => {
    const { take, hold, owner } = harness();
    await hold(here, 'one');
    await take(here);
    expect(await take(there)).toMatchObject({ ours: false, owner: { scope: here, line: 'a' } });
    expect(await owner()).toBe(`${here} a`);
  });

  test('whose owner has an entry is refused, lease or not', async () => {
    const { take, hold, record, world } = harness();
    await record(here, await hold(here, 'one'));
    await take(here);
    await releaseLease(world, here, 'one');
    expect(await take(there)).toMatchObject({ ours: false });
  });

  test('whose owner has neither is taken over', async () => {
    const { take, hold, owner, clock } = harness();
    await hold(here, 'one');
    await take(here);
    clock.advance(900_001);
    expect(await take(there)).toMatchObject({ ours: true });
    expect(await owner()).toBe(`${there} a`);
  });

  test('reads claim, then lease, then ledger line, in this order', async () => {
    const { take, hold, memory, clock } = harness();
    await hold(here, 'one');
    await take(here);
    clock.advance(900_001);
    const from = memory.calls.length;
    await take(there);
    const gets = memory.calls.slice(from).flatMap((call: TableCall) => (call.op === 'get' ? [call.key.sk] : []));
    expect(gets.slice(-3)).toEqual(['CLAIM', 'LEASE', 'LEDGER#a']);
  });

  test('from an owner that records its entry between our reading of lease and ledger finds the entry', async () => {
    const { take, hold, record, memory, clock, owner } = harness();
    const lease = await hold(here, 'one');
    await take(here);
    clock.advance(900_001);
    memory.faults.before(
      (call) => call.op === 'get' && call.key.sk === 'LEDGER#a',
      () => record(here, lease),
    );
    expect(await take(there)).toMatchObject({ ours: false });
    expect(await owner()).toBe(`${here} a`);
  });

  test('from an owner that claims it again meanwhile is refused', async () => {
    const { take, hold, memory, clock, owner } = harness();
    await hold(here, 'one');
    await take(here);
    clock.advance(900_001);
    memory.faults.before(isClaim, async () => {
      await hold(here, 'one');
      await take(here);
    });
    expect(await take(there)).toMatchObject({ ours: false });
    expect(await owner()).toBe(`${here} a`);
  });

  test('by two at once has one winner', async () => {
    const { take, hold } = harness();
    await hold(here, 'one');
    await hold(there, 'two');
    const answers = await Promise.all([take(here), take(there)]);
    expect(answers.filter((one) => one.ours)).toHaveLength(1);
  });
});

describe('releasing a claim (P4)', () => {
  test('does not remove a newer one', async () => {
    const { take, claim, owner, world } = harness();
    await take(here);
    const seen = await claim();
    await take(here);
    await dropClaim(world, thing, seen);
    expect(await owner()).toBe(`${here} a`);
    await dropClaim(world, thing, await claim());
    expect(await owner()).toBeUndefined();
  });

  test('to another line requires that it is unchanged', async () => {
    const { take, claim, owner, world } = harness();
    await take(here);
    const seen = await claim();
    expect(await moveClaim(world, thing, seen, 'b')).toBe(true);
    expect(await owner()).toBe(`${here} b`);
    expect(await moveClaim(world, thing, seen, 'c')).toBe(false);
    expect(await owner()).toBe(`${here} b`);
  });
});

test.each<Effect>(['done', 'never'])('every claim write survives a lost response (%s)', async (effect) => {
  const { take, claim, owner, memory, world, clock, hold } = harness();
  await hold(here, 'one');
  memory.faults.loseResponse(isClaim, effect);
  expect(await take(here)).toMatchObject({ ours: true });
  memory.faults.loseResponse(isClaim, effect);
  const again = await take(here);
  expect(again.ours && again.writeId).toBe((await claim()).writeId);
  memory.faults.loseResponse(isClaim, effect);
  expect(await moveClaim(world, thing, await claim(), 'b')).toBe(true);
  clock.advance(900_001);
  memory.faults.loseResponse(isClaim, effect);
  expect(await take(there)).toMatchObject({ ours: true });
  memory.faults.loseResponse(isClaim, effect);
  await dropClaim(world, thing, await claim());
  expect(await owner()).toBeUndefined();
});

test('a line keeps its claim against another line of the scope unless it is known to be idle', async () => {
  const { take, owner } = harness();
  await take(here, 'a');
  expect([(await take(here, 'b')).ours, await owner()]).toEqual([false, `${here} a`]);
});
