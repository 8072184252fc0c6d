/** What a line created is removed by the rollback, even if the API does not return it as it was sent. */

import { expect, test } from 'vitest';
import { createHarness } from '../../../test/support/harness/harness.ts';
import type { ProviderHttp } from '../../http/request.ts';
import type { Op } from '../../model/op/op.ts';
import { createRegistry } from '../registry.ts';
import { listItem } from './list-item/list-item.ts';
import { resource } from './resource/resource.ts';

type Label = { name: string; color: string };

/** Like Gitea, it drops the `#` of a colour and lowercases names. Like Vault, it answers a create without a body. */
function labelApi() {
  const state = { labels: [{ name: 'theirs', color: 'ffffff' }] };
  const stored = (label: Label): Label => ({ name: label.name.toLowerCase(), color: label.color.replace('#', '') });
  const http: ProviderHttp = {
    async send({ method, path, body }) {
      const name = path.split('/')[2];
      if (method === 'GET')
        return structuredClone(name ? state.labels.find((one) => one.name === name) : state) as never;
      if (method === 'POST') state.labels.push(stored(body as Label));
      if (method === 'PATCH')
        state.labels = [...new Map((body as typeof state).labels.map(stored).map((one) => [one.name, one])).values()];
      if (method === 'DELETE') state.labels = state.labels.filter((one) => one.name !== name);
      return undefined as never;
    },
  };
  return { state, http };
}

const object = {
  op: 'resource',
  find: { path: '/labels', list_path: '/labels', match: { name: 'ours' } },
  id_path: '/name',
  delete: { path: '/labels/{id}' },
  fields: { color: '#00aabb' },
};

test.each([
  ['an object that is located', { ...object, create: { path: '/labels', locate: true } }],
  ['an object whose create has no response', { ...object, create: { path: '/labels' } }],
  [
    'a list item',
    {
      op: 'list_item',
      parent: { path: '/labels', method: 'PATCH' },
      list_path: '/labels',
      key_field: 'name',
      item: { name: 'ours', color: '#00aabb' },
    },
  ],
])('%s is rolled back', async (_, line) => {
  await expectFailure(line, { notes: { undone: expect.stringContaining('ours') } });
});

test.each([
  ['Ours', 'PROVIDER_RESPONSE'],
  ['Theirs', 'PROVIDER_CONFLICT'],
])('the item %s, which the API respells, leaves the list as it was', async (name, code) => {
  const list = { op: 'list_item', parent: { path: '/labels' }, list_path: '/labels', key_field: 'name' };
  await expectFailure({ ...list, item: { name, color: 'ffffff' } }, { problem: { code } });
});

async function expectFailure(line: object, result: object): Promise<void> {
  const { state, http } = labelApi();
  const registry = createRegistry([listItem as Op, resource as Op]);
  const harness = createHarness('installation', { registry, provider: http });
  const tip = '9'.repeat(40);
  const policy = { version: 1, environments: { preview: { http_hosts: ['git.example'] } } };
  harness.code.commit(tip, 'lockkeeper.yaml', JSON.stringify(policy));
  harness.code.tips.set('main', tip);
  const providers = { http: { git: { base_url: 'https://git.example' } } };
  harness.pull(7, 'c1', [{ id: 'label', adapter: 'http', api: 'git', ...line }], { providers });

  const run = await harness.command({ commit: 'c1', scope: 'pr-7', branch: 'feat-7' });
  await harness.quiet();

  expect(await harness.report(run)).toMatchObject({
    status: 'failed',
    lines: [{ status: 'failed', ...result }],
  });
  expect(state.labels).toEqual([{ name: 'theirs', color: 'ffffff' }]);
}
