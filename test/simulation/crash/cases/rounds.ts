/** Rounds and rollback of an approved run that goes stale partway (P2, P4, P7). */
import type { Run } from '../../../../shared/model/run/run.ts';
import { commitOf, planOf, planPath } from '../../../support/harness/harness.ts';
import { type ReceivedMessage, receives } from '../../../support/ports/redelivery.ts';
import { runsOf } from '../../property/state.ts';
import { approve, approveAll, newest, thingsAt } from '../scenario.ts';
import { inProduction, pushed } from '../scenarios/approval.ts';
import type { Simulator } from '../simulator.ts';
import { writes } from './calls.ts';
import type { Case } from './case.ts';
import { control, deliverDue, deliverUntil, line, pastLease, runUntilCall } from './deliveries.ts';
import { refused } from './refused.ts';

/** Creates `a` and updates `b`. */
const next = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: '3' } },
];

async function awaitingApproval(simulator: Simulator): Promise<Run> {
  await inProduction(simulator, [{ id: 'b', things: { b: '1' } }]);
  await pushed(simulator, 'two', next);
  await simulator.runUntilIdle();
  return newest(simulator) as Run;
}

/** Approves the run, which creates `a` and finds `b` deleted. Stops before replanning. */
async function stale(simulator: Simulator): Promise<Run> {
  const run = await awaitingApproval(simulator);
  await simulator.click(approve);
  await (await deliverUntil(simulator, line('a'))).run();
  simulator.harness.provider.remove('b');
  await (await deliverUntil(simulator, line('b'))).run();
  return run;
}

const now = (simulator: Simulator, { id }: Pick<Run, 'id'>): Run =>
  runsOf(simulator.harness).find((run) => run.id === id) as Run;

/** Replans and approves the second round. */
async function secondRound(simulator: Simulator): Promise<Run> {
  const run = await stale(simulator);
  await simulator.runUntilIdle();
  await simulator.click(approve);
  return run;
}

const questionsOf = (simulator: Simulator, { id }: Run): number =>
  simulator.harness.memory.items().filter((item) => item.sk.startsWith('QUESTION#') && item['run'] === id).length;

function mustEnd(simulator: Simulator, of: Pick<Run, 'id'>, outcome: Run['outcome'], invariant: string): void {
  const { phase, outcome: is } = now(simulator, of);
  if (phase !== 'done' || is !== outcome)
    throw new Error(`${invariant}: the run is ${is ?? 'not over'}, in ${phase}, and not ${outcome}`);
}

export const roundCases: readonly Case[] = [
  {
    id: 'stale-without-execution',
    name: 'a round goes stale after its execution ended, so the new request needs a new execution',
    source: 'combined gated GT 2',
    guards: ['I11'],
    async play(simulator) {
      const run = await stale(simulator);
      await simulator.runUntilIdle();
      if (simulator.harness.states.open.size !== 1)
        throw new Error(`I11: ${simulator.harness.states.open.size} executions are waiting for one approval request`);
      await approveAll(simulator);
      mustEnd(simulator, run, 'complete', 'I11');
    },
  },
  {
    id: 'old-stale-record',
    name: 'the stale record of the first round does not stop the second',
    source: 'combined gated GT 3',
    guards: ['I12'],
    async play(simulator) {
      const run = await stale(simulator);
      await simulator.runUntilIdle();
      await approveAll(simulator);
      mustEnd(simulator, run, 'complete', 'I12');
      if (questionsOf(simulator, run) !== 2)
        throw new Error(`I12: ${questionsOf(simulator, run)} approval requests for one stale plan`);
    },
  },
  {
    id: 'superseded-before-token',
    name: 'a run is superseded before its task token is stored',
    source: 'combined gated GT 4, GT 4b',
    guards: ['I11'],
    async play(simulator) {
      await pushed(simulator, 'one', next);
      const asking = await runUntilCall(
        simulator,
        ({ port, method, about }) => port === 'machine' && method === 'start' && about.includes('"ask"'),
      );
      const run = newest(simulator) as Run;
      simulator.harness.clock.advance(1000);
      await pushed(simulator, 'two', next);
      await deliverDue(simulator, (mail) => !isFor(mail, run));
      await asking.run();
      await simulator.runUntilIdle();
      mustEnd(simulator, run, 'superseded', 'I11');
    },
  },
  {
    id: 'request-expires',
    name: 'an approval request expires without a decision',
    source: 'combined gated GT 5',
    guards: ['I11'],
    async play(simulator) {
      const run = await awaitingApproval(simulator);
      simulator.harness.clock.set(Number(run.approval.request?.expiresAt) + 1000);
      await simulator.runUntilIdle();
      mustEnd(simulator, run, 'expired', 'I11');
    },
  },
  {
    id: 'task-tokens-out-of-order',
    name: 'the approval state is entered twice, and the earlier message arrives last',
    source: 'combined gated GT 6',
    guards: ['I11'],
    async play(simulator) {
      await pushed(simulator, 'one', next);
      const fits = (mail: ReceivedMessage): boolean =>
        mail.queue === 'control' && 'step' in mail.message && mail.message.step === 'ask';
      await (await deliverUntil(simulator, fits)).run();
      const [mail] = simulator.delivered.slice(-1);
      if (mail)
        simulator.redeliver({
          ...mail,
          message: { ...mail.message, token: 'token of an entry before', entered: '2020-01-01T00:00:00.000Z#0' },
        } as ReceivedMessage);
      await (await deliverUntil(simulator, fits)).run();
      await simulator.click(approve);
      await simulator.quiet();
      mustEnd(simulator, newest(simulator) as Run, 'complete', 'I11');
      if (simulator.harness.states.open.size > 0)
        throw new Error('I11: the run has ended, but an execution is still waiting');
    },
  },
  {
    id: 'approved-second-round-rollback',
    name: 'a failure in the second approved round rolls back the first',
    source: 'combined gated GT 7b',
    guards: ['I2'],
    async play(simulator) {
      const run = await secondRound(simulator);
      simulator.harness.provider.faults.fail(({ method, name }) => method === 'POST' && name === 'b', refused);
      await simulator.runUntilIdle();
      mustEnd(simulator, run, 'failed', 'I2');
      if (thingsAt(simulator.harness).includes('a'))
        throw new Error('I2: the run failed and was rolled back, and a, which its first round made, is there');
    },
  },
  {
    id: 'other-run-between-rounds',
    name: 'another run is finalized between two rounds, and the second round fails',
    source: 'combined gated GT 7',
    guards: ['I5'],
    async play(simulator) {
      const run = await stale(simulator);
      await (
        await runUntilCall(simulator, ({ port, about }) => port === 'machine' && about.includes('"replan"'))
      ).run();
      simulator.harness.clock.advance(1000);
      // This run changes nothing, so it needs no approval and supersedes no run, but it reports the resources as managed.
      const { harness } = simulator;
      harness.code.commit(commitOf('three'), planPath, planOf([{ id: 'a', things: { a: '1' } }]));
      const by = await harness.command({
        commit: 'three',
        environment: 'production',
        scope: 'main',
        branch: 'main',
        options: { busy: 'wait' },
      });
      await deliverDue(simulator, (mail) => !isFor(mail, run));
      mustEnd(simulator, { id: by }, 'complete', 'I11');
      await simulator.runUntilIdle();
      simulator.harness.provider.faults.fail(({ method, name }) => method === 'POST' && name === 'b', refused);
      await approveAll(simulator);
      mustEnd(simulator, run, 'failed', 'I2');
      if (!thingsAt(simulator.harness).includes('a'))
        throw new Error('I5: a rollback has taken away what another run had reported as managed');
    },
  },
  {
    id: 'later-round-dead-lettered',
    name: 'the final step of a later round is dead-lettered',
    source: 'combined gated GT 8',
    guards: ['I2', 'I11'],
    async play(simulator) {
      const run = await secondRound(simulator);
      for (const id of ['a', 'b']) await (await deliverUntil(simulator, line(id))).run();
      const isAlive = control(run.id);
      for (let times = 0; times < receives.control; times += 1) (await simulator.take(isAlive)).die();
      await simulator.runUntilIdle();
      mustEnd(simulator, run, 'failed', 'I2');
      if (thingsAt(simulator.harness).includes('a'))
        throw new Error('I2: the run died and failed, and a, which its first round made, is there');
    },
  },
  {
    id: 'replan-step-crash',
    name: 'the replan step crashes after recording the new round and is retried',
    source: 'combined gated GT 9',
    guards: ['I12'],
    async play(simulator) {
      const run = await stale(simulator);
      const replanner = await deliverUntil(simulator, ({ message }) => 'step' in message && message.step === 'replan');
      await replanner.until(writes('META', '"replan"'));
      await replanner.step('after');
      await simulator.runUntilIdle();
      await approveAll(simulator);
      mustEnd(simulator, run, 'complete', 'I12');
      if (now(simulator, run).round !== 2) throw new Error(`I12: round ${now(simulator, run).round} after one stop`);
      if (questionsOf(simulator, run) !== 2)
        throw new Error(`I12: ${questionsOf(simulator, run)} approval requests for one stale plan`);
    },
  },
  {
    id: 'lease-lost-after-approval',
    name: 'a lease expires after the approval check, and another run changes the ledger and releases it',
    source: 'combined gated GT 10',
    guards: ['I12'],
    async play(simulator) {
      const run = await awaitingApproval(simulator);
      await simulator.click(approve);
      const guarding = await runUntilCall(simulator, writes('META', '"honoured"'));
      await guarding.run();
      simulator.harness.clock.advance(pastLease);
      // Changes the ledger without conflicting with the approved effects.
      await pushed(simulator, 'three', [
        { id: 'b', things: { b: '1' } },
        { id: 'c', things: { c: '1' } },
      ]);
      const others = (mail: ReceivedMessage): boolean => !isFor(mail, run);
      await deliverDue(simulator, others);
      await simulator.click(approve);
      await deliverDue(simulator, others);
      mustEnd(simulator, newest(simulator) as Run, 'complete', 'I11');
      await simulator.runUntilIdle();
    },
  },
];

const isFor = ({ message }: ReceivedMessage, { id }: Run): boolean => 'run' in message && message.run === id;
