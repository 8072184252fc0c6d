/** Requests for a bucket's CORS configuration. */
import { z } from 'zod';
import type { OpCall } from '../../model/op/call.ts';
import { path } from '../http/requests.ts';
import { awsCodeOf } from '../sigv4/responses.ts';

/** XML does not tell one element from a list of one. */
const repeated = <T>(item: z.ZodType<T>): z.ZodType<T[]> =>
  z.preprocess((found) => [found].flat(), z.array(item)).default([]);

/** Loose, so that an element that AWS adds later is sent back too. */
export const corsRule = z.looseObject({
  ID: z.string().optional(),
  AllowedHeader: repeated(z.string()),
  AllowedMethod: repeated(z.string()),
  AllowedOrigin: repeated(z.string()),
  ExposeHeader: repeated(z.string()),
  MaxAgeSeconds: repeated(z.string()),
});
export type CorsRule = z.infer<typeof corsRule>;

const answer = z.object({ CORSConfiguration: z.object({ CORSRule: repeated(corsRule) }) });
const placeOf = (bucket: string): string => `${path`/${bucket}`}?cors`;

/** @throws LockkeeperError PROVIDER_NOT_FOUND if the bucket does not exist. */
export async function readRules({ http }: OpCall, bucket: string): Promise<readonly CorsRule[]> {
  try {
    const { CORSConfiguration } = await http.send({ method: 'GET', path: placeOf(bucket), answer });
    return CORSConfiguration.CORSRule;
  } catch (thrown) {
    if (awsCodeOf(thrown) === 'NoSuchCORSConfiguration') return [];
    throw thrown;
  }
}

/** Replaces all rules. S3 refuses a configuration without any, so that is deleted instead. */
export function writeRules({ http }: OpCall, bucket: string, rules: readonly CorsRule[]): Promise<unknown> {
  const request = { path: placeOf(bucket), idempotent: false, answer: z.unknown() };
  if (rules.length === 0) return http.send({ ...request, method: 'DELETE' });
  const body = { CORSConfiguration: { xmlns: 'http://s3.amazonaws.com/doc/2006-03-01/', CORSRule: rules } };
  return http.send({ ...request, method: 'PUT', contentType: 'application/xml', body });
}
