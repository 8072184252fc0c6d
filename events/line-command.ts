import { z } from 'zod';

const name = z.string().min(1).max(512);

/** A user's command for one line, as typed. `until` and `reason` apply to `accept`. The controller validates and authorizes it. */
export const lineCommand = z.strictObject({
  verb: z.enum(['adopt', 'accept', 'reconcile', 'recreate', 'confirm']),
  line: name,
  /** For `recreate`: further lines to recreate in the same run. */
  others: z.array(name).min(1).max(19).optional(),
  /** A date, a timestamp, or a duration counted from when the command was given. */
  until: z.string().max(64).optional(),
  reason: z.string().max(1000).optional(),
});
export type LineCommandRequest = z.infer<typeof lineCommand>;
