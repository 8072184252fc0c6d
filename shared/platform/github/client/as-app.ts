import { createAppAuth } from '@octokit/auth-app';
import type { z } from 'zod';
import { LockkeeperError } from '../../../errors/error.ts';
import { type GithubCall, type GithubResponse, type GithubSend, parseGithubResponse } from './send.ts';

/** A GitHub App's id (or client id) and PEM private key. */
export interface AppKey {
  readonly appId: string | number;
  readonly privateKey: string;
}

/** Sends a request authenticated as the App rather than an installation. */
export type SendAsApp = (
  route: GithubCall['route'],
  parameters: Readonly<Record<string, unknown>>,
) => Promise<GithubResponse>;
/** Like SendAsApp, but parses the response. */
export type AsApp = <T>(
  route: GithubCall['route'],
  parameters: Readonly<Record<string, unknown>>,
  shape: z.ZodType<T>,
) => Promise<T>;

/** @throws LockkeeperError from every call: CODE_HOST when the key cannot be used, PROVIDER_* when GitHub refuses. */
export function sendAsApp({ appId, privateKey }: AppKey, send: GithubSend): SendAsApp {
  const auth = createAppAuth({ appId, privateKey });
  return async (route, parameters) => {
    const { token } = await auth({ type: 'app' }).catch((cause) => {
      const message = 'The private key of the GitHub App is invalid. Store it in PEM format, including line breaks.';
      throw new LockkeeperError({ code: 'CODE_HOST', message }, { cause });
    });
    // Safe to retry: an extra token or webhook redelivery is harmless.
    return send({ route, parameters, authorization: `bearer ${token}`, idempotent: true });
  };
}

/** Throws the same errors as `sendAsApp`. */
export function asApp(key: AppKey, send: GithubSend): AsApp {
  const sendCall = sendAsApp(key, send);
  return async (route, parameters, shape) => parseGithubResponse(await sendCall(route, parameters), shape, route);
}
