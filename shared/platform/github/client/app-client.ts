/** The App as an OAuth client. GitHub has no API that reads or sets its callback URLs, or generates a client secret. */
import { z } from 'zod';
import { type AppKey, asApp } from './as-app.ts';
import { type GithubSend, parseGithubResponse } from './send.ts';

export interface AppClient {
  readonly clientId: string;
  readonly clientSecret: string;
}

const app = z.object({
  slug: z.string(),
  client_id: z.string().optional(),
  owner: z.object({ login: z.string().optional(), type: z.string().optional(), slug: z.string().optional() }),
});

/** Returns the client id, which an old Enterprise Server leaves out, and the path of the App's settings page. */
export async function readAppClient(
  key: AppKey,
  send: GithubSend,
): Promise<{ readonly clientId: string | undefined; readonly settingsPath: string }> {
  const { slug, client_id, owner } = await asApp(key, send)('GET /app', {}, app);
  const organization = owner.type === 'Organization' ? `/organizations/${owner.login}` : '';
  const account = owner.slug === undefined ? organization : `/enterprises/${owner.slug}`;
  return { clientId: client_id, settingsPath: `${account}/settings/apps/${slug}` };
}

/**
 * Tries the client with a code that does not exist. GitHub's error tells a wrong client from a wrong code.
 * @param send addresses the GitHub site, not its API.
 */
export async function isClientAccepted(send: GithubSend, { clientId, clientSecret }: AppClient): Promise<boolean> {
  const route = 'POST /login/oauth/access_token';
  const parameters = { client_id: clientId, client_secret: clientSecret, code: 'lockkeeper-check' };
  const response = await send({ route, displayName: route, parameters, accept: 'application/json', idempotent: true });
  return parseGithubResponse(response, z.object({ error: z.string() }), route).error !== 'incorrect_client_credentials';
}
