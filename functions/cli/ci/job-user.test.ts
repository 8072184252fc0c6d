import { expect, it } from 'vitest';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { jobToken, startJobApi } from '../../../test/support/ci/github-job-api.ts';
import { approvingUser, assertJobMayApprove } from './job-user.ts';

it('lets no host’s job for a pull request approve [MUT-431]', () => {
  for (const variables of [
    { GITHUB_ACTIONS: 'true', GITHUB_REF_NAME: 'main', GITHUB_EVENT_NAME: 'pull_request_target' },
    { GITHUB_ACTIONS: 'true', GITHUB_REF_NAME: 'main', GITHUB_EVENT_NAME: 'merge_group' },
    { GITLAB_CI: 'true', CI_COMMIT_REF_NAME: 'main', CI_EXTERNAL_PULL_REQUEST_IID: '7' },
    { CIRCLECI: 'true', CIRCLE_BRANCH: 'main', CIRCLE_PULL_REQUEST: 'https://host.example/pull/7' },
    { BUILDKITE: 'true', BUILDKITE_BRANCH: 'main', BUILDKITE_PULL_REQUEST: '7' },
  ])
    expect(() => assertJobMayApprove(variables, 'main')).toThrow('A pull request’s job cannot approve.');
});

it('takes the default branch from the host, because a shallow clone does not know it', () => {
  const job = { GITLAB_CI: 'true', CI_DEFAULT_BRANCH: 'trunk' };
  expect(() => assertJobMayApprove({ ...job, CI_COMMIT_REF_NAME: 'trunk' }, 'main')).not.toThrow();
  expect(() => assertJobMayApprove({ ...job, CI_COMMIT_REF_NAME: 'main' }, 'main')).toThrow('runs for main');
});

it('names GitHub’s actor only if the token may not read the reviews, and says so [MUT-432]', async () => {
  const github = await startJobApi();
  const notes: string[] = [];
  const context = {
    environment: { ...github.variables, GITHUB_TOKEN: jobToken, GITHUB_ACTOR: 'kim', GITHUB_RUN_ID: '1' },
    redactor: createRedactor(),
    reporter: { note: (text: string) => void notes.push(text), progress: { show() {}, clear() {} } },
  };
  const ask = () => approvingUser({ environment: 'production', digest: 'a'.repeat(64) }, context);
  try {
    expect(await ask().catch((error: Error) => error.message)).toBe('Nobody reviewed this job for production.');
    await expect(
      approvingUser({ environment: 'production' }, { ...context, reviewedCommand: 'env freeze production' }),
    ).rejects.toMatchObject({ problem: { hint: expect.stringContaining('run the command yourself') } });
    github.reviews = undefined;
    expect(await ask()).toMatchObject({ name: 'kim', ci: { role: 'actor' } });
    expect(notes.join()).toContain('actions: read');
  } finally {
    await github.close();
  }
});
