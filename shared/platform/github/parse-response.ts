import type { z } from 'zod';
import { parseResponse } from '../../adapters/http/parse-response.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { GithubResponse } from './send.ts';

/** @throws LockkeeperError CODE_HOST if the response does not match the schema. */
export function parseGithubResponse<T>(response: GithubResponse, shape: z.ZodType<T>, route: string): T {
  const read = parseResponse(Buffer.from(response.bytes).toString('utf8'), shape);
  if (read.ok) return read.value;
  throw new LockkeeperError({
    code: 'CODE_HOST',
    message: `GitHub returned an invalid response to ${route}: ${read.wrong}.`,
    details: { host: 'github', route },
  });
}
