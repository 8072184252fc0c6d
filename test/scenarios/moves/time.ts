import { z } from 'zod';
import { drainQueues } from '../fixture.ts';
import { move } from '../move.ts';

export const time = {
  /** Advances the clock. */
  minutes: move(z.number(), async ({ house }, minutes) => {
    house.clock.advance(minutes * 60_000);
    return {};
  }),
  /** Advances the clock and fires the schedule. `late` delays the event by that many minutes, and `again` repeats the last event. */
  schedule: move(
    z.union([
      z.number(),
      z.strictObject({
        minutes: z.number().default(0),
        late: z.number().optional(),
        again: z.literal(true).optional(),
      }),
    ]),
    async ({ house }, when) => {
      if (typeof when === 'number') await house.fireSchedule(when);
      else
        await house.fireSchedule(when.minutes, {
          ...(when.late === undefined ? {} : { late: when.late }),
          ...(when.again ? { again: true } : {}),
        });
      return {};
    },
  ),
  /** The nightly clean-up. */
  night: move(z.literal(true), async ({ house }) => {
    await house.night();
    return {};
  }),
  /** Delivers queued messages until the queues are empty. */
  deliver: move(z.literal(true), async (fixture, _input, step) => {
    await drainQueues(fixture, step);
    return {};
  }),
} as const;
