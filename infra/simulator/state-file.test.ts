import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { at, sendRequest } from './ask.fixture.ts';
import { demo } from './seed.ts';
import { startSim } from './sim.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'sim-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

describe('the simulator state file', () => {
  it('survives a restart without reusing ids', async () => {
    const file = join(folder, 'state', 'cloud.json');
    const create = async (url: string) =>
      at((await sendRequest('POST', `${url}/redirect_urls`, { url: `https://${Math.random()}.example` })).json, 'id');
    const first = await startSim({ file });
    const before = [await create(first.urls.clerk), await create(first.urls.clerk)];
    await first.stop();
    const second = await startSim({ file });
    const after = await create(second.urls.clerk);
    const listed = (await sendRequest('GET', `${second.urls.clerk}/redirect_urls`)).json as { id: string }[];
    await second.stop();
    expect(listed.map((each) => each.id)).toEqual([after, ...before.toReversed(), expect.stringMatching(/^ru_/)]);
    expect(new Set([...before, after]).size).toBe(3);
  });

  it('is saved after each change, owner-only, with no temporary files left', async () => {
    const file = join(folder, 'cloud.json');
    const sim = await startSim({ file });
    sim.control.edit('clerk.add', { url: 'https://a.example' });
    sim.control.set({ neon: { pageSize: 2 } });
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({
      clerk: { redirects: [{}, { url: 'https://a.example' }] },
      neon: { settings: { pageSize: 2 } },
    });
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(readdirSync(folder)).toEqual(['cloud.json']);
    await sim.stop();
  });

  it('includes a build started by a query', async () => {
    const file = join(folder, 'cloud.json');
    const sim = await startSim({ file });
    await sendRequest('GET', `${sim.urls.vercel}/v7/deployments?projectId=${demo.vercelProject}&sha=abc`);
    expect(at(JSON.parse(readFileSync(file, 'utf8')), 'vercel', 'projects', 0, 'deployments', 0, 'sha')).toBe('abc');
    await sim.stop();
  });

  it('is rejected if invalid', async () => {
    const file = join(folder, 'other.json');
    writeFileSync(file, '{"format":2}');
    await expect(startSim({ file })).rejects.toThrow(/fake cloud of format 1/);
  });
});
