import { policyPath } from '../../../../shared/policy/policy.ts';
import { commitOf, planOf, planPath, repository } from '../../../support/harness/harness.ts';
import { enableSlackApprovals } from '../../../support/harness/slack.ts';
import { runsOf } from '../../property/state.ts';
import { pushHook } from '../hooks.ts';
import { approveAll, type CrashScenario, newest } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';

/** The plans before and after the release. */
export const first = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: '1' } },
];
export const next = [
  { id: 'a', things: { a: '2' } },
  { id: 'b', things: { b: '3' }, depends_on: ['a'] },
];

/** Commits a plan and the policy to the default branch without sending a webhook. */
export async function commitTo(simulator: Simulator, commit: string, changes: readonly object[]): Promise<void> {
  const { harness } = simulator;
  enableSlackApprovals(harness);
  const policy = await harness.code.host.file(
    repository,
    policyPath,
    harness.code.tips.get(repository.defaultBranch) ?? '',
  );
  if (policy) harness.code.commit(commitOf(commit), policyPath, policy.toString());
  harness.code.commit(commitOf(commit), planPath, planOf(changes));
  harness.code.tips.set(repository.defaultBranch, commitOf(commit));
}

/** Like {@link commitTo}, with the webhook. */
export async function pushed(simulator: Simulator, commit: string, changes: readonly object[]): Promise<void> {
  await commitTo(simulator, commit, changes);
  await simulator.hook(pushHook(commit));
}

/** Applies the first commit in production. */
export async function inProduction(simulator: Simulator, changes: readonly object[]): Promise<void> {
  await pushed(simulator, 'one', changes);
  await simulator.runUntilIdle();
  await approveAll(simulator);
  simulator.harness.clock.advance(1000);
}

export const approval: CrashScenario = {
  name: 'approval',
  about: 'A push to production is approved in Slack, goes stale after an outside change, and is approved again.',
  async overtake(simulator) {
    simulator.harness.clock.advance(1000);
    await pushed(simulator, 'three', next);
    return { commit: 'three', things: ['a', 'b'] };
  },
  before: (simulator) => inProduction(simulator, first),
  async play(simulator) {
    await pushed(simulator, 'two', next);
    await simulator.runUntilIdle();
    simulator.harness.provider.remove('b');
    await approveAll(simulator);
  },
  after(simulator, { mayFail, overtaken }) {
    const run = newest(simulator);
    const asked = simulator.harness.memory
      .items()
      .filter((item) => item.sk.startsWith('QUESTION#') && item['run'] === run?.id).length;
    const values = simulator.harness.provider.names().join();
    const ended =
      run?.outcome === 'complete' || overtaken ? [] : [`I11: the run ended ${run?.outcome} in ${run?.phase}`];
    if (mayFail)
      return runsOf(simulator.harness).some(({ phase }) => phase === 'awaiting')
        ? ['I11: a run is still waiting for approval']
        : [];
    return [
      ...ended,
      ...(asked === 2 || overtaken ? [] : [`I12: ${asked} approval requests for one stale plan`]),
      ...(values === 'a=2,b=3' ? [] : [`I7: approved, and there is ${values}`]),
    ];
  },
  where: { commit: 'two', things: ['a', 'b'] },
};
