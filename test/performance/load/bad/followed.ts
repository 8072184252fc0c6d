/** Sends unusual events that pass validation and processes them to completion. */

import { pressed } from '../../../../infra/simulator/slack/press.ts';
import type { Simulator } from '../../../simulation/crash/simulator.ts';
import type { Random } from '../../../simulation/interleaving/random.ts';
import { differing, stateSnapshot } from '../../../simulation/property/oracles/snapshot.ts';
import { runsOf } from '../../../simulation/property/state.ts';
import { webhookSecret } from '../../../support/harness/handlers.ts';
import { canaryIn } from './canaries.ts';
import { codesOf } from './codes-of.ts';
import { damagedValue, oddValue } from './damage.ts';
import type { EntryPoint } from './entry-point.ts';
import { hooks, released } from './sent.ts';

/** Sends one unusual event. @returns its name. */
type Sender = (simulator: Simulator, random: Random) => Promise<string>;

const odd = (payload: object, random: Random): object => {
  const value = random.chance(0.4) ? damagedValue(payload, random) : oddValue(payload, random);
  return typeof value === 'object' && value !== null ? value : {};
};

async function hook(simulator: Simulator, random: Random): Promise<string> {
  const { event, payload } = random.one(hooks)(simulator, random);
  await simulator.hook({ event, payload: odd(payload, random) });
  return event;
}

/** Accounts that policy maps to approvers. */
const approvers: ReadonlySet<string> = new Set(['U0000ROBIN', 'U0000ALEX', 'U00000KIM']);

async function click(simulator: Simulator, random: Random): Promise<string> {
  const press = {
    user: random.one(['U0000ROBIN', 'U0000ALEX', 'U0STRANGER']),
    button: random.one(['Approve', 'Reject'] as const),
  };
  const payload = odd(pressed(simulator.harness.slack.state, press), random);
  const asking = runsOf(simulator.harness).find(({ phase }) => phase === 'awaiting');
  // The I7 oracle needs a record of each approver's decision.
  await simulator.interact(payload);
  const isTaken = simulator.harness.queues.waiting().length > 0;
  if (isTaken && asking?.approval.request && approvers.has((payload as { user?: { id?: string } }).user?.id ?? '')) {
    const { q, digest } = asking.approval.request;
    simulator.answers.push({
      run: asking.id,
      q,
      digest,
      verdict: press.button === 'Approve' ? 'approve' : 'reject',
      inTime: true,
      at: simulator.harness.clock.now(),
    });
  }
  return press.button;
}

/** Sends events until one is accepted. */
async function accepted(simulator: Simulator, random: Random, send: Sender): Promise<string> {
  for (let times = 0; times < 200; times += 1) {
    const name = await send(simulator, random);
    if (simulator.harness.queues.waiting().length > 0) return name;
  }
  throw new Error('none of 200 odd events is accepted');
}

/** @param recorded the log message for an accepted event, and its id field. */
const followed = (
  name: string,
  count: number,
  send: Sender,
  recorded: readonly [message: string, id: string],
): EntryPoint => ({
  name,
  count,
  async send(random) {
    const simulator = await released();
    const { harness } = simulator;
    harness.clock.advance(1_000);
    const [said, before] = [harness.logged.length, statesOf(simulator)];
    const what = await accepted(simulator, random, send);
    await simulator.runUntilIdle();
    const [outcome, silent] = outcomeOf(simulator, said, before, recorded);
    const sinks = [
      harness.logged.slice(said),
      [...harness.code.checks],
      [...harness.code.comments],
      harness.slack.state,
      harness.queues.sent,
      harness.memory.items(),
    ];
    const leaked = canaryIn(sinks, webhookSecret);
    const wrong = [
      ...simulator.violations(),
      ...(leaked ? [leaked] : []),
      ...(silent ? [silent] : []),
      ...(await lost(simulator)),
    ][0];
    return { answer: `${what}: ${outcome}`, ...(wrong ? { wrong } : {}) };
  },
});

export const followedHooks = followed('accepted webhook', 400, hook, ['event recorded and queued', 'intake']);
export const followedClicks = followed('accepted click', 150, click, ['slack click recorded and queued', 'delivery']);

/** Each run's outcome or phase. */
const statesOf = ({ harness }: Simulator): ReadonlyMap<string, string> =>
  new Map(runsOf(harness).map(({ id, phase, outcome }) => [id, outcome ?? phase]));

/** Categorizes the outcome and reports events or failures that went unexplained. */
function outcomeOf(
  simulator: Simulator,
  said: number,
  before: ReadonlyMap<string, string>,
  [recorded, id]: readonly [message: string, id: string],
): readonly [outcome: string, silent?: string] {
  const { harness } = simulator;
  const newLogLines = harness.logged.slice(said);
  const event = newLogLines.find(({ message }) => message === recorded)?.fields?.[id];
  const dealt = newLogLines.some(({ message, fields }) => message !== recorded && fields?.[id] === event);
  const moved = runsOf(harness).filter((run) => before.get(run.id) !== (run.outcome ?? run.phase));
  if (!dealt && moved.length === 0)
    return ['silence', `the event's outcome was not logged: ${JSON.stringify(newLogLines).slice(0, 300)}`];
  const [failed] = moved.filter((run) => run.outcome === 'failed' && codesOf(harness, run).length === 0);
  if (failed) return ['failed', `run ${failed.id} failed, and there is no code that says why`];
  const ends = moved.map((run) =>
    run.outcome === 'failed' ? `failed ${codesOf(harness, run)}` : (run.outcome ?? run.phase),
  );
  return [moved.length > 0 ? [...new Set(ends)].sort().join(' and ') : 'nothing is to be done, says the log'];
}

/** Finds unfinished events, dead letters, internal errors and changes caused by redelivery. */
async function lost(simulator: Simulator): Promise<string[]> {
  const { harness, delivered } = simulator;
  const open = harness.memory
    .items()
    .filter(({ kind, status }) => (kind === 'intake' || kind === 'slack') && status !== 'done');
  const dead = delivered.filter((mail) => mail.dead);
  const raw = harness.logged.filter(
    ({ level, fields }) => level === 'error' && JSON.stringify(fields ?? {}).includes('INTERNAL'),
  );
  const now = stateSnapshot(simulator);
  await simulator.resend();
  await simulator.runUntilIdle();
  return [
    ...open.map((item) => `I11: an event is ${String(item['status'])}`),
    ...raw.map(({ message, fields }) => `${message}: ${JSON.stringify(fields)}`),
    ...dead.map(({ message }) => `I11: ${JSON.stringify(message)} is a dead letter`),
    ...differing(now, stateSnapshot(simulator)).map((part) => `I10: ${part} changed when the event came again`),
  ];
}
