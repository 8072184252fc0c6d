import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ClockedCloud, openCloud } from '../../support/harness/cloud.ts';
import { play } from '../play.ts';
import { scenarioSchema } from '../scenario.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud('direct');
});
afterAll(() => cloud.stop());

const policy = {
  version: 1,
  environments: {
    preview: { commands: {}, stacks: {}, http_hosts: ['api.hooks.example', 'api.stripe.com'] },
    production: { approvers: [{ github: 'kim', aws: 'arn:aws:iam::111122223333:user/kim' }] },
  },
};
const providers = {
  neon: { project: 'calm-river-12345678' },
  vercel: { project: 'storefront' },
  http: {
    hooks: {
      base_url: 'https://api.hooks.example',
      auth: { basic: { user_env: 'HOOKS_USER', password_env: 'HOOKS_KEY' } },
    },
  },
};
const planOf = (changes: object[], more: object = {}): object => ({ version: 1, providers, changes, ...more });

async function playPlan(plan: object, missing: string[], steps: object[], more: object = {}): Promise<void> {
  const secrets = Object.fromEntries(missing.map((name) => [name, null]));
  const name = expect.getState().currentTestName;
  await play(cloud, scenarioSchema.parse({ name, policy, plan, secrets, steps, ...more }));
}

const db = { id: 'db', adapter: 'neon', op: 'branch', name: 'feat' };
const env = { id: 'env', adapter: 'vercel', op: 'env', values: { URL: { from: 'db.connection_string' } } };
const callback = { id: 'callback', adapter: 'clerk', op: 'redirect_allow', url: { from: 'env.branch_url' } };
const hook = {
  id: 'hook',
  adapter: 'http',
  op: 'action',
  api: 'hooks',
  depends_on: ['db'],
  request: { method: 'POST', path: '/purges' },
};
const webhook = {
  id: 'webhook',
  recipe: 'stripe.webhook_endpoint',
  name: 'shop',
  url: { from: 'env.branch_url' },
  enabled_events: ['*'],
};
const smoke = {
  id: 'smoke',
  adapter: 'command',
  op: 'run',
  run: './smoke',
  env: { URL: { from: 'env.preview_url' }, KEY: { secret: 'env://SMOKE_KEY' } },
};
const untouched = { status: 'failed', writes: 0, neon: [], vercel: {}, managed: 0 };

describe('an apply writes nothing', () => {
  it.each([
    ['an adapter', [db, env], 'VERCEL_TOKEN', { env: { status: 'failed', code: 'PROVIDER_AUTH' } }],
    ['a line that awaits a build', [db, env, callback], 'CLERK_SECRET_KEY', { callback: { code: 'PROVIDER_AUTH' } }],
    ['a recipe', [db, env, webhook], 'STRIPE_SECRET_KEY', { webhook: { code: 'PROVIDER_AUTH' } }],
    ['an HTTP line', [db, hook], 'HOOKS_KEY', { hook: { code: 'PROVIDER_AUTH' } }],
    ['a pending command', [db, env, smoke], 'SMOKE_KEY', { smoke: { status: 'blocked', code: 'SECRET_UNRESOLVED' } }],
  ])('if %s lacks a value', (_, changes, name, lines) =>
    playPlan(
      planOf(changes),
      [name],
      [
        {
          open: 'feat',
          twice: true,
          expect: { ...untouched, lines: { db: 'skipped', ...lines }, comment: `aws secrets set preview/${name}` },
        },
      ],
    ),
  );

  it('if a stack lacks a secret of the policy', () =>
    playPlan(
      planOf([db, { id: 'app', adapter: 'terraform', op: 'root', path: 'infra', depends_on: ['db'] }]),
      ['TF_KEY'],
      [{ open: 'feat', expect: { ...untouched, problem: { code: 'SECRET_UNRESOLVED', says: 'TF_KEY' } } }],
      { policy: { version: 1, environments: { preview: { stacks: { secrets: { KEY: 'env://TF_KEY' } } } } } },
    ));

  it('if a token is malformed, and does not show it', () =>
    playPlan(
      planOf([db, env]),
      [],
      [
        { secrets: { VERCEL_TOKEN: 'canary-pasted token-77aa' } },
        { open: 'feat', expect: { ...untouched, lines: { env: { says: 'whitespace' } }, comment: '!canary' } },
      ],
    ));

  it('and names all that are missing, as a plan does', () => {
    const names = ['VERCEL_TOKEN', 'CLERK_SECRET_KEY', 'HOOKS_USER', 'HOOKS_KEY', 'SMOKE_KEY'];
    const problem = { code: 'PROVIDER_AUTH', says: names };
    return playPlan(planOf([db, env, callback, hook, smoke]), names, [
      { open: 'feat', expect: { ...untouched, problem } },
      { command: 'plan', expect: { exit: 1, warnings: [problem] } },
    ]);
  });

  it('and counts only the lines of the plan', () =>
    playPlan(
      planOf([db, env]),
      ['VERCEL_TOKEN'],
      [{ open: 'feat', expect: { problem: { code: 'PROVIDER_AUTH', says: 'VERCEL_TOKEN (line env).' } } }],
    ));

  it('until the token is set', () =>
    playPlan(
      planOf([db, env]),
      ['VERCEL_TOKEN'],
      [
        { open: 'feat', expect: untouched },
        { secrets: { VERCEL_TOKEN: 'canary-vercel-set-later' } },
        { command: 'retry $run', as: 'kim', expect: { status: 'complete', neon: ['feat'] } },
      ],
    ));
});

describe('a run goes on without the token of', () => {
  const fixed = { ...callback, url: 'https://feat.acme.example/cb' };

  it('a line of another environment', () =>
    playPlan(
      planOf([db, { ...fixed, environments: ['production'] }]),
      ['CLERK_SECRET_KEY'],
      [{ open: 'feat', expect: { status: 'complete', neon: ['feat'], warnings: [] } }],
    ));

  it('a line that --only leaves out', () =>
    playPlan(
      planOf([db, fixed]),
      ['CLERK_SECRET_KEY'],
      [
        { open: 'feat', unheard: true },
        { command: 'apply --pr 1 --only db', as: 'kim', expect: { exit: 0, neon: ['feat'] } },
      ],
    ));

  it('a line behind a manual step, during which it can be set', () => {
    const step = { id: 'key', adapter: 'manual', op: 'step', title: 'Create the key', instructions: 'Store it.' };
    return playPlan(
      planOf([db, step, { ...fixed, depends_on: ['key'] }]),
      ['CLERK_SECRET_KEY'],
      [
        { open: 'feat', expect: { status: 'partial', neon: ['feat'], warnings: [{ says: 'CLERK_SECRET_KEY' }] } },
        { secrets: { CLERK_SECRET_KEY: 'canary-clerk-set-later' } },
        { comment: '/lockkeeper confirm key', expect: { status: 'complete', clerk: [fixed.url], warnings: [] } },
      ],
    );
  });

  it('a waiting line, for which an earlier command can store it', () => {
    const store = { id: 'store', adapter: 'command', op: 'run', run: './store-key' };
    return playPlan(
      planOf([db, env, store, { ...callback, depends_on: ['store'] }]),
      ['CLERK_SECRET_KEY'],
      [
        { open: 'feat', expect: { status: 'partial', neon: ['feat'] } },
        { secrets: { CLERK_SECRET_KEY: 'canary-clerk-set-later' } },
        { deployment: 'READY', expect: { status: 'complete' } },
      ],
    );
  });

  it('a line that may fail alone', () =>
    playPlan(
      planOf([db, fixed], { on_failure: 'continue' }),
      ['CLERK_SECRET_KEY'],
      [{ open: 'feat', expect: { status: 'failed', neon: ['feat'], lines: { db: 'applied' } } }],
    ));

  it('a line that never ran, when it removes the preview', () =>
    playPlan(
      planOf([db]),
      ['CLERK_SECRET_KEY'],
      [
        { open: 'feat' },
        { push: true, plan: planOf([db, fixed]), expect: { status: 'failed', writes: 0, neon: ['feat'] } },
        { close: true, expect: { status: 'complete', neon: [] } },
      ],
    ));
});
