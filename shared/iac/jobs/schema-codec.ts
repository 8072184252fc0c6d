import { z } from 'zod';
import { differenceLimits, objectKinds } from '../../model/schema/difference.ts';

/** PostgreSQL, which may hold the state, refuses JSON with a NUL or half a surrogate pair. */
// mutation-point: difference.text
const textOf = (length: number): z.ZodString =>
  z
    .string()
    .max(length)
    .refine((text) => text.isWellFormed() && !text.includes('\0'));

const name = textOf(differenceLimits.nameLength);
const count = z.int().nonnegative();
const object = z.object({
  kind: z.enum(objectKinds),
  name,
  rows: count.optional(),
  isGenerated: z.literal(true).optional(),
});

const change = z.discriminatedUnion('is', [
  object.extend({ is: z.enum(['added', 'dropped', 'emptied', 'rewritten']) }),
  object.extend({ is: z.literal('renamed'), from: name }),
  object.extend({ is: z.literal('retyped'), from: name, to: name }),
  object.extend({
    is: z.literal('altered'),
    how: z.enum(['not-null', 'nullable', 'default', 'definition', 'invalid']),
  }),
]);

/** A job's `SchemaRecord`. An invalid one does not invalidate the outcome, because the migration has run all the same. */
export const schemaRecord = z
  .discriminatedUnion('is', [
    z.object({
      is: z.literal('read'),
      changes: z
        .array(change)
        .max(differenceLimits.changes)
        .refine((changes) => Buffer.byteLength(JSON.stringify(changes)) <= differenceLimits.bytes),
      omitted: z.object({ changes: count, losses: count }).optional(),
      durationMs: count,
    }),
    z.object({ is: z.literal('unread'), why: textOf(500) }),
  ])
  .catch({ is: 'unread', why: 'the job reported an invalid difference' })
  .optional();
