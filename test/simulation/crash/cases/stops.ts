/** How failures, dead letters and failed dependencies stop a run (P1). */
import { type ReceivedMessage, receives } from '../../../support/ports/redelivery.ts';
import { thingsAt } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { posts, writes } from './calls.ts';
import type { Case } from './case.ts';
import { close, control, deliverDue, deliverUntil, isOfRun, line, open } from './deliveries.ts';
import { refused } from './refused.ts';

const chain = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', depends_on: ['a'], things: { b: '1' } },
];

export const stopCases: readonly Case[] = [
  {
    id: 'rollback-with-stop-flag',
    name: 'the last line fails, and the rollback runs although the run is marked as stopping',
    source: 'combined exec ET 3',
    guards: ['I2'],
    async play(simulator) {
      await open(simulator, chain);
      refuse(simulator, 'POST', 'b');
    },
  },
  {
    id: 'last-step-dead-lettered',
    name: 'the step after the last line is dead-lettered',
    source: 'combined exec ET 5',
    guards: ['I2', 'I11'],
    async play(simulator) {
      await open(simulator, chain);
      await (await deliverUntil(simulator, line('b'))).run();
      await deliverUntil(simulator, isOfRun(simulator)).then((worker) => worker.die());
      await crashUntilDeadLettered(simulator);
      await simulator.runUntilIdle();
      const left = thingsAt(simulator.harness);
      if (left.length > 0) throw new Error(`I2: the run died and failed, and ${left.join()} is still there`);
    },
  },
  {
    id: 'dependency-fails-before-stop',
    name: 'a dependency fails, and the sweep unblocks its dependent before the stop is recorded',
    source: 'combined exec ET 2',
    guards: ['I2'],
    async play(simulator) {
      await open(simulator, chain);
      refuse(simulator, 'POST', 'a');
      const worker = await deliverUntil(simulator, line('a'));
      await worker.until(writes('META', '"stopping"'));
      simulator.harness.clock.advance(2 * 60_000);
      await (await simulator.schedule()).run();
      await deliverDue(simulator);
      if (simulator.sent.some(({ name }) => name === 'b'))
        throw new Error('I2: b, which needs a, was made, and a was refused');
      await worker.run();
    },
  },
  {
    id: 'dependency-fails-in-destroy',
    name: 'a dependency fails during a destroy, which does not stop the run',
    source: 'combined exec ET 2b, ET 2c, findings 12',
    guards: ['I8'],
    async play(simulator) {
      const { harness } = simulator;
      await open(simulator, chain);
      await simulator.runUntilIdle();
      // A nested resource can be deleted only while its parent exists.
      refuse(simulator, 'DELETE', 'b');
      harness.provider.faults.fail(
        ({ method, name }) => method === 'DELETE' && name === 'b' && !harness.provider.find('a'),
        refused,
        Number.POSITIVE_INFINITY,
      );
      await close(simulator);
      await simulator.runUntilIdle();
      const left = thingsAt(harness);
      if (left.length > 0)
        throw new Error(`I8: ${left.join()} can never be deleted, because its parent was deleted first`);
    },
  },
  {
    id: 'dead-letter-during-line',
    name: 'a line message is dead-lettered while another worker is running the line',
    source: 'm3-phase 3-n, 3-o, 3-p',
    guards: ['I2', 'I11'],
    async play(simulator) {
      await open(simulator, chain);
      const worker = await deliverUntil(simulator, line('a'));
      const [mail] = simulator.delivered.slice(-1);
      await worker.until(posts('a'));
      if (mail) simulator.redeliver({ ...mail, received: 0, dead: true } as ReceivedMessage);
      await deliverDue(simulator);
      if (lineOf(simulator, 'a')?.['result'] !== undefined) throw new Error('I11: a dead letter failed a running line');
      await worker.run();
    },
  },
  {
    id: 'dead-letter-handler-crash',
    name: 'a line is dead-lettered, and the dead-letter handler crashes before reporting it',
    source: 'm3-phase 3-n, 3-p',
    guards: ['I2', 'I11'],
    async play(simulator) {
      await open(simulator, chain);
      (await deliverUntil(simulator, line('b'))).die();
      for (let times = 1; times < receives.lines; times += 1) (await simulator.take(line('b'))).die();
      const handler = await simulator.take(({ dead }) => dead === true);
      await handler.until(writes('OPEN#1#applying#b'));
      handler.die();
    },
  },
  {
    id: 'dependency-fails-in-rollback',
    name: 'a rollback line fails, so its dependency stays and both are reported',
    source: 'combined exec ET 2c',
    guards: ['I2', 'I8'],
    async play(simulator) {
      await open(simulator, [...chain, { id: 'c', depends_on: ['b'], things: { c: '1' } }]);
      refuse(simulator, 'POST', 'c');
      refuse(simulator, 'DELETE', 'b');
      await simulator.runUntilIdle();
      const left = thingsAt(simulator.harness);
      if (left.join() !== 'a,b') throw new Error(`I2: b could not be taken back, and what is left is ${left.join()}`);
      await close(simulator);
      await simulator.runUntilIdle();
      if (thingsAt(simulator.harness).length > 0)
        throw new Error(`I8: after the destroy ${thingsAt(simulator.harness).join()} is there`);
    },
  },
];

function refuse({ harness }: Simulator, method: 'POST' | 'DELETE', thing: string): void {
  harness.provider.faults.fail((call) => call.method === method && call.name === thing, refused);
}

const lineOf = ({ harness }: Simulator, id: string) => harness.memory.items().find(({ sk }) => sk === `LINE#${id}`);

async function crashUntilDeadLettered(simulator: Simulator): Promise<void> {
  const isAlive = control();
  for (;;) {
    const worker = await simulator.take((mail) => isAlive(mail) || mail.dead === true);
    if (worker.what.startsWith('dead letter')) return worker.run();
    worker.die();
  }
}
