import { z } from 'zod';
import { durationHint, durationMs, durationPattern, patternString } from './fields.ts';

/** The sweep runs every 15 minutes, and has to warn before it removes. */
const minIdle = '1h';
const maxIdle = '365d';
/** An environment's places are stored in one table item. */
const maxPreviews = 200;

export const previews = z
  .strictObject({
    label: patternString(
      /^(?! )[^\p{Cc}]{1,50}(?<! )$/u,
      'a label must have 1 to 50 characters, with no leading or trailing space, as in `preview`',
      'preview',
    )
      .optional()
      .describe('Only pull requests with this label get a preview. Case is ignored. Default: no label is needed.'),
    drafts: z.boolean().optional().describe('Whether draft pull requests get a preview. Default: `true`.'),
    idle: patternString(durationPattern, `${durationHint} \`7d\``, '7d')
      .refine(
        (text) => durationMs(text) >= durationMs(minIdle) && durationMs(text) <= durationMs(maxIdle),
        `the idle period must be between \`${minIdle}\` and \`${maxIdle}\``,
      )
      .optional()
      .describe(
        `Removes a preview after this long without a push or retry, from \`${minIdle}\` to \`${maxIdle}\`. ` +
          'Default: never.',
      ),
    max: z
      .int()
      .min(1)
      .max(maxPreviews)
      .optional()
      .describe(
        `How many pull requests may have a preview at once, up to ${maxPreviews}. Others wait. Default: no limit.`,
      ),
  })
  .meta({ id: 'previews' });
