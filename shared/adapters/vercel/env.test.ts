import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { context, resolve } from '../../../infra/adapter-testing/contract/op-contract.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import type { VercelTarget } from '../../../infra/simulator/vercel/state.ts';
import { simWorld } from '../../../test/contract/sim-world.ts';
import { sha256 } from '../../json/sha256.ts';
import type { PlanValue } from '../../model/config/plan.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Remembered } from '../../model/op/resource.ts';
import type { Resolved, ResolvedParams } from '../../model/op/value.ts';
import { env } from './env.ts';

const { sha, branch } = context;
const keep: Resolved = { kind: 'keep' };
const known = (value: string, sensitive = false): Resolved => ({ kind: 'known', value, sensitive });

let world: Awaited<ReturnType<typeof simWorld>>;
let call: OpCall;
beforeEach(async () => {
  world = await simWorld(env, { project: demo.vercelProject, team: demo.vercelTeam }, (sim) =>
    sim.control.set({ vercel: { builds: 'never' } }),
  );
  call = { ...world.call, identity: await env.identity(world.call) };
});
afterEach(() => world.stop());

/** Resolved parameters. Defaults to the current branch's preview. */
const lineOf = (values: Record<string, Resolved>, place: Record<string, PlanValue> = {}): ResolvedParams => ({
  ...resolve(env.defaults(place as never, context)),
  values,
});

async function inspect(params: ResolvedParams) {
  const reading = await env.read(params, call);
  return { reading, changes: env.diff(params, reading, context) };
}

async function apply(params: ResolvedParams) {
  const { reading, changes } = await inspect(params);
  const applied = await env.apply(params, reading, changes, call);
  if (!applied.done) throw new Error(applied.why);
  return applied;
}

const variables = () => world.sim.state().vercel.projects[0]?.variables ?? [];
const variable = (key: string) => variables().find((found) => found.key === key);
const console = (key: string, value: string, type: 'encrypted' | 'sensitive' | 'plain' = 'encrypted') =>
  world.sim.control.edit('vercel.add', { key, value, branch, type });

describe('vercel.env: target', () => {
  it.each([
    ['preview', {}, { target: 'preview', branch }],
    ['production', {}, { target: 'production', branch: '*' }],
    ['staging', {}, { target: 'preview', branch }],
    ['preview', { branch: '' }, { target: 'preview', branch: '*' }],
    ['preview', { branch: 'other' }, { target: 'preview', branch: 'other' }],
    ['preview', { target: 'development' }, { target: 'development', branch: '*' }],
  ])('under %s with %j is %j', (environment, written, place) => {
    expect(env.defaults(written, { ...context, environment })).toMatchObject(place);
  });

  it('says production for target production, whatever the environment is called', () => {
    expect(env.writesEnvironment({ target: 'production' }, {}, context)).toBe('production');
    expect(env.writesEnvironment({}, {}, { ...context, environment: 'production' })).toBe('production');
    expect(env.writesEnvironment({}, {}, context)).toBe('preview');
  });

  it('cannot be a reference, because policy is checked first', () => {
    expect(() => env.defaults({ target: { from: 'a.b' } }, context)).toThrow(
      expect.objectContaining({ code: 'PARAM_INVALID' }),
    );
    expect(env.params.safeParse({ target: { from: 'a.b' } }).success).toBe(false);
  });

  it('has a branch with target preview only', () => {
    expect(() => env.defaults({ target: 'production', branch: 'x' }, context)).toThrow(
      expect.objectContaining({ code: 'PARAM_INVALID' }),
    );
  });

  it('has the same identity by project id or name, with or without a team', async () => {
    const byName = await simWorld(env, { project: demo.vercelProjectName });
    try {
      expect(await env.identity(byName.call)).toEqual(call.identity);
    } finally {
      await byName.stop();
    }
  });
});

describe('vercel.env: reading', () => {
  it('names each variable by target, branch and name, and hashes its value', async () => {
    console('A', 'one');
    const { reading } = await inspect(lineOf({ A: known('one'), B: known('two') }));
    expect(reading.resources).toMatchObject([
      { key: `env:preview:${branch}:A`, id: variable('A')?.id, hash: sha256('one') },
    ]);
  });

  it('fetches encrypted values individually, only for managed variables', async () => {
    console('A', 'one');
    console('B', 'two');
    console('KEPT', 'three');
    world.sim.control.set({ vercel: { decryptLists: false } });
    const { changes } = await inspect(lineOf({ A: known('one'), KEPT: keep }));
    expect(changes.map((change) => change.kind)).toEqual(['unchanged', 'unchanged']);
    expect(
      world.sim.requests({ provider: 'vercel' }).filter((request) => request.path.includes('/v1/projects/')),
    ).toHaveLength(1);
  });

  it('finds a variable on a later page', async () => {
    console('A', 'one');
    for (const key of ['B', 'C', 'D']) console(key, 'x');
    world.sim.control.set({ vercel: { pageSize: 2 } });
    expect((await inspect(lineOf({ A: known('one') }))).changes).toMatchObject([{ kind: 'unchanged' }]);
  });

  it('ignores variables for another branch or all branches', async () => {
    world.sim.control.edit('vercel.add', { key: 'A', value: 'one', branch: 'other' });
    world.sim.control.edit('vercel.add', { key: 'A', value: 'one' });
    expect((await inspect(lineOf({ A: known('one') }))).changes).toMatchObject([{ kind: 'create' }]);
  });

  it('has no expected hash for a pending value', async () => {
    const [change] = (await inspect(lineOf({ A: { kind: 'pending', ref: 'db.connection_string', sensitive: true } })))
      .changes;
    expect(change).toMatchObject({
      kind: 'create',
      fields: [{ after: { state: 'pending', ref: 'db.connection_string' } }],
    });
    expect(change).not.toHaveProperty('hash');
  });

  it('never shows the live value', async () => {
    console('A', 'from-the-console');
    const { changes } = await inspect(lineOf({ A: known('literal') }));
    expect(changes).toMatchObject([
      {
        kind: 'update',
        fields: [{ path: 'values.A', before: { state: 'sensitive' }, after: { state: 'literal', value: 'literal' } }],
      },
    ]);
    expect(JSON.stringify(changes)).not.toContain('from-the-console');
  });

  it('rewrites an unreadable value and explains why', async () => {
    console('A', 'one', 'sensitive');
    const params = lineOf({ A: known('one') });
    expect((await inspect(params)).changes).toMatchObject([
      { kind: 'update', label: expect.stringContaining('does not show its present value') },
    ]);
    await apply(params);
    expect(variable('A')).toMatchObject({ value: 'one', type: 'sensitive' });
  });
});

describe('vercel.env: keep', () => {
  it('requires only that the variable exists', async () => {
    console('A', 'one');
    const before = await inspect(lineOf({ A: keep }));
    world.sim.control.edit('vercel.set', { key: 'A', branch, value: 'two' });
    const after = await inspect(lineOf({ A: keep }));
    expect(after.changes).toMatchObject([{ kind: 'unchanged' }]);
    expect(after.reading.resources).toEqual(before.reading.resources);
  });

  it('of a variable that is not there is PARAM_INVALID', async () => {
    await expect(inspect(lineOf({ A: keep }))).rejects.toMatchObject({ code: 'PARAM_INVALID' });
  });
});

describe('vercel.env: a record that covers several targets', () => {
  const shared = { target: 'production' };

  it('is not changed for one of them', async () => {
    await expect(inspect(lineOf({ NEXT_PUBLIC_SITE_NAME: known('x') }, shared))).rejects.toMatchObject({
      code: 'PROVIDER_CONFLICT',
    });
  });

  it('may be kept', async () => {
    expect((await inspect(lineOf({ NEXT_PUBLIC_SITE_NAME: keep }, shared))).changes).toMatchObject([
      { kind: 'unchanged' },
    ]);
  });

  it('cannot be deleted', async () => {
    const id = variable('NEXT_PUBLIC_SITE_NAME')?.id ?? '';
    await expect(env.lookup({ key: 'env:production:*:NEXT_PUBLIC_SITE_NAME', id }, call)).rejects.toMatchObject({
      code: 'PROVIDER_CONFLICT',
    });
  });
});

describe('vercel.env: writing', () => {
  it('creates all new variables in one request, encrypted, for the target and branch alone', async () => {
    const { created } = await apply(lineOf({ A: known('one'), B: known('two', true) }));
    expect(created).toEqual([`env:preview:${branch}:A`, `env:preview:${branch}:B`]);
    expect(world.writes()).toBe(1);
    expect(variable('B')).toMatchObject({ value: 'two', type: 'encrypted', target: ['preview'], gitBranch: branch });
  });

  it('sends only what changed', async () => {
    console('A', 'one');
    console('B', 'old');
    const id = variable('B')?.id;
    const { resources, created } = await apply(lineOf({ A: known('one'), B: known('new') }));
    expect(world.sim.writes().map(({ method, path }) => [method, path])).toEqual([
      ['PATCH', expect.stringContaining(id ?? '?')],
    ]);
    expect(variable('B')?.value).toBe('new');
    expect(created).toEqual([]);
    expect(resources.map((resource) => resource.hash).sort()).toEqual([sha256('new'), sha256('one')].sort());
  });

  it('does not overwrite a concurrently created variable', async () => {
    const params = lineOf({ A: known('ours') });
    const { reading, changes } = await inspect(params);
    console('A', 'theirs');
    await expect(env.apply(params, reading, changes, call)).rejects.toMatchObject({
      problem: { code: 'PROVIDER_CONFLICT', details: { exists: true } },
    });
    expect(variable('A')?.value).toBe('theirs');
  });

  it('does not report "exists" after a partial create', async () => {
    const params = lineOf({ A: known('ours'), B: known('ours') });
    const { reading, changes } = await inspect(params);
    console('A', 'theirs');
    const problem = await env.apply(params, reading, changes, call).then(
      () => undefined,
      (error) => error.problem,
    );
    expect(problem).toMatchObject({
      code: 'PROVIDER_CONFLICT',
      message: expect.stringContaining('A (ENV_CONFLICT)'),
      details: { created: [`env:preview:${branch}:B`] },
    });
    expect(problem.details).not.toHaveProperty('exists');
  });

  it("names rejected variables without quoting Vercel's messages", async () => {
    world.sim.control.set({ vercel: { refuseKeys: ['A'] } });
    await expect(apply(lineOf({ A: known('one') }))).rejects.toMatchObject({
      code: 'PROVIDER_INVALID',
      message: 'vercel: POST of 1 variables was refused for A (INVALID_ENV_KEY).',
    });
  });

  it('does not recreate a concurrently deleted variable without an intent', async () => {
    console('A', 'old');
    const params = lineOf({ A: known('new') });
    const { reading, changes } = await inspect(params);
    world.sim.control.edit('vercel.delete', { key: 'A', branch });
    await expect(env.apply(params, reading, changes, call)).rejects.toMatchObject({ code: 'PROVIDER_CONFLICT' });
    expect(variable('A')).toBeUndefined();
  });

  it('retries an update after a lost response', async () => {
    console('A', 'old');
    world.sim.control.rule({ on: 'PATCH /**', drop: true });
    await apply(lineOf({ A: known('new') }));
    expect(variable('A')?.value).toBe('new');
  });

  it('deletes by id, leaving a recreated variable in place', async () => {
    const [made] = (await apply(lineOf({ A: known('one') }))).resources;
    if (made === undefined) throw new Error('nothing was made');
    world.sim.control.edit('vercel.recreate', { key: 'A', branch });
    await env.destroy(made, call);
    expect(variable('A')).toBeDefined();
  });

  it('reports a variable edited by hand as changed', async () => {
    const [made] = (await apply(lineOf({ A: known('one') }))).resources;
    world.sim.control.edit('vercel.set', { key: 'A', branch, value: 'two' });
    expect(await env.lookup({ key: made?.key ?? '', id: made?.id ?? '' }, call)).toMatchObject({ hash: sha256('two') });
  });

  it.each<[string, { target: VercelTarget[] } | { key: string }]>([
    ['to production', { target: ['production'] }],
    ['to production and development', { target: ['production', 'development'] }],
    ['to every branch', { target: ['preview'] }],
    ['to another name', { key: 'B' }],
  ])('marks a variable moved %s so that it is not deleted (I7)', async (_where, to) => {
    const [made] = (await apply(lineOf({ A: known('one') }))).resources;
    if (made === undefined) throw new Error('nothing was made');
    expect(await env.lookup(made, call)).not.toHaveProperty('moved');
    world.sim.control.edit('vercel.move', { key: 'A', branch, to });
    expect(await env.lookup(made, call)).toMatchObject({ id: made.id, moved: true });
  });
});

describe('vercel.env: redeploy', () => {
  const changed = async () => (await apply(lineOf({ A: known(`value ${world.writes()}`) }))).resources;
  const redeploy = (written: readonly Remembered[]) => env.redeploy?.run(written, 'preview', call);
  const builds = () => world.sim.state().vercel.projects[0]?.deployments.map((found) => found.sha);

  it('leaves the build to the redeploy that follows the last write', async () => {
    world.sim.control.edit('vercel.build', { sha, branch, state: 'READY' });
    await changed();
    expect(builds()).toEqual([sha]);
  });

  it('rebuilds an outdated deployment exactly once (P8)', async () => {
    world.sim.control.edit('vercel.build', { sha, branch, state: 'READY' });
    const written = await changed();
    expect([await redeploy(written), await redeploy(written)]).toEqual([true, true]);
    expect(builds()).toEqual([sha, sha]);
  });

  it('finds a variable by name if an interrupted create left no id', async () => {
    world.sim.control.edit('vercel.build', { sha, branch, state: 'READY' });
    const written = await changed();
    expect(await redeploy(written.map(({ key }) => ({ key })))).toBe(true);
  });

  it('leaves a build alone that Vercel made after the write', async () => {
    const written = await changed();
    world.sim.control.edit('vercel.build', { sha, branch });
    expect(await redeploy(written)).toBe(false);
    expect(builds()).toEqual([sha]);
  });

  it('applies to every target except development', () => {
    expect([
      env.redeploy?.group({ target: 'preview' }, context),
      env.redeploy?.group({ target: 'development' }, context),
    ]).toEqual(['preview', undefined]);
  });

  it.each(['none', 'a failed one', 'another commit’s'])('builds nothing where there is %s', async (which) => {
    if (which === 'a failed one') world.sim.control.edit('vercel.build', { sha, branch, state: 'ERROR' });
    if (which === 'another commit’s')
      world.sim.control.edit('vercel.build', { sha: demo.mainCommit, branch, state: 'READY' });
    expect(await redeploy(await changed())).toBe(false);
    expect(world.writes()).toBe(1);
  });

  it('builds nothing if the variables were deleted', async () => {
    world.sim.control.edit('vercel.build', { sha, branch, state: 'READY' });
    expect(await redeploy([{ key: `env:preview:${branch}:GONE`, id: 'gone' }])).toBe(false);
    expect(world.writes()).toBe(0);
  });
});

describe('vercel.env: waiting for the deployment', () => {
  const params = lineOf({});
  const wait = () => env.awaitExternal?.(params, call);

  it('returns the URL and id only when the deployment is ready', async () => {
    expect(await wait()).toBeUndefined();
    const { id, url } = world.sim.control.edit('vercel.build', { sha, branch });
    expect(await wait()).toBeUndefined();
    world.sim.control.edit('vercel.finish', { sha });
    expect(await wait()).toEqual({
      preview_url: `https://${url}`,
      branch_url: 'https://storefront-git-feat-login-acme.vercel.app',
      deployment_id: id,
    });
  });

  it('waits for the newest rebuild', async () => {
    world.sim.control.edit('vercel.build', { sha, branch, state: 'READY' });
    world.sim.control.edit('vercel.build', { sha, branch });
    expect(await wait()).toBeUndefined();
  });

  it.each(['ERROR', 'BLOCKED', 'DELETED'] as const)('ends with %s', async (state) => {
    world.sim.control.edit('vercel.build', { sha, branch, state });
    await expect(wait()).rejects.toMatchObject({ code: 'EXTERNAL_FAILED' });
  });

  it('reports a busy provider, so that the run asks again', async () => {
    world.sim.control.rule({ on: 'GET /v7/deployments', times: 9, fail: { status: 503 } });
    await expect(wait()).rejects.toMatchObject({ code: 'PROVIDER_TRANSIENT' });
  });

  it('falls back to the last built commit of the branch after a skipped build, not to a rebuild of older code', async () => {
    const build = (commit: string, on: string = branch) =>
      world.sim.control.edit('vercel.build', { sha: commit, branch: on, state: 'READY' });
    build('old');
    const { id } = build('last');
    build('old');
    build('other', 'other');
    world.sim.control.edit('vercel.build', { sha, branch, state: 'CANCELED' });
    build('later');
    expect(await wait()).toMatchObject({ deployment_id: id });
  });

  it('has nothing to wait for in development', async () => {
    await expect(env.awaitExternal?.(lineOf({}, { target: 'development' }), call)).rejects.toMatchObject({
      code: 'PARAM_INVALID',
    });
  });

  it('writes nothing', async () => {
    await wait();
    expect(world.writes()).toBe(0);
  });
});

describe('vercel.env: listing', () => {
  it("returns the target's variables for the branch or all branches", async () => {
    console('A', 'one');
    world.sim.control.edit('vercel.add', { key: 'B', value: 'x', branch: 'other' });
    world.sim.control.edit('vercel.add', { key: 'C', value: 'x', target: 'production' });
    const found = await env.list?.(lineOf({}), call);
    expect(found?.map((resource) => resource.key).sort()).toEqual([
      'env:preview:*:NEXT_PUBLIC_SITE_NAME',
      `env:preview:${branch}:A`,
    ]);
  });
});

describe('vercel.env: project and team settings', () => {
  it('stores the named variables as sensitive, and converts one that exists', async () => {
    console('A', 'one');
    await apply(
      lineOf(
        { A: known('one'), B: known('two'), C: known('three') },
        { sensitive: ['A', 'B'], values: { A: '', B: '' } },
      ),
    );
    expect(['A', 'B', 'C'].map((name) => variable(name)?.type)).toEqual(['sensitive', 'sensitive', 'encrypted']);
  });

  it.each<[Record<string, PlanValue>, string]>([
    [{ sensitive: ['TYPO'] }, 'TYPO'],
    [{ sensitive: true, target: 'development' }, 'development'],
    [{ custom_environment: 'Production' }, 'built-in'],
    [{ custom_environment: 'qa', target: 'preview' }, 'not both'],
    [{ custom_environment: 'qa', branch: 'x' }, 'applies only to target preview'],
  ])('refuses %j', (params, text) => {
    expect(() => env.defaults(params, context)).toThrow(text);
  });

  it.each(['refuse', 'convert'] as const)(
    'writes for a team that would %s variables that are not sensitive',
    async (enforceSensitive) => {
      console('A', 'old');
      world.sim.control.set({ vercel: { enforceSensitive } });
      await apply(lineOf({ A: known('one'), B: known('two') }));
      expect([variable('A'), variable('B')]).toMatchObject([{ value: 'one' }, { value: 'two', type: 'sensitive' }]);
    },
  );

  it('does not take a hidden production variable for a missing one', async () => {
    const params = lineOf({ A: known('one') }, { target: 'production' });
    const [made] = (await apply(params)).resources;
    world.sim.control.set({ vercel: { hideProduction: true } });
    await expect(inspect(params)).rejects.toMatchObject({ code: 'PROVIDER_AUTH' });
    await expect(env.lookup(made as Remembered, call)).rejects.toMatchObject({ code: 'PROVIDER_AUTH' });
    expect((await inspect(lineOf({ A: known('one') }))).changes).toMatchObject([{ kind: 'create' }]);
  });

  it('refuses an unpushed branch in the preflight, unless Vercel has built it', async () => {
    const lines = [{ id: 'env', params: env.defaults({ values: { A: 'one' } }, context) }];
    const check = () =>
      env.preflight?.({ lines, promoted: false, isProtected: () => false, isUnpushed: async () => true }, call);
    expect(await check()).toMatchObject([{ line: 'env', refusal: { hint: expect.stringContaining('git push') } }]);
    world.sim.control.edit('vercel.build', { sha, branch });
    expect(await check()).toEqual([]);
  });

  it('names a way forward when only Vercel knows that the branch is missing', async () => {
    world.sim.control.set({ vercel: { unpushedBranches: [branch] } });
    await expect(apply(lineOf({ A: known('one') }))).rejects.toMatchObject({
      problem: { hint: expect.stringContaining('--branch') },
    });
  });
});
