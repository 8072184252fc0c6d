import { expect, it } from 'vitest';
import { adapters } from '../../adapters.ts';
import { describeOpContract, type TrialWorld } from '../../infra/adapter-testing/contract/op-contract.ts';
import { registry } from '../../shared/adapters/registry.ts';
import { allOps, type Op } from '../../shared/model/op/op.ts';
import { contractOf, providerContracts, type SimTrial } from './provider-contracts.ts';
import { credential, simWorld } from './sim-world.ts';

/** These lines have different parents, so they get the contract's 404s. */
const httpTrials: readonly SimTrial[] = [
  {
    op: 'resource',
    provider: { hooks: { base_url: 'https://api.hooks.example/v1', auth: { bearer_env: 'HOOKS_TOKEN' } } },
    params: {
      api: 'hooks',
      vars: { project: 'a/b' },
      find: { path: '/projects/{project}/webhooks', list_path: '/items', match: { name: 'pr-7' }, next: '/next' },
      read: { path: '/projects/{project}/webhooks/{id}' },
      create: { method: 'POST', path: '/projects/{project}/webhooks', body: { signing: { secret: 'env://SIGNING' } } },
      update: { method: 'PATCH' },
      fields: {
        url: 'https://pr-7.example',
        '/filter/events': ['deploy', 'rollback'],
        level: 3,
        password: { secret: 'env://SIGNING' },
      },
      outputs: { url: '/url', token: { path: '/token', sensitive: true }, filter: '/filter' },
    },
    secrets: { 'env://SIGNING': 'correct-horse-battery' },
    arrange: (sim) => {
      sim.control.set({ rest: { pageSize: 1 } });
      for (const name of ['other', 'another'])
        sim.control.edit('rest.add', { path: '/api.hooks.example/v1/projects/a%2Fb/webhooks', body: { name } });
    },
  },
  ...(['field', 'parent', ['/name']] as const).map(
    (send): SimTrial => ({
      op: 'list_item',
      provider: {
        login: { base_url: 'https://api.login.example', auth: { header: 'X-Api-Key', value_env: 'LOGIN_APIKEY' } },
      },
      params: {
        api: 'login',
        parent: { path: '/config/auth', method: 'PATCH', send: typeof send === 'string' ? send : [...send] },
        list_path: '/origins',
        item: 'https://pr-7.example',
      },
      arrange: (sim) =>
        void sim.control.edit('rest.put', {
          path: '/api.login.example/config/auth',
          body: { name: 'main', origins: ['https://theirs.example'] },
        }),
    }),
  ),
  {
    op: 'list_item',
    provider: { flags: { base_url: 'https://api.flags.example', auth: { bearer_env: 'FLAGS_TOKEN' } } },
    params: {
      api: 'flags',
      parent: { path: '/flags/cart', method: 'PUT', send: 'parent' },
      list_path: '/rules',
      key_field: 'key',
      item: { key: 'pr-7', on: true, note: { secret: 'env://NOTE' } },
    },
    secrets: { 'env://NOTE': 'correct-horse-battery' },
    arrange: (sim) =>
      void sim.control.edit('rest.put', {
        path: '/api.flags.example/flags/cart',
        body: { rules: [{ key: 'all', on: false }] },
      }),
  },
  {
    op: 'list_item',
    provider: { config: { base_url: 'https://api.config.example', auth: { bearer_env: 'CONFIG_TOKEN' } } },
    params: {
      api: 'config',
      parent: { path: '/config', method: 'PATCH' },
      shape: 'map',
      list_path: '/vars',
      item: 'URL',
      value: { secret: 'env://NOTE' },
    },
    secrets: { 'env://NOTE': 'correct-horse-battery' },
    arrange: (sim) =>
      void sim.control.edit('rest.put', { path: '/api.config.example/config', body: { vars: { OTHER: '1' } } }),
  },
  {
    op: 'list_item',
    provider: { config: { base_url: 'https://api.config.example', auth: { bearer_env: 'CONFIG_TOKEN' } } },
    params: {
      api: 'config',
      parent: { path: '/config', method: 'PATCH' },
      shape: 'delimited',
      list_path: '/hosts',
      item: 'pr-7.example',
    },
    arrange: (sim) =>
      void sim.control.edit('rest.put', {
        path: '/api.config.example/config',
        body: { hosts: 'a.example, b.example' },
      }),
  },
];

const candidates = [
  ...providerContracts.flatMap(({ adapter, trials }) => trials.map((trial) => ({ ...trial, adapter: adapter.name }))),
  ...httpTrials.map((trial) => ({ ...trial, adapter: 'http' })),
];

for (const {
  adapter,
  op: name,
  provider,
  arrange,
  destroy = 'removes',
  secondCreate = 'refused',
  ...rest
} of candidates) {
  const op = registry.find(adapter, name) as Op;
  const remove = contractOf(adapter)?.deleteParent;
  async function world(): Promise<TrialWorld> {
    const made = await simWorld(op, provider, arrange);
    return { ...made, ...(remove && { deleteParent: () => void remove(made.sim) }) };
  }
  describeOpContract({ ...rest, op, credential, destroy, secondCreate, world });
}

it('every resource op has a contract test', () => {
  const known = allOps(registry)
    .filter((op) => !op.manual && !op.action && !op.stack && !op.command && !op.promotes && !adapters.includes(op))
    .map((op) => `${op.adapter}.${op.name}`);
  expect([...new Set(candidates.map(({ adapter, op }) => `${adapter}.${op}`))].sort()).toEqual(known.sort());
});
