import { expect } from 'vitest';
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
