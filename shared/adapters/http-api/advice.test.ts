import { expect, test } from 'vitest';
import { createHarness } from '../../../test/support/harness/harness.ts';
import type { Problem } from '../../errors/error.ts';
import { ProviderError } from '../../http/provider-error.ts';
import type { ProviderHttp } from '../../http/request.ts';
import type { Op } from '../../model/op/op.ts';
import { createRegistry } from '../registry.ts';
import { listItem } from './list-item/list-item.ts';
import { resource } from './resource/resource.ts';

type Item = { name: string; values: number[] };

const failures: Record<string, Problem> = {
  '/refused': { code: 'PROVIDER_INVALID', message: 'Conflicts', details: { status: 422 } },
  '/locked': { code: 'PROVIDER_TRANSIENT', message: 'Internal Server Error', details: { status: 500 } },
  '/clients': { code: 'PROVIDER_TRANSIENT', message: 'unknown_error', details: { status: 500 } },
  '/config': { code: 'PROVIDER_NOT_FOUND', message: 'CONFIGURATION_NOT_FOUND', details: { status: 404 } },
};

/** Like Keycloak, it stores names in lower case. Like PowerDNS, it deletes an object without values. */
function api(): ProviderHttp {
  const items = new Map<string, Item>();
  return {
    async send({ method, path, body }) {
      const failure = failures[path];
      if (failure) throw new ProviderError(failure, failure.message);
      if (path === '/copies') return [1, 2].map((id) => ({ id, name: 'a' })) as never;
      if (path === '/texts')
        return [...items.values()].map((item) => ({ ...item, values: item.values.map(String) })) as never;
      if (method === 'GET') return [...items.values()].filter(({ values }) => values.length > 0) as never;
      const { name, values } = body as Item;
      items.set(name, { name: name.toLowerCase(), values });
      return undefined as never;
    },
  };
}

const object = (name: string, path = '/zone', values = [1]): object => ({
  op: 'resource',
  find: { path: '/zone', match: { name } },
  create: { method: 'PATCH', path },
  update: { method: 'PUT', path },
  delete: { path: `/zone/${name}` },
  fields: { values },
});

const listedAt = (path: string): object => ({ ...object('a'), find: { path, match: { name: 'a' } } });

test.each([
  ['delete the extra objects', [listedAt('/copies')]],
  ['quote numbers', [listedAt('/texts')]],
  ['names and IDs that the line', [listedAt('/config')]],
  ['puts in this path', [object('a', '/config')]],
  ['in lower case', [object('A')]],
  ['remove the line', [object('a'), object('a', '/zone', [])]],
  ['prune the old line', [object('a'), object('b', '/refused')]],
  [
    'each value of `redirectUris`.',
    [
      {
        ...object('a'),
        create: { path: '/clients' },
        fields: { description: 'x'.repeat(255), redirectUris: ['x'.repeat(256)] },
      },
    ],
  ],
  [
    'each value of `description`.',
    [object('a'), { ...object('a', '/clients'), fields: { description: 'x'.repeat(256) } }],
  ],
  ['order them with', [object('a', '/locked')]],
  ['gone_status: [422]', [{ op: 'resource', read: { path: '/refused' }, create: { path: '/zone' } }]],
  ['open Authentication', [{ op: 'list_item', parent: { path: '/config' }, list_path: '/domains', item: 'a' }]],
])('a failed line’s advice has “%s”', async (advice, versions) => {
  const registry = createRegistry([listItem as Op, resource as Op]);
  const harness = createHarness('installation', { registry, provider: api() });
  const tip = '9'.repeat(40);
  const policy = { version: 1, environments: { preview: { http_hosts: ['dns.example'] } } };
  harness.code.commit(tip, 'lockkeeper.yaml', JSON.stringify(policy));
  harness.code.tips.set('main', tip);
  const providers = { http: { dns: { base_url: 'https://dns.example' } } };
  let report: unknown;

  for (const [at, line] of versions.entries()) {
    harness.pull(7, `c${at}`, [{ id: 'record', adapter: 'http', api: 'dns', ...line }], { providers });
    const run = await harness.command({ commit: `c${at}`, scope: 'pr-7', branch: 'feat-7' });
    await harness.quiet();
    report = await harness.report(run);
  }

  expect(JSON.stringify(report)).toContain(advice);
});
