/** The lines that call a JSON API. They reach only public addresses, so they run with `--sim`, whose API is kept in a file. */
import { join } from 'node:path';
import { Cloud } from '../../../../infra/simulator/cloud.ts';
import { type Control, controlOf } from '../../../../infra/simulator/control.ts';
import { load } from '../../../../infra/simulator/state-file.ts';
import type { Place, Row, Target } from '../row.ts';

const host = 'api.apps.example';
const api = { apps: { base_url: `https://${host}`, auth: { bearer_env: 'APPS_TOKEN' } } };
const shop = { in: `/${host}/apps`, name: 'shop' };
const readsNoChecks = { cannot: 'It reaches a simulated API only with `--sim`, which waits for no checks.' };

const fileOf = ({ checkout }: Place): string => join(checkout, '.lockkeeper', 'sim', 'cloud.json');
const controlAt = (place: Place): Control => controlOf(new Cloud({ file: fileOf(place) }));

const simulatedApi = (place: Place): Omit<Target, 'declare'> => ({
  policy: { http_hosts: [host] },
  flags: ['--sim'],
  read: async () =>
    (load(fileOf(place))?.rest.objects ?? [])
      .filter(({ deleted }) => !deleted)
      .map(({ path, body }) => ({ id: path, version: String(body['version']) })),
  tamper: async (version) => controlAt(place).edit('rest.set', { ...shop, body: { version } }),
});

export const httpResource: Row = {
  name: 'http',
  needs: 'nothing',
  failure: 'PROVIDER_RESPONSE',
  stories: {
    revert: 'plays',
    repair: { command: ['reconcile', 'app'] },
    rollback: { needs: 'nothing' },
    checks: readsNoChecks,
    abandon: 'plays',
    correct: 'plays',
    rename: 'plays',
    move: 'plays',
    share: { secondScope: 'shares' },
    regress: 'plays',
    squash: { needsCommit: false },
  },
  open: async (place) => ({
    ...simulatedApi(place),
    declare: ({ version, fails }) => ({
      providers: { http: api },
      line: {
        adapter: 'http',
        op: 'resource',
        api: 'apps',
        find: { path: '/apps', list_path: '/items', match: { name: 'shop' } },
        read: { path: '/apps/{id}' },
        create: { path: '/apps' },
        update: { method: 'PATCH' },
        // The API accepts `signing` and never returns it, which fails the check after the write.
        fields: { version, ...(fails && { signing: 'on' }) },
      },
    }),
  }),
};

export const action: Row = {
  name: 'action',
  needs: 'nothing',
  failure: 'PROVIDER_RESPONSE',
  stories: {
    revert: 'plays',
    repair: { cannot: 'It has no read, so it cannot notice an outside change. Only a new trigger sends it again.' },
    rollback: { needs: 'on_rollback' },
    checks: readsNoChecks,
    abandon: 'plays',
    correct: 'plays',
    rename: 'plays',
    move: 'plays',
    share: { cannot: 'Each scope sends its own request and its own undo. Equal requests need not mean one object.' },
    regress: 'plays',
    squash: { needsCommit: false },
  },
  open: async (place) => ({
    ...simulatedApi(place),
    declare: ({ version, fails }) => ({
      providers: { http: api },
      line: {
        adapter: 'http',
        op: 'action',
        api: 'apps',
        request: { method: 'PUT', path: '/apps/shop', body: { name: 'shop', version, healthy: !fails } },
        expect: { '/healthy': true },
        undo: { method: 'DELETE', path: '/apps/shop' },
      },
    }),
  }),
};

export const manual: Row = {
  name: 'manual',
  needs: 'nothing',
  failure: 'waiting for confirmation',
  stories: {
    revert: 'plays',
    repair: { command: ['apply'] },
    rollback: { needs: 'on_rollback' },
    checks: readsNoChecks,
    abandon: { cannot: 'An unfinished step is still in the hands of its user, who alone knows what there is to undo.' },
    correct: 'plays',
    rename: 'plays',
    move: 'plays',
    share: { cannot: 'Each scope asks for the step and for its undo, and the user decides what to do.' },
    regress: 'plays',
    squash: { needsCommit: false },
  },
  open: async (place) => ({
    ...simulatedApi(place),
    declare: ({ version, fails }) => ({
      providers: { manual: api },
      line: {
        adapter: 'manual',
        op: 'step',
        title: 'Set up the shop',
        instructions: `Install version ${version}${fails ? ' without its license' : ''}.`,
        undo: 'Uninstall the shop.',
        verify: { api: 'apps', path: '/apps/shop', match: { version, healthy: true } },
      },
    }),
    attend(printed) {
      const [, version, flaw] = /Install version (\w+)( without)?/.exec(printed) ?? [];
      const body = { name: 'shop', version, healthy: !flaw };
      if (version) controlAt(place).edit('rest.put', { path: `${shop.in}/shop`, body });
      else if (printed.includes('Uninstall the shop.')) controlAt(place).edit('rest.delete', shop);
      return !version;
    },
  }),
};
