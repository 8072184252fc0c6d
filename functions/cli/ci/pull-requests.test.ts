import { afterAll, expect, it } from 'vitest';
import { startSim } from '../../../infra/simulator/sim.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { readPullRequest } from './pull-requests.ts';

const sim = await startSim();
afterAll(() => sim.stop());
const environment = {
  GITHUB_API_URL: sim.urls.github,
  GITHUB_REPOSITORY: 'acme/storefront',
  GITHUB_TOKEN: 'job-token',
};

it.each([
  [{ status: 403 }, 'pull-requests: read'],
  [{ status: 500 }, 'again later'],
  [{ status: 429, retryAfter: 2400 }, 'again later'],
])('a pull request that GitHub answers with %o gets the advice "%s"', async (fail, advice) => {
  sim.control.rule({ provider: 'github', on: `GET /repos/*/*/pulls/${fail.status}`, fail });
  await expect(readPullRequest({ environment, redactor: createRedactor() }, fail.status)).rejects.toMatchObject({
    problem: { code: 'CODE_HOST', hint: expect.stringContaining(advice) },
  });
});
