/** Somebody edits an object at the provider, in fields that its line does not manage. No write of any built-in recipe may lose that edit. */
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import type { Json } from '../../../infra/simulator/kit/message.ts';
import { deepMerge } from '../../../shared/json/pointer.ts';
import type { Previous } from '../../../shared/model/op/resource.ts';
import { builtinRecipes } from '../../../shared/plan/recipes/builtin/index.ts';
import { cases } from './cases.ts';
import { bindLine, startRecorder } from './lifecycle.ts';

const { sim } = await startRecorder();
afterAll(() => sim.stop());
beforeEach(() => void sim.control.reset());

const keycloakClient = { authorizationServicesEnabled: true, attributes: { 'pkce.code.challenge.method': 'S256' } };

/** Fields that the provider has, by recipe or provider. A recipe without a row gets an invented field. */
const foreignFields: Readonly<Record<string, Json>> = {
  auth0: { jwt_configuration: { alg: 'RS256' } },
  cloudflare: { tags: ['owner:web'] },
  datadog: { options: { retry: { count: 2 } }, config: { request: { headers: { accept: 'text/html' } } } },
  keycloak: { ...keycloakClient, adminUrl: '***' },
  'keycloak.public_client': { attributes: keycloakClient.attributes },
  okta: { visibility: { hide: { web: true } }, settings: { oauthClient: { consent_method: 'REQUIRED' } } },
  'okta.trusted_origin': { status: 'INACTIVE', scopes: [{ type: 'IFRAME_EMBED', allowedOktaApps: ['OKTA_ENDUSER'] }] },
  posthog: {
    name: 'Wishlist',
    has_encrypted_payloads: true,
    filters: { multivariate: { variants: [{ key: 'test', rollout_percentage: 100 }] } },
  },
  postmark: { BounceHookUrl: 'https://example.com/bounce' },
  resend: { status: 'disabled' },
  sentry: { dateReleased: '2026-01-01T00:00:00Z' },
  stripe: { metadata: { owner: 'billing' } },
  svix: { channels: ['eu'], metadata: { owner: 'web' } },
  unleash: { variants: [{ name: 'blue', weight: 1000 }], segments: [4], parameters: { region: 'eu', pattern: '***' } },
};

/** These objects have nothing but the value that the line writes. */
const singleValues = ['cockroachdb.sql_user', 'fly.secret', 'render.env_var'];

const ops = [...builtinRecipes].flatMap(([provider, recipe]) =>
  Object.entries(recipe.ops).map(([op, { kind, http }]) => {
    const name = `${provider}.${op}`;
    const foreign = foreignFields[name] ?? foreignFields[provider] ?? { ADDED_BY_HAND: 'yes' };
    return { name, kind, foreign, updates: 'update' in http || cases[name]?.update !== undefined };
  }),
);

const stored = (): Json | undefined => sim.state().rest.objects.at(-1)?.body;

function editByHand(fields: Json): void {
  const state = sim.state();
  Object.assign(state.rest.objects.at(-1) ?? {}, { body: deepMerge(stored(), fields) });
  sim.control.reset(state);
}

describe.each(ops.filter(({ name, updates }) => updates && !singleValues.includes(name)))(
  '$name',
  ({ name, foreign }) => {
    it.each(['update', 'restore'])('keeps what was added before its %s', async (step) => {
      const line = await bindLine(sim, name, 1);
      await line.apply('create');
      const { op, call, params, apply } = await bindLine(sim, name, 1, cases[name]?.update);

      if (step === 'update') editByHand(foreign);
      const { reading, resource } = await apply('update');
      if (step === 'restore') editByHand(foreign);
      expect(stored()).toMatchObject(foreign);
      await op.restore?.(resource, op.capture?.(resource.key, reading, params) as Previous, call);

      expect(stored()).toMatchObject(foreign);
      await line.apply('unchanged');
    });
  },
);

it.each(ops.filter(({ kind }) => kind === 'list_item'))(
  '$name leaves the rest of its parent as it was',
  async ({ name, foreign }) => {
    await (await bindLine(sim, name, 1)).apply('create');
    editByHand(foreign);
    const before = stored();
    const { op, call, apply } = await bindLine(sim, name, 2);

    const { resource } = await apply('create');
    expect(stored()).toMatchObject(foreign);
    await op.destroy(resource, call);

    expect(stored()).toEqual(before);
  },
);

it('refuses to update a GitHub webhook whose secret the line does not have', async () => {
  const withoutSecret = { secret: undefined as never };
  await (await bindLine(sim, 'github.repo_webhook', 1, withoutSecret)).apply('create');
  editByHand({ config: { secret: 'set-by-hand' } });
  const { apply } = await bindLine(sim, 'github.repo_webhook', 1, { ...withoutSecret, active: false });

  await expect(apply('update')).rejects.toThrow('could erase `/config/secret`');
  expect(stored()).toMatchObject({ active: true, config: { secret: 'set-by-hand' } });
});

it('warns in the plan that the line’s `scopes` replace one that was added at Okta', async () => {
  await (await bindLine(sim, 'okta.trusted_origin', 1)).apply('create');
  editByHand({ scopes: [{ type: 'IFRAME_EMBED' }] });
  const { op, params, call } = await bindLine(sim, 'okta.trusted_origin', 1, {
    name: 'renamed',
    scopes: [{ type: 'CORS' }],
  });

  expect((await op.read(params, call)).warnings).toMatchObject([
    { message: expect.stringContaining('replaces `/scopes`') },
  ]);
});

it.each([
  ['github.repo_webhook', { events: ['push', 'issues'] }],
  ['svix.endpoint', { event_types: ['a.sent', 'b.sent'] }],
  ['keycloak.client', { redirect_uris: ['https://a.example', 'https://b.example', 'https://a.example'] }],
])('%s accepts the order in which its provider returns a set', async (name, given) => {
  const { apply } = await bindLine(sim, name, 1, given);
  const { resource } = await apply('create');

  expect((await apply('unchanged')).resource.hash).toBe(resource.hash);
});
