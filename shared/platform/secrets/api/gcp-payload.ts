import { isUtf8 } from 'node:buffer';
import { z } from 'zod';

/** Decodes a secret version from the API or `gcloud --format=json`. `text` is undefined for a binary payload. */
export const gcpPayload = z.object({ payload: z.object({ data: z.string().default('') }) }).transform(({ payload }) => {
  const bytes = Buffer.from(payload.data, 'base64');
  return { text: isUtf8(bytes) ? bytes.toString('utf8') : undefined };
});
