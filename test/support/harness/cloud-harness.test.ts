import { afterAll, beforeAll, expect, it } from 'vitest';
import { demo } from '../../../infra/simulator/seed.ts';
import { type ClockedCloud, openCloud } from './cloud.ts';
import { createCloudHarness } from './cloud-harness.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud();
});
afterAll(() => cloud.stop());

const plan = `version: 1
providers:
  neon: { project: ${demo.neonProject} }
changes:
  - { id: db, adapter: neon, op: branch, name: feat }
`;

it('runs a pull request from webhook to destroy through the handlers and real adapters', async () => {
  const house = createCloudHarness(cloud);
  const { control } = house.sim;
  control.edit('github.push', { branch: 'feat', files: { 'release.plan.yaml': plan } });
  const { number } = control.edit('github.open', { branch: 'feat' });
  expect(await house.webhook(control.webhook('pull_request.opened', { number }))).toMatchObject({ status: 202 });
  await house.quiet();
  expect(house.runs().map((run) => [run.kind, run.outcome])).toEqual([['apply', 'complete']]);
  control.edit('github.close', { number });
  await house.webhook(control.webhook('pull_request.closed', { number }));
  await house.quiet();
  expect(house.runs().map((run) => [run.kind, run.outcome])).toEqual([
    ['apply', 'complete'],
    ['destroy', 'complete'],
  ]);
  expect(house.sim.writes({ provider: 'neon' }).map(({ method }) => method)).toEqual(['POST', 'POST', 'DELETE']);
});

it('a hanging request times out without real waiting', async () => {
  const house = createCloudHarness(cloud);
  const { control } = house.sim;
  control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hang: true });
  control.edit('github.push', { branch: 'feat', files: { 'release.plan.yaml': plan } });
  const { number } = control.edit('github.open', { branch: 'feat' });
  const before = house.clock.now();
  await house.webhook(control.webhook('pull_request.opened', { number }));
  await house.quiet();
  const [run] = house.runs();
  expect(house.report(run?.id ?? '')?.lines[0]?.problem?.code).toBe('PROVIDER_TIMEOUT');
  expect(house.clock.now() - before).toBeGreaterThanOrEqual(30_000);
});
