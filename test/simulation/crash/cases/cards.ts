/** Outdated Slack cards, for closed or superseded approval requests (P7). */
import { decisionIn } from '../../../support/harness/slack.ts';
import { runsOf } from '../../property/state.ts';
import { approve, approveAll, newest } from '../scenario.ts';
import { first, inProduction, next, pushed } from '../scenarios/approval.ts';
import type { Simulator } from '../simulator.ts';
import type { Worker } from '../worker.ts';
import type { Case } from './case.ts';
import { deliverDue, pastLease, runUntilCall } from './deliveries.ts';

/** Applies the first commit and leaves the second waiting for approval. */
async function awaitingApproval(simulator: Simulator): Promise<void> {
  await inProduction(simulator, first);
  await pushed(simulator, 'two', next);
  await simulator.runUntilIdle();
}

/** Makes the plan stale and pauses the step that updates the Slack approval message. The run of a newer commit then reuses that message. */
async function late(simulator: Simulator): Promise<Worker> {
  await awaitingApproval(simulator);
  simulator.harness.provider.remove('b');
  await simulator.click(approve);
  const worker = await runUntilCall(
    simulator,
    ({ port, method, about }) => port === 'chat' && method === 'update' && about.includes('"Approve"'),
  );
  simulator.harness.clock.advance(pastLease);
  await pushed(simulator, 'three', next);
  await deliverDue(simulator);
  return worker;
}

function assertCardIsCurrent(simulator: Simulator): void {
  const asking = runsOf(simulator.harness).find(({ phase }) => phase === 'awaiting');
  const { run } = decisionIn(simulator.button(approve));
  if (asking?.id !== run)
    throw new Error(
      `I11: the Slack card is for run ${run}, but ${asking ? `run ${asking.id}` : 'no run'} is waiting for approval`,
    );
}

function mustComplete(simulator: Simulator): void {
  const run = newest(simulator);
  if (run?.outcome !== 'complete')
    throw new Error(`I11: every Slack request was approved, but the newest run is ${run?.outcome} in ${run?.phase}`);
}

export const cardCases: readonly Case[] = [
  {
    id: 'click-on-stale-card',
    name: 'a user clicks a stale card while the next request is open',
    source: 'protocol P7, a decision belongs to one approval request',
    guards: ['I7', 'I12'],
    async play(simulator) {
      await awaitingApproval(simulator);
      const before = simulator.button({ ...approve, user: 'U0000ALEX' });
      simulator.harness.provider.remove('b');
      await simulator.click(approve);
      await simulator.runUntilIdle();
      await simulator.click(before);
      await simulator.runUntilIdle();
      await approveAll(simulator);
      mustComplete(simulator);
    },
  },
  {
    id: 'late-card-update',
    name: 'a delayed step updates a card that a newer commit has taken over',
    source: 'the simulator, approval, overtaken',
    guards: ['I11'],
    async play(simulator) {
      const worker = await late(simulator);
      await worker.run();
      await deliverDue(simulator);
      assertCardIsCurrent(simulator);
      await approveAll(simulator);
      mustComplete(simulator);
    },
  },
  {
    id: 'card-overwritten-then-crash',
    name: 'a step overwrites the card of a newer commit and crashes before noticing',
    source: 'the simulator, approval, overtaken',
    guards: ['I11'],
    async play(simulator) {
      await (await late(simulator)).step('after');
      await simulator.runUntilIdle();
      await approveAll(simulator);
      mustComplete(simulator);
    },
  },
];
