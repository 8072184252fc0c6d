import { z } from 'zod';

/** The arguments of `hold` and `unhold`. Without `plan`, a name or path, they cover every plan. */
export const holdRequest = z.strictObject({
  plan: z.string().min(1).max(512).optional(),
  reason: z.string().max(1000).optional(),
  /** The commit in question. Default: the tip of the default branch. */
  commit: z
    .string()
    .regex(/^[0-9a-f]{40}([0-9a-f]{24})?$/)
    .optional(),
});
export type HoldRequest = z.infer<typeof holdRequest>;

/** What `hold` or `unhold` did. */
export const holdAnswer = z.object({
  /** The holds that the command set or voted on. */
  holds: z.array(
    z.object({
      id: z.string(),
      plan: z.string(),
      environment: z.string(),
      commit: z.string().optional(),
      lifted: z.boolean(),
      /** Those whose votes count. */
      votes: z.array(z.string()),
      /** How many more it takes to lift it. */
      missing: z.int(),
    }),
  ),
  /** Plain sentences that may hold user input, and complete commands. */
  texts: z.array(z.string()),
});
export type HoldAnswer = z.infer<typeof holdAnswer>;
