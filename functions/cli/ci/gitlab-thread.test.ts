import { expect, it, onTestFinished } from 'vitest';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { type FakeGitlab, gitlabBot, gitlabTokens, startFakeGitlab } from '../../../test/support/ci/gitlab-api.ts';
import { openThread } from './comment-result.ts';
import type { HostComment } from './comment-thread.ts';
import { keepComment } from './keep-comment.ts';

type Report = (text: string, variables?: Record<string, string>) => Promise<HostComment>;

async function mergeRequest(): Promise<{ gitlab: FakeGitlab; report: Report }> {
  const gitlab = await startFakeGitlab();
  onTestFinished(gitlab.close);
  gitlab.mergeRequests.set(3, { state: 'opened', sha: 'a'.repeat(40), source_branch: 'feat' });
  let job = 0;
  const report: Report = async (text, variables) => {
    const environment = {
      GITLAB_CI: 'true',
      CI_API_V4_URL: `${gitlab.url}/api/v4`,
      CI_PROJECT_ID: '7',
      CI_PROJECT_URL: 'https://gitlab.example/acme/shop',
      CI_JOB_TOKEN: gitlabTokens.job,
      LOCKKEEPER_GITLAB_TOKEN: gitlabTokens.access,
      ...variables,
    };
    const thread = await openThread({ environment, redactor: createRedactor() }, 3);
    const label = { environment: 'preview', path: 'release.plan.yaml', job: ++job, at: job };
    return (await keepComment(thread, [{ label, render: () => text }], {
      sleep: async () => undefined,
    })) as HostComment;
  };
  return { gitlab, report };
}

it('edits its one note, also behind pages that hidden notes leave short or empty', async () => {
  const { gitlab, report } = await mergeRequest();
  for (let id = 1; id <= 230; id += 1)
    gitlab.notes.push({ id, mergeRequest: 3, author: { id: 1 }, body: 'mentioned', system: true, hidden: id < 150 });
  await report('First.');

  const note = await report('Second.');

  expect(gitlab.notes.slice(230)).toMatchObject([{ body: expect.stringMatching(/\nSecond\.$/) }]);
  expect(note.url).toBe(`https://gitlab.example/acme/shop/-/merge_requests/3#note_${note.id}`);
});

it.each(['POST', 'PUT', 'DELETE'])('ends with one note if the answer to a %s is lost', async (method) => {
  const { gitlab, report } = await mergeRequest();
  gitlab.loseNext(method);
  const { body } = await report('First.');
  gitlab.notes.push({ id: 9_000, mergeRequest: 3, author: gitlabBot, body, system: false });

  await report('Second.');

  expect(gitlab.notes).toMatchObject([{ body: expect.stringContaining('Second.') }]);
});

it('[SEC-436] ignores another user’s copy of its note', async () => {
  const { gitlab, report } = await mergeRequest();
  const { body } = await report('Applied.');
  const forged = body.replace('Applied.', 'Forged.');
  gitlab.notes.unshift({ id: 1, mergeRequest: 3, author: { id: 1 }, body: forged, system: false });

  await report('Destroyed.');

  expect(gitlab.notes).toMatchObject([{ body: forged }, { body: expect.stringContaining('Destroyed.') }]);
});

it('[SEC-437] runs no quick action that a report contains', async () => {
  const { gitlab, report } = await mergeRequest();

  await report('Failed:\n/approve\n\r/merge');
  await report('/close');

  expect(gitlab.quickActions).toEqual([]);
  expect(gitlab.notes[0]?.body).toContain('/close');
});

it('names the token that it needs, and never shows one', async () => {
  const { gitlab, report } = await mergeRequest();

  await expect(report('A', { LOCKKEEPER_GITLAB_TOKEN: '' })).rejects.toMatchObject({
    problem: { code: 'PROVIDER_AUTH', hint: expect.stringContaining('LOCKKEEPER_GITLAB_TOKEN') },
  });
  await expect(report('A', { LOCKKEEPER_GITLAB_TOKEN: 'glpat-canary-revoked' })).rejects.toThrow(
    /^GitLab: GET \/user returned 401: 401 Unauthorized\.$/,
  );
  expect(gitlab.notes).toEqual([]);
});

it.each([
  [20, undefined],
  [30, 'TOKEN_TOO_BROAD'],
  [50, 'TOKEN_TOO_BROAD'],
])('with the access level %i gives the warning %s', async (level, code) => {
  const { gitlab } = await mergeRequest();
  gitlab.membership.access_level = level;
  const environment = {
    GITLAB_CI: 'true',
    CI_API_V4_URL: `${gitlab.url}/api/v4`,
    CI_PROJECT_ID: '7',
    LOCKKEEPER_GITLAB_TOKEN: gitlabTokens.access,
  };

  const thread = await openThread({ environment, redactor: createRedactor() }, 3);

  expect((await thread.checkToken?.())?.code).toBe(code);
});
