import { expect, it } from 'vitest';
import { localProject } from './project.fixture.ts';

it('does not pass the simulator’s URL to a plan whose `base_url_env` has the name of an adapter’s variable', async () => {
  const api = { base_url: 'https://api.example.com', base_url_env: 'SUPABASE_API_URL', auth: { bearer_env: 'TOKEN' } };
  const line = { id: 'ping', adapter: 'http', op: 'action', api: 'hooks', request: { path: '/ping' }, trigger: 'a' };
  const project = await localProject({
    'release.plan.yaml': JSON.stringify({ version: 1, providers: { http: { hooks: api } }, changes: [line] }),
    'lockkeeper.yaml': 'version: 1\nenvironments: { preview: { http_hosts: [api.example.com] } }\n',
  });

  expect(await project.run('plan --sim')).toMatchObject({ exit: 0, report: { lines: [{ status: 'run' }] } });
});
