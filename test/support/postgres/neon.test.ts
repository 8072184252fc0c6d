import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { at, sendRequest } from '../../../infra/simulator/ask.fixture.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { lacksPostgres, type PostgresSim, query, startPostgresSim } from './neon.ts';

describe.skipIf(lacksPostgres('the tests of Neon branches on real databases'))('a Neon branch on PostgreSQL', () => {
  let sim: PostgresSim;
  let branches: string;
  beforeAll(async () => {
    sim = await startPostgresSim();
    branches = `${sim.urls.neon}/projects/${demo.neonProject}/branches`;
    await query(sim.urlOf('main'), "CREATE TABLE people AS SELECT 'kim' AS name");
  });
  afterAll(() => sim?.stop());

  async function create(branch: object): Promise<{ path: string; uri: string }> {
    const { json } = await sendRequest('POST', branches, { branch, endpoints: [{ type: 'read_write' }] });
    await sendRequest('GET', branches.replace(/branches$/, 'operations'));
    return {
      path: `${branches}/${at(json, 'branch', 'id')}`,
      uri: String(at(json, 'connection_uris', 0, 'connection_uri')),
    };
  }
  const people = (uri: string): Promise<unknown[]> => query(uri, 'SELECT name FROM people');
  const onMain = (uri: string): string =>
    Object.assign(new URL(uri), { search: new URL(sim.urlOf('main')).search }).href;

  it('is a copy of its parent, passwords included, until it is changed, reset or deleted', async () => {
    const { path, uri } = await create({ name: 'copy' });
    await query(uri, "INSERT INTO people VALUES ('robin')");
    expect([await people(uri), await people(onMain(uri))]).toEqual([['kim', 'robin'], ['kim']]);

    await sendRequest('POST', `${path}/roles/${demo.neonRole}/reset_password`);
    expect(await people(sim.urlOf('copy'))).toHaveLength(2);
    await expect(people(uri)).rejects.toThrow('password authentication failed');
    await expect(people(onMain(sim.urlOf('copy')))).rejects.toThrow('password authentication failed');

    await sendRequest('POST', `${path}/restore`, { source_branch_id: demo.neonRootBranch });
    expect(await people(uri)).toEqual(['kim']);

    await sendRequest('DELETE', path);
    await expect(people(uri)).rejects.toThrow('ENOENT');
  });

  it('has tables but no rows if it is schema-only', async () => {
    expect(await people((await create({ name: 'empty', init_source: 'schema-only' })).uri)).toEqual([]);
  });
});
