/** Helpers for approvals in the simulated Slack. */
import { type Press, pressed, type SlackRequest, signed } from '../../../infra/simulator/slack/press.ts';
import type { Message } from '../../../infra/simulator/slack/state.ts';
import { until } from './actions.ts';
import { canaries, type EmulatorHarness } from './harness.ts';

/** Pushes a policy that sends production approval requests to Slack, with robin and alex as approvers. */
export function askInSlack(harness: EmulatorHarness): void {
  const approvers = [
    { github: 'robin', slack: 'U0000ROBIN' },
    { github: 'alex', slack: 'U0000ALEX' },
  ];
  const policy = {
    version: 1,
    environments: { production: { approvers, slack: { channel: 'C0RELEASES', mention: 'S0RELEASERS' } } },
  };
  harness.sim.control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': JSON.stringify(policy) } });
}

/** The channel's top-level messages, oldest first. */
export const cardsIn = (harness: EmulatorHarness): Message[] =>
  (harness.sim.state().slack.channels[0]?.messages ?? []).filter(({ thread }) => thread === undefined);

export const newestCard = (harness: EmulatorHarness, count: number): Promise<Message> =>
  until('the approval request in Slack', () =>
    cardsIn(harness).length >= count ? cardsIn(harness).at(-1) : undefined,
  );

/** Delivers a signed button click and returns the response status. */
export const press = (harness: EmulatorHarness, press: Press): Promise<number> =>
  deliverTo(harness, signed(pressed(harness.sim.state().slack, press), canaries.SLACK_SIGNING, Date.now()));

export async function deliverTo(harness: EmulatorHarness, { headers, body }: SlackRequest): Promise<number> {
  const answer = await fetch(String(harness.stack.outputs['SlackInteractionsUrl']), { method: 'POST', headers, body });
  await answer.arrayBuffer();
  return answer.status;
}
