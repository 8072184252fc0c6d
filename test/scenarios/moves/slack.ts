/** Slack button clicks. */
import { z } from 'zod';
import { pressed, type SlackRequest, signed } from '../../../infra/simulator/slack/press.ts';
import { signingSecret } from '../../support/house/house.ts';
import { move } from '../move.ts';
import type { Step } from '../scenario.ts';
import { type Outcome, type Stage, settle } from '../stage.ts';

const yes = z.literal(true);
const button = z.enum(['Approve', 'Reject']);

/** Slack member ids that the scenario policies map. */
const accounts: Readonly<Record<string, string>> = { kim: 'U00000KIM', robin: 'U0000ROBIN', alex: 'U0000ALEX' };

export const slack = {
  /** Clicks the newest card with buttons. `first` uses the first card as originally posted. */
  click: move(z.union([button, z.strictObject({ button, first: yes })]), async (stage, input, step) => {
    const wanted = typeof input === 'string' ? { button: input } : input;
    const press = { user: accounts[step.as ?? ''] ?? 'U0STRANGER', button: wanted.button };
    const state = 'first' in wanted ? (stage.cardAtFirst ?? stage.house.sim.state().slack) : stage.house.sim.state().slack;
    return take(stage, step, signed(pressed(state, press), signingSecret, stage.house.clock.now()));
  }),
  /** Redelivers the last click. */
  clickAgain: move(yes, async (stage, _input, step) => {
    if (!stage.lastClick) throw new Error('nothing was clicked yet');
    return take(stage, step, stage.lastClick);
  }),
} as const;

async function take(stage: Stage, step: Step, request: SlackRequest): Promise<Outcome> {
  const http = await stage.house.click(request);
  stage.lastClick = request;
  await settle(stage, step);
  return { http };
}
