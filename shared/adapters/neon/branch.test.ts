import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { context, resolve } from '../../../infra/adapter-testing/contract/op-contract.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { simWorld } from '../../../test/contract/sim-world.ts';
import type { Params } from '../../model/config/plan.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Value } from '../../model/op/value.ts';
import { branch } from './branch.ts';

const usual = 'lockkeeper/preview/pr-7';

let world: Awaited<ReturnType<typeof simWorld>>;
let call: OpCall;
beforeEach(async () => {
  world = await simWorld(branch, { project: demo.neonProject });
  call = { ...world.call, identity: await branch.identity(world.call) };
});
afterEach(() => world.stop());

const paramsOf = (params: Params = {}) => resolve(branch.defaults(params, context));

async function inspect(params: Params = {}) {
  const resolved = paramsOf(params);
  const reading = await branch.read(resolved, call);
  return { resolved, reading, changes: branch.diff(resolved, reading, context) };
}

async function make(params: Params = {}) {
  const { resolved, reading, changes } = await inspect(params);
  const applied = await branch.apply(resolved, reading, changes, call);
  if (!applied.done) throw new Error(applied.why);
  return applied;
}

const branches = () => world.sim.state().neon.projects[0]?.branches ?? [];

describe('neon.branch', () => {
  it('defaults its name to the environment and scope', async () => {
    expect((await make()).resources[0]?.key).toBe(`branch:${usual}`);
  });

  it('creates the branch with a read-write endpoint and resets its password', async () => {
    const { outputs } = await make();
    const made = branches().find((found) => found.name === usual);
    expect(made?.endpoints.map((endpoint) => endpoint.type)).toEqual(['read_write']);
    expect(world.writes()).toBe(2);
    expect(JSON.stringify(outputs)).not.toContain(branches()[0]?.roles[0]?.password);
    expect(outputs).toMatchObject({
      branch_id: made?.id,
      host: expect.stringContaining(made?.endpoints[0]?.id ?? '?'),
    });
    expect(outputs['connection_string']).toContain(made?.roles[0]?.password);
  });

  it.each([
    ['has them', {}, []],
    ['omits them', { endpoints: undefined, databases: [] }, ['databases', 'endpoints']],
    ['has an unreadable one', { endpoints: [{ id: 7 }] }, ['endpoints']],
  ])('requests only the missing lists if the create response %s', async (_how, replaced, requested) => {
    const { http } = call;
    const edited = (body: unknown) => ({ ...(body as object), ...replaced });
    call = {
      ...call,
      http: {
        send: (request) =>
          http.send(request.method === 'POST' ? { ...request, answer: z.preprocess(edited, request.answer) } : request),
      },
    };
    const { outputs } = await make();
    expect(new Set(world.sim.requests().flatMap(({ path }) => /(endpoints|databases)$/.exec(path)?.[1] ?? []))).toEqual(
      new Set(requested),
    );
    expect(outputs).toEqual((await inspect()).reading.outputs);
  });

  it('takes the time of creation from Neon, by which an interrupted create is recognised', async () => {
    const [made] = (await make()).resources;
    expect(made?.createdAt).toBe(branches().find((found) => found.name === usual)?.createdAt);
  });

  it('defaults the parent to main', async () => {
    await make();
    expect(branches().find((found) => found.name === usual)?.parentId).toBe(demo.neonRootBranch);
  });

  it('uses the default branch as parent if there is no main', async () => {
    world.sim.control.edit('neon.rename', { branch: 'main', to: 'trunk' });
    await make();
    expect(branches().find((found) => found.name === usual)?.parentId).toBe(demo.neonRootBranch);
  });

  it.each(['by name', 'by id'])('uses the parent given %s', async (how) => {
    const { id } = world.sim.control.edit('neon.create', { name: 'staging' });
    await make({ parent: how === 'by id' ? id : 'staging' });
    expect(branches().find((found) => found.name === usual)?.parentId).toBe(id);
  });

  it('refuses a parent that is not there before anything is written', async () => {
    await expect(inspect({ parent: 'nowhere' })).rejects.toMatchObject({ code: 'PARAM_INVALID' });
    expect(world.writes()).toBe(0);
  });

  it('has no expected hash while the parent is pending', async () => {
    const pending: Value = { kind: 'pending', ref: 'base.branch_id', sensitive: false };
    const resolved = { ...paramsOf(), parent: pending };
    const [change] = branch.diff(resolved, await branch.read(resolved, call), context);
    expect(change).toMatchObject({
      kind: 'create',
      fields: [{ path: 'name' }, { path: 'parent', after: { state: 'pending', ref: 'base.branch_id' } }],
    });
    expect(change).not.toHaveProperty('hash');
  });

  it('leaves a branch under another parent as it is', async () => {
    world.sim.control.edit('neon.create', { name: 'staging' });
    world.sim.control.edit('neon.create', { name: usual, parent: 'staging' });
    const { reading, changes } = await inspect();
    expect(changes).toMatchObject([{ kind: 'unchanged', hash: reading.resources[0]?.hash }]);
  });

  it('reads every page of branches', async () => {
    for (const name of [usual, 'a', 'b', 'c']) world.sim.control.edit('neon.create', { name });
    world.sim.control.set({ neon: { pageSize: 2 } });
    expect((await inspect()).changes).toMatchObject([{ kind: 'unchanged' }]);
  });

  it('gives what outputs it can for a branch without an endpoint', async () => {
    const { id } = world.sim.control.edit('neon.create', { name: usual, endpoint: false });
    expect((await inspect()).reading.outputs).toEqual({ branch_id: id, last_reset: 'never' });
  });

  it('reports a renamed branch as changed under its recorded key', async () => {
    const [made] = (await make()).resources;
    world.sim.control.edit('neon.rename', { branch: usual, to: 'mine-now' });
    const found = await branch.lookup({ key: made?.key ?? '', id: made?.id ?? '' }, call);
    expect(found).toMatchObject({ key: made?.key, id: made?.id });
    expect(found?.hash).not.toBe(made?.hash);
  });

  it('retries a busy project, then reports it as busy', async () => {
    world.sim.control.rule({ provider: 'neon', times: 2, fail: { status: 423 } });
    expect((await make()).created).toEqual([`branch:${usual}`]);
    world.sim.control.rule({ provider: 'neon', times: 9, fail: { status: 423 } });
    await expect(make({ name: 'second' })).rejects.toMatchObject({ code: 'PROVIDER_AGAIN' });
  });

  it('never deletes the default branch', async () => {
    await expect(
      branch.destroy({ key: 'branch:main', id: demo.neonRootBranch, hash: '', label: 'main' }, call),
    ).rejects.toMatchObject({
      code: 'PROVIDER_CONFLICT',
    });
    expect(world.writes()).toBe(0);
  });

  it('never deletes a branch that was protected since', async () => {
    const [made] = (await make()).resources;
    if (made === undefined) throw new Error('nothing was made');
    await call.http.send({
      method: 'PATCH',
      path: `/projects/${demo.neonProject}/branches/${made.id}`,
      body: { branch: { protected: true } },
      answer: z.unknown(),
    });
    await expect(branch.destroy(made, call)).rejects.toMatchObject({ code: 'PROVIDER_CONFLICT' });
    expect(branches().some((found) => found.id === made.id)).toBe(true);
  });

  it('deletes by id, leaving a recreated branch in place', async () => {
    const [made] = (await make()).resources;
    if (made === undefined) throw new Error('nothing was made');
    const { id } = world.sim.control.edit('neon.recreate', { branch: usual });
    await branch.destroy(made, call);
    expect(branches().map((found) => found.id)).toContain(id);
  });

  it('lists every branch but the root', async () => {
    world.sim.control.edit('neon.create', { name: 'stray' });
    expect((await branch.list?.(paramsOf(), call))?.map((found) => found.key)).toEqual(['branch:stray']);
  });

  it('refuses a name that comes from a secret: keys are shown', async () => {
    const secret: Value = { kind: 'known', value: 'x', sensitive: true, ref: 'env://NAME' };
    await expect(branch.read({ name: secret }, call)).rejects.toMatchObject({ code: 'SECRET_IN_IDENTITY' });
  });
});

describe('the password of a Neon branch', () => {
  it('is not reset below a protected parent, where Neon makes a new one', async () => {
    world.sim.control.edit('neon.protect', { branch: 'main' });
    await make();
    expect(world.writes()).toBe(1);
  });

  it('is withheld until the operations have finished', async () => {
    world.sim.control.set({ neon: { operationMs: 86_400_000 } });
    await expect(make()).rejects.toThrow('has the status running');
    const { reading, changes } = await inspect();
    expect(Object.keys(reading.outputs)).toEqual(['branch_id']);
    expect(changes).toMatchObject([{ kind: 'update', fields: [{ path: 'password' }] }]);
  });

  it('is compared with every ancestor', async () => {
    world.sim.control.edit('neon.create', { name: 'staging' });
    world.sim.control.edit('neon.create', { name: usual, parent: 'staging' });
    world.sim.control.edit('neon.rotate', { branch: 'staging' });
    expect((await inspect()).reading.warnings).toMatchObject([{ message: expect.stringContaining('as on main') }]);
  });

  it('that cannot be compared fails a new branch and is a warning for an existing one', async () => {
    world.sim.control.rule({ on: 'GET /**/reveal_password', times: 9, fail: { status: 403 } });
    await expect(make()).rejects.toMatchObject({ code: 'PROVIDER_AUTH' });
    await expect(inspect()).rejects.toMatchObject({ code: 'PROVIDER_AUTH' });
    world.sim.control.edit('neon.create', { name: 'old' });
    expect((await inspect({ name: 'old' })).reading.warnings).toMatchObject([{ code: 'PASSWORD_SHARED' }]);
  });

  it('is not quoted from a truncated response', async () => {
    world.sim.control.rule({ on: 'GET /**/reveal_password', nonsense: 'truncated' });
    await expect(make()).rejects.toMatchObject({
      code: 'PROVIDER_RESPONSE',
      message: expect.not.stringContaining('npg'),
    });
  });

  it.each([
    ['preview', 'branch-feat', 1],
    ['review', 'branch-feat', 1],
    ['preview', 'main', 1],
    ['production', 'main', 0],
  ])('of the default branch gives %s/%s %i warnings without a pull request', async (environment, scope, count) => {
    call = { ...call, context: { ...context, environment, scope, pullRequest: undefined } };
    expect((await inspect({ name: 'main' })).reading.warnings ?? []).toHaveLength(count);
  });

  it('of the default branch is never reset, and a pull request is warned', async () => {
    call = { ...call, begun: new Set(['branch:main']) };
    await make({ name: 'main' });
    expect(world.writes()).toBe(0);
    expect((await inspect({ name: 'main' })).reading.warnings).toMatchObject([{ code: 'PASSWORD_SHARED' }]);
  });
});

describe('the connection strings of a Neon branch', () => {
  it.each([
    [{ database: 'shop' }, 'shop', 'app user'],
    [{ role: 'app user' }, 'neondb', 'app user'],
    [{ database: 'shop', role: 'neondb_owner' }, 'shop', 'neondb_owner'],
  ])('follow %j', async (params, database, role) => {
    world.sim.control.edit('neon.database', { branch: 'main', name: 'shop', owner: 'app user' });
    const { outputs } = await make(params);
    expect(outputs).toMatchObject({ database, role });
    expect(new URL(String(outputs['connection_string']))).toMatchObject({
      username: encodeURIComponent(role),
      pathname: `/${database}`,
    });
    for (const { password } of branches()[0]?.roles ?? []) expect(JSON.stringify(outputs)).not.toContain(password);
  });

  it.each(['database', 'role'])('with an unknown %s are refused at plan time', async (kind) => {
    await expect(inspect({ [kind]: 'typo' })).rejects.toThrow(`has no ${kind} \`typo\`. Its ${kind}s: neondb`);
  });

  it.each([true, false])('are pooled, direct and stable if Neon defaults to pooled=%s', async (pooled) => {
    const { http } = call;
    call = { ...call, http: { send: (request) => http.send({ ...request, query: { pooled, ...request.query } }) } };
    const { outputs } = await make();
    const endpoint = branches()[1]?.endpoints[0]?.id;
    expect(outputs['pooled_connection_string']).toContain(`@${endpoint}-pooler.`);
    expect(outputs['direct_connection_string']).toContain(`@${endpoint}.`);
    expect((await inspect()).reading.outputs).toEqual(outputs);
  });
});
