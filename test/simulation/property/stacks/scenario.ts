/**
 * Random faults for a pull request with a stack: crashes, lost responses, stalls, duplicate messages, new commits, cancellation, tool
 * failures, state locks and drift. With shared builds there are six stacks, and builds crash too. Afterwards one more commit
 * must converge.
 */

import { mailboxKey } from '../../../../shared/iac/jobs/mailbox.ts';
import { cancelRun } from '../../../../shared/lifecycle/control/cancel.ts';
import { stackEntriesIn } from '../../../../shared/model/kinds/stack.ts';
import { readLease } from '../../../../shared/store/lease/lease.ts';
import { readLedgerLine } from '../../../../shared/store/ledger/ledger-line.ts';
import type { PortFault } from '../../../support/faults/injector.ts';
import { scopeOf } from '../../../support/harness/harness.ts';
import { createStackHarness, type StackHarness, stackLine } from '../../../support/harness/stacks.ts';
import { type Random, randomOf } from '../../interleaving/random.ts';

const scope = scopeOf(7);
const longest = 120;

export interface StackScenarioResult {
  readonly seed: number;
  readonly broken: readonly string[];
  readonly said: readonly string[];
}

interface ScenarioState {
  readonly self: StackHarness;
  readonly random: Random;
  readonly said: string[];
  readonly broken: string[];
  readonly runs: string[];
  /** The stacks besides `net`. */
  readonly siblings: readonly string[];
  /** Stalled functions. */
  readonly still: Promise<void>[];
  commits: number;
  cancels: number;
  /** Faults have stopped. */
  over: boolean;
}

const planOf = (value: string, siblings: readonly string[]) => [
  ...siblings.map((id) => stackLine(id, { a: value })),
  stackLine('net', { a: value, b: '2' }, { outputs: ['a'] }),
  { id: 'app', things: { x: { from: 'net.a' } } },
];

export async function runStackScenario(seed: number, builds: 'own' | 'shared'): Promise<StackScenarioResult> {
  const self = createStackHarness();
  self.checksNewStates = true;
  const state: ScenarioState = {
    self,
    random: randomOf(seed),
    said: [],
    broken: [],
    runs: [],
    siblings: builds === 'shared' ? ['s1', 's2', 's3', 's4', 's5'] : [],
    still: [],
    commits: 0,
    cancels: 0,
    over: false,
  };
  playTool(state);
  if (builds === 'shared') shareBuilds(state);
  await push(state, 'opened');
  for (let moves = 0; moves < longest * (builds === 'shared' ? 2 : 1) && state.broken.length === 0; moves += 1) {
    await move(state);
    await checkInvariants(state);
  }
  if (state.broken.length === 0) await end(state);
  return { seed, broken: state.broken, said: state.said };
}

/** Advances the tool, which sometimes crashes after its writes and loses its result. */
function playTool(state: ScenarioState): void {
  const { self, random, said } = state;
  const { runner } = self.harness;
  const { tool } = runner;
  runner.forgets = true;
  runner.lingers = random.chance(0.5);
  runner.tool = (work, at) => {
    if (at.step < random.below(4)) return 'works';
    const outcome = tool(work, at);
    if (state.over || !random.chance(0.1)) return outcome;
    said.push(`${at.job} is gone with its answer`);
    return 'dies';
  };
}

/** Checks that stopping a build never ends a tool that was not asked to stop. */
function shareBuilds({ self: { harness }, random, broken }: ScenarioState): void {
  const { runner, bucket } = harness;
  runner.share(random.one([2, 12]));
  const { stop } = runner.tools;
  runner.tools.stop = (job) => {
    for (const process of runner.processes().filter(({ build, at }) => build === job && at === 'working'))
      if (!bucket.keys().includes(mailboxKey(process, 'cancel')))
        broken.push(`P9: stopping ${job} ends ${process.job}`);
    return stop(job);
  };
}

function crashBuild({ self: { runner }, said }: ScenarioState): void {
  const build = runner.builds().findLast(({ state }) => state === 'running');
  if (!build) return;
  const wasWorking = runner.processes().some((one) => one.build === build.id && one.at === 'working');
  runner.crash(build.id);
  said.push(`${build.id} ${wasWorking ? 'is gone with its answer' : 'crashes'}`);
}

async function push(
  { self: { harness }, said, runs, random, siblings }: ScenarioState,
  action: 'opened' | 'synchronize',
): Promise<void> {
  const commit = `commit ${runs.length + 1}`;
  harness.pull(7, commit, planOf(String(random.below(3)), siblings));
  runs.push(await harness.event(action, 7, commit));
  said.push(`${commit} is pushed`);
}

async function move(state: ScenarioState): Promise<void> {
  const { self, random, said } = state;
  const { harness } = self;
  const which = random.below(100);
  if (which < 2 && state.siblings.length > 0) return crashBuild(state);
  if (which < 62) return deliver(state);
  undisturbed(state);
  if (which < 70) {
    const fate = random.one<PortFault>(['before', 'after', 'lost', 'unsent', 'frozen', 'frozen']);
    const at = random.below(14);
    harness.fates.plan(at, fate, (name) => !name.startsWith('provider'));
    said.push(`call ${at} from now: ${fate}`);
  } else if (which < 76) await resumeStalled(state);
  else if (which < 83) {
    harness.clock.advance(random.one([1000, 5000, 20_000, 60_000]));
    said.push('time passes');
  } else if (which < 87) {
    await harness.sweepOnce();
    said.push('the schedule looks');
  } else if (which < 90 && state.commits < 3) {
    state.commits += 1;
    await push(state, 'synchronize');
  } else if (which < 92 && state.cancels < 1) {
    state.cancels += 1;
    const run = await harness.run(random.one(state.runs)).catch(() => undefined);
    if (run && run.phase !== 'done') await cancelRun(harness.world(), run, { name: 'olga' }).catch(() => undefined);
    said.push('olga cancels');
  } else if (which < 94) {
    self.lock = self.lock ? undefined : { who: 'somebody', since: '2026-01-01T00:00:00Z' };
    said.push(self.lock ? 'somebody else takes the tool’s lock' : 'the tool’s lock is free');
  } else if (which < 96) {
    self.breaksAfter = self.breaksAfter === undefined ? 1 : undefined;
    said.push(`applies ${self.breaksAfter ? 'break off' : 'go through'}`);
  } else if (which < 98) {
    harness.runner.deaf = !harness.runner.deaf;
    said.push(harness.runner.deaf ? 'no tool hears that it is to end' : 'tools hear that they are to end');
  } else if (self.state().recorded.has('thing.b')) {
    self.state().live.set('thing.b', 'edited');
    said.push('an edit outside');
  }
}

/** Cancels the pending fault, which is meant for queue handlers only. */
const undisturbed = ({ self: { harness } }: ScenarioState): void =>
  harness.fates.plan(Number.MAX_SAFE_INTEGER, 'before');

async function deliver({ self: { harness }, random, said, still }: ScenarioState): Promise<void> {
  const next = harness.queues.nextAt();
  if (next === undefined) return;
  if (next > harness.clock.now()) harness.clock.set(next);
  const ready = harness.queues.waiting().filter((one) => one.at <= harness.clock.now()).length;
  const message = harness.queues.takeAt(random.below(ready));
  if (!message) return;
  if (random.chance(0.05)) harness.queues.deliver(message, random.below(30));
  const frozen = harness.fates.frozen().then(() => true);
  const delivery = harness.deliver(message);
  const text =
    message.queue === 'lines'
      ? `${message.message.line} ${message.message.phase} ${message.message.round}`
      : 'a control step';
  if (await Promise.race([frozen, delivery.then(() => false)])) {
    still.push(delivery);
    said.push(`${text} stalls: ${harness.fates.met()?.slice(0, 100)}`);
  } else said.push(`${text}${harness.fates.met() ? ` (${harness.fates.met()?.slice(0, 100)})` : ''}`);
}

async function resumeStalled({ self: { harness }, said, still }: ScenarioState): Promise<void> {
  if (still.length === 0) return;
  harness.fates.thaw();
  await Promise.all(still.splice(0));
  said.push('whoever stalled goes on');
}

async function checkInvariants({ self: { harness }, broken }: ScenarioState): Promise<void> {
  const writing = harness.runner.processes().filter(({ at, purpose }) => at === 'working' && purpose === 'apply');
  const roots = writing.map(({ job }) => harness.runner.began.find((one) => one.job === job)?.work.root.path);
  if (new Set(roots).size < roots.length) broken.push(`P9: ${writing.map(({ job }) => job)} are running at once`);
  const lease = await readLease({ ...harness.world(), table: harness.memory.table }, scope);
  if (!lease || lease.released || lease.appliedFence !== lease.fence) return;
  const late = writing.filter(({ token }) => !token.startsWith(`${lease.holder}-`));
  if (late.length > 0)
    broken.push(`I9: ${late.map(({ job }) => job)} is running under the sealed lease of another run`);
}

async function end(state: ScenarioState): Promise<void> {
  const { self, broken, runs } = state;
  const { harness } = self;
  state.over = true;
  Object.assign(self, { lock: undefined, breaksAfter: undefined });
  harness.runner.deaf = false;
  undisturbed(state);
  await resumeStalled(state);
  await runUntilIdle(state);
  for (const run of runs) {
    const found = await harness.run(run).catch(() => undefined);
    if (found && found.phase !== 'done') broken.push(`I11: a run is stuck in ${found.phase}`);
  }
  harness.clock.advance(60_000);
  const { id, outcome } = await harness.release(7, 'the last commit', planOf('9', state.siblings));
  await runUntilIdle(state);
  const last = await harness.run(id);
  const report = last.progress.report ? await harness.report(id) : undefined;
  if (last.outcome !== 'complete')
    broken.push(`the last commit ends ${outcome}: ${JSON.stringify(report?.lines ?? last.progress.problem)}`);
  const live = [...self.state().live].map(([name, value]) => `${name}=${value}`).sort();
  if (String(live) !== 'thing.a=9,thing.b=2') broken.push(`the stack holds ${live}`);
  for (const id of state.siblings)
    if (self.state(`infra/${id}`).live.get('thing.a') !== '9') broken.push(`${id} does not hold the last commit`);
  const ledger = await readLedgerLine(harness.memory.table, scope, 'net');
  if (ledger?.external?.ended === undefined) broken.push('P9: a record is open when idle');
  if (ledger?.left) broken.push(`P9: no outcome was reported for ${ledger.left.token}`);
  if (stackEntriesIn(ledger)[0]?.record.state?.serial !== self.state().serial)
    broken.push('the ledger does not know the state that the last apply left');
  await close(state);
}

/**
 * Closes the pull request. Only resources from a first apply whose result was lost may remain, because they could be pre-existing, and they
 * must be reported.
 */
async function close({ self, broken, said }: ScenarioState): Promise<void> {
  const { id, outcome } = await self.harness.close(7, 'the last commit');
  if (outcome !== 'complete') broken.push(`the removal ends ${outcome}`);
  if ([...self.states.values()].every(({ live }) => live.size === 0)) return;
  const { kept = [] } = await self.harness.report(id);
  if (kept.length === 0) broken.push('I8: resources of the stack remain but are not reported');
  if (!said.some((text) => text.endsWith('is gone with its answer')))
    broken.push('I8: something of the stack is left, and every answer was heard');
}

async function runUntilIdle({ self: { harness } }: ScenarioState): Promise<void> {
  await harness.quiet();
  for (let times = 0; times < 6; times += 1) await harness.sweep();
}
