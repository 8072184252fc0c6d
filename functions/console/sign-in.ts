/** GitHub's web application flow for the App: an authorization code, with `state` and PKCE. */
import * as oauth from 'oauth4webapi';
import { problemOf } from '../../shared/errors/error.ts';
import { githubSend } from '../../shared/platform/github/client/send.ts';
import { readUser, revokeToken } from '../../shared/platform/github/client/signed-in-user.ts';
import { githubSiteUrl, isLoopback } from '../../shared/platform/github/client/urls.ts';
import type { SignedOutReason } from '../web-app/model/hosted.ts';
import { type Cookies, type Session, sessionCookie, signInCookie } from './cookies.ts';
import type { ConsolePorts, SignInSecrets } from './ports.ts';
import { type Reply, redirect } from './reply.ts';
import { forgetViewer, viewerOf } from './viewer.ts';

export interface SignInContext {
  readonly ports: ConsolePorts;
  readonly secrets: SignInSecrets;
  readonly cookies: Cookies;
}

const exchangeTimeoutMs = 10_000;

/** A page of this console, relative to its address. Anything else leads to the first page. */
const pageOf = (to: string | null): string => (/^(r\/\d{1,20}\/)?(#\/[!-~]{0,500})?$/.test(to ?? '') ? (to ?? '') : '');

const callbackOf = ({ url }: ConsolePorts): string => `${url}auth/callback`;

function serverOf({ github }: ConsolePorts): oauth.AuthorizationServer & { authorization_endpoint: string } {
  const issuer = `${githubSiteUrl(github.baseUrl)}/login/oauth`;
  return { issuer, authorization_endpoint: `${issuer}/authorize`, token_endpoint: `${issuer}/access_token` };
}

export const signedOut = ({ url }: ConsolePorts, why: SignedOutReason, to = '', cookies: string[] = []): Reply =>
  redirect(`${url}#/signed-out?${new URLSearchParams({ why, ...(to && { to }) })}`, cookies);

export async function startSignIn({ ports, secrets, cookies }: SignInContext, query: URLSearchParams): Promise<Reply> {
  const [state, verifier] = [oauth.generateRandomState(), oauth.generateRandomCodeVerifier()];
  const parameters = new URLSearchParams({
    client_id: secrets.clientId,
    redirect_uri: callbackOf(ports),
    state,
    code_challenge: await oauth.calculatePKCECodeChallenge(verifier),
    code_challenge_method: 'S256',
    allow_signup: 'false',
    ...(query.has('choose') && { prompt: 'select_account' }),
  });
  const attempt = await cookies.set(signInCookie(state), { state, verifier, to: pageOf(query.get('to')) });
  return redirect(`${serverOf(ports).authorization_endpoint}?${parameters}`, [attempt]);
}

/** Starts a session only for a collaborator of a served repository. */
export async function finishSignIn(context: SignInContext, query: URLSearchParams): Promise<Reply> {
  const { ports, cookies } = context;
  const kind = signInCookie(query.get('state') ?? '');
  const attempt = await cookies.read(kind);
  if (attempt?.state !== query.get('state')) return signedOut(ports, 'expired');
  const end = (why: SignedOutReason): Reply => signedOut(ports, why, attempt.to, [cookies.clear(kind)]);
  if (query.get('error') === 'access_denied') return end('cancelled');
  try {
    const token = await exchangeCode(context, query, attempt);
    ports.redactor.register(token, 'user access token');
    const user = await readUser(githubSend(ports.github), token);
    const session = { ...user, token, csrf: oauth.generateRandomState() };
    if ((await viewerOf(ports, session).repositories()).length === 0) {
      ports.log.info('refused a sign-in without a repository', { login: user.login });
      await endSession(context, session);
      return end('no-access');
    }
    ports.log.info('signed in', { login: user.login });
    return redirect(`${ports.url}${attempt.to}`, [await cookies.set(sessionCookie, session), cookies.clear(kind)]);
  } catch (error) {
    const refused = error instanceof oauth.ResponseBodyError || error instanceof oauth.AuthorizationResponseError;
    const why = refused ? error.error : problemOf(error).message;
    ports.log.warn('sign-in failed', { why: ports.redactor.mask(why).slice(0, 300) });
    return end(['incorrect_client_credentials', 'redirect_uri_mismatch'].includes(why) ? 'not-set-up' : 'failed');
  }
}

async function exchangeCode(
  { ports, secrets }: SignInContext,
  query: URLSearchParams,
  { state, verifier }: { readonly state: string; readonly verifier: string },
): Promise<string> {
  const [server, client] = [serverOf(ports), { client_id: secrets.clientId }];
  // There is one server, so none can be mixed up, and Enterprise Server does not document what it calls itself.
  const answer = new URLSearchParams([...query].filter(([name]) => name !== 'iss'));
  const response = await oauth.authorizationCodeGrantRequest(
    server,
    client,
    oauth.ClientSecretPost(secrets.clientSecret),
    oauth.validateAuthResponse(server, client, answer, state),
    callbackOf(ports),
    verifier,
    {
      signal: AbortSignal.timeout(exchangeTimeoutMs),
      [oauth.allowInsecureRequests]: isLoopback(new URL(server.issuer)),
      [oauth.customFetch]: async (url, options) => withErrorStatus(await (ports.github.fetch ?? fetch)(url, options)),
    },
  );
  return (await oauth.processAuthorizationCodeResponse(server, client, response)).access_token;
}

/** GitHub refuses a code with status 200, where the standard has 400. */
async function withErrorStatus(response: Response): Promise<Response> {
  const body: unknown = await response
    .clone()
    .json()
    .catch(() => undefined);
  const isRefusal = response.ok && typeof body === 'object' && body !== null && 'error' in body;
  return isRefusal ? Response.json(body, { status: 400 }) : response;
}

/** Revokes the token, so that a copy of the cookie stops working too. If GitHub cannot be reached, the copy expires with the session. */
export async function endSession({ ports, secrets }: SignInContext, session: Session): Promise<void> {
  forgetViewer(ports, session);
  await revokeToken(githubSend(ports.github), secrets, session.token).catch((error: unknown) =>
    ports.log.warn('could not revoke a user access token', { login: session.login, code: problemOf(error).code }),
  );
}
