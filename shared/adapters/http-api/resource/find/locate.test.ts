import { expect, test } from 'vitest';
import { codedError } from '../../../../errors/error.ts';
import type { ProviderHttp } from '../../../../http/request.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import type { ResourceRecall } from '../line/recall.ts';
import { requireNotOnLaterPage } from './later-page.ts';
import { checkUnlisted, locate, locateById } from './locate.ts';

const endless: ProviderHttp = {
  async send({ path, onHeaders }) {
    const page = Number(path.split('=')[1] ?? 1);
    onHeaders?.(new Headers({ link: `</issues?page=${page + 1}>; rel="next"` }), 200);
    return [{ id: page }] as never;
  },
};
const call = { http: endless, provider: { git: { base_url: 'https://git.example' } } } as unknown as OpCall;
const recall = { find: { path: '/issues', list_path: '', match: { id: 3 } }, gone: [] } as unknown as ResourceRecall;

const warning = (text: string) => [expect.objectContaining({ message: expect.stringContaining(text) })];

test('without paging keys, links are followed only as far as an object that has existed', async () => {
  expect(await locate(recall, call)).toBeUndefined();
  expect(await locate(recall, call, true)).toMatchObject({ id: '3' });
  expect(await locateById(recall, '3', call)).toMatchObject({ id: '3' });
});

test.each([
  [
    'links to another host',
    (page: number) => ({ link: `<http://inner.example/git/issues?page=${page + 1}>; rel="next"` }),
  ],
  ['only a total', () => ({ 'x-total-count': '9' })],
])('a list with %s is paged at its own address', async (_, headers) => {
  const paths = new Set<string>();
  const http: ProviderHttp = {
    async send({ path, onHeaders }) {
      const page = Number(path.split('=')[1] ?? 1);
      paths.add(path);
      onHeaders?.(new Headers(page < 3 ? headers(page) : {}), 200);
      return [{ id: page }] as never;
    },
  };
  expect(await locate(recall, { ...call, http }, true)).toMatchObject({ id: '3' });
  expect(await locateById(recall, '4', { ...call, http })).toBeUndefined();
  expect([...paths]).toEqual(['/issues', '/issues?page=2', '/issues?page=3']);
});

test.each([
  [{}, true],
  [{ archived: false, deleted_at: null, status: 'ready' }, true],
  [{ archived: true }, false],
  [{ active: false }, false],
  [{ deletedAt: '2026-01-01' }, false],
  [{ state: 'closed' }, false],
])('an unlisted object that answers at its own address with %j still exists: %s', async (fields, exists) => {
  const http: ProviderHttp = {
    send: async ({ path }) => (path === '/issues/3' ? { id: 3, ...fields } : [{ id: 1 }]) as never,
  };
  const deletable = { ...recall, item_path: '', remove: { method: 'DELETE', path: '/issues/{id}' } } as const;
  const located = await checkUnlisted({ label: 'Issue', recall: deletable }, '3', { ...call, http }).catch(
    ({ message }) => message,
  );
  expect(located).toEqual(exists ? expect.stringContaining('does not list it') : warning('may still exist'));
  expect((await locateById(deletable, '3', { ...call, http }))?.id).toBe(exists ? '3' : undefined);
});

test.each([
  [{ path: '/issues?assignee=kim' }, true],
  [{ path: '/issues?assignee=kim', link_header: true }, true],
  [{ path: '/issues?assignee=kim', link_header: false }, false],
  [{ path: '/issues', page_param: 'page' }, true],
])('the empty list %j may hide a recorded object: %s', async (find, hides) => {
  const http: ProviderHttp = { send: async ({ path }) => (path === '/issues/3' ? { id: 3 } : []) as never };
  const filtered = {
    ...recall,
    find: { ...recall.find, ...find },
    item_path: '',
    read: '/issues/{id}',
  } as ResourceRecall;
  const located = await checkUnlisted({ label: 'Issue', recall: filtered }, '3', { ...call, http }).catch(
    ({ problem }) => problem.hint,
  );
  expect(located).toEqual(hides ? expect.stringContaining('remove the filter') : []);
});

test('an unlisted object is read at the path of a PATCH delete, but not of a POST', async () => {
  const http: ProviderHttp = { send: async ({ path }) => (path === '/issues/3' ? { id: 3 } : []) as never };
  const find = (method: 'PATCH' | 'POST') =>
    locateById({ ...recall, item_path: '', remove: { method, path: '/issues/{id}' } }, '3', { ...call, http });
  expect(await find('PATCH')).toMatchObject({ id: '3' });
  expect(await find('POST')).toBeUndefined();
});

test('a match on a later page stops a repeated create, but not the first', async () => {
  const spec = { key: 'issue', label: 'Issue', recall };
  await expect(requireNotOnLaterPage(spec, call)).resolves.toBeUndefined();
  await expect(requireNotOnLaterPage(spec, { ...call, begun: new Set(['issue']) })).rejects.toThrow('later page');
});

test.each([
  ['is gone', '/issues/{id}', undefined, []],
  ['was renamed', '/issues/{id}', { id: 4 }, warning('identifying fields')],
  ['has no address', undefined, undefined, warning('may still exist')],
])('an unlisted object that %s is created again', async (_, read, body, warnings) => {
  const http: ProviderHttp = {
    send: async () => (body as never) ?? Promise.reject(codedError('PROVIDER_NOT_FOUND', 'Not found.')),
  };
  const spec = { label: 'Issue', recall: { ...recall, item_path: '', read } };
  expect(await checkUnlisted(spec, '4', { ...call, http })).toEqual(warnings);
});
