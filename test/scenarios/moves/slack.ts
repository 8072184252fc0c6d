/** Slack button clicks. */
import { z } from 'zod';
import { pressed, type SlackRequest, signed } from '../../../infra/simulator/slack/press.ts';
import { signingSecret } from '../../support/harness/cloud-harness.ts';
import { drainQueues, type Outcome, type ScenarioFixture } from '../fixture.ts';
import { move } from '../move.ts';
import type { Step } from '../options.ts';

const yes = z.literal(true);
const button = z.enum(['Approve', 'Reject', 'Hold', 'Lift hold', 'Roll back', 'Undo rollback']);

const actionIds = {
  Approve: 'lockkeeper-approve',
  Reject: 'lockkeeper-reject',
  Hold: 'lockkeeper-hold',
  'Lift hold': 'lockkeeper-unhold',
  'Roll back': 'lockkeeper-rollback',
  'Undo rollback': 'lockkeeper-rollback',
} as const;

/** Slack member ids that the scenario policies map. */
const accounts: Readonly<Record<string, string>> = { kim: 'U00000KIM', robin: 'U0000ROBIN', alex: 'U0000ALEX' };

export const slack = {
  /** Clicks the newest message with that button. `first` uses the first card as originally posted. */
  click: move(z.union([button, z.strictObject({ button, first: yes })]), async (fixture, input, step) => {
    const wanted = typeof input === 'string' ? { button: input } : input;
    const press = {
      user: accounts[step.as ?? ''] ?? 'U0STRANGER',
      button: wanted.button,
      actionId: actionIds[wanted.button],
    };
    const state =
      'first' in wanted
        ? (fixture.cardAtFirst ?? fixture.house.sim.stateOf('slack'))
        : fixture.house.sim.stateOf('slack');
    return sendClick(fixture, step, signed(pressed(state, press), signingSecret, fixture.house.clock.now()));
  }),
  /** Redelivers the last click. */
  clickAgain: move(yes, async (fixture, _input, step) => {
    if (!fixture.lastClick) throw new Error('nothing was clicked yet');
    return sendClick(fixture, step, fixture.lastClick);
  }),
} as const;

async function sendClick(fixture: ScenarioFixture, step: Step, request: SlackRequest): Promise<Outcome> {
  const http = await fixture.house.click(request);
  fixture.lastClick = request;
  await drainQueues(fixture, step);
  return { http };
}
