/** Supabase and PlanetScale behavior beyond the op contract. Every request and response is also checked against the provider's OpenAPI spec. */
import { afterAll, afterEach, beforeEach, describe, expect, it } from 'vitest';
import { context, resolve } from '../../infra/adapter-testing/contract/op-contract.ts';
import { apiUrls } from '../../infra/simulator/api-urls.ts';
import { demoDatabase } from '../../infra/simulator/planetscale/state.ts';
import { description } from '../../infra/simulator/published/conform.fixture.ts';
import { startSim } from '../../infra/simulator/sim.ts';
import { demoSupabaseProject as project } from '../../infra/simulator/supabase/state.ts';
import type { Exchange } from '../../infra/simulator/wire/exchange.ts';
import { opBinder } from '../../shared/adapters/bind.ts';
import { scopedName } from '../../shared/adapters/params/scoped-name.ts';
import { planetscaleBranch } from '../../shared/adapters/planetscale/branch.ts';
import { planetscalePassword } from '../../shared/adapters/planetscale/password.ts';
import { registry } from '../../shared/adapters/registry.ts';
import { authRedirect } from '../../shared/adapters/supabase/auth-redirect.ts';
import { supabaseBranch } from '../../shared/adapters/supabase/branch.ts';
import type { Params, ProviderBlock } from '../../shared/model/config/plan.ts';
import type { Op } from '../../shared/model/op/op.ts';
import type { LiveResource } from '../../shared/model/op/resource.ts';
import { readPlan } from '../../shared/plan/read/read.ts';
import { openapiValidator } from './published/openapi.ts';

const exchanges: Exchange[] = [];
let elapsed = 0;
const clock = { now: (): number => Date.UTC(2026, 0, 5) + elapsed, sleep: async (): Promise<void> => {} };
const sim = await startSim({ now: clock.now, watch: (exchange) => void exchanges.push(exchange) });
const { control } = sim;
const bind = opBinder({ baseUrls: apiUrls(sim.urls), redact: (text) => text, clock });
const credentials = {
  SUPABASE_ACCESS_TOKEN: 'token',
  PLANETSCALE_SERVICE_TOKEN_ID: 'id',
  PLANETSCALE_SERVICE_TOKEN: 'token',
};

beforeEach(() => {
  elapsed = 0;
  control.reset();
  control.set({ supabase: { provisionMs: 0 }, planetscale: { provisionMs: 0, pageSize: 1 } });
});
afterEach(() => {
  for (const { provider, request, answer } of exchanges.splice(0)) {
    const spec = openapiValidator(description(provider));
    expect(spec.request(request), request.path).toEqual([]);
    if (answer && answer.status < 400) expect(spec.answer(request, answer), request.path).toEqual([]);
  }
});
afterAll(() => sim.stop());

async function apply(
  op: Op,
  written: Params,
  provider: ProviderBlock = op.adapter === 'supabase' ? { project } : demoDatabase,
  begun = new Set<string>(),
) {
  const bound = bind(op, { line: 'line', credentials, provider, context, guard: { beforeWrite: () => {} } });
  const call = { ...bound, identity: await op.identity(bound), begun };
  const params = resolve(op.defaults(written, context));
  const reading = await op.read(params, call);
  const applied = await op.apply(params, reading, op.diff(params, reading, context), call);
  if (!applied.done) throw new Error(`Waiting: ${applied.why}`);
  const resource = applied.resources[0] as LiveResource;
  return {
    ...applied,
    resource,
    warnings: reading.warnings,
    lock: op.lockOn?.(params, call),
    destroy: () => op.destroy(resource, call),
    lookup: () => op.lookup(resource, call),
  };
}

it('an incomplete provider block is an error only once a line uses it', () => {
  const problemsWith = (line: string) =>
    readPlan(`version: 1\nproviders: { supabase: {} }\nchanges: [${line}]\n`, 'release.plan.yaml', registry).problems;
  expect(problemsWith('')).toEqual([]);
  expect(problemsWith('{ id: db, adapter: supabase, op: branch }')).toMatchObject([
    { code: 'PLAN_INVALID', at: { line: 2 } },
  ]);
});

it('default names are valid and differ for similar scopes', () => {
  const names = ['pr-7', 'a-b', 'a.b', 'A-b', 'x'.repeat(80), 'x'.repeat(81)].map((scope) =>
    scopedName({ ...context, scope }),
  );
  expect(names[0]).toBe('lockkeeper-preview-pr-7');
  expect(new Set(names).size).toBe(6);
  for (const name of names) expect(name).toMatch(/^[a-z0-9-]{1,63}$/);
});

it.each<[string, Op, Params]>([
  ['is the default branch', supabaseBranch, { name: 'main' }],
  ['without commas', authRedirect, { url: 'https://a.example,**' }],
  ['is not a branch of', authRedirect, { url: 'https://a.example', project: 'z'.repeat(20) }],
  ['Its branches: main', planetscaleBranch, { parent: 'mian' }],
  ['letters, digits', planetscaleBranch, { name: 'feat/x' }],
  ['has no branch', planetscalePassword, { branch: 'nowhere' }],
  ['must be one of', planetscalePassword, { branch: 'main', role: 'owner' }],
])('a bad resolved value is refused before any write: %s', async (text, op, params) => {
  await expect(apply(op, params)).rejects.toMatchObject({
    code: 'PARAM_INVALID',
    message: expect.stringContaining(text),
  });
  expect(sim.writes()).toEqual([]);
});

describe('Supabase', () => {
  it("a project's first preview is not its production branch", async () => {
    control.set({ supabase: { unknownProjects: 'make' } });
    const { outputs, destroy } = await apply(supabaseBranch, {}, { project: 'n'.repeat(20) });
    expect(outputs['project_ref']).not.toBe('n'.repeat(20));
    await destroy();
    expect(sim.state().supabase.branches.map(({ name }) => name)).toEqual(['main', 'main']);
  });

  it('outputs have the escaped password and the unmasked key', async () => {
    const {
      outputs,
      resource: { id },
    } = await apply(supabaseBranch, {});
    const secret = sim.state().supabase.projects[id]?.secret;
    expect(outputs).toMatchObject({
      connection_string: `postgresql://postgres:sbpass_${secret}%2F%40@db.${id}.supabase.co:5432/postgres`,
      pooled_connection_string: `postgresql://postgres.${id}:sbpass_${secret}%2F%40@aws-0-eu-central-1.pooler.supabase.com:6543/postgres`,
      session_connection_string: `postgresql://postgres.${id}:sbpass_${secret}%2F%40@aws-0-eu-central-1.pooler.supabase.com:5432/postgres`,
      pooler_user: `postgres.${id}`,
      password: `sbpass_${secret}/@`,
      encoded_password: `sbpass_${secret}%2F%40`,
      secret_key: `sb_secret_${secret}`,
    });
  });

  it('a token that cannot read API keys still gets the other outputs', async () => {
    control.rule({ on: 'GET /**/api-keys', times: 2, fail: { status: 403 } });
    expect(Object.keys((await apply(supabaseBranch, {})).outputs)).toEqual([
      'project_ref',
      'api_url',
      'db_host',
      'pooler_host',
      'pooler_user',
      'password',
      'encoded_password',
      'connection_string',
      'pooled_connection_string',
      'session_connection_string',
    ]);
  });

  it('a scoped token gets the publishable key, and never the masked secret key', async () => {
    control.set({ supabase: { scopedToken: true } });
    const { outputs, unavailable } = await apply(supabaseBranch, {});
    expect(outputs['publishable_key']).toMatch(/^sb_publishable_/);
    expect(outputs).not.toHaveProperty('secret_key');
    expect(unavailable).toEqual({
      secret_key: { message: expect.stringContaining('403'), hint: expect.stringContaining('classic token') },
    });
  });

  it.each([
    [60, 'has not finished its migrations (CREATING_PROJECT)'],
    [90, 'has not finished its migrations (RUNNING_MIGRATIONS)'],
    [110, 'Service auth of Supabase branch feat has the status COMING_UP'],
  ])('a new branch with a healthy database is not ready at %i%% of its setup: %s', async (age, why) => {
    control.set({ supabase: { provisionMs: 100 } });
    await expect(apply(supabaseBranch, { name: 'feat' })).rejects.toThrow('COMING_UP');
    elapsed = age;
    await expect(apply(supabaseBranch, { name: 'feat' }, { project }, new Set(['branch:feat']))).rejects.toThrow(why);
  });

  it('a token that cannot read the health of services does not wait for them', async () => {
    control.rule({ on: 'GET /**/health', fail: { status: 403 } });
    expect(await apply(supabaseBranch, { name: 'feat' })).toMatchObject({ created: ['branch:feat'] });
  });

  it("adding and removing a redirect leaves the list's other text unchanged", async () => {
    const list = 'https://{a,b}.example/**, app://login/more';
    control.edit('supabase.redirects', { list });
    const { destroy } = await apply(authRedirect, { url: 'app://login' });
    expect(sim.state().supabase.projects[project]?.allowList).toBe(`${list},app://login`);
    await destroy();
    expect(sim.state().supabase.projects[project]?.allowList).toBe(list);
  });

  it("naming the provider's own project changes neither key nor lock", async () => {
    const { resource } = await apply(authRedirect, { url: 'app://login' });
    expect(await apply(authRedirect, { url: 'app://login', project })).toMatchObject({
      resource,
      lock: `supabase:${project}:auth-uri-allow-list`,
    });
  });

  it('the rate limit requeues the line', async () => {
    const exhaust = async (): Promise<void> => {
      for (let count = 0; count < 120; count++) await apply(supabaseBranch, {});
    };
    await expect(exhaust()).rejects.toMatchObject({ code: 'PROVIDER_AGAIN' });
  });
});

describe('PlanetScale', () => {
  it('destroy deletes only the recorded branch, not another with its name', async () => {
    const first = await apply(planetscaleBranch, { name: 'feat' });
    control.edit('planetscale.update', { branch: 'feat', name: 'kept' });
    const second = await apply(planetscaleBranch, { name: 'feat', parent: 'kept' });
    await first.destroy();
    expect([await first.lookup(), await second.lookup()]).toMatchObject([{ moved: true }, second.resource]);
    await second.destroy();
    expect(await second.lookup()).toBeUndefined();
  });

  it('a changed parent is reported, because it has no effect', async () => {
    await apply(planetscaleBranch, { name: 'staging' });
    await apply(planetscaleBranch, { name: 'feat', parent: 'main' });
    expect((await apply(planetscaleBranch, { name: 'feat', parent: 'main' })).warnings).toBeUndefined();
    expect((await apply(planetscaleBranch, { name: 'feat', parent: 'staging' })).warnings).toMatchObject([
      { code: 'PARAM_IGNORED' },
    ]);
  });

  it('a password waits for its branch', async () => {
    control.set({ planetscale: { provisionMs: 1 } });
    await expect(apply(planetscaleBranch, { name: 'feat' })).rejects.toThrow('Waiting');
    await expect(apply(planetscalePassword, { branch: 'feat' })).rejects.toThrow('Waiting');
    expect(sim.writes()).toHaveLength(1);
  });

  it('a preview gets a connection string for a production branch with a warning', async () => {
    const { outputs, warnings, destroy } = await apply(planetscalePassword, {
      branch: 'main',
      connection_params: '?sslaccept=strict',
    });
    expect(outputs['connection_string']).toBe(
      `mysql://${outputs['username']}:${outputs['password']}@aws.connect.psdb.cloud/storefront?sslaccept=strict`,
    );
    expect(warnings).toMatchObject([{ code: 'PASSWORD_SHARED' }]);
    expect(exchanges[0]?.request.headers['authorization']).toBe('id:token');
    await destroy();
  });

  it('an existing password is adopted, unless its role differs or its name is ambiguous', async () => {
    const line = { branch: 'main', name: 'app' };
    const { id } = control.edit('planetscale.password', line);
    expect(await apply(planetscalePassword, line)).toMatchObject({ created: [], outputs: { id } });
    await expect(apply(planetscalePassword, { ...line, role: 'reader' })).rejects.toThrow('cannot be changed');
    control.edit('planetscale.password', line);
    await expect(apply(planetscalePassword, line)).rejects.toThrow('2 passwords');
  });

  it('a Postgres database is reported as unsupported for passwords', async () => {
    control.edit('planetscale.update', { branch: 'main', kind: 'postgresql' });
    await expect(apply(planetscalePassword, { branch: 'main' })).rejects.toThrow('only MySQL');
  });
});
