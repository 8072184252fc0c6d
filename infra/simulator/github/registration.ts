/** The App manifest flow. The simulated user confirms each page at once. */

import { generateKeyPairSync } from 'node:crypto';
import { z } from 'zod';
import { alphanumeric } from '../kit/ids.ts';
import { created, type SimRequest, type SimResponse } from '../kit/message.ts';
import type { Routes } from '../kit/router.ts';
import { getHookConfig } from './app.ts';
import { appShape } from './app-shape.ts';
import { githubError, notFound } from './errors.ts';
import { signInOf } from './sign-in.ts';
import type { Context } from './state.ts';

const CODE_LIFETIME_MS = 3_600_000;

const manifestSchema = z.object({
  name: z.string().max(34).optional(),
  url: z.url(),
  redirect_url: z.url(),
  callback_urls: z.array(z.url()).max(10).default([]),
  hook_attributes: z.object({ url: z.url() }),
});

/** Browser pages and the code exchange, none of which takes a token. */
export const registrationRoutes: Routes<Context> = {
  'POST /settings/apps/new': submitManifest,
  'POST /organizations/:org/settings/apps/new': submitManifest,
  'POST /app-manifests/:code/conversions': convert,
  'GET /apps/:slug/installations/new': install,
};

function submitManifest(request: SimRequest, { state, source, now }: Context): SimResponse {
  const { data: manifest } = manifestSchema.safeParse(
    JSON.parse(new URLSearchParams(request.text).get('manifest') ?? '{}'),
  );
  if (!manifest) return githubError(422, 'Invalid GitHub App configuration');
  const code = alphanumeric(source, 40);
  state.registration = {
    code,
    webhookUrl: manifest.hook_attributes.url,
    callbackUrls: manifest.callback_urls,
    expires: now + CODE_LIFETIME_MS,
  };
  const location = new URL(manifest.redirect_url);
  location.search = String(
    new URLSearchParams([['code', code], ...[...request.query].filter(([name]) => name === 'state')]),
  );
  return { status: 302, headers: { location: location.href } };
}

/** A code works once, and the new App is installed nowhere. */
function convert(request: SimRequest, ctx: Context): SimResponse {
  const { state, source } = ctx;
  const { registration } = state;
  if (!registration || registration.code !== request.params['code'] || registration.expires <= ctx.now)
    return notFound();
  delete state.registration;
  state.hook = { url: registration.webhookUrl };
  state.webhookSecret = alphanumeric(source, 40);
  for (const repository of state.repositories) repository.installed = false;
  const pem = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs1', format: 'pem' });
  const secrets = { client_secret: alphanumeric(source, 40), webhook_secret: state.webhookSecret, pem };
  delete state.signIn;
  signInOf(ctx).clientSecrets.push(secrets.client_secret);
  signInOf(ctx).callbackUrls.push(...(registration.callbackUrls ?? []));
  return created({ ...appShape(ctx), ...secrets });
}

function install(_request: SimRequest, { state }: Context): SimResponse {
  for (const repository of state.repositories) repository.installed = true;
  return { status: 200, type: 'text/plain', raw: 'The App is installed.' };
}

export function updateHookConfig(request: SimRequest, ctx: Context): SimResponse {
  const { data } = z.object({ url: z.url(), secret: z.string() }).safeParse(request.body);
  if (!data) return githubError(422, 'Validation Failed');
  ctx.state.hook = { url: data.url };
  ctx.state.webhookSecret = data.secret;
  return getHookConfig(request, ctx);
}
