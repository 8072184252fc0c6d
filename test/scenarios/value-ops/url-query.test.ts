/** The scenario invariants search every output and table write for both secrets, in each encoding. */
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { SimState } from '../../../infra/simulator/registry/state.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { valueAt } from '../../../shared/json/pointer.ts';
import { fencesOf } from '../../repository/docs/fences.ts';
import { closed, failingLine, netlifyVariable, opened, usePlayer } from './fixture.ts';

const player = usePlayer();
const [first, second] = ['canary bypass/1+&=é-7c1d9e3f', 'canary-bypass-second-5b2a8d4e'];
const login = 'canary-login-3e5a7c9b1d';
const secrets = {
  VERCEL_BYPASS: first,
  STRIPE_SECRET_KEY: login,
  GITHUB_TOKEN: login,
  RESEND_API_KEY: login,
  SVIX_AUTH_TOKEN: login,
};
const hosts = ['api.stripe.com', 'api.github.com', 'api.resend.com', 'api.us.svix.com'];
const approvers = ['kim', 'robin'].map((github) => ({ github, aws: `arn:aws:iam::111122223333:user/${github}` }));
const policy = {
  version: 1,
  environments: { preview: { http_hosts: hosts }, production: { http_hosts: hosts, approvers } },
};
const planOf = (...changes: object[]): object => ({ version: 1, rollback: 'restore', changes });
const play = (line: object, steps: readonly object[], more?: object): Promise<SimState> =>
  player(netlifyVariable, steps, { secrets, policy, plan: planOf(line), ...more });

const name = 'x-vercel-protection-bypass';
const query = { [name]: { secret: 'env://VERCEL_BYPASS' } };
const url = 'https://pr-1.example.com/api/webhooks/stripe';
const withSecret = (value: string): string => `${url}?${name}=${encodeURIComponent(value)}`;
const rotated = { secrets: { VERCEL_BYPASS: second } };
const unchanged = { push: true, expect: { lines: { it: 'unchanged' }, drift: [], writes: 0 } };
const updated = { lines: { it: 'applied' }, drift: [], writes: 1 };

/** The URLs of every webhook that was ever created. */
const hookUrls = ({ rest }: SimState): unknown[] =>
  rest.objects.flatMap(({ body }) => valueAt(body, '/config/url') ?? body['url'] ?? body['endpoint'] ?? []);

const [documented] = parse(
  fencesOf('docs/reference/extensions.md').find(({ info }) => info === 'yaml line')?.body ?? '',
);
const stripe = { ...documented, id: 'it' };
const github = { id: 'it', recipe: 'github.repo_webhook', owner: 'shop', repo: 'web', url, query };
const resend = { id: 'it', recipe: 'resend.webhook', endpoint: url, events: ['email.sent'], query };
const svix = { id: 'it', recipe: 'svix.endpoint', app_id: 'shop', uid: 'pr', url, query };

it.each([stripe, github, resend, svix])('$recipe follows a rotation, and is removed without the plan', async (line) => {
  const state = await play(line, [
    opened,
    rotated,
    { push: true, expect: { ...updated, lines: { it: { notes: { rotated: '~env://VERCEL_BYPASS' } } } } },
    { push: true, plan: 'none' },
    { close: true, expect: { ...closed.expect, writes: ['DELETE /**'] } },
  ]);

  expect(hookUrls(state)).toEqual([withSecret(second)]);
});

describe.each([stripe, github])('$recipe', (line) => {
  const { query: _query, ...plain } = line;

  it('gains, renames and loses the parameter in place', async () => {
    const state = await play(plain, [
      opened,
      { push: true, plan: planOf(line), expect: updated },
      rotated,
      { push: true, plan: planOf({ ...plain, query: { token: query[name], page: 2 } }), expect: updated },
      unchanged,
      { push: true, plan: planOf(plain), expect: updated },
      unchanged,
    ]);

    expect(hookUrls(state)).toEqual([url]);
  });

  it('gets the former secret back when a later line fails', async () => {
    const failed = {
      push: true,
      plan: planOf(line, failingLine),
      expect: { lines: { it: 'rolled_back' }, notUndone: [] },
    };

    expect(hookUrls(await play(line, [opened, rotated, failed]))).toEqual([withSecret(first)]);
  });
});

it.each([
  ['a lost response', { chaos: [{ provider: 'rest', on: 'POST /**/hooks', drop: true, times: 1 }] }],
  ['a crash', { fault: { of: 'provider.fetch', after: 1, is: 'after' } }],
  ['duplicate messages', { twice: true }],
])('a webhook that its URL identifies exists once despite %s', async (_name, trouble) => {
  const state = await play(github, [
    { open: 'feat', ...trouble },
    { push: true, expect: { status: 'complete' } },
  ]);
  const objects = state.rest.objects.filter(({ deleted }) => !deleted);

  expect(hookUrls({ ...state, rest: { ...state.rest, objects } })).toEqual([withSecret(first)]);
});

it('one approval covers a webhook whose URL is not known yet', async () => {
  const database = { id: 'db', adapter: 'neon', op: 'branch', provider: { project: demo.neonProject } };
  const plan = planOf(database, { ...stripe, url: 'https://${lines.db.branch_id}.example.com', path: '/hook?v=1' });
  const approved = { command: 'approve $digest', as: 'robin', expect: { status: 'complete', questions: 1 } };

  expect(hookUrls(await play(stripe, [{ main: true }, approved], { plan }))).toEqual([
    expect.stringContaining(`/hook?v=1&${name}=canary`),
  ]);
});

it.each([
  [{ ...stripe, path: query[name] }, 'under `query`'],
  [{ ...github, url: `${url}?${name}=1` }, 'already has the parameter'],
  [{ ...github, query: { 'a b': 1 } }, 'only letters'],
])('refuses %j', async (line, says) => {
  expect(hookUrls(await play(line, [{ open: 'feat', expect: { problem: { code: 'PARAM_INVALID', says } } }]))).toEqual(
    [],
  );
});
