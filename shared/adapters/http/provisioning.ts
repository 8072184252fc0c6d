import { z } from 'zod';
import type { Applied } from '../../model/op/resource.ts';

/** A date in a response, parsed to epoch ms. */
export const timestamp = z.string().transform(Date.parse).pipe(z.number());

/** Asks for another poll in 2 to 15 seconds. Older resources are polled less often, to spare the rate limit. */
export const stillProvisioning = (why: string, ageMs: number): Applied => ({
  done: false,
  seconds: Math.min(15, Math.max(2, Math.round(ageMs / 4_000))),
  why,
});
