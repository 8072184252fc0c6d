import { z } from 'zod';
import { advised } from '../../errors/advice.ts';
import { badResponse, LockkeeperError } from '../../errors/error.ts';
import type { ProviderRequest } from '../../http/request.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { SendOptions } from './graphql.ts';
import { statusOf } from './status-errors.ts';

/** Write attempts before giving up on an object that another client keeps changing. */
export const maxWrites = 3;

/** Sends a GET and returns the body with one response header. */
export async function getWithHeader(
  call: Pick<OpCall, 'http'>,
  target: Pick<ProviderRequest<unknown>, 'path' | 'query'>,
  name: 'etag' | 'link',
): Promise<{ readonly body: unknown; readonly header: string | undefined }> {
  let header: string | undefined;
  const onHeaders = (headers: Pick<Headers, 'get'>): void => {
    header = headers.get(name) ?? undefined;
  };
  const body = await call.http.send({ method: 'GET', ...target, onHeaders, answer: z.unknown() });
  return { body, header };
}

/**
 * Sends a write with `If-Match` and returns false after a 412. It is not retried after a lost response, because it would conflict with itself.
 * @throws LockkeeperError PROVIDER_RESPONSE if there is no ETag, rather than writing unconditionally.
 */
export async function writeIfMatch(
  etag: string | undefined,
  path: string,
  send: (options: SendOptions) => Promise<unknown>,
): Promise<boolean> {
  if (!etag) {
    const message = `The response from ${path} has no ETag header, so nothing was written. Remove \`if_match\` if the API does not support it.`;
    throw badResponse(message, { path });
  }
  try {
    await send({ headers: { 'if-match': etag }, idempotent: false });
    return true;
  } catch (thrown) {
    if (statusOf(thrown) === 412) return false;
    throw thrown;
  }
}

export const changedSinceRead = (path: string, what = path): LockkeeperError =>
  new LockkeeperError({
    code: 'PROVIDER_CONFLICT',
    message: `${what} was changed after Lockkeeper read it, so it was not written.`,
    ...advised({ verb: 'plan', to: 'see the difference' }),
    details: { path },
  });

/** Moves a conditional write on to a newer ETag. */
export const withEtag = (options: SendOptions, etag: string | undefined): SendOptions =>
  options.headers?.['if-match'] && etag ? { ...options, headers: { ...options.headers, 'if-match': etag } } : options;
