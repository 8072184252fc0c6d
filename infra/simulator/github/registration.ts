/** The App manifest flow. The simulated user confirms each page at once. */
import { generateKeyPairSync } from 'node:crypto';
import { z } from 'zod';
import { alphanumeric } from '../state/ids.ts';
import type { SimContext } from '../state/world.ts';
import type { SimRequest, SimResponse } from '../wire/message.ts';
import type { Routes } from '../wire/router.ts';
import { getHookConfig } from './app.ts';
import { appShape } from './app-shape.ts';
import { githubError, notFound } from './errors.ts';

const CODE_LIFETIME_MS = 3_600_000;

const manifestSchema = z.object({
  name: z.string().max(34).optional(),
  url: z.url(),
  redirect_url: z.url(),
  hook_attributes: z.object({ url: z.url() }),
});

/** Browser pages and the code exchange, none of which takes a token. */
export const registrationRoutes: Routes<SimContext> = {
  'POST /settings/apps/new': submitManifest,
  'POST /organizations/:org/settings/apps/new': submitManifest,
  'POST /app-manifests/:code/conversions': convert,
  'GET /apps/:slug/installations/new': install,
};

function submitManifest(request: SimRequest, { world, now }: SimContext): SimResponse {
  const { data: manifest } = manifestSchema.safeParse(
    JSON.parse(new URLSearchParams(request.text).get('manifest') ?? '{}'),
  );
  if (!manifest) return githubError(422, 'Invalid GitHub App configuration');
  const code = alphanumeric(world.source, 40);
  world.github.registration = { code, webhookUrl: manifest.hook_attributes.url, expires: now + CODE_LIFETIME_MS };
  const location = new URL(manifest.redirect_url);
  location.search = String(
    new URLSearchParams([['code', code], ...[...request.query].filter(([name]) => name === 'state')]),
  );
  return { status: 302, headers: { location: location.href } };
}

/** A code works once, and the new App is installed nowhere. */
function convert(request: SimRequest, scene: SimContext): SimResponse {
  const { github, source } = scene.world;
  const { registration } = github;
  if (!registration || registration.code !== request.params['code'] || registration.expires <= scene.now)
    return notFound();
  delete github.registration;
  github.hook = { url: registration.webhookUrl };
  github.webhookSecret = alphanumeric(source, 40);
  for (const repository of github.repositories) repository.installed = false;
  const pem = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs1', format: 'pem' });
  return {
    status: 201,
    body: { ...appShape(scene), client_secret: alphanumeric(source, 40), webhook_secret: github.webhookSecret, pem },
  };
}

function install(_request: SimRequest, { world }: SimContext): SimResponse {
  for (const repository of world.github.repositories) repository.installed = true;
  return { status: 200, type: 'text/plain', raw: 'The App is installed.' };
}

export function updateHookConfig(request: SimRequest, scene: SimContext): SimResponse {
  const { data } = z.object({ url: z.url(), secret: z.string() }).safeParse(request.body);
  if (!data) return githubError(422, 'Validation Failed');
  scene.world.github.hook = { url: data.url };
  scene.world.github.webhookSecret = data.secret;
  return getHookConfig(request, scene);
}
