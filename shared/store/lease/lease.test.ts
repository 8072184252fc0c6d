import { describe, expect, test } from 'vitest';
import type { Effect } from '../../../test/support/faults/store-faults.ts';
import { countingIds } from '../../../test/support/ports/counting-ids.ts';
import { manualClock } from '../../../test/support/ports/manual-clock.ts';
import { memoryTable, written } from '../../../test/support/ports/memory-table.ts';
import { absent } from '../../ports/table.ts';
import { headKey, leaseKey, ledgerKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { createLedgerLine, LedgerConflict, readLedgerLine, saveLedgerLine } from '../ledger/ledger-line.ts';
import { enterLease, grantLease, isLive, type Lease, readLease, releaseLease, waitForLease } from './lease.ts';

const scope = 'repo#main#preview#pr-7';
const ttl = 900_000;
const skew = 30_000;
const { pk } = leaseKey(scope);
const isLease = written(pk, 'LEASE');

function harness() {
  const memory = memoryTable();
  const clock = manualClock();
  const world = { table: memory.table, ids: countingIds(), clock, timing: { leaseTtl: ttl, skew } };
  const lease = async () => (await readLease(world, scope)) as Lease;
  return {
    memory,
    clock,
    world,
    lease,
    grant: (run: string) => grantLease(world, scope, run),
    enter: (run: string) => enterLease(world, scope, run),
  };
}

describe('a grant (P3)', () => {
  test('of a new lease has fence 1', async () => {
    const { grant, lease } = harness();
    expect(await grant('one')).toMatchObject({ granted: true, lease: { fence: 1 } });
    expect(await lease()).toMatchObject({ holder: 'one', fence: 1, appliedFence: 1, released: false });
  });

  test.each([
    ['released', 'yes'],
    ['sealedAt', 'never'],
    ['waiters', 'two'],
  ])('of a lease whose `%s` is damaged is refused, and tried no second time (I11)', async (attribute, value) => {
    const { grant, memory } = harness();
    await grant('one');
    await memory.table.write(leaseKey(scope), { set: { [attribute]: value } }, { is: 'always' });
    const calls = memory.calls.length;
    await expect(grant('two')).rejects.toMatchObject({ code: 'RECEIPT_CORRUPT' });
    expect(memory.calls.length).toBeLessThan(calls + 4);
  });

  test('of an expired lease raises the fence and names the old holder', async () => {
    const { grant, clock } = harness();
    await grant('one');
    clock.advance(ttl + 1);
    expect(await grant('two')).toMatchObject({ granted: true, lease: { fence: 2 }, tookOver: 'one' });
  });

  test('of a released lease raises the fence and took nothing over', async () => {
    const { grant, world } = harness();
    await grant('one');
    await releaseLease(world, scope, 'one');
    const granted = await grant('two');
    expect(granted).toMatchObject({ granted: true, lease: { fence: 2 } });
    expect(granted).not.toHaveProperty('tookOver');
  });

  test('of our own live lease has the same fence, so that a duplicate does not fence the run out', async () => {
    const { grant } = harness();
    await grant('one');
    expect(await grant('one')).toMatchObject({ granted: true, lease: { fence: 1 } });
  });

  test("of another run's live lease is refused and names the holder", async () => {
    const { grant, clock } = harness();
    await grant('one');
    clock.advance(ttl);
    expect(await grant('two')).toMatchObject({ granted: false, current: { holder: 'one', fence: 1 } });
  });

  test('has one winner in a race', async () => {
    const { grant, lease } = harness();
    const grants = await Promise.all([grant('one'), grant('two')]);
    expect(grants.filter((one) => one.granted)).toHaveLength(1);
    expect((await lease()).fence).toBe(1);
  });
});

describe('the deadline is two clock skews before another run may start (P1.2, P3)', () => {
  test('from when the grant was sent', async () => {
    const { grant, clock } = harness();
    const sent = clock.now();
    expect(await grant('one')).toMatchObject({ lease: { deadline: sent + ttl - 2 * skew } });
  });

  test('and never after the lease ends', async () => {
    const { grant, enter, clock } = harness();
    const sent = clock.now();
    await grant('one');
    clock.advance(ttl / 4);
    expect(await enter('one')).toMatchObject({ lease: { deadline: sent + ttl - 2 * skew } });
  });
});

describe('entering (P3)', () => {
  test('renews when less than two thirds is left', async () => {
    const { grant, enter, lease, clock } = harness();
    await grant('one');
    clock.advance(ttl / 3);
    await enter('one');
    expect((await lease()).expiresAt).toBe(clock.now() - ttl / 3 + ttl);
    clock.advance(1);
    await enter('one');
    expect((await lease()).expiresAt).toBe(clock.now() + ttl);
    expect((await lease()).fence).toBe(1);
  });

  test('regrants an expired, untaken lease with the next fence', async () => {
    const { grant, enter, clock } = harness();
    await grant('one');
    clock.advance(ttl + 1);
    expect(await enter('one')).toMatchObject({ ours: true, lease: { fence: 2 } });
  });

  test('fails if another run holds it, whether live, expired or released', async () => {
    const { grant, enter, clock, world } = harness();
    await grant('one');
    clock.advance(ttl + 1);
    await grant('two');
    expect(await enter('one')).toMatchObject({ ours: false, current: { holder: 'two' } });
    clock.advance(ttl + 1);
    expect(await enter('one')).toMatchObject({ ours: false });
    await releaseLease(world, scope, 'two');
    expect(await enter('one')).toMatchObject({ ours: false });
  });

  test('fails if there is no lease', async () => {
    expect(await harness().enter('one')).toEqual({ ours: false, current: undefined });
  });

  test('loses against another run that takes the lease between the reading and the grant', async () => {
    const { grant, enter, clock, memory } = harness();
    await grant('one');
    clock.advance(ttl + 1);
    memory.faults.before(isLease, () => grant('two'));
    expect(await enter('one')).toMatchObject({ ours: false, current: { holder: 'two', fence: 2 } });
  });
});

describe('fencing (P3)', () => {
  async function withLine(b: ReturnType<typeof harness>) {
    const granted = await b.grant('one');
    if (!granted.granted) throw new Error('not granted');
    await createLedgerLine(b.world, scope, granted.lease, 'one', { line: 'a', adapter: 'x', op: 'y', needs: [] });
    return granted.lease;
  }

  test('raises the fence of every ledger line and leaves version and content, so that a late worker is refused (I9)', async () => {
    const b = harness();
    const late = await withLine(b);
    const before = await readLedgerLine(b.memory.table, scope, 'a');
    if (!before) throw new Error('no line');
    b.clock.advance(ttl + 1);
    await b.grant('two');
    expect(await readLedgerLine(b.memory.table, scope, 'a')).toEqual({ ...before, fence: 2 });
    await expect(saveLedgerLine(b.world, scope, late, 'one', before, { entries: [] })).rejects.toBeInstanceOf(
      LedgerConflict,
    );
  });

  test('finishes and is marked before the grant returns', async () => {
    const b = harness();
    await withLine(b);
    b.clock.advance(ttl + 1);
    const from = b.memory.writes.length;
    await b.grant('two');
    const order = b.memory.writes
      .slice(from)
      .map((one) => `${one.key.sk}${'set' in one.change && one.change.set?.['sealedAt'] ? ' sealed' : ''}`);
    expect(order).toEqual(['LEASE', 'LEDGER#a', 'LEASE sealed']);
  });

  test.each(['grant', 'enter'] as const)('is repeated after a crash (%s)', async (next) => {
    const b = harness();
    await withLine(b);
    b.clock.advance(ttl + 1);
    b.memory.faults.fail(written(pk, 'LEDGER#'), new Error('died while it sealed'));
    await expect(b.grant('two')).rejects.toThrow('died');
    expect(await b.lease()).toMatchObject({ holder: 'two', fence: 2, appliedFence: 1 });
    expect(b.memory.peek(pk, 'LEDGER#a')?.['fence']).toBe(1);
    await b[next]('two');
    expect(await b.lease()).toMatchObject({ fence: 2, appliedFence: 2 });
    expect(b.memory.peek(pk, 'LEDGER#a')?.['fence']).toBe(2);
  });

  test('does not recreate a deleted ledger line', async () => {
    const b = harness();
    await withLine(b);
    b.clock.advance(ttl + 1);
    b.memory.faults.before(written(pk, 'LEDGER#'), () =>
      b.memory.table.write(ledgerKey(scope, 'a'), { delete: true }, { is: 'always' }),
    );
    await b.grant('two');
    expect(b.memory.peek(pk, 'LEDGER#a')).toBeUndefined();
    expect(b.memory.peek(pk, headKey(scope).sk)).toBeUndefined();
  });
});

describe('waiting and release (P3)', () => {
  test('release returns the waiters and keeps the fence', async () => {
    const { grant, world, lease } = harness();
    await grant('one');
    const seen = await lease();
    expect(await waitForLease(world, scope, 'two', seen)).toBe('waiting');
    expect(await waitForLease(world, scope, 'three', seen)).toBe('waiting');
    expect(await releaseLease(world, scope, 'one')).toEqual(['three', 'two']);
    expect(await lease()).toMatchObject({ released: true, fence: 1, waiters: [] });
  });

  test('a run cannot register as waiting after the release', async () => {
    const { grant, world, lease } = harness();
    await grant('one');
    const seen = await lease();
    await releaseLease(world, scope, 'one');
    expect(await waitForLease(world, scope, 'two', seen)).toBe('free');
  });

  test('a run cannot register as waiting under another fence', async () => {
    const { grant, world, lease, clock } = harness();
    await grant('one');
    const seen = await lease();
    clock.advance(ttl + 1);
    await grant('two');
    expect(await waitForLease(world, scope, 'three', seen)).toBe('free');
  });

  test('a release does not affect a newer holder (I9)', async () => {
    const { grant, world, lease, clock } = harness();
    await grant('one');
    clock.advance(ttl + 1);
    await grant('two');
    expect(await releaseLease(world, scope, 'one')).toEqual([]);
    expect(isLive(await lease(), clock.now())).toBe(true);
  });

  test('a waiter that comes between the reading and the release is woken, too', async () => {
    const { grant, world, lease, memory } = harness();
    await grant('one');
    const seen = await lease();
    memory.faults.before(
      (call) => isLease(call) && call.op === 'write' && 'set' in call.change && call.change.set?.['released'] === true,
      () => waitForLease(world, scope, 'two', seen),
    );
    expect(await releaseLease(world, scope, 'one')).toEqual(['two']);
  });
});

describe.each<Effect>(['done', 'never'])('every lease write survives a lost response (%s) (P4)', (effect) => {
  test('the grant of a new lease', async () => {
    const { grant, memory, lease } = harness();
    memory.faults.loseResponse(isLease, effect);
    expect(await grant('one')).toMatchObject({ granted: true, lease: { fence: 1 } });
    expect(await lease()).toMatchObject({ fence: 1, appliedFence: 1 });
  });

  test('the fenced mark', async () => {
    const { grant, memory, lease } = harness();
    let writes = 0;
    memory.faults.loseResponse((call) => isLease(call) && ++writes === 2, effect);
    await grant('one');
    expect(await lease()).toMatchObject({ fence: 1, appliedFence: 1 });
  });

  test('a takeover, an own lease granted again, and the renewal', async () => {
    const { grant, enter, memory, lease, clock } = harness();
    await grant('one');
    clock.advance(ttl + 1);
    memory.faults.loseResponse(isLease, effect);
    expect(await grant('two')).toMatchObject({ granted: true, lease: { fence: 2 }, tookOver: 'one' });
    clock.advance(ttl + 1);
    memory.faults.loseResponse(isLease, effect);
    expect(await enter('two')).toMatchObject({ ours: true, lease: { fence: 3 } });
    clock.advance(ttl / 2);
    memory.faults.loseResponse(isLease, effect);
    expect(await enter('two')).toMatchObject({
      ours: true,
      lease: { fence: 3, deadline: clock.now() + ttl - 2 * skew },
    });
    expect((await lease()).expiresAt).toBe(clock.now() + ttl);
  });

  test('the raising of a fence', async () => {
    const b = harness();
    const granted = await b.grant('one');
    if (!granted.granted) throw new Error('not granted');
    await createLedgerLine(b.world, scope, granted.lease, 'one', { line: 'a', adapter: 'x', op: 'y', needs: [] });
    b.clock.advance(ttl + 1);
    b.memory.faults.loseResponse(written(pk, 'LEDGER#'), effect);
    await b.grant('two');
    expect(b.memory.peek(pk, 'LEDGER#a')?.['fence']).toBe(2);
  });

  test('waiter registration and release', async () => {
    const { grant, world, lease, memory } = harness();
    await grant('one');
    const seen = await lease();
    memory.faults.loseResponse(isLease, effect);
    expect(await waitForLease(world, scope, 'two', seen)).toBe('waiting');
    memory.faults.loseResponse(isLease, effect);
    expect(await releaseLease(world, scope, 'one')).toEqual(['two']);
    expect(await lease()).toMatchObject({ released: true, waiters: [] });
  });
});

describe('a lease TTL from policy (P3)', () => {
  const own = 2 * ttl;

  test('is used by workers that do not know the policy', async () => {
    const { world, clock, lease, enter } = harness();
    const granted = await grantLease(world, scope, 'one', { ttl: own });
    expect(granted).toMatchObject({ granted: true, lease: { deadline: clock.now() + own - 2 * skew } });
    expect(await lease()).toMatchObject({ ttl: own, expiresAt: clock.now() + own });
    clock.advance(own / 2);
    expect(await enter('one')).toMatchObject({
      ours: true,
      lease: { fence: 1, deadline: clock.now() + own - 2 * skew },
    });
    clock.advance(own + 1);
    expect(await enter('one')).toMatchObject({
      ours: true,
      lease: { fence: 2, deadline: clock.now() + own - 2 * skew },
    });
    expect(await lease()).toMatchObject({ expiresAt: clock.now() + own });
  });

  test('applies only to that run', async () => {
    const { world, clock, lease, grant } = harness();
    await grantLease(world, scope, 'one', { ttl: own });
    clock.advance(own + 1);
    await grant('two');
    expect(await lease()).toMatchObject({ holder: 'two', expiresAt: clock.now() + ttl });
    expect(await lease()).not.toHaveProperty('ttl');
  });

  test('is not stored in the table’s expiry attribute, but is read from there in an older item', async () => {
    const { world, clock, lease } = harness();
    const older = {
      holder: 'one',
      fence: 1,
      sealedAt: 1,
      grantedAt: clock.now(),
      expiresAt: clock.now() + own,
      ttl: own,
    };
    await write(world, leaseKey(scope), { put: older }, absent);
    expect(await lease()).toMatchObject({ ttl: own });
    clock.advance(own + 1);
    await grantLease(world, scope, 'two', { ttl: 3 * ttl });
    expect(await lease()).toMatchObject({ ttl: 3 * ttl });
    expect(await world.table.get(leaseKey(scope))).not.toHaveProperty('ttl');
  });

  test("is never below the installation's minimum", async () => {
    const { world, clock, lease } = harness();
    await grantLease({ ...world, timing: { ...world.timing, leastLeaseTtl: ttl } }, scope, 'one', { ttl: 1000 });
    expect(await lease()).toMatchObject({ expiresAt: clock.now() + ttl });
  });
});
