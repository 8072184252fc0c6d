// The webhook function imports this file, and zod/mini keeps its cold start short.
import * as z from 'zod/mini';

const name = z.string().check(z.minLength(1, 'must not be empty'), z.maxLength(512, 'is too long'));
const lines = z.readonly(z.array(name).check(z.minLength(1), z.maxLength(100, 'can be given at most 100 times')));
const hash = z
  .string()
  .check(z.regex(/^[0-9a-f]{7,64}$/i, 'needs at least 7 characters of a commit’s hash or a run’s id'));

/** What a user chose for a rollback, on the command line, in a comment or with a button. */
export const rollbackFlags = z.strictObject({
  /** A plan's name or path. Default: the only plan that has releases in the environment. */
  plan: z.optional(name),
  to: z.optional(hash),
  include: z.optional(lines),
  exclude: z.optional(lines),
  reconcile: z.optional(z.literal(true)),
  /** The run whose button was pressed. */
  of: z.optional(name),
});
export type RollbackFlags = z.infer<typeof rollbackFlags>;

/** Drops the flags that were not given. A fault names the flag and never quotes its value. */
export function parseRollbackFlags(
  typed: RollbackFlags,
): { readonly flags: RollbackFlags } | { readonly fault: string } {
  const given = Object.entries(typed).filter(([, value]) => value !== undefined);
  const { data, error } = rollbackFlags.safeParse(Object.fromEntries(given));
  return data ? { flags: data } : { fault: `--${String(error.issues[0]?.path[0])} ${error.issues[0]?.message}.` };
}
