/** Two workers on one job, separated by its claim, deadline and attempt number (P1). */
import { deletes, posts, writes, writesResult } from './calls.ts';
import type { Case } from './case.ts';
import {
  close,
  crashWithoutRedelivery,
  deliverDue,
  deliverUntil,
  isOfRun,
  line,
  open,
  pastClaim,
} from './deliveries.ts';
import { refuseInsertsWithoutLease } from './inserts.ts';
import { refused } from './refused.ts';

const one = [{ id: 'a', things: { a: '1' } }];
const chain = [...one, { id: 'b', depends_on: ['a'], things: { b: '1' } }];

export const jobCases: readonly Case[] = [
  {
    id: 'line-redelivered-during-create',
    name: 'a line is delivered again while its create is under way, and the pull request is closed meanwhile',
    source: 'm1-lease 1c, m1b-zombie 1b-1, combined exec EM until ignored, combined scopes SM until ignored',
    guards: ['I8', 'I9'],
    async play(simulator) {
      await open(simulator, one);
      const first = await deliverUntil(simulator, line('a'));
      const [mail] = simulator.delivered.slice(-1);
      await first.until(posts('a'));
      if (mail) simulator.redeliver(mail);
      await deliverDue(simulator);
      await close(simulator);
      await deliverDue(simulator);
      await first.run();
    },
  },
  {
    id: 'late-line-result',
    name: 'a worker writes its result after its claim expired, while the next attempt is running',
    source: 'm1b-zombie 1b-2, combined exec EM result not on attempt',
    guards: ['I2', 'I9'],
    async play(simulator) {
      await open(simulator, one);
      simulator.harness.provider.faults.fail(({ method }) => method === 'POST', refused);
      const first = await deliverUntil(simulator, line('a'));
      const [mail] = simulator.delivered.slice(-1);
      await first.until(writesResult('a'));
      simulator.harness.clock.advance(pastClaim);
      if (mail) simulator.redeliver(mail);
      const second = await simulator.take(line('a'));
      await second.until(posts('a'));
      await first.run();
      await deliverDue(simulator);
      await second.run();
    },
  },
  {
    id: 'apply-result-during-rollback',
    name: 'an apply worker writes its result during the rollback of its line',
    source: 'combined exec ET 7',
    guards: ['I2', 'I9'],
    async play(simulator) {
      await open(simulator, [{ id: 'a', things: { a: '1', twin: '1' } }]);
      simulator.harness.provider.faults.fail(({ method, name }) => method === 'POST' && name === 'twin', refused, 2);
      const first = await deliverUntil(simulator, line('a'));
      const [mail] = simulator.delivered.slice(-1);
      await first.until(writesResult('a'));
      simulator.harness.clock.advance(pastClaim);
      if (mail) simulator.redeliver(mail);
      const undoing = await deliverUntil(simulator, line('a', 'rolling-back'));
      await undoing.until(deletes);
      await first.run();
      await deliverDue(simulator);
      await undoing.run();
    },
  },
  {
    id: 'duplicate-prepare',
    name: 'a prepare step is delivered twice, and the first is still creating ledger lines when the pull request is closed',
    source: 'm1b-zombie 1b-4, m3-phase 3-A, combined exec EM control step unclaimed',
    guards: ['I9', 'I11'],
    async play(simulator) {
      await open(simulator, chain);
      const first = await deliverUntil(simulator, isOfRun(simulator));
      const [mail] = simulator.delivered.slice(-1);
      await first.until(writes('LEDGER#b'));
      if (mail) simulator.redeliver(mail);
      await deliverDue(simulator);
      await close(simulator);
      await deliverDue(simulator);
      const before = simulator.harness.memory.writes.length;
      await first.step();
      refuseInsertsWithoutLease(simulator, before);
    },
  },
  {
    id: 'duplicate-then-crash',
    name: 'a message is delivered twice, the duplicate returns, and the claim holder crashes',
    source: 'm3-phase 3-e, combined exec EM duplicate acknowledged under a live claim',
    guards: ['I11'],
    async play(simulator) {
      await open(simulator, one);
      const first = await deliverUntil(simulator, line('a'));
      const [mail] = simulator.delivered.slice(-1);
      await first.until(posts('a'));
      if (mail) simulator.redeliver(mail);
      await (await simulator.take(line('a'))).run();
      crashWithoutRedelivery(simulator, first);
    },
  },
];
