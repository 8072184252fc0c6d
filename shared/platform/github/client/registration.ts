/** Registers a GitHub App: https://docs.github.com/apps/sharing-github-apps/registering-a-github-app-from-a-manifest */
import { z } from 'zod';
import type { AppClient } from './app-client.ts';
import { appEvents, appPermissions } from './app-permissions.ts';
import { type AppKey, asApp, sendAsApp } from './as-app.ts';
import { type GithubSend, parseGithubResponse } from './send.ts';

export interface AppRegistration {
  readonly name: string;
  readonly homepage: string;
  readonly webhookUrl: string;
  /** Where GitHub returns a user who signs in to the console. */
  readonly callbackUrl?: string | undefined;
  /** A private App can be installed only in the account that owns it. */
  readonly public: boolean;
}

export const appManifest = (app: AppRegistration, redirectUrl: string): object => ({
  name: app.name,
  url: app.homepage,
  public: app.public,
  hook_attributes: { url: app.webhookUrl, active: true },
  redirect_url: redirectUrl,
  ...(app.callbackUrl !== undefined && { callback_urls: [app.callbackUrl] }),
  default_permissions: appPermissions,
  default_events: appEvents,
});

const appPage = z.object({ html_url: z.url({ protocol: /^https?$/ }) });
const conversion = appPage.extend({
  id: z.number(),
  pem: z.string(),
  webhook_secret: z.string().nullable(),
  client_id: z.string(),
  client_secret: z.string(),
});
const installPage = ({ html_url }: z.infer<typeof appPage>): string => `${html_url}/installations/new`;

export interface RegisteredApp {
  readonly key: AppKey;
  readonly webhookSecret: string | null;
  readonly client: AppClient;
  readonly installUrl: string;
}

/** Exchanges the one-time code for the new App's credentials. GitHub returns them only once. */
export async function convertManifest(send: GithubSend, code: string): Promise<RegisteredApp> {
  const route = 'POST /app-manifests/{code}/conversions';
  const response = await send({ route, displayName: route, parameters: { code }, idempotent: false });
  const app = parseGithubResponse(response, conversion, route);
  return {
    key: { appId: String(app.id), privateKey: app.pem },
    webhookSecret: app.webhook_secret,
    client: { clientId: app.client_id, clientSecret: app.client_secret },
    installUrl: installPage(app),
  };
}

/** Returns the page on which an owner installs the App. */
export const readInstallUrl = async (key: AppKey, send: GithubSend): Promise<string> =>
  installPage(await asApp(key, send)('GET /app', {}, appPage));

export async function configureWebhook(
  key: AppKey,
  send: GithubSend,
  hook: { readonly url: string; readonly secret: string },
): Promise<void> {
  // Octokit takes a top-level `url` parameter as the request's URL.
  await sendAsApp(key, send)('PATCH /app/hook/config', { data: { ...hook, content_type: 'json', insecure_ssl: '0' } });
}
