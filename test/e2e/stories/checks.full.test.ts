/** The story `checks` for the lines whose rows need `--sim`. An installation plays it, because that does wait. */
import { it } from 'vitest';
import { play } from '../../scenarios/play.ts';
import { scenarioSchema } from '../../scenarios/scenario.ts';
import { openCloud } from '../../support/harness/cloud.ts';
import { checkName as name } from './ci.ts';

const host = 'api.apps.example';
const [create, find] = [{ path: '/apps' }, { path: '/apps', list_path: '/items', match: { name: 'shop' } }];
const http = { adapter: 'http', api: 'apps' };

const scenario = scenarioSchema.parse({
  name: 'an http resource, an action and a manual step wait for their check, and their removal does not',
  rules: ['P18'],
  policy: { version: 1, environments: { preview: { http_hosts: [host], wait_for: [name] } } },
  secrets: { APPS_TOKEN: 'made-up-apps-token' },
  plan: {
    version: 1,
    providers: { http: { apps: { base_url: `https://${host}`, auth: { bearer_env: 'APPS_TOKEN' } } } },
    changes: [
      { id: 'app', ...http, op: 'resource', find, read: { path: '/apps/{id}' }, create, fields: { version: 'A' } },
      { id: 'start', ...http, op: 'action', path: '/starts', body: {}, undo: { path: '/stops', body: {} } },
      { id: 'dns', adapter: 'manual', op: 'step', title: 'Point the domain', instructions: 'Add the record.' },
    ],
  },
  steps: [
    { open: 'feat', expect: { status: 'preparing', requests: 0 } },
    { ciCheck: { name, state: 'failure' }, expect: { status: 'failed', requests: 0 } },
    { ciCheck: { name }, expect: { lines: { app: 'applied', start: 'applied', dns: 'waiting' }, writes: 2 } },
    { comment: '/lockkeeper confirm dns', expect: { status: 'complete' } },
    { ciCheck: { name, state: 'failure' } },
    { close: true, expect: { status: 'complete', writes: 2 } },
  ],
});

it(scenario.name, async ({ onTestFinished }) => {
  const cloud = await openCloud('direct');
  onTestFinished(() => cloud.stop());
  await play(cloud, scenario);
});
