import { describe, expect, it, onTestFinished } from 'vitest';
import { context } from '../../../infra/adapter-testing/contract/op-contract.ts';
import { apiUrls } from '../../../infra/simulator/api-urls.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { opBinder } from '../../../shared/adapters/bind.ts';
import { branch } from '../../../shared/adapters/neon/branch.ts';
import { neonCopies } from '../../../shared/adapters/neon/copies.ts';
import type { CopyProgress } from '../../../shared/model/op/database-copy.ts';
import { lacksPostgres, query, startPostgresSim } from '../../support/postgres/neon.ts';

describe.skipIf(lacksPostgres('the copy of a real database'))('a copy of a real database', () => {
  it('has the rows of the branch at the connection’s port, and a password that does not open that branch', async () => {
    const sim = await startPostgresSim({ tcp: true });
    onTestFinished(() => sim.stop());
    const provider = { project: demo.neonProject };
    const clock = { now: () => Date.now(), sleep: async () => {} };
    const bind = opBinder({ baseUrls: apiUrls(sim.urls), redact: (text) => text, clock });
    const binding = { line: 'db', credentials: { NEON_API_KEY: 'key' }, provider, context };
    const call = { ...bind(branch, { ...binding, guard: { beforeWrite: () => {} } }), identity: provider };
    const { id } = sim.control.edit('neon.create', { name: 'live' });
    await expect.poll(() => sim.urlOf('live')).toContain('127.0.0.1');
    const live = new URL(sim.urlOf('live'));
    await query(live.href, 'CREATE TABLE users AS SELECT 7 AS id');

    const address = { host: live.hostname, port: Number(live.port), user: demo.neonRole, database: demo.neonDatabase };
    expect(await neonCopies.findSource(address, call)).toMatchObject({ id, pooled: false });
    expect(await neonCopies.findSource({ ...address, port: 1 }, call)).toBeUndefined();
    const request = { name: 'copy', source: id, role: address.user, database: address.database };
    let progress: CopyProgress;
    do progress = await neonCopies.create({ ...request, expiresAt: Date.now() + 3_600_000 }, call);
    while (progress.is === 'waiting');
    if (progress.is !== 'ready') throw new Error(progress.why);

    const { pooledHost, port, password } = progress.copy;
    const copy = Object.assign(new URL(live), { hostname: pooledHost, port: String(port), password });
    expect(await query(copy.href, 'DELETE FROM users RETURNING id')).toEqual([7]);
    expect(await query(live.href, 'SELECT id FROM users')).toEqual([7]);
    const crossed = Object.assign(new URL(live), { password });
    await expect(query(crossed.href, 'SELECT 1')).rejects.toThrow('password authentication failed');
    await neonCopies.remove('copy', call);
    expect(() => sim.urlOf('copy')).toThrow('no Neon branch');
  });
});
