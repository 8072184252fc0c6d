/** Delayed writes by a former lease holder (P3, P4). */

import { readAheadMs } from '../../../../shared/table/read-ahead.ts';
import { scopeOf } from '../../../support/harness/harness.ts';
import { receives } from '../../../support/ports/redelivery.ts';
import { pullHook } from '../hooks.ts';
import type { Simulator } from '../simulator.ts';
import type { Worker } from '../worker.ts';
import { posts, writes } from './calls.ts';
import type { Case } from './case.ts';
import { close, deliverDue, deliverUntil, isOfRun, line, open, pastClaim, pastLease } from './deliveries.ts';
import { refuseInsertsWithoutLease } from './inserts.ts';
import { refused } from './refused.ts';

const one = [{ id: 'a', things: { a: '1' } }];
const chain = [...one, { id: 'b', depends_on: ['a'], things: { b: '1' } }];

/** Lets the lease expire and pauses the next commit's run before its first call. */
async function nextRun(simulator: Simulator): Promise<Worker> {
  simulator.harness.clock.advance(pastLease);
  simulator.harness.pull(7, 'two', [{ id: 'a', things: { a: '2' } }]);
  await simulator.hook(pullHook('synchronize', 7, 'two'));
  return deliverUntil(simulator, isOfRun(simulator));
}

/** Pauses a worker of the first run before it records its create. */
async function recording(simulator: Simulator): Promise<Worker> {
  await open(simulator, one);
  const worker = await deliverUntil(simulator, line('a'));
  await worker.until(posts('a'));
  await worker.until(writes('LEDGER#a'));
  return worker;
}

export const leaseCases: readonly Case[] = [
  {
    id: 'late-write-after-takeover',
    name: 'a record arrives when another run has taken the lease over and has begun to read',
    source: 'm1-lease 1a, 1b, 1i, 1j, combined exec EM seal off, combined scopes SM seal off',
    guards: ['I9'],
    async play(simulator) {
      const late = await recording(simulator);
      await (await nextRun(simulator)).run();
      await late.run();
    },
  },
  {
    id: 'crash-before-fencing',
    name: 'the new lease holder crashes before fencing, and then a delayed record arrives',
    source: 'm1-lease 1f, 1g, findings 7, combined exec EM seal skipped after a crash',
    guards: ['I9'],
    async play(simulator) {
      const late = await recording(simulator);
      const taking = await nextRun(simulator);
      await taking.until(writes('LEASE', '"holder"'));
      await taking.step('after');
      await (await simulator.take(isOfRun(simulator))).run();
      await late.run();
    },
  },
  {
    id: 'lease-holder-redelivered',
    name: 'a step that holds the lease is redelivered after its claim expired',
    source: 'm1-lease 1d, 1l, findings 8',
    guards: ['I9', 'I11'],
    async play(simulator) {
      await open(simulator, chain);
      const first = await deliverUntil(simulator, isOfRun(simulator));
      const [mail] = simulator.delivered.slice(-1);
      await first.until(writes('LEDGER#a'));
      simulator.harness.clock.advance(pastClaim);
      if (mail) simulator.redeliver(mail);
      await (await simulator.take(isOfRun(simulator))).run();
      await first.run();
      const fence = simulator.harness.memory.peek(`SCOPE#${scopeOf(7)}`, 'LEASE')?.['fence'];
      if (fence !== 1) throw new Error(`I9: a duplicate delivery raised the fence of its own run to ${String(fence)}`);
    },
  },
  {
    id: 'late-ledger-insert',
    name: 'a delayed line finds its lease taken and its ledger line deleted',
    source: 'm1-lease 1e, m2-claims 2-f, combined exec EM insert ignores the deadline',
    guards: ['I9'],
    async play(simulator) {
      await open(simulator, one);
      const late = await deliverUntil(simulator, line('a'));
      await untilReadAgain(simulator, late, 'table.get "sk":"LEDGER#a"');
      simulator.harness.clock.advance(pastLease);
      await close(simulator);
      await deliverDue(simulator);
      const before = simulator.harness.memory.writes.length;
      await late.run();
      refuseInsertsWithoutLease(simulator, before);
    },
  },
  {
    id: 'late-phase-items',
    name: 'a delayed step writes its items during a later phase',
    source: 'combined exec ET 6',
    guards: ['I2', 'I11'],
    async play(simulator) {
      await open(simulator, chain);
      simulator.harness.provider.faults.fail(({ method, name }) => method === 'POST' && name === 'b', refused);
      const late = await deliverUntil(simulator, isOfRun(simulator));
      const [mail] = simulator.delivered.slice(-1);
      await untilReadAgain(simulator, late, 'table.query LINE#');
      simulator.harness.clock.advance(pastClaim);
      if (mail) simulator.redeliver(mail);
      const undoing = await deliverUntil(simulator, line('a', 'rolling-back'));
      await undoing.until(({ port }) => port === 'provider');
      await late.run();
      await undoing.run();
      // Such an item would stop its run as damage does.
      const [stale] = simulator.harness.memory.items(({ sk, phase }) => sk === 'LINE#a' && phase === 'applying');
      if (stale) throw new Error('I11: a line item went back to an earlier phase');
    },
  },
  {
    id: 'takeover-during-intent',
    name: 'an intent is being resolved when another run takes the lease over',
    source: 'combined scopes ST 1, ST 3, findings 22',
    guards: ['I9'],
    async play(simulator) {
      await open(simulator, one);
      const first = await deliverUntil(simulator, line('a'));
      await first.until(posts('a'));
      first.die();
      for (let times = 1; times < receives.lines; times += 1) {
        const again = await simulator.take(line('a'));
        await again.until(posts('a'));
        again.die();
      }
      // On the first try, the crashed worker's claim is still live.
      for (let times = 0; times < 2; times += 1) await (await simulator.take(({ dead }) => dead === true)).run();
      const late = await deliverUntil(simulator, line('a', 'rolling-back'));
      await late.until(({ port }) => port === 'provider');
      await (await nextRun(simulator)).run();
      await late.run();
    },
  },
];

/** Lets a read-ahead expire, and stops where the worker repeats the read: just before it acts on the result. */
async function untilReadAgain({ harness }: Simulator, worker: Worker, read: string): Promise<void> {
  await worker.until(read);
  harness.clock.advance(readAheadMs + 1);
  await worker.step();
  await worker.until(read);
}
