import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { ProviderRequest } from '../../http/request.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Applied } from '../../model/op/resource.ts';

type Call = Pick<OpCall, 'http'>;
type Query = ProviderRequest<unknown>['query'];

export const get = <T>(call: Call, path: string, answer: z.ZodType<T>, query?: Query): Promise<T> =>
  call.http.send({ method: 'GET', path, ...(query && { query }), answer });

/** Succeeds if the object is already deleted. */
export async function deleteAt(call: Call, path: string, query?: Query): Promise<void> {
  await orAbsent(call.http.send({ method: 'DELETE', path, ...(query && { query }), answer: z.unknown() }));
}

/**
 * Builds a request path, escaping each value so that an id cannot address another resource.
 * @example path`/projects/${project}/branches/${branch}`
 * @throws LockkeeperError PROVIDER_INVALID if a value is empty, `.` or `..`, which could make a DELETE target the whole collection.
 */
export function path(fixed: TemplateStringsArray, ...parts: readonly string[]): string {
  return fixed.reduce((built, text, index) => built + segment(parts[index - 1] ?? '') + text);
}

function segment(part: string): string {
  if (part === '' || part === '.' || part === '..') {
    throw new LockkeeperError({
      code: 'PROVIDER_INVALID',
      message: `Cannot build the request path: an id is ${part === '' ? 'empty' : `\`${part}\``}.`,
    });
  }
  return encodeURIComponent(part);
}

/** A date in a response, parsed to epoch ms. */
export const timestamp = z.string().transform(Date.parse).pipe(z.number());

/** Asks for another poll in 2 to 15 seconds. Older resources are polled less often, to spare the rate limit. */
export const stillProvisioning = (why: string, ageMs: number): Applied => ({
  done: false,
  seconds: Math.min(15, Math.max(2, Math.round(ageMs / 4_000))),
  why,
});
