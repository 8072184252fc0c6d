import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { localTiming } from '../../../../../infra/constructs/timing.ts';
import { registry } from '../../../../../shared/adapters/registry.ts';
import type { Run } from '../../../../../shared/model/run/run.ts';
import { createRedactor } from '../../../../../shared/redact/redactor.ts';
import type { Ports } from '../../../../../shared/runtime/ports.ts';
import { memoryTable } from '../../../../../test/support/ports/memory-table.ts';
import { type CheckPlan, loadCheck, missingVariables, ownJobReason } from './check-needs.ts';

const smoke = { id: 'smoke', adapter: 'command', op: 'run', run: './smoke', repeatable: true };
const probe = { id: 'smoke', adapter: 'http', op: 'action', api: 'shop', path: '/health' };
const db = { id: 'db', adapter: 'neon', op: 'branch' };
const secret = { env: { TOKEN: { secret: 'env://TOKEN' } } };

const check = {
  repository: { id: '1', name: 'acme/shop', defaultBranch: 'main' },
  plan: { name: 'default', path: 'release.plan.yaml' },
  ...{ environment: 'staging', scope: 'main', branch: 'main', commit: 'a'.repeat(40) },
  request: { purpose: { name: 'verification', run: 'b', selection: { only: ['smoke'] } }, options: {} },
} as unknown as Run;

/** What the check needs in a job that has only `NEON_API_KEY`. */
async function needsOf(changes: object[], { api = {}, staging = {} } = {}): Promise<unknown[]> {
  const providers = { neon: { project: 'shop' }, http: { shop: { base_url: 'https://shop.example', ...api } } };
  const settings = { commands: {}, http_hosts: ['shop.example'], credentials: ['*'], ...staging };
  const files: Record<string, object> = {
    'release.plan.yaml': { version: 1, environments: ['staging', 'production'], providers, changes },
    'lockkeeper.yaml': { version: 1, environments: { staging: settings } },
  };
  const ports = {
    ...{ registry, table: memoryTable().table, timing: localTiming, redactor: createRedactor(), mode: 'postgres' },
    variable: (name: string) => (name === 'NEON_API_KEY' ? 'key' : undefined),
    codeHost: {
      defaultTip: async () => check.commit,
      file: async (_repository: unknown, path: string) => files[path] && Buffer.from(stringify(files[path])),
    },
  } as unknown as Ports;
  const plan = await loadCheck(ports, check);
  expect(plan).toHaveProperty('lines');
  return [await ownJobReason(ports, check, plan as CheckPlan), missingVariables(ports, check, plan as CheckPlan)];
}

it('lets any job run a check without credentials, whatever the other lines need', async () => {
  expect(await needsOf([db, { ...smoke, ...secret, id: 'deploy' }, smoke])).toEqual([undefined, []]);
});

it('[MUT-4071] keeps a check for its own jobs if it, or a line that it needs, takes anything from the job', async () => {
  const role = { commands: { role: 'arn:aws:iam::111122223333:role/smoke' } };
  const auth = { auth: { bearer_env: 'SHOP_TOKEN' } };

  expect(await needsOf([{ ...smoke, ...secret }])).toEqual(['line smoke reads `env://TOKEN`', ['TOKEN']]);
  expect(await needsOf([db, { ...smoke, depends_on: ['db'] }])).toEqual(['line db reads `NEON_API_KEY`', []]);
  expect(await needsOf([probe], { api: auth })).toEqual(['line smoke reads `SHOP_TOKEN`', ['SHOP_TOKEN']]);
  expect(await needsOf([smoke], { staging: role })).toEqual(['line smoke assumes a role in AWS', []]);
});
