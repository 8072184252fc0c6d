import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { context, resolve } from '../../../infra/adapter-testing/contract/op-contract.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import type { RuleInput } from '../../../infra/simulator/wire/rule.ts';
import { simWorld } from '../../../test/contract/sim-world.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { CopyProgress, CopyRequest } from '../../model/op/database-copy.ts';
import { branch } from './branch.ts';
import { neonCopies } from './copies.ts';

let world: Awaited<ReturnType<typeof simWorld>>;
let call: OpCall;
beforeEach(async () => {
  world = await simWorld(branch, { project: demo.neonProject });
  call = { ...world.call, identity: await branch.identity(world.call) };
});
afterEach(() => world.stop());

const branches = () => world.sim.state().neon.projects[0]?.branches ?? [];
const named = (name: string) => branches().find((one) => one.name === name);
const names = (): string[] => branches().map(({ name }) => name);
const passwordOf = (name: string, role: string = demo.neonRole) =>
  named(name)?.roles.find((one) => one.name === role)?.password;
const hostOf = (id = '', suffix = ''): string => `${id}${suffix}.eu-central-1.aws.neon.tech`;
const sourceAt = (host: string, port = 5432) =>
  neonCopies.findSource({ host, port, user: demo.neonRole, database: demo.neonDatabase }, call);
const send = (method: 'PATCH' | 'POST', path: string, body: object) =>
  call.http.send({ method, path: `/projects/${demo.neonProject}/branches${path}`, body, answer: z.unknown() });

const requestWith = (changes: Partial<CopyRequest>): CopyRequest => ({
  name: 'copy',
  source: demo.neonRootBranch,
  role: demo.neonRole,
  database: demo.neonDatabase,
  expiresAt: Date.now() + 3_600_000,
  ...changes,
});

/** Calls until the copy stops waiting. No call keeps anything, so each one also stands for a restart after a crash. */
async function copy(changes: Partial<CopyRequest> = {}): Promise<CopyProgress> {
  for (let calls = 0; calls < 8; calls++) {
    const progress = await neonCopies.create(requestWith(changes), call);
    if (progress.is !== 'waiting') return progress;
  }
  throw new Error('the copy is still waiting');
}

describe('the source of a copy', () => {
  it('is the branch that has the direct, pooled or replica host', async () => {
    const { id } = world.sim.control.edit('neon.create', { name: 'live' });
    world.sim.control.edit('neon.replica', { branch: 'live' });
    const [writer, replica] = named('live')?.endpoints ?? [];
    const source = { id, label: 'Neon branch live', pooled: false, readOnly: false };
    expect(await sourceAt(hostOf(writer?.id))).toEqual(source);
    expect(await sourceAt(hostOf(writer?.id, '-pooler'))).toEqual({ ...source, pooled: true });
    expect(await sourceAt(hostOf(replica?.id))).toEqual({ ...source, readOnly: true });
  });

  it('is not found for another project’s or provider’s host', async () => {
    expect(await sourceAt(hostOf('ep-other-lake-12345678'))).toBeUndefined();
    expect(await sourceAt(`${named('main')?.endpoints[0]?.id}.db.example.test`)).toBeUndefined();
  });
});

describe('a copy', () => {
  it('[MUT-1160] is an expiring child with its own password, and leaves the source’s alone [SEC-1160]', async () => {
    const production = passwordOf('main');
    const progress = await copy();
    const endpoint = named('copy')?.endpoints[0]?.id;
    const hosts = { host: hostOf(endpoint), pooledHost: hostOf(endpoint, '-pooler'), port: 5432 };
    expect(progress).toMatchObject({ is: 'ready', copy: { ...hosts, password: passwordOf('copy') } });
    expect(JSON.stringify(progress)).not.toContain(production);
    expect(passwordOf('main')).toBe(production);
    expect(named('copy')).toMatchObject({ parentId: demo.neonRootBranch, expiry: { at: expect.any(Number) } });
  });

  it('is returned unchanged by a repeated call, even after the source’s password has changed', async () => {
    const first = await copy();
    const writes = world.writes();
    world.sim.control.edit('neon.rotate', { branch: 'main' });
    expect(await copy()).toEqual(first);
    expect(world.writes()).toBe(writes);
  });

  it('does not keep the connection’s password if the source’s changes in between', async () => {
    const sourcePassword = passwordOf('main');
    world.sim.control.rule({ on: 'POST /projects/*/branches', drop: true });
    await neonCopies.create(requestWith({ sourcePassword }), call);
    world.sim.control.edit('neon.rotate', { branch: 'main' });
    await copy({ sourcePassword });
    expect(passwordOf('copy')).not.toBe(sourcePassword);
  });

  const faults: RuleInput[] = [
    { drop: true },
    { reset: true },
    { nonsense: 'html' },
    { fail: { status: 423 }, times: 9 },
  ];
  const writes = ['POST /projects/*/branches', 'POST /projects/*/branches/*/roles/*/reset_password'];
  it.each(writes.flatMap((on) => faults.map((fault) => ({ on, ...fault }))))('exists once after %j', async (rule) => {
    world.sim.control.rule(rule);
    expect(await copy()).toMatchObject({ is: 'ready', copy: { password: passwordOf('copy') } });
    expect(names()).toEqual(['main', 'copy']);
    expect(passwordOf('copy')).not.toBe(passwordOf('main'));
  });

  it('exists once after two calls at the same time', async () => {
    await Promise.all([neonCopies.create(requestWith({}), call), neonCopies.create(requestWith({}), call)]);
    expect(await copy()).toMatchObject({ is: 'ready', copy: { password: passwordOf('copy') } });
    expect(names()).toEqual(['main', 'copy']);
  });

  it('waits while Neon’s operations run', async () => {
    world.sim.control.set({ neon: { operationMs: 600_000 } });
    const progress = await neonCopies.create(requestWith({}), call);
    expect(progress).toMatchObject({ is: 'waiting', why: expect.stringContaining('has the status running') });
  });

  it('is found on a later page', async () => {
    world.sim.control.set({ neon: { pageSize: 2 } });
    for (const name of ['a-copy', 'b-copy', 'c-copy']) world.sim.control.edit('neon.create', { name });
    expect(await copy()).toMatchObject({ is: 'ready' });
    await neonCopies.remove('copy', call);
    expect(names()).toEqual(['main', 'a-copy', 'b-copy', 'c-copy']);
  });

  it('keeps the password that Neon gives the child of a protected branch', async () => {
    world.sim.control.edit('neon.protect', { branch: 'main' });
    expect(await copy()).toMatchObject({ is: 'ready', copy: { password: passwordOf('copy') } });
    expect(world.writes()).toBe(1);
  });

  it('gives a password to a role that was created with SQL', async () => {
    world.sim.control.edit('neon.sqlRole', { branch: 'main', name: 'migrator', password: 'set-with-sql' });
    const progress = await copy({ role: 'migrator' });
    expect(progress).toMatchObject({ is: 'ready', copy: { password: expect.stringMatching(/^npg_/) } });
    expect(await copy({ role: 'migrator' })).toEqual(progress);
    expect(passwordOf('main', 'migrator')).toBe('set-with-sql');
  });

  it.each([
    ['does not store passwords', { storePasswords: false }, {}],
    ['limit of branches', { branches: 1 }, {}],
    ['does not manage the connection', {}, { role: 'unknown' }],
    ['no longer exists', {}, { source: 'br-gone' }],
  ])('is not created if Neon says: %s', async (why, neon, changes) => {
    world.sim.control.set({ neon });
    expect(await copy(changes)).toEqual({ is: 'unavailable', why: expect.stringContaining(why) });
    expect(names()).toEqual(['main']);
  });

  it('is not created from a branch that expires', async () => {
    await copy();
    const progress = await copy({ name: 'second', source: named('copy')?.id ?? '' });
    expect(progress).toEqual({ is: 'unavailable', why: expect.stringContaining('expires') });
  });

  it('[MUT-1161] is never another branch with that name', async () => {
    world.sim.control.edit('neon.create', { name: 'copy' });
    expect(await copy()).toEqual({ is: 'unavailable', why: 'another Neon branch is already named copy' });
    expect(world.writes()).toBe(0);
  });
});

describe('the removal of a copy', () => {
  it('can be repeated, also after a lost answer', async () => {
    await copy();
    world.loseNextAnswer();
    await neonCopies.remove('copy', call);
    await neonCopies.remove('copy', call);
    expect(names()).toEqual(['main']);
  });

  it('[MUT-1162] leaves a branch that only has its name [SEC-1161]', async () => {
    const expires_at = new Date(Date.now() + 3_600_000).toISOString();
    await send('POST', '', { branch: { name: 'copy', expires_at } });
    await neonCopies.remove('copy', call);
    await neonCopies.remove('main', call);
    expect(names()).toEqual(['main', 'copy']);
  });

  it.each([{ name: 'kept' }, { protected: true }, { expires_at: null }])(
    'leaves one that someone changed with %j',
    async (change) => {
      await copy();
      await send('PATCH', `/${named('copy')?.id}`, { branch: change });
      for (const name of ['copy', 'kept']) await neonCopies.remove(name, call);
      expect(branches()).toHaveLength(2);
    },
  );
});

describe('a branch whose copy was left behind', () => {
  let id: string;
  async function apply(reset_on: number, ledger: Partial<OpCall> = {}): Promise<void> {
    const params = resolve({ name: 'live', reset_on });
    const reading = await branch.read(params, { ...call, ...ledger });
    await branch.apply(params, reading, branch.diff(params, reading, context), call);
  }
  const destroy = () => branch.destroy({ key: 'branch:live', id, hash: '', label: '' }, call);

  beforeEach(async () => {
    await apply(1);
    id = named('live')?.id ?? '';
    await copy({ source: id });
  });

  it('is listed without it, and can be rebuilt', async () => {
    expect(await branch.list?.(resolve({}), call)).toMatchObject([{ id }]);
    expect(await branch.listMarked?.(call)).toMatchObject([{ id }]);
    expect(await branch.databases?.whyKept?.(id, call)).toBeUndefined();
  });

  it('can be reset', async () => {
    const lastWrites = new Map([['branch:live', { recall: { reset_on: '1', last_reset: 'never' } }]]);
    await apply(2, { recorded: new Map([['branch:live', id]]), lastWrites });
    expect(named('live')?.restored).toBeDefined();
  });

  it('can be deleted', async () => {
    await destroy();
    expect(names()).toEqual(['main']);
  });

  it('keeps all its children if one is not a copy', async () => {
    world.sim.control.edit('neon.create', { name: 'child', parent: 'live' });
    await expect(destroy()).rejects.toThrow('has children');
    expect(names()).toEqual(['main', 'live', 'copy', 'child']);
  });
});
