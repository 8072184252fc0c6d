import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { planOf, policyOf } from '../../../functions/cli/backends/local/project.fixture.ts';
import { rolesOf } from './roles.ts';
import { onStateServer, planFile, startRunners } from './runners.ts';

const { test, server } = onStateServer();

test('a job names a removed plan’s resources, and the advised destroy removes them', async () => {
  const runners = await startRunners(server());
  const { push, clone, live } = runners;
  push('main', {
    'lockkeeper.yaml': policyOf({ main: planFile, data: 'data.yaml' }),
    [planFile]: planOf('web'),
    'data.yaml': planOf('db'),
  });
  const { init, as } = rolesOf(runners);
  await init();
  for (const plan of ['main', 'data']) await as('production', `apply --env production --plan ${plan}`);
  push('main', { 'lockkeeper.yaml': policyOf({ main: planFile }) });
  const folder = clone();
  rmSync(join(folder, 'data.yaml'));
  const status = await as('production', 'status', { folder });
  const scan = await as('production', 'drift --all-plans --env production', { folder });
  expect(status.document['environments']).toMatchObject([{ plan: 'main' }, { plan: 'data', former: { resources: 1 } }]);
  expect(scan).toMatchObject({ exit: 0, document: { warnings: [{ code: 'PLAN_LEFT_BEHIND' }] } });
  const advised = /`lockkeeper (destroy .*?)`/.exec(JSON.stringify(scan.document['warnings']))?.[1] ?? '';
  expect([(await as('production', advised, { folder })).exit, live()]).toEqual([0, ['web']]);
  expect((await as('production', 'status', { folder })).document['warnings']).toBeUndefined();
});
