import { expect } from 'vitest';
import { demo } from '../../../infra/simulator/seed.ts';
import { onStateServer, planFile, planOf, startRunners } from './runners.ts';

const { test, server } = onStateServer();

test('a job without the second provider’s token writes nothing, and the next job with it succeeds', async () => {
  const { run, push, sim } = await startRunners(server());
  push('main', { [planFile]: planOf('callback') });
  push('pr-7', {});

  const failed = await run('apply', { on: 'pr-7', variables: { CLERK_SECRET_KEY: '' } });

  expect(failed).toMatchObject({
    exit: 1,
    problem: { code: 'PROVIDER_AUTH', hint: expect.stringContaining('CLERK_SECRET_KEY in the CI secrets') },
  });
  expect(sim.requests().filter(({ method }) => method !== 'GET')).toEqual([]);
  expect(await run('apply', { on: 'pr-7' })).toMatchObject({ exit: 0 });
});

const afterBuild = JSON.stringify({
  version: 1,
  providers: { vercel: { project: demo.vercelProject } },
  changes: [
    { id: 'env', adapter: 'vercel', op: 'env', values: { MODE: 'preview' } },
    { id: 'callback', adapter: 'clerk', op: 'redirect_allow', url: { from: 'env.preview_url' } },
  ],
});

test('a line that waits for a deployment needs its token only in the job that waits', async () => {
  const { run, push, sim } = await startRunners(server());
  push('main', { [planFile]: afterBuild });
  push('pr-7', {});
  const without = { on: 'pr-7', variables: { CLERK_SECRET_KEY: '' } };

  expect(await run('apply --wait', without)).toMatchObject({ exit: 1, problem: { code: 'PROVIDER_AUTH' } });
  expect(sim.requests().filter(({ method }) => method !== 'GET')).toEqual([]);

  expect((await run('apply', without)).report).toMatchObject({
    status: 'partial',
    warnings: expect.arrayContaining([
      expect.objectContaining({ message: expect.stringContaining('CLERK_SECRET_KEY') }),
    ]),
  });
});
