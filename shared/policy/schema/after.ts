import { z } from 'zod';
import { durationHint, durationMs, durationPattern, environmentName, patternString } from './fields.ts';

/** The upstream environment takes no other commit during a soak. */
const maxSoak = '14d';
const maxVerifyLines = 20;

export const after = z
  .strictObject({
    environment: environmentName.describe('The upstream environment, to which a commit must be fully applied first.'),
    soak: patternString(durationPattern, `${durationHint} \`30m\``, '30m')
      .refine((text) => durationMs(text) <= durationMs(maxSoak), `a soak must last \`${maxSoak}\` or less`)
      .optional()
      .describe(`How long the commit must stay there unchanged, up to \`${maxSoak}\`. Default: no wait.`),
    verify: z
      .array(z.string().min(1))
      .max(maxVerifyLines)
      .optional()
      .describe(
        'Lines of the upstream environment that must succeed after the apply and again at the end of the soak: ' +
          '`command.run` with `repeatable: true`, or `http.action`. Default: none.',
      ),
  })
  .meta({ id: 'after' });
