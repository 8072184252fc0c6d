/** Pull request scenarios: create, update, roll back and destroy. */
import { LockkeeperError } from '../../../../shared/errors/error.ts';
import { secrets } from '../../property/plan.ts';
import { pullHook } from '../hooks.ts';
import {
  type CrashScenario,
  checkDestroyed,
  close,
  type InjectedFault,
  newest,
  thingsAt,
  togglePullRequest,
} from '../scenario.ts';
import type { Simulator } from '../simulator.ts';

/** Eight lines: a chain of three, one with two dependencies, and some independent ones. */
const eight = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
  { id: 'c', things: { c: { from: 'b.token' } } },
  { id: 'd', things: { d: '1', dd: '2' } },
  { id: 'e', things: { e: { from: 'd.value' } }, depends_on: ['c'] },
  { id: 'f', things: { f: { secret: 'env://DATABASE_URL' } } },
  { id: 'g', things: { g: '1' } },
  { id: 'h', things: { h: '1' } },
];
const eightThings = ['a', 'b', 'c', 'd', 'dd', 'e', 'f', 'g', 'h'];

const three = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.value' } } },
  { id: 'c', things: { c: '1', cc: '1' } },
];
const threeThings = ['a', 'b', 'c', 'cc'];

const changed = [
  { id: 'a', things: { a: '2' } },
  { id: 'b', things: { b: { from: 'a.value' } } },
  { id: 'c', things: { c: '3', cc: '1' } },
];

const where = { pull: 7, commit: 'one' };

/** Applies the first commit without faults. */
export const applied =
  (changes: readonly object[], commit = 'one') =>
  async (simulator: Simulator): Promise<void> => {
    for (const [name, value] of Object.entries(secrets)) simulator.harness.secrets.set(name, value);
    simulator.harness.pull(7, commit, changes);
    await simulator.hook(pullHook('opened', 7, commit));
    await simulator.runUntilIdle();
    simulator.harness.clock.advance(1000);
  };

/** Checks that the newest run completed, unless the fault may fail it or it was overtaken. */
export const isComplete = (simulator: Simulator, { mayFail, overtaken }: InjectedFault): string[] => {
  const run = newest(simulator);
  return run?.outcome === 'complete' || mayFail || overtaken
    ? []
    : [`I11: the run ended ${run?.outcome} in ${run?.phase}, and nothing had failed for good`];
};

export const firstApply: CrashScenario = {
  name: 'first-apply',
  about: 'A pull request is opened and creates eight lines, including a chain of three.',
  play: applied(eight),
  overtake: (simulator) => togglePullRequest(simulator, where),
  after: isComplete,
  where: { ...where, things: eightThings },
};

export const update: CrashScenario = {
  name: 'update',
  about: 'A commit changes two values and a line that uses one of them.',
  overtake: (simulator) => togglePullRequest(simulator, { pull: 7, commit: 'two' }),
  before: applied(three),
  async play(simulator) {
    simulator.harness.pull(7, 'two', changed);
    await simulator.hook(pullHook('synchronize', 7, 'two'));
    await simulator.runUntilIdle();
  },
  after(simulator, befallen) {
    const values = simulator.harness.provider.names().join();
    // The overtaking run closed the pull request.
    const isThere = befallen.overtaken ? values === '' : befallen.mayFail || values === 'a=2,b=2,c=3,cc=1';
    return [...isComplete(simulator, befallen), ...(isThere ? [] : [`I2: the update left ${values}`])];
  },
  where: { pull: 7, commit: 'two', things: threeThings },
};

export const again: CrashScenario = {
  name: 'again',
  about: 'An unchanged release is repeated and writes nothing.',
  overtake: (simulator) => togglePullRequest(simulator, where),
  async before(simulator) {
    await applied(three)(simulator);
    begun.set(simulator, simulator.sent.length);
  },
  async play(simulator) {
    await simulator.hook(pullHook('synchronize', 7, 'one'));
    await simulator.runUntilIdle();
  },
  after(simulator, befallen) {
    const sent = befallen.overtaken ? [] : simulator.sent.slice(begun.get(simulator));
    return [
      ...isComplete(simulator, befallen),
      ...sent.map(({ method, name }) => `I3: a second apply sent ${method} ${name}`),
    ];
  },
  where: { ...where, things: threeThings },
};

/** The number of provider writes before the scenario started. */
const begun = new WeakMap<Simulator, number>();

const refused = new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'The provider refuses this.' });

export const rollback: CrashScenario = {
  name: 'rollback',
  about: 'The last line of a chain fails: creates are rolled back, and updates are restored or reported.',
  overtake: (simulator) => togglePullRequest(simulator, { pull: 7, commit: 'two' }),
  before: applied([{ id: 'kept', things: { kept: '1' } }]),
  async play(simulator) {
    const { harness } = simulator;
    harness.provider.faults.fail(
      ({ method, name }) => method === 'POST' && name === 'never',
      refused,
      Number.POSITIVE_INFINITY,
    );
    harness.pull(7, 'two', [
      { id: 'kept', things: { kept: '2' } },
      { id: 'made', things: { made: { from: 'kept.id' }, more: '1' } },
      { id: 'beside', things: { beside: '1' } },
      { id: 'never', things: { never: { secret: 'env://DATABASE_URL' } }, depends_on: ['beside', 'made'] },
    ]);
    await simulator.hook(pullHook('synchronize', 7, 'two'));
    await simulator.runUntilIdle();
  },
  async after(simulator, { mayFail, overtaken }) {
    const { harness } = simulator;
    const run = newest(simulator);
    harness.provider.faults.clear();
    const left = thingsAt(harness).join();
    const wrong = [
      ...(run?.outcome === 'failed' || overtaken ? [] : [`I11: a run whose line is refused ended ${run?.outcome}`]),
      ...(left === (overtaken ? '' : 'kept') || mayFail ? [] : [`I2: the rollback left ${left}`]),
    ];
    if (overtaken || wrong.length > 0) return wrong;
    // Destroy the failed release, then reopen the pull request.
    const here = { pull: 7, commit: 'two' };
    await close(simulator, here);
    await simulator.runUntilIdle();
    wrong.push(...checkDestroyed(simulator, here));
    await togglePullRequest(simulator, here);
    await simulator.runUntilIdle();
    return wrong;
  },
  where: { pull: 7, commit: 'two', things: ['beside', 'kept', 'made', 'more', 'never'] },
};

/** Slow enough that workers must renew the lease. */
const slowly = 80_000;

export const renewal: CrashScenario = {
  name: 'renewal',
  about: 'Every line takes more than a minute: the lease is renewed on the way.',
  overtake: (simulator) => togglePullRequest(simulator, { pull: 7, commit: 'one' }),
  async play(simulator) {
    simulator.pace = slowly;
    await applied(eight.slice(0, 5))(simulator);
    simulator.pace = 0;
  },
  after(simulator, befallen) {
    const renewed = simulator.harness.memory.writes.filter(
      ({ applied: won, key, change }) => won && key.sk === 'LEASE' && 'set' in change && isRenewal(change.set),
    );
    return [
      ...isComplete(simulator, befallen),
      ...(renewed.length > 0 || befallen.fault ? [] : ['I9: the lease was not renewed']),
    ];
  },
  where: { ...where, things: ['a', 'b', 'c', 'd', 'dd', 'e'] },
};

const isRenewal = (set: Readonly<Record<string, unknown>> = {}): boolean => 'expiresAt' in set && !('fence' in set);

export const destroy: CrashScenario = {
  name: 'destroy',
  about: 'The pull request is closed, and its resources are destroyed in reverse dependency order.',
  overtake: (simulator) => togglePullRequest(simulator, where),
  before: applied(three),
  async play(simulator) {
    await close(simulator, where);
    await simulator.runUntilIdle();
  },
  after: (simulator, { mayFail, overtaken }) => {
    const run = newest(simulator);
    if (overtaken)
      return thingsAt(simulator.harness).join() === threeThings.join()
        ? []
        : [`I9: opened again, it has ${thingsAt(simulator.harness).join()}`];
    return run?.kind === 'destroy' && (run.outcome === 'complete' || mayFail)
      ? []
      : [`I8: the destroy ended ${run?.outcome} in ${run?.phase}`];
  },
  where,
};

export const takeover: CrashScenario = {
  name: 'takeover',
  about: 'A run is left behind in the middle, its lease runs out, and the run of a newer commit takes the scope over.',
  overtake: (simulator) => togglePullRequest(simulator, { pull: 7, commit: 'two' }),
  async before(simulator) {
    const { harness } = simulator;
    harness.pull(7, 'one', three);
    await simulator.hook(pullHook('opened', 7, 'one'));
    // Run until the first provider write.
    while (simulator.sent.length === 0) await (await simulator.take()).run();
    const first = newest(simulator)?.id;
    simulator.hold = ({ message }) => 'run' in message && message.run === first;
  },
  async play(simulator) {
    simulator.harness.clock.advance(1000);
    simulator.harness.pull(7, 'two', changed);
    await simulator.hook(pullHook('synchronize', 7, 'two'));
    await simulator.runUntilIdle();
  },
  after(simulator, befallen) {
    const wrong = isComplete(simulator, befallen);
    const values = simulator.harness.provider.names().join();
    const isThere = befallen.overtaken ? values === '' : befallen.mayFail || values === 'a=2,b=2,c=3,cc=1';
    return [...wrong, ...(isThere ? [] : [`I9: after the takeover there is ${values}`])];
  },
  where: { pull: 7, commit: 'two', things: threeThings },
};
