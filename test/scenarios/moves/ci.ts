/** CI reports on the head of the step's branch. The inputs are those of the simulator's edits. */
import { z } from 'zod';
import { ciEdits } from '../../../infra/simulator/github/ci.ts';
import { sendWebhook } from '../fixture.ts';
import { move } from '../move.ts';

/** Reports on the head's parent instead. */
const earlier = { earlier: z.literal(true).optional() };

export const ci = {
  ciCheck: move(ciEdits['github.check'].input.extend(earlier), async (fixture, { earlier, ...input }, step) => {
    const { sim } = fixture.house;
    const [place] = sim.stateOf('github').repositories;
    const ref = earlier ? place?.commits[place.branches[fixture.on] ?? '']?.parents[0] : fixture.on;
    const check = sim.control.edit('github.check', { ref, ...input });
    if (['queued', 'in_progress', 'waiting'].includes(input.state)) return {};
    return sendWebhook(fixture, step, sim.control.webhook('check_run.completed', check));
  }),
  ciSuite: move(ciEdits['github.suite'].input, async (fixture, input, step) => {
    const { control } = fixture.house.sim;
    const suite = control.edit('github.suite', { ref: fixture.on, ...input });
    if (input.status !== 'completed') return {};
    return sendWebhook(fixture, step, control.webhook('check_suite.completed', suite));
  }),
  ciStatus: move(ciEdits['github.status'].input, async (fixture, input, step) => {
    const { control } = fixture.house.sim;
    return sendWebhook(
      fixture,
      step,
      control.webhook('status', control.edit('github.status', { ref: fixture.on, ...input })),
    );
  }),
} as const;
