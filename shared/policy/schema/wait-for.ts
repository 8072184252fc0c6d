import { z } from 'zod';
import type { RequiredCheck, WaitForPolicy } from '../../model/config/policy.ts';
import { durationHint, durationMs, durationPattern, patternString } from './fields.ts';

const maxChecks = 20;
const defaultTimeout = '1h';
/** An approved run waits inside a Step Functions task, which lasts a day. */
const maxTimeout = '12h';

/** Our checks on GitHub, and the jobs that `init --ci gitlab` writes. */
export const ownName = /^lockkeeper($|\s*\/|:)/i;

const name = patternString(
  /^[^\s\p{Cc}](?:[^\p{Cc}]{0,198}[^\s\p{Cc}])?$/u,
  'expected the name of a check or commit status, as in `test`, with up to 200 characters and no leading or trailing space',
  'test',
).refine(
  (text) => !ownName.test(text),
  'a release cannot wait for Lockkeeper’s own checks: to wait for another environment, use `after`',
);

const entry = z
  .strictObject({
    name: name.describe('The name of the check run, commit status or GitLab job.'),
    app: patternString(
      /^[A-Za-z0-9_][A-Za-z0-9._-]{0,99}$/,
      'expected the slug of a GitHub App without `[bot]`, as in `github-actions`',
      'github-actions',
    )
      .optional()
      .describe('Counts only the reports of the GitHub App with this slug, or of this GitLab user. Default: anyone’s.'),
    allow_skipped: z.boolean().optional().describe('Lets a skipped or neutral result pass. Default: `false`.'),
    after_ci: z
      .boolean()
      .optional()
      .describe(
        'Counts a pass only once the commit’s CI has finished, for a name that several workflows report. Default: `false`.',
      ),
  })
  .meta({ id: 'check' });

export const waitFor = z
  .array(z.union([name, entry]))
  .max(maxChecks)
  .optional()
  .describe(
    'Checks or commit statuses that must succeed on a commit before it is written. See [Wait for CI](../guides/promotion.md#wait-for-ci). Default: none.',
  );

export const waitForTimeout = patternString(durationPattern, `${durationHint} \`30m\``, '30m')
  .refine((text) => durationMs(text) <= durationMs(maxTimeout), `the wait must last \`${maxTimeout}\` or less`)
  .optional()
  .describe(
    `How long a run waits for the checks in \`wait_for\`, up to \`${maxTimeout}\`. Default: \`${defaultTimeout}\`.`,
  );

type Entry = string | z.infer<typeof entry>;

export const waitForOf = (entries: readonly Entry[], timeout: string = defaultTimeout): WaitForPolicy => ({
  checks: entries.map(requiredCheckOf),
  timeoutMs: durationMs(timeout),
});

const requiredCheckOf = (one: Entry): RequiredCheck =>
  typeof one === 'string'
    ? { name: one }
    : {
        name: one.name,
        ...(one.app && { app: one.app }),
        ...(one.allow_skipped && { allowSkipped: true }),
        ...(one.after_ci && { afterCi: true }),
      };
