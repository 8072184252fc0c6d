import { z } from 'zod';
import { defaultTimeLimit, machine, role, timeLimit } from './stacks.ts';

export const commands = z
  .strictObject({
    role: role
      .optional()
      .describe(
        'IAM role assumed for `run` and `destroy`, for up to one hour. Its credentials replace AWS keys in a line’s `env`. Default: no AWS access.',
      ),
    ...machine,
    time_limit: timeLimit
      .optional()
      .describe(
        `Time limit for \`setup\` and the command together. With a role it is at most 50 minutes. Default: \`${defaultTimeLimit}\`.`,
      ),
    failure_output: z
      .enum(['hidden', 'shown'])
      .optional()
      .describe(
        'With `shown`, the masked end of a failed command’s output goes into the CI job’s log, or onto an installation’s check. It can hold rows of a database. Never shown for a protected environment. Default: `hidden`.',
      ),
    rehearse: z
      .boolean()
      .optional()
      .describe(
        'Runs pending migrations on a fresh copy of the database before anyone is asked, so merged code reads its rows without an approval. See [Rehearsal](schema-changes.md#rehearsal). Only for protected environments. Default: `false`.',
      ),
  })
  .meta({ id: 'commands' });
