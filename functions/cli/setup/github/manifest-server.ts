import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { finished } from 'node:stream/promises';
import { type AppRegistration, appManifest } from '../../../../shared/platform/github/client/registration.ts';
import { browserSeconds, type SetupSession, setupFailed, waitFor } from '../session/session.ts';

export interface ManifestFlow extends AppRegistration {
  readonly site: string;
  readonly owner: string;
}

const headers = {
  'content-type': 'text/html; charset=utf-8',
  'content-security-policy': "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'",
  'cache-control': 'no-store',
  'referrer-policy': 'strict-origin',
};

/**
 * Serves the registration form on loopback and waits for GitHub to redirect back. Both pages need the random `state`, so no other site or
 * process can plant its own App. `exchange` receives the one-time code, at most once, and returns the browser's next URL.
 */
export async function runManifestFlow<T extends { installUrl: string }>(
  session: SetupSession,
  flow: ManifestFlow,
  exchange: (code: string) => Promise<T>,
): Promise<T> {
  const state = randomBytes(24).toString('hex');
  const server = createServer().listen(session.input.callbackPort ?? 0, '127.0.0.1');
  await once(server, 'listening').catch((error: Error) => {
    throw setupFailed(`Cannot listen for GitHub’s redirect: ${error.message}`, 'Choose another --callback-port.');
  });
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  let callback: { code: string; response: ServerResponse } | undefined;
  server.on('request', (request, response) => {
    const url = URL.parse(request.url ?? '', origin);
    const code = url?.searchParams.get('code');
    if (`http://${request.headers.host}` !== origin || !isSame(url?.searchParams.get('state') ?? '', state))
      respond(response, 403, '<p>This link does not belong to the running setup. Open the link in your terminal.</p>');
    else if (callback) respond(response, 409, '<p>The App is already registered. Return to your terminal.</p>');
    else if (url?.pathname === '/callback' && code) callback = { code, response };
    else respond(response, 200, registrationForm(flow, `${origin}/callback`, state));
  });
  try {
    session.open('Register the GitHub App', `${origin}/?state=${state}`);
    const what = 'the GitHub App to be registered';
    const { code, response } = await waitFor(session, what, browserSeconds(session), async () => callback);
    const app = await exchange(code);
    response.writeHead(303, { ...headers, location: app.installUrl }).end();
    return app;
  } catch (error) {
    if (callback) respond(callback.response, 502, '<p>The registration failed. See your terminal.</p>');
    throw error;
  } finally {
    if (callback) await finished(callback.response).catch(() => undefined);
    server.close().closeAllConnections();
  }
}

const isSame = (given: string, state: string): boolean =>
  Buffer.byteLength(given) === state.length && timingSafeEqual(Buffer.from(given), Buffer.from(state));

const escapeHtml = (text: string): string =>
  text.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);

/** Offers both account types, because a private Enterprise Server does not reveal which one the owner is. */
function registrationForm(flow: ManifestFlow, redirectUrl: string, state: string): string {
  const action = (account: string): string => escapeHtml(`${flow.site}${account}/settings/apps/new?state=${state}`);
  return `<p>GitHub will ask you to confirm the App <b>${escapeHtml(flow.name)}</b>, then to install it in your repositories.</p>
<form method="post" action="${action(`/organizations/${encodeURIComponent(flow.owner)}`)}">
<input type="hidden" name="manifest" value="${escapeHtml(JSON.stringify(appManifest(flow, redirectUrl)))}">
<button autofocus>Register in the organization ${escapeHtml(flow.owner)}</button>
<button formaction="${action('')}">Register in my personal account</button>
</form>`;
}

function respond(response: ServerResponse, status: number, body: string): void {
  const style =
    ':root{color-scheme:light dark}body{font:1rem/1.5 system-ui;max-width:42rem;margin:4rem auto}button{font:inherit;padding:.5rem 1rem}';
  const page = `<!doctype html><html lang="en"><title>Lockkeeper setup</title><style>${style}</style><h1>Lockkeeper setup</h1>${body}`;
  response.writeHead(status, headers).end(page);
}
