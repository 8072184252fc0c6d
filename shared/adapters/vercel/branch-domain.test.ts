import { afterAll, beforeEach, expect, it } from 'vitest';
import { context, resolve } from '../../../infra/adapter-testing/contract/op-contract.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { startSim } from '../../../infra/simulator/sim.ts';
import type { Exchange } from '../../../infra/simulator/wire/exchange.ts';
import { loadValidators, verdictOf } from '../../../test/contract/published/record.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import { opBinder } from '../bind.ts';
import { branchDomain } from './branch-domain.ts';

const name = 'pr-7.example.com';
const exchanges: Exchange[] = [];
const sim = await startSim({ watch: (exchange) => exchanges.push(exchange) });
afterAll(() => sim.stop());
beforeEach(() => {
  sim.control.reset();
  exchanges.length = 0;
});

const provider = { project: demo.vercelProject, team: demo.vercelTeam };
const bind = opBinder({
  baseUrls: { VERCEL_API_URL: sim.urls.vercel },
  redact: (text) => text,
  clock: { now: () => 0, sleep: async () => {} },
  timeoutMs: 300_000,
});
const binding = { line: 'site', credentials: { VERCEL_TOKEN: 'made-up' }, provider, context };
const call = { ...bind(branchDomain, { ...binding, guard: { beforeWrite: () => {} } }), identity: provider };

async function apply(domain = name, branch = context.branch): Promise<LiveResource> {
  const params = resolve({ domain, branch });
  const reading = await branchDomain.read(params, call);
  const applied = await branchDomain.apply(params, reading, branchDomain.diff(params, reading, context), call);
  expect.assert(applied.done && applied.resources[0]);
  return applied.resources[0];
}

const domains = () => sim.state().vercel.projects[0]?.domains ?? [];

it.each([
  ['serves production', {}],
  ['serves branch other', { gitBranch: 'other' }],
  ['serves a custom environment', { customEnvironmentId: 'env_staging' }],
  ['redirects to example.com', { redirect: 'example.com' }],
])('a domain that now %s is neither taken nor deleted', async (says, use) => {
  const created = await apply();
  sim.control.edit('vercel.domain', { name, ...use });
  await expect(apply(name.toUpperCase())).rejects.toThrow(says);
  expect(await branchDomain.lookup({ key: created.key }, call)).toBeUndefined();
  await branchDomain.destroy(created, call);
  expect(sim.writes()).toHaveLength(1);
});

it('a name that a production wildcard serves is refused, but a deeper one is not', async () => {
  sim.control.edit('vercel.domain', { name: '*.example.com' });
  await expect(apply()).rejects.toThrow('*.example.com serves production');
  await apply('pr-7.preview.example.com');
  expect(domains()).toHaveLength(2);
});

it('another project keeps its domain', async () => {
  sim.control.edit('vercel.addProject', { name: 'blog' });
  sim.control.edit('vercel.domain', { project: 'blog', name });
  await expect(apply()).rejects.toThrow('in use by another project');
  expect(domains()).toEqual([]);
});

it('a domain that somebody added again is not deleted', async () => {
  const created = await apply();
  sim.control.edit('vercel.removeDomain', { name });
  sim.control.edit('vercel.domain', { name, gitBranch: context.branch });
  await branchDomain.destroy(created, call);
  expect(domains()).toHaveLength(1);
});

it('the target of a redirect stays, and destroy says why', async () => {
  const created = await apply();
  sim.control.edit('vercel.domain', { name: 'old.example.com', redirect: name });
  await expect(branchDomain.destroy(created, call)).rejects.toThrow('redirects');
  expect(domains()).toHaveLength(2);
});

it.each([
  ['https://a.example.com', 'feat'],
  ['feat/x.example.com', 'feat'],
  ['*.example.com', 'feat'],
  ['www.example.com.', 'feat'],
  [name, ''],
])('%j for branch %j is refused without a request', async (domain, branch) => {
  await expect(apply(domain, branch)).rejects.toMatchObject({ code: 'PARAM_INVALID' });
  expect(exchanges).toEqual([]);
});

it('adding, verifying and removing a domain conform to Vercel’s schemas', async () => {
  sim.control.set({ vercel: { unprovenDomains: ['example.com'] } });
  await apply();
  sim.control.set({ vercel: { unprovenDomains: [] } });
  await branchDomain.destroy(await apply(), call);
  expect(sim.writes()).toHaveLength(3);
  expect(verdictOf(exchanges, await loadValidators())).toMatchObject({
    departures: [],
    unchecked: ['vercel GET /v9/projects/:project/domains/:domain 404'],
  });
});

it.each([
  ['pr.bücher.example', '`pr.xn--bcher-kva.example`'],
  ['feat_x.example.com', 'letters, digits or inner hyphens'],
  [`${'a'.repeat(64)}.example.com`, '1 to 63'],
  ['feat/x.example.com', 'without a scheme, path or wildcard'],
])('the refusal of %s names the rule that it breaks', async (domain, says) => {
  await expect(apply(domain)).rejects.toThrow(says);
});
