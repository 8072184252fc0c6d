/** Outdated Slack cards, for closed or superseded approval requests (P7). */
import { answerIn } from '../../../support/ports/in-slack.ts';
import { runsOf } from '../../property/stage.ts';
import type { Simulator } from '../simulator.ts';
import { first, inProduction, next, pushed } from '../stories/approval.ts';
import { approve, approveAll, newest } from '../story.ts';
import type { Worker } from '../worker.ts';
import type { Case } from './case.ts';
import { deliverDue, pastLease, untilAbout } from './deliveries.ts';

/** Applies the first commit and leaves the second waiting for approval. */
async function asked(simulator: Simulator): Promise<void> {
  await inProduction(simulator, first);
  await pushed(simulator, 'two', next);
  await simulator.rest();
}

/** Makes the plan stale and pauses the step that updates the card. A newer commit then takes the card over. */
async function late(simulator: Simulator): Promise<Worker> {
  await asked(simulator);
  simulator.bench.provider.remove('b');
  await simulator.click(approve);
  const worker = await untilAbout(simulator, ({ port, method, about }) => port === 'chat' && method === 'update' && about.includes('"Approve"'));
  simulator.bench.clock.advance(pastLease);
  await pushed(simulator, 'three', next);
  await deliverDue(simulator);
  return worker;
}

function mustAsk(simulator: Simulator): void {
  const asking = runsOf(simulator.bench).find(({ phase }) => phase === 'awaiting');
  const { run } = answerIn(simulator.button(approve));
  if (asking?.id !== run) throw new Error(`I11: the Slack card is for run ${run}, but ${asking ? `run ${asking.id}` : 'no run'} is waiting for approval`);
}

function mustComplete(simulator: Simulator): void {
  const run = newest(simulator);
  if (run?.outcome !== 'complete') throw new Error(`I11: every Slack request was approved, but the newest run is ${run?.outcome} in ${run?.phase}`);
}

export const cardCases: readonly Case[] = [
  {
    id: 'click-on-stale-card',
    name: 'a user clicks a stale card while the next request is open',
    source: 'protocol P7, a decision is of one question',
    guards: ['I7', 'I12'],
    async play(simulator) {
      await asked(simulator);
      const before = simulator.button({ ...approve, user: 'U0000ALEX' });
      simulator.bench.provider.remove('b');
      await simulator.click(approve);
      await simulator.rest();
      await simulator.click(before);
      await simulator.rest();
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
      mustAsk(simulator);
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
      await simulator.rest();
      await approveAll(simulator);
      mustComplete(simulator);
    },
  },
];
