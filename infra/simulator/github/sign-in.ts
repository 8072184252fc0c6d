/**
 * Signing in through the App: GitHub's web application flow.
 * https://docs.github.com/en/apps/creating-github-apps/authenticating-with-a-github-app/generating-a-user-access-token-for-a-github-app
 */

import { sha256Bytes } from '../../../shared/json/sha256.ts';
import { alphanumeric, mixed } from '../kit/ids.ts';
import { objectOf, ok, type SimRequest, type SimResponse, stringOf } from '../kit/message.ts';
import type { Routes } from '../kit/router.ts';
import { clientIdOf } from './app-shape.ts';
import { githubError, notFound } from './errors.ts';
import type { Context, SignIn } from './state.ts';

const CODE_LIFETIME_MS = 600_000;
const TOKEN_SECONDS = 28_800;
const REFRESH_TOKEN_SECONDS = 15_897_600;
const accountCookie = 'user_session';

/** Browser pages, and requests that carry the client secret. None takes a token. */
export const signInRoutes: Routes<Context> = {
  'GET /login/oauth/authorize': authorize,
  'POST /login/oauth/authorize': authorize,
  'POST /login/oauth/access_token': exchangeCode,
  'DELETE /applications/:client/token': deleteToken,
};

/** An App starts without a client secret or a callback URL. */
export function signInOf({ state }: Context): SignIn {
  state.signIn ??= { clientSecrets: [], callbackUrls: [], authorized: [], codes: {}, tokens: {} };
  return state.signIn;
}

const page = (status: number, title: string, body = ''): SimResponse => ({
  status,
  type: 'text/html; charset=utf-8',
  raw: `<!doctype html><html lang="en"><meta name="viewport" content="width=device-width"><title>${title}</title><main><h1>${title}</h1>${body}</main>`,
});

/** Posts to its own address, so the query is kept. There is no password. */
const accountForm = `<form method="post"><label>Username <input name="login" required pattern="[\\w\\-]+" autofocus></label>
<button>Authorize</button> <button name="cancel" value="1" formnovalidate>Cancel</button></form>`;

/** Shows the form, unless the browser's account has authorized the App before. */
function authorize({ method, query, headers, text }: SimRequest, ctx: Context): SimResponse {
  const signIn = signInOf(ctx);
  if (query.get('client_id') !== clientIdOf(ctx)) return page(404, 'Page not found');
  const redirectUri = query.get('redirect_uri') ?? signIn.callbackUrls[0] ?? '';
  if (!signIn.callbackUrls.includes(redirectUri)) return page(400, 'The redirect_uri is no callback URL of this App');
  const challenge = query.get('code_challenge');
  if (challenge !== null && (query.get('code_challenge_method') !== 'S256' || challenge.length !== 43))
    return page(400, 'The code challenge must be 43 characters, made with S256');
  const redirect = (result: Record<string, string>, more: Record<string, string> = {}): SimResponse => {
    const state = query.get('state');
    const location = `${redirectUri}?${new URLSearchParams({ ...result, ...(state !== null && { state }) })}`;
    return { status: 302, headers: { location, ...more } };
  };
  const form = new URLSearchParams(text);
  if (form.has('cancel')) return redirect({ error: 'access_denied', error_description: 'The user cancelled.' });
  const remembered = new RegExp(`(?:^|; )${accountCookie}=([\\w-]+)`).exec(headers['cookie'] ?? '')?.[1];
  const login = method === 'POST' ? form.get('login') : signIn.authorized.find((each) => each === remembered);
  if (!login || !/^[\w-]+$/.test(login)) return page(200, `Authorize ${ctx.state.app.slug}`, accountForm);
  signIn.authorized = [...new Set([...signIn.authorized, login])];
  const code = alphanumeric(ctx.source, 20);
  signIn.codes[code] = { login, redirectUri, challenge, expires: ctx.now + CODE_LIFETIME_MS };
  return redirect({ code }, { 'set-cookie': `${accountCookie}=${login}; Path=/login; HttpOnly; SameSite=Lax` });
}

/** Errors have status 200 too. The response is form-encoded unless the client accepts JSON. */
function exchangeCode(request: SimRequest, ctx: Context): SimResponse {
  const sent = objectOf(request.body) ?? Object.fromEntries(new URLSearchParams(request.text));
  const result = redeem({ ...Object.fromEntries(request.query), ...basicCredentials(request), ...sent }, ctx);
  if (request.headers['accept']?.includes('application/json')) return ok(result);
  const fields = Object.entries(result).map(([name, value]): [string, string] => [name, String(value)]);
  return { status: 200, type: 'application/x-www-form-urlencoded', raw: String(new URLSearchParams(fields)) };
}

function redeem(sent: Record<string, unknown>, ctx: Context): Record<string, string | number> {
  const signIn = signInOf(ctx);
  const refuse = (error: string, description: string) => ({ error, error_description: description });
  if (!isClient(sent, ctx)) return refuse('incorrect_client_credentials', 'Wrong client id or client secret.');
  const code = stringOf(sent, 'code') ?? '';
  const grant = Object.hasOwn(signIn.codes, code) ? signIn.codes[code] : undefined;
  delete signIn.codes[code];
  if (!grant || grant.expires <= ctx.now) return refuse('bad_verification_code', 'Wrong or expired code.');
  if ((sent['redirect_uri'] ?? grant.redirectUri) !== grant.redirectUri)
    return refuse('redirect_uri_mismatch', 'The code was issued for another redirect_uri.');
  const challenge = sha256Bytes(stringOf(sent, 'code_verifier') ?? '').toString('base64url');
  if (grant.challenge !== null && challenge !== grant.challenge)
    return refuse('invalid_grant', 'The code_verifier does not match the code_challenge.');
  const token = `ghu_${mixed(ctx.source, 36)}`;
  signIn.tokens[token] = { login: grant.login, expires: ctx.now + TOKEN_SECONDS * 1000 };
  return {
    access_token: token,
    expires_in: TOKEN_SECONDS,
    refresh_token: `ghr_${mixed(ctx.source, 76)}`,
    refresh_token_expires_in: REFRESH_TOKEN_SECONDS,
    scope: '',
    token_type: 'bearer',
  };
}

function deleteToken(request: SimRequest, ctx: Context): SimResponse {
  if (request.params['client'] !== clientIdOf(ctx) || !isClient(basicCredentials(request), ctx)) return notFound();
  const token = stringOf(request.body, 'access_token');
  if (token === undefined) return githubError(422, 'Validation Failed');
  const { tokens } = signInOf(ctx);
  if (!Object.hasOwn(tokens, token)) return notFound();
  delete tokens[token];
  return { status: 204 };
}

function basicCredentials({ headers }: SimRequest): Record<string, unknown> {
  const [, encoded] = /^basic (\S+)$/i.exec(headers['authorization'] ?? '') ?? [];
  if (encoded === undefined) return {};
  const [id, secret] = Buffer.from(encoded, 'base64').toString().split(':');
  return { client_id: id, client_secret: secret };
}

const isClient = (sent: Record<string, unknown>, ctx: Context): boolean =>
  sent['client_id'] === clientIdOf(ctx) && signInOf(ctx).clientSecrets.includes(stringOf(sent, 'client_secret') ?? '');
