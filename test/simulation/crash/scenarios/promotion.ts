/** A commit soaks in staging and is promoted, while a newer one waits (P14). */
import { isVerification } from '../../../../shared/model/run/purpose/selection.ts';
import { withCommand } from '../../../support/harness/commands.ts';
import { commitOf, planOf } from '../../../support/harness/harness.ts';
import { commitToChain, linesOf, minute, smoke } from '../../../support/harness/promotion.ts';
import { fakeCommands } from '../../../support/ports/fake-commands.ts';
import { withSensitiveOp } from '../../property/observed-harness.ts';
import { runsOf } from '../../property/state.ts';
import { pushHook } from '../hooks.ts';
import type { CrashScenario } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';

/** `live` is unprotected, so nothing but promotion holds it back. */
const names = ['staging', 'live'];
const policy = {
  events: { push: names },
  environments: {
    staging: { commands: {} },
    live: { after: { environment: 'staging', soak: '20m', verify: ['smoke'] } },
  },
};

async function merge(simulator: Simulator, commit: string): Promise<void> {
  simulator.harness.clock.advance(1000);
  commitToChain(simulator.harness, commit, policy, planOf([smoke, ...linesOf(commit, names)]));
  await simulator.hook(pushHook(commit));
}

const valueIn = ({ harness }: Simulator, name: string): string | undefined =>
  harness.provider.things().find((thing) => thing.name === name)?.value;

const isPromoted = (simulator: Simulator): boolean =>
  valueIn(simulator, 'live') !== undefined && valueIn(simulator, 'staging') === 'two';

/** Each release of `live` follows an apply and a verification of its commit, a whole soak apart. */
function unsoaked({ harness }: Simulator): string[] {
  const runs = runsOf(harness).filter(({ outcome }) => outcome === 'complete');
  return runs.flatMap(({ environment, commit, request }) => {
    const before = runs.filter((run) => run.environment === 'staging' && run.commit === commit);
    const times = (isCheck: boolean): number[] =>
      before.flatMap((run) => (isVerification(run) === isCheck ? Date.parse(run.request.startedAt) : []));
    const isSoaked = times(true).some(
      (at) => at - Math.min(...times(false)) >= 20 * minute && at <= Date.parse(request.startedAt),
    );
    return environment !== 'live' || isSoaked ? [] : [`P14: ${commit} reached live without a whole soak`];
  });
}

export const promotion: CrashScenario = {
  name: 'promotion',
  about: 'A commit soaks in staging while a newer one waits. It is verified and promoted, and staging moves on.',
  world: () => ({ registry: withSensitiveOp(withCommand) }),
  async before({ harness }) {
    fakeCommands(harness.runner);
    harness.pull(7, 'preview', [{ id: 'a', things: { a: '1' } }]);
  },
  async play(simulator) {
    await merge(simulator, 'one');
    await simulator.quiet();
    await merge(simulator, 'two');
    for (let sweeps = 0; sweeps < 8 && !isPromoted(simulator); sweeps += 1) await simulator.runUntilIdle();
  },
  async overtake(simulator) {
    const tip = simulator.harness.code.tips.get('main') === commitOf('two') ? 'two' : 'one';
    await merge(simulator, tip);
    return undefined;
  },
  after(simulator, { mayFail }) {
    return [...unsoaked(simulator), ...(isPromoted(simulator) || mayFail ? [] : ['I11: the chain stands still'])];
  },
  // A preview, because a push in this chain is not released at once.
  where: { pull: 7, commit: 'preview' },
  closed: unsoaked,
};
