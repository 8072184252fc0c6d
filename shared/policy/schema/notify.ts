import { z } from 'zod';
import { isPlainMap } from '../../json/json-value.ts';
import { chatFormats, type NotifyEntry, notifyTopics } from '../../model/config/notify.ts';
import { environmentName } from './fields.ts';
import { secretAddress } from './stacks.ts';

/** Neither message quotes the value, which may be the secret itself. */
function secretReference(example: string) {
  const reference = z.strictObject({ secret: secretAddress.describe('The address of the secret.') });
  const message = `this value is a secret and cannot be in the file: write \`{ secret: env://${example} }\`. If the file was pushed, replace the secret`;
  return z
    .preprocess((value, context) => {
      const isLiteral = isPlainMap(value) ? /^https?:/i.test(String(value['secret'])) : typeof value === 'string';
      if (isLiteral) context.addIssue({ code: 'custom', message, continue: false });
      return value;
    }, reference)
    .meta({ examples: [{ secret: `env://${example}` }] });
}

export const notifyEntry = z
  .strictObject({
    on: z.array(z.enum(notifyTopics)).min(1).describe('What to send: `approval`, `released`, `failed` or `drift`.'),
    environments: z
      .array(environmentName)
      .min(1)
      .optional()
      .describe('Environments whose runs are sent. Default: all, including previews.'),
    format: z.enum([...chatFormats, 'webhook']).describe('`slack`, `teams`, `discord` or `webhook`.'),
    url: secretReference('RELEASES_HOOK').describe('The secret with the receiver’s URL, as `{ secret: env://NAME }`.'),
    signing_secret: secretReference('RELEASES_SIGNING_SECRET')
      .optional()
      .describe('The secret with the key that signs each request. Required for `webhook`, and only for it.'),
  })
  .superRefine(({ format, signing_secret }, context) => {
    if ((format === 'webhook') === (signing_secret !== undefined)) return;
    const message = signing_secret
      ? 'only the format `webhook` is signed: remove `signing_secret`'
      : 'the format `webhook` is signed: add `signing_secret: { secret: env://RELEASES_SIGNING_SECRET }`';
    context.addIssue({ code: 'custom', path: [signing_secret ? 'signing_secret' : 'format'], message });
  })
  .meta({ id: 'notifyEntry' });

/** One step sends to all receivers at once. */
export const notify = z.array(notifyEntry).max(20);

export function notifyEntryOf(content: z.infer<typeof notifyEntry>): NotifyEntry {
  const { on, environments, format, url, signing_secret } = content;
  const entry = { on, ...(environments && { environments }), url: url.secret };
  return format === 'webhook'
    ? { ...entry, format, signingSecret: signing_secret?.secret ?? '' }
    : { ...entry, format };
}
