/** Helpers for approvals in the simulated Slack. */
import { type Press, pressed, type SlackRequest, signed } from '../../../infra/simulator/slack/press.ts';
import type { Message } from '../../../infra/simulator/slack/state.ts';
import { canaries, type InstallationHarness } from './harness.ts';
import { until } from './until.ts';

/** The channel's top-level messages, oldest first. */
export const cardsIn = (harness: InstallationHarness): Message[] =>
  (harness.sim.state().slack.channels[0]?.messages ?? []).filter(({ thread }) => thread === undefined);

export const newestCard = (harness: InstallationHarness, count: number): Promise<Message> =>
  until('the approval request in Slack', () =>
    cardsIn(harness).length >= count ? cardsIn(harness).at(-1) : undefined,
  );

/** Delivers a signed button click and returns the response status. */
export const press = (harness: InstallationHarness, press: Press): Promise<number> =>
  deliverTo(harness, signed(pressed(harness.sim.state().slack, press), canaries.SLACK_SIGNING, Date.now()));

export async function deliverTo(harness: InstallationHarness, { headers, body }: SlackRequest): Promise<number> {
  const url = String(harness.emulator.outputs['SlackInteractionsUrl']);
  const answer = await fetch(url, { method: 'POST', headers, body });
  await answer.arrayBuffer();
  return answer.status;
}
