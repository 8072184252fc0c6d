/** Crashes and races at phase and round transitions (P1.5, P2). */
import { thingsAt } from '../scenario.ts';
import { deletesOpenWork, posts, writes, writesResult } from './calls.ts';
import type { Case } from './case.ts';
import {
  close,
  control,
  crashWithoutRedelivery,
  deliverDue,
  deliverUntil,
  isOfRun,
  line,
  open,
  pastClaim,
  pastLease,
  runOf,
} from './deliveries.ts';
import { refused } from './refused.ts';

const chain = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', depends_on: ['a'], things: { b: '1' } },
];
const beside = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: '1' } },
];
const twoThenOne = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: '1' } },
  { id: 'c', depends_on: ['a', 'b'], things: { c: '1' } },
];
/** The second line waits for the deployment of its commit. */
const waiting = [
  { id: 'a', things: { a: '1' } },
  { id: 'w', depends_on: ['a'], things: { w: { from: 'a.url' } } },
];

export const phaseCases: readonly Case[] = [
  {
    id: 'crash-after-line-result',
    name: 'a worker crashes between writing its result and releasing its dependents',
    source: 'm3-phase 3-a, combined exec EM tail not repeated',
    guards: ['I11'],
    async play(simulator) {
      await open(simulator, chain);
      const worker = await deliverUntil(simulator, line('a'));
      await worker.until(writesResult('a'));
      await worker.step('after');
    },
  },
  {
    id: 'late-dependency-removal',
    name: 'a worker unblocks a dependent and crashes before queuing it, after a duplicate acknowledged its message',
    source: 'm3-phase 3-b',
    guards: ['I11'],
    async play(simulator) {
      await open(simulator, chain);
      const first = await deliverUntil(simulator, line('a'));
      const [mail] = simulator.delivered.slice(-1);
      await first.until(writes('OPEN#1#applying#b'));
      if (mail) simulator.redeliver(mail);
      await (await simulator.take(line('a'))).run();
      await (await simulator.take(line('b'))).run();
      await first.step();
      crashWithoutRedelivery(simulator, first);
    },
  },
  {
    id: 'concurrent-dependency-removal',
    name: 'two dependencies finish at once, and the one that unblocks the dependent crashes',
    source: 'm3-phase 3-h',
    guards: ['I11'],
    async play(simulator) {
      await open(simulator, twoThenOne);
      const first = await deliverUntil(simulator, line('a'));
      const second = await simulator.take(line('b'));
      await first.until(writes('OPEN#1#applying#c'));
      await second.until(writes('OPEN#1#applying#c'));
      await first.step();
      await second.step('after');
      await first.run();
    },
  },
  {
    id: 'crash-before-queueing-lines',
    name: 'a step changes the phase and crashes before queuing the ready lines',
    source: 'm3-phase 3-c, 3-g',
    guards: ['I11'],
    async play(simulator) {
      await open(simulator, chain);
      const worker = await deliverUntil(simulator, isOfRun(simulator));
      await worker.until(writes('META', '"phase":"applying"'));
      await worker.step('after');
    },
  },
  {
    id: 'line-before-phase',
    name: 'a line is delivered while the items of its phase are still being put',
    source: 'm3-phase 3-d',
    guards: ['I11'],
    async play(simulator) {
      await open(simulator, chain);
      const preparing = await deliverUntil(simulator, isOfRun(simulator));
      await preparing.until(writes('OPEN#1#applying#b'));
      const run = runOf(preparing);
      simulator.redeliver({
        queue: 'lines',
        message: { format: 1, run, round: 1, phase: 'applying', line: 'a', group: '7101' },
        at: 0,
      });
      await deliverDue(simulator);
      await preparing.run();
    },
  },
  {
    id: 'late-step-during-line',
    name: 'a step resumes writing items after its claim expired, while a line is running',
    source: 'combined exec ET 6',
    guards: ['I9', 'I11'],
    async play(simulator) {
      await open(simulator, waiting);
      await deliverDue(simulator);
      await simulator.harness.deployed('one', 'success');
      const late = await deliverUntil(simulator, isOfRun(simulator));
      const [mail] = simulator.delivered.slice(-1);
      await late.until(writes('LINE#w'));
      simulator.harness.clock.advance(pastClaim);
      if (mail) simulator.redeliver(mail);
      const worker = await deliverUntil(simulator, line('w'));
      await worker.until(posts('w'));
      await late.run();
      await deliverDue(simulator);
      await worker.run();
    },
  },
  {
    id: 'lease-lost-entering-phase',
    name: 'a lease expires as a phase starts, and another run takes and releases it before the first line',
    source: 'combined exec ET 4',
    guards: ['I8', 'I9'],
    async play(simulator) {
      await open(simulator, chain);
      const preparing = await deliverUntil(simulator, isOfRun(simulator));
      await preparing.until(writes('META', '"phase":"applying"'));
      simulator.harness.clock.advance(pastLease);
      await close(simulator);
      await deliverDue(simulator);
      await preparing.run();
      await simulator.runUntilIdle();
      const left = thingsAt(simulator.harness);
      if (left.length > 0) throw new Error(`I8: the pull request is closed, and ${left.join()} is there`);
    },
  },
  {
    id: 'crash-entering-rollback',
    name: 'a step crashes right after starting the rollback',
    source: 'm3-phase 3-c, combined exec EM phase swap before the items',
    guards: ['I2', 'I11'],
    async play(simulator) {
      await open(simulator, chain);
      simulator.harness.provider.faults.fail(({ method, name }) => method === 'POST' && name === 'b', refused);
      await (await deliverUntil(simulator, line('b'))).run();
      const worker = await deliverUntil(simulator, isOfRun(simulator));
      await worker.until(writes('META', '"phase":"rolling-back"'));
      await worker.step('after');
    },
  },
  {
    id: 'early-phase-end',
    name: 'the end of a phase is signalled repeatedly while its lines are running',
    source: 'm3-phase 3-i',
    guards: ['I9', 'I10', 'I11'],
    async play(simulator) {
      await open(simulator, chain);
      for (const id of ['a', 'b']) {
        const worker = await deliverUntil(simulator, line(id));
        await worker.until(posts(id));
        const run = runOf(worker);
        for (let times = 0; times < 2; times += 1)
          simulator.redeliver({ queue: 'control', message: { format: 1, run, group: '7101' }, at: 0 });
        await deliverDue(simulator, control(run));
        await worker.run();
      }
    },
  },
  {
    id: 'simple-rollback',
    name: 'one line is created, another fails, and the run rolls back',
    source: 'combined exec ET 1',
    guards: ['I2'],
    async play(simulator) {
      await open(simulator, beside);
      simulator.harness.provider.faults.fail(({ method, name }) => method === 'POST' && name === 'b', refused);
    },
  },
  {
    id: 'follow-up-from-previous-round',
    name: 'a worker from one round finishes while its line is running in the next',
    source: 'm3-phase 3-k, 3-l, 3-m',
    guards: ['I9', 'I11'],
    async play(simulator) {
      await open(simulator, waiting);
      const first = await deliverUntil(simulator, line('w'));
      const [mail] = simulator.delivered.slice(-1);
      await first.until(deletesOpenWork('w'));
      if (mail) simulator.redeliver(mail);
      await deliverDue(simulator);
      await simulator.harness.deployed('one', 'success');
      const next = await deliverUntil(simulator, line('w'));
      await next.until(posts('w'));
      await first.run();
      await deliverDue(simulator);
      await next.run();
    },
  },
  {
    id: 'crash-after-new-round',
    name: 'a step starts a new round and crashes, and its retried message names the old round',
    source: 'combined gated GT 1',
    guards: ['I11'],
    async play(simulator) {
      await open(simulator, waiting);
      await (await deliverUntil(simulator, line('w'))).run();
      const settling = await deliverUntil(simulator, isOfRun(simulator));
      await settling.until(writes('META', '"phase":"waiting"'));
      await simulator.harness.deployed('one', 'success');
      await (await deliverUntil(simulator, (mail) => mail.queue === 'control' && !isOfRun(simulator)(mail))).run();
      await settling.until(writes('META', '"round":2'));
      await settling.step('after');
    },
  },
  {
    id: 'second-round-rollback',
    name: 'a failure in the second round also rolls back the first',
    source: 'findings 13, protocol P4 (rollback over rounds)',
    guards: ['I2'],
    async play(simulator) {
      await open(simulator, waiting);
      simulator.harness.provider.faults.fail(({ method, name }) => method === 'POST' && name === 'w', refused);
      await deliverDue(simulator);
      await simulator.harness.deployed('one', 'success');
      await deliverDue(simulator);
    },
  },
];
