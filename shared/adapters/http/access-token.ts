import { z } from 'zod';
import { advised } from '../../errors/advice.ts';
import { failedRequest, withoutDetails } from '../../errors/details.ts';
import { adviceOf, LockkeeperError } from '../../errors/error.ts';
import type { ProviderHttp, ProviderRequest } from '../../http/request.ts';
import { sha256 } from '../../json/sha256.ts';
import type { TokenRequest } from '../../model/op/call.ts';

interface AccessToken {
  readonly value: string;
  readonly renewAt: number;
}

export interface TokenSource {
  readonly request: TokenRequest;
  /** A client for the token endpoint, without the API's headers. */
  readonly endpoint: ProviderHttp;
  readonly registerSecret: (value: string) => void;
  readonly now: () => number;
}

const defaultLifetimeSeconds = 300;
const renewalMarginMs = 30_000;

const tokenResponse = z.object({
  access_token: z.string().regex(/^[\x21-\x7e]+$/),
  token_type: z
    .string()
    .regex(/^bearer$/i)
    .nullish(),
  expires_in: z.coerce.number().positive().catch(defaultLifetimeSeconds),
});

/** Shared by the jobs of a process, because providers meter tokens. The key covers the client secret, so only its holder gets the token. */
const tokens = new Map<string, AccessToken>();

/** Adds an OAuth2 bearer token to each request. After a 401, which has no effect, the request is repeated once with a new token. */
export function withAccessToken(api: ProviderHttp, source: TokenSource): ProviderHttp {
  const key = sha256(JSON.stringify(source.request));
  const sendOnce = async <T>(request: ProviderRequest<T>): Promise<T> => {
    for (const [cached, { renewAt }] of tokens) if (renewAt <= source.now()) tokens.delete(cached);
    const token = tokens.get(key) ?? (await requestToken(source));
    tokens.set(key, token);
    source.registerSecret(token.value);
    try {
      return await api.send({ ...request, headers: { ...request.headers, authorization: `Bearer ${token.value}` } });
    } catch (thrown) {
      // Also after a 403: a permission granted later is only in a new token.
      if (thrown instanceof LockkeeperError && thrown.code === 'PROVIDER_AUTH') tokens.delete(key);
      throw thrown;
    }
  };
  return {
    send: (request) =>
      sendOnce(request).catch((thrown: unknown) => {
        if (failedRequest(thrown).status === 401) return sendOnce(request);
        throw thrown;
      }),
  };
}

async function requestToken({ request, endpoint, registerSecret, now }: TokenSource): Promise<AccessToken> {
  const { form, basic, assertion } = request;
  if (basic !== undefined) registerSecret(basic);
  const headers = basic === undefined ? {} : { authorization: `Basic ${basic}` };
  const requestedAt = now();
  try {
    const issued = await endpoint.send({
      method: 'POST',
      path: '',
      body: assertion ? { ...form, assertion: assertion.sign(requestedAt, registerSecret) } : form,
      encoding: 'form',
      headers,
      readOnly: true,
      answer: tokenResponse,
    });
    const lifetimeMs = issued.expires_in * 1000;
    const renewAt = requestedAt + lifetimeMs - Math.min(renewalMarginMs, lifetimeMs / 2);
    return { value: issued.access_token, renewAt };
  } catch (thrown) {
    throw thrown instanceof LockkeeperError ? tokenError(thrown) : thrown;
  }
}

/** Drops the status, so that no op reads the token endpoint's 404 as "deleted" or its 409 as "already done". */
function tokenError({ code, problem }: LockkeeperError): LockkeeperError {
  const { details = {} } = withoutDetails(problem, 'status', 'exists');
  const isRefusal = ['PROVIDER_NOT_FOUND', 'PROVIDER_CONFLICT', 'PROVIDER_INVALID', 'PROVIDER_RESPONSE'].includes(code);
  return new LockkeeperError({
    code: isRefusal ? 'PROVIDER_AUTH' : code,
    message: `Cannot get an OAuth2 access token. ${problem.message}`,
    ...advised(...adviceOf(problem)),
    details,
  });
}
