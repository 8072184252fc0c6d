/** Runs and checks one interleaving. */
import { sendIssueEvent } from '../../../shared/reporting/dashboard/dashboard.fixture.ts';
import type { PortFault } from '../../support/faults/injector.ts';
import type { Queued } from '../../support/ports/memory-queues.ts';
import { createDashboardFixture, type DashboardFixture, type Kind, kinds, runsOf } from './dashboard-fixture.ts';
import { begin, consoleEdit, moves } from './moves.ts';
import { checkInterleaving } from './oracle.ts';
import { randomOf } from './random.ts';
import { createInterleavingState, type InterleavingState, note, save } from './state.ts';

export interface InterleavingResult {
  readonly seed: number;
  readonly broken: readonly string[];
  readonly trace: readonly string[];
  /** Counts of request outcomes and faults. */
  readonly tally: Readonly<Record<string, number>>;
}

const houses = new Map<string, Promise<DashboardFixture>>();

/** Caches one fixture per kind and clock mode. */
const fixtureOf = (kind: Kind, clocks: 'exact' | 'skewed'): Promise<DashboardFixture> => {
  const built = houses.get(`${kind} ${clocks}`) ?? createDashboardFixture(kind, clocks);
  houses.set(`${kind} ${clocks}`, built);
  return built;
};

const maxSkewMs = 30_000;

const fateKinds: readonly PortFault[] = ['before', 'after', 'lost', 'unsent'];

export async function play(seed: number): Promise<InterleavingResult> {
  const random = randomOf(seed);
  const clocks = seed % 3 === 2 ? 'skewed' : 'exact';
  const house = await fixtureOf(kinds[seed % kinds.length] as Kind, clocks);
  house.back();
  if (clocks === 'skewed') house.offBy = () => random.below(2 * maxSkewMs) - maxSkewMs;
  const stage = createInterleavingState(seed, house, random);
  const tally: Record<string, number> = {};
  const broken: string[] = [];
  try {
    await begin(stage);
    await interleave(stage);
    if (random.chance(0.7)) await resumeStalled(stage);
    await runUntilIdle(stage);
    // A stalled function resumes even after its timeout.
    await resumeStalled(stage);
    house.harness.memory.faults.clear();
    await runUntilIdle(stage);
    // Clear faults before checking.
    house.harness.fates.forget(house.harness.fates.calls.length);
    broken.push(...(await checkInterleaving(stage, {}, stage.lost.length === 0)));
    for (const login of [...stage.lost.splice(0), 'mona']) await sendIssueEvent(house.harness, login);
    await runUntilIdle(stage);
    broken.push(...(await checkInterleaving(stage, tally, true)));
  } catch (error) {
    broken.push(`thrown: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  }
  return { seed, broken: [...new Set(broken)], trace: stage.trace, tally };
}

/** Alternates actions and deliveries. Most seeds inject one fault and edit the issue while functions are running. */
async function interleave(stage: InterleavingState): Promise<void> {
  const { random, house } = stage;
  const { harness } = house;
  if (random.chance(0.6)) harness.fates.plan(random.below(120), random.one(fateKinds));
  else if (random.chance(0.5)) {
    harness.fates.plan(random.below(120), 'frozen');
    stage.still = harness.fates.frozen().then(() => 'still' as const);
  }
  harness.code.issues.onCall = (call) => {
    if (random.chance(0.08)) beside(stage, `issues.${call}`, save);
  };
  harness.code.onAsk = (question) => {
    if (random.chance(0.02)) beside(stage, question, random.chance(0.5) ? save : consoleEdit);
  };
  harness.memory.faults.before(
    () => !stage.nested && random.chance(0.01),
    () => another(stage),
    Number.POSITIVE_INFINITY,
  );
  const left = { moves: 4 + random.below(6) };
  for (let turns = 0; turns < 400 && left.moves > 0; turns += 1) {
    if (random.chance(0.3)) {
      left.moves -= 1;
      harness.clock.advance(random.below(2_000));
      await untilDoneOrStalled(stage, Promise.resolve(random.one(moves)(stage)));
      if (random.chance(0.2)) await resumeStalled(stage);
    } else await deliverOne(stage);
  }
  harness.code.issues.onCall = undefined;
  harness.code.onAsk = undefined;
  // Cancel a stall that has not triggered.
  if (stage.still) harness.fates.forget(harness.fates.calls.length);
  delete stage.still;
  const met = harness.fates.met();
  if (met !== undefined) note(stage, `fault: ${met.slice(0, 140)}`);
}

/** Performs a user action while a call is in flight. */
function beside(stage: InterleavingState, call: string, act: (stage: InterleavingState) => void): void {
  note(stage, `while ${call} is asked:`);
  act(stage);
}

/** Runs a second function to completion while the first one's call is in flight. */
async function another(stage: InterleavingState): Promise<void> {
  const { queues, clock } = stage.house.harness;
  const ready = queues.waiting().filter(({ at }) => at <= clock.now()).length;
  const taken = ready === 0 ? undefined : queues.takeAt(stage.random.below(ready));
  if (!taken) return;
  stage.nested = true;
  await deliver(stage, taken);
  stage.nested = false;
}

async function deliverOne(stage: InterleavingState): Promise<void> {
  const { house, random } = stage;
  const { queues, clock } = house.harness;
  const next = queues.nextAt();
  if (next === undefined) return;
  if (next > clock.now()) clock.set(next);
  const ready = queues.waiting().filter(({ at }) => at <= clock.now()).length;
  const taken = queues.takeAt(random.below(ready));
  if (taken) await deliver(stage, taken);
  if (taken && random.chance(0.03)) await deliver(stage, taken);
}

async function deliver(stage: InterleavingState, message: Queued): Promise<void> {
  const { house } = stage;
  const outer = house.working;
  house.working = message.queue === 'lines' ? message.message : undefined;
  // A stalled function has not acknowledged its message, so it is redelivered.
  if ((await untilDoneOrStalled(stage, house.harness.deliver(message))) === 'still')
    house.harness.queues.deliver(message, 12);
  house.working = outer;
}

async function untilDoneOrStalled(stage: InterleavingState, work: Promise<unknown>): Promise<'done' | 'still'> {
  if (stage.still === undefined) return work.then(() => 'done');
  const first = await Promise.race([work.then(() => 'done' as const), stage.still]);
  if (first === 'done') return first;
  delete stage.still;
  stage.frozen = { done: work, working: stage.house.working };
  note(stage, `a function stalls: ${stage.house.harness.fates.met()?.slice(0, 140)}`);
  return first;
}

/** Runs the stalled function to completion before anything else. */
async function resumeStalled(stage: InterleavingState): Promise<void> {
  const { frozen, house } = stage;
  if (!frozen) return;
  delete stage.frozen;
  note(stage, 'it goes on');
  const outer = house.working;
  house.working = frozen.working;
  house.harness.fates.thaw();
  await frozen.done;
  house.working = outer;
}

/** Delivers pending webhooks and messages, and sweeps until nothing is left. */
async function runUntilIdle(stage: InterleavingState): Promise<void> {
  const { harness } = stage.house;
  for (const login of stage.webhooks.splice(0)) await sendIssueEvent(harness, login);
  for (let times = 0; times < 8; times += 1) {
    for (let count = 0; harness.queues.nextAt() !== undefined; count += 1) {
      if (count > 3_000)
        throw new Error(`the queues are not empty: ${JSON.stringify(harness.queues.waiting().slice(0, 3))}`);
      await deliverOne(stage);
    }
    if (times > 0 && isIdle(stage)) return;
    harness.clock.advance(15 * 60_000);
    await harness.sweepOnce();
  }
}

/** Whether only runs that wait for users remain. */
function isIdle({ house: { harness } }: InterleavingState): boolean {
  const items = harness.memory.items();
  return (
    !items.some(
      ({ sk, dirty, status }) =>
        (sk === 'ISSUE' && dirty !== undefined) || (sk.startsWith('TICK#') && status !== undefined),
    ) && runsOf(harness).every(({ phase }) => phase === 'done' || phase === 'awaiting' || phase === 'waiting')
  );
}
