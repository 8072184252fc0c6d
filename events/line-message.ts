import { z } from 'zod';

/** One line of one run, for one round and phase; a message of another round or phase is dropped (P1, P2). */
export const lineMessage = z.strictObject({
  /** 2 if the message has `poll`. */
  format: z.literal([1, 2]),
  run: z.string().min(1),
  round: z.int().min(1),
  phase: z.enum(['planning', 'applying', 'rolling-back']),
  line: z.string().min(1),
  group: z.string().min(1),
  /** Set by a job that queues itself again. The message is dropped once its line has a higher number (P9). */
  poll: z.int().min(0).optional(),
});
export type LineMessage = z.infer<typeof lineMessage>;
