import { describe, expect, it, onTestFinished } from 'vitest';
import { context, resolve } from '../../infra/adapter-testing/contract/op-contract.ts';
import { demo } from '../../infra/simulator/seed.ts';
import { branch } from '../../shared/adapters/neon/branch.ts';
import { env } from '../../shared/adapters/vercel/env.ts';
import type { ProviderHttp } from '../../shared/http/request.ts';
import type { Params, ProviderBlock } from '../../shared/model/config/plan.ts';
import type { Op } from '../../shared/model/op/op.ts';
import { simWorld } from './sim-world.ts';

/** Counts the requests and parsed response bytes of reading one line. */
async function meter(op: Op, provider: ProviderBlock) {
  const { sim, call, stop } = await simWorld(op, provider);
  onTestFinished(stop);
  const identity = await op.identity(call);

  async function read(params: Params, method: 'read' | 'list' = 'read') {
    const traffic = { requests: 0, bytes: 0, mostAtOnce: 0 };
    let running = 0;
    const http: ProviderHttp = {
      async send(request) {
        expect(request.query?.['decrypt']).toBeUndefined();
        traffic.requests += 1;
        traffic.mostAtOnce = Math.max(traffic.mostAtOnce, ++running);
        const response = await call.http.send(request).finally(() => running--);
        traffic.bytes += JSON.stringify(response).length;
        return response;
      },
    };
    const args = [resolve(op.defaults(params, context)), { ...call, identity, http }] as const;
    const resources = method === 'list' ? await op.list?.(...args) : (await op.read(...args)).resources;
    return { ...traffic, found: resources?.length };
  }
  return { control: sim.control, read };
}

const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, at) => from + at);

describe('reading a Neon line', () => {
  it.each([
    ['a new branch', { name: 'new' }, 'main', 0],
    ['a parent given by id', { name: 'new', parent: demo.neonRootBranch }, 'main', 0],
    ['a project without main', { name: 'new' }, 'production', 0],
    ['a name that starts all others', { name: 'pr-1' }, 'main', 1],
  ])('costs the same with 10 and 300 branches: %s', async (_name, params, root, found) => {
    const { control, read } = await meter(branch, { project: demo.neonProject });
    control.edit('neon.create', { name: 'pr-1' });
    if (root !== 'main') control.edit('neon.rename', { branch: 'main', to: root });
    for (const at of range(1000, 1010)) control.edit('neon.create', { name: `pr-${at}` });
    const small = await read(params);
    for (const at of range(1010, 1300)) control.edit('neon.create', { name: `pr-${at}` });
    expect(await read(params)).toEqual({ ...small, found });
  });

  it('finds the exact name behind a page of partial matches, and takes none of those for it', async () => {
    const { control, read } = await meter(branch, { project: demo.neonProject });
    for (const name of ['DB', ...range(0, 12).map((at) => `a${at}-db`)]) control.edit('neon.create', { name });
    expect(await read({ name: 'db' })).toMatchObject({ found: 0 });
    control.edit('neon.create', { name: 'db' });
    expect(await read({ name: 'db' })).toMatchObject({ found: 1 });
  });
});

describe('reading a Vercel line', () => {
  it('looks for unmanaged variables without listing other previews', async () => {
    const { control, read } = await meter(env, { project: demo.vercelProject, team: demo.vercelTeam });
    const { found = 0 } = await read({}, 'list');
    control.edit('vercel.add', { key: 'SHARED', value: 'value', target: 'preview' });
    control.edit('vercel.add', { key: 'STRAY', value: 'value', branch: context.branch });
    const small = await read({}, 'list');
    for (const at of range(0, 300)) control.edit('vercel.add', { key: 'STRAY', value: 'other', branch: `other-${at}` });
    expect(await read({}, 'list')).toEqual({ ...small, requests: 1, found: found + 2 });
  });

  it.each([{ target: 'preview', branch: context.branch }, { target: 'production' }] as const)(
    'decrypts only its own values, five at a time, however many previews exist: $target',
    async (place) => {
      const { control, read } = await meter(env, { project: demo.vercelProject, team: demo.vercelTeam });
      const values = Object.fromEntries(range(0, 12).map((at) => [`OWN_${at}`, 'value']));
      for (const key of [...Object.keys(values), 'NEIGHBOR'])
        control.edit('vercel.add', { ...place, key, value: 'value' });
      const small = await read({ ...place, values });
      expect(small).toMatchObject({ found: 12, requests: 13, mostAtOnce: 5 });
      for (const at of range(0, 300))
        control.edit('vercel.add', { key: 'OWN_0', value: 'other', branch: `other-${at}` });
      expect(await read({ ...place, values })).toEqual(small);
    },
  );
});
