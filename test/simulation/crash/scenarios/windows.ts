import { policyPath } from '../../../../shared/policy/policy.ts';
import { commitOf, planOf, planPath } from '../../../support/harness/harness.ts';
import { channel } from '../../../support/harness/slack.ts';
import { runsOf } from '../../property/state.ts';
import { commentHook, pushHook, shaOf } from '../hooks.ts';
import { approve, approveAll, type CrashScenario } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { first, inProduction, next } from './approval.ts';

/** The clock starts on Thursday, 1 January. The window opens on Monday, long after the request would expire. */
const opening = Date.UTC(2026, 0, 5);
const approvers = [{ github: 'robin', slack: 'U0000ROBIN' }, { github: 'mona' }];
const production = { approvers, allow_self: true, slack: { channel }, windows: [{ deny: 'Thu-Sun', zone: 'UTC' }] };

/** The run that overtakes can start at any point, so it has no window. */
const withoutWindow = JSON.stringify({
  version: 1,
  environments: { production: { ...production, windows: undefined } },
});

/** Also approves the run that has overtaken, if one has. */
async function settle(simulator: Simulator): Promise<void> {
  await simulator.runUntilIdle();
  if (simulator.harness.code.tips.get('main') === commitOf('three')) await approveAll(simulator);
}

async function push(simulator: Simulator, commit: string, policy: string): Promise<void> {
  const { code } = simulator.harness;
  code.commit(commitOf(commit), policyPath, policy);
  code.commit(commitOf(commit), planPath, planOf(next));
  code.tips.set('main', commitOf(commit));
  await simulator.hook(pushHook(commit));
}

async function requestAtClosedWindow(simulator: Simulator): Promise<void> {
  await inProduction(simulator, first);
  await push(simulator, 'two', JSON.stringify({ version: 1, environments: { production } }));
  await simulator.runUntilIdle();
}

async function approveOnce(simulator: Simulator): Promise<void> {
  await simulator.click(approve);
  await settle(simulator);
}

/** A minute past the opening, so that a slow clock agrees. The final checks need an open window too. */
function open({ harness }: Simulator): void {
  harness.clock.set(Math.max(harness.clock.now(), opening + 60_000));
  harness.states.expire();
}

const values = ({ harness }: Simulator): string => harness.provider.names().join();

const common: Pick<CrashScenario, 'overtake' | 'where'> = {
  async overtake(simulator) {
    simulator.harness.clock.advance(1000);
    await push(simulator, 'three', withoutWindow);
    return { commit: 'three', things: ['a', 'b'] };
  },
  where: { commit: 'two', things: ['a', 'b'] },
};

export const window: CrashScenario = {
  ...common,
  name: 'window',
  about: 'An approved push waits four days for its window, and then applies.',
  before: requestAtClosedWindow,
  async play(simulator) {
    await approveOnce(simulator);
    open(simulator);
    await settle(simulator);
  },
  after(simulator, { mayFail, overtaken }) {
    const early = simulator.sent.filter(({ run, at }) => run.commit === shaOf('two') && at < opening);
    if (early.length > 0) return ['I7: a run wrote before its window opened'];
    return mayFail || overtaken || values(simulator) === 'a=2,b=3'
      ? []
      : [`I11: the window is open, and there is ${values(simulator)}`];
  },
};

export const hotfix: CrashScenario = {
  ...common,
  name: 'hotfix',
  about: 'A comment releases an approved push outside its window, and Slack is told once.',
  async before(simulator) {
    await requestAtClosedWindow(simulator);
    await approveOnce(simulator);
  },
  async play(simulator) {
    const { code } = simulator.harness;
    const run = runsOf(simulator.harness).find(({ phase }) => phase === 'awaiting');
    const body = `/lockkeeper hotfix ${run?.id} checkout is down`;
    code.people.set('mona', 'maintain');
    code.written.set(1, { login: 'mona', body });
    await simulator.hook(commentHook(7, 1, body));
    await settle(simulator);
  },
  after(simulator, { mayFail, overtaken, fault, call }) {
    const notices = JSON.stringify(simulator.harness.slack.state).match(/\*Hotfix in production/g)?.length ?? 0;
    // Slack has no idempotency key, so a post that arrives twice, or after the search for it, leaves a duplicate.
    const allowed = call === 'chat.post' && (fault === 'twice' || fault === 'paused') ? [1, 2] : [1];
    open(simulator);
    if (mayFail || overtaken) return [];
    return [
      ...(values(simulator) === 'a=2,b=3' ? [] : [`I11: after the hotfix there is ${values(simulator)}`]),
      ...(allowed.includes(notices) ? [] : [`I10: Slack has ${notices} notices of one hotfix`]),
    ];
  },
};
