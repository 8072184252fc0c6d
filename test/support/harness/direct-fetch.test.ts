import { expect, onTestFinished, test } from 'vitest';
import { demo } from '../../../infra/simulator/seed.ts';
import { startSim } from '../../../infra/simulator/sim.ts';
import { directFetch } from './direct-fetch.ts';

const signedIn = { headers: { authorization: 'Bearer token' } };

async function start() {
  const sim = await startSim();
  onTestFinished(() => sim.stop());
  return { sim, send: directFetch(sim), branches: `${sim.urls.neon}/projects/${demo.neonProject}/branches` };
}

const partsOf = async (response: Response) => ({
  status: response.status,
  type: response.headers.get('content-type'),
  body: { ...JSON.parse(await response.text()), request_id: undefined },
});

test.each([
  [200, signedIn],
  [401, {}],
])('gets the same %i as a request over a socket, which the simulator logs alike', async (status, init) => {
  const { sim, send, branches } = await start();
  const [direct, real] = [await send(branches, init), await fetch(branches, init)];
  expect(direct).not.toBeInstanceOf(Response);
  expect(direct.status).toBe(status);
  expect(await partsOf(direct)).toEqual(await partsOf(real));
  const [first, second] = sim.requests();
  expect({ ...first, at: 2 }).toEqual(second);
});

test('meets a fault on a real connection, once', async () => {
  const { sim, send, branches } = await start();
  sim.control.rule({ provider: 'neon', on: 'GET /projects/*/branches', reset: true });
  await expect(send(branches, signedIn)).rejects.toThrow('fetch failed');
  expect((await send(branches, signedIn)).status).toBe(200);
  expect(sim.requests()).toHaveLength(2);
});
