import { z } from 'zod';
import { commandRecord } from './command-record.ts';

/** `owner/name`, or GitHub's numeric id. */
export const typedRepositoryPattern = /^([\w.-]{1,100}\/[\w.-]{1,100}|\d{1,20})$/;

/**
 * An administrator's command for a repository that GitHub no longer has, stored like other commands. Only `POST /cli/retire` writes it, and
 * versions that do not know format 4 refuse it.
 */
export const retireCommand = commandRecord
  .pick({
    kind: true,
    id: true,
    person: true,
    receivedAt: true,
    status: true,
    since: true,
    problem: true,
    writeId: true,
    ttl: true,
  })
  .extend({
    format: z.literal(4),
    intent: z.literal('retire'),
    /** `id` is as typed: `owner/name` in lower case, or GitHub's numeric id. */
    repository: z.strictObject({ id: z.string().regex(typedRepositoryPattern, 'expected owner/name or a numeric id') }),
    /** `check` only finds the repository and confirms that it is gone. */
    action: z.enum(['check', 'destroy', 'forget']),
    /** The result: the repository, and the run of each scope. */
    retired: z
      .strictObject({ id: z.string(), owner: z.string(), name: z.string(), runs: z.array(z.string()) })
      .optional(),
  });
export type RetireCommand = z.infer<typeof retireCommand>;
