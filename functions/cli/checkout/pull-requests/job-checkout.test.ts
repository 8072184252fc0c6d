import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { Selector } from '../../model/input.ts';
import { type Clone, cloned } from '../clone.fixture.ts';
import { isForkEvent } from '../git/ci-variables.ts';
import { refuseForkCheckout, selectForJob } from './job-checkout.ts';
import { namedCommit } from './named-commit.ts';

const plan = 'release.plan.yaml';
let clone: Clone;
let [main, head, foreign] = ['', '', ''];

/** Pull request 4 and merge request 14 are of `feat`. No branch has the head of 9. */
beforeAll(() => {
  clone = cloned({ [plan]: 'of: main\n' });
  main = clone.git('rev-parse', 'HEAD');
  clone.git('checkout', '--quiet', '-b', 'feat');
  head = clone.commit({ [plan]: 'of: feat\n' });
  clone.git('push', '--quiet', 'origin', 'feat', 'feat:refs/pull/4/head', 'feat:refs/merge-requests/14/head');
  clone.git('push', '--quiet', 'origin', 'main:refs/heads/new');
  foreign = clone.commit({ [plan]: 'of: a fork\n' });
  clone.git('push', '--quiet', 'origin', 'feat:refs/pull/9/head');
});
afterAll(() => clone.remove());

const checkOut = (sha: string) => clone.git('checkout', '--quiet', '--detach', sha);
beforeEach(() => void checkOut(main));

const job = (ref: string, more = {}) => ({
  GITHUB_ACTIONS: 'true',
  GITHUB_REF: `refs/${ref}`,
  GITHUB_REF_NAME: ref.replace(/^\w+\//, ''),
  GITHUB_SHA: main,
  ...more,
});
type Variables = Record<string, string>;
const installed = (flags: Partial<Selector>, environment: Variables) =>
  namedCommit({ plan, ...flags }, { cwd: clone.folder, environment });
const locally = (flags: Partial<Selector>, environment: Variables, host?: Parameters<typeof selectForJob>[2]) =>
  selectForJob({ plan, ...flags }, { cwd: clone.folder, environment }, host);
const hostWith = (fork: boolean, open = true) => ({
  pullRequest: async () => ({ number: 4, open, head: { sha: head, branch: 'feat', fork }, base: 'main' }) as never,
});

test.each<[string, Partial<Selector>, () => Variables]>([
  ['the default branch', { pr: 4 }, () => job('heads/main')],
  ['a tag', { pr: 4 }, () => job('tags/v1')],
  ['another pull request', { pr: 4 }, () => job('pull/5/merge')],
  ['a variable', {}, () => job('heads/main', { LOCKKEEPER_CTX_PR: '4' })],
  ['a ref', { branch: 'refs/pull/4/merge' }, () => job('heads/main')],
  ['another branch', { pr: 4 }, () => job('heads/develop')],
  ['a job without a branch', { pr: 4 }, () => ({ CIRCLECI: 'true', CIRCLE_SHA1: main })],
  ['Jenkins', { pr: 4 }, () => ({ JENKINS_URL: 'https://ci.example.test', BRANCH_NAME: 'main' })],
  ['GitLab', { pr: 14 }, () => ({ GITLAB_CI: 'true', CI_COMMIT_REF_NAME: 'main', CI_COMMIT_SHA: main })],
])('a job releases the head of the pull request that it names, not its own commit: %s', async (_, flags, variables) => {
  expect(await installed(flags, variables())).toBe(head);
  await expect(locally(flags, variables())).rejects.toThrow('has not checked out its head');
  checkOut(head);
  expect(await locally(flags, variables())).toEqual({ sha: head, branch: 'feat' });
});

test.each<[Partial<Selector>, string]>([
  [{ pr: 4 }, 'pull/4/merge'],
  [{ pr: 4 }, 'heads/feat'],
  [{ pr: 99 }, 'heads/feat'],
  [{ branch: 'feat' }, 'heads/main'],
])('%j changes nothing about a job for %s', async (flags, ref) => {
  expect([await installed(flags, job(ref)), await locally(flags, job(ref))]).toEqual([undefined, {}]);
});

test('a head that nothing shows is not taken to be the default branch’s commit', async () => {
  await expect(locally({ pr: 99 }, job('heads/main'))).rejects.toThrow('has not checked out its head');
  checkOut(head);
  expect(await locally({ pr: 99 }, job('heads/main'))).toEqual({ sha: head, branch: 'feat' });
});

test('a job for the deployment of a pull request’s head gets its branch', async () => {
  checkOut(head);
  expect(await locally({ pr: 4 }, { GITHUB_ACTIONS: 'true', GITHUB_SHA: head })).toEqual({ sha: head, branch: 'feat' });
});

test('--sha needs that commit’s plan file, and the job’s branch is never the pull request’s', async () => {
  await expect(locally({ pr: 4, sha: head }, job('heads/main'))).rejects.toThrow(`not checked out ${head.slice(0, 7)}`);
  await expect(locally({ pr: 99, sha: main }, job('heads/main'))).rejects.toThrow('Cannot determine the branch');
  expect(await locally({ pr: 99, sha: main, branch: 'feat' }, job('heads/main'))).toEqual({});
});

test('a fork’s code is refused, by the host’s answer or else by git', async () => {
  const refusing = { pullRequest: () => Promise.reject(new Error('403')) };
  await expect(locally({ pr: 4, sha: head }, job('heads/main'), hostWith(true))).rejects.toThrow('from a fork');
  await expect(locally({ pr: 4 }, job('heads/feat'), hostWith(true))).rejects.toThrow('from a fork');
  await expect(locally({ pr: 9, sha: foreign }, job('heads/main'), refusing)).rejects.toThrow('may come from a fork');
  checkOut(head);
  expect(await locally({ pr: 4, sha: head }, job('heads/main'), hostWith(false))).toEqual({ branch: 'feat' });
});

test('so is any checkout that git cannot place on a branch, also before plugins are loaded', async () => {
  const beforePlugins = (pr: number) =>
    refuseForkCheckout({ plan, pr }, { cwd: clone.folder, environment: job('heads/main') });
  await expect(beforePlugins(9)).resolves.toBeUndefined();
  checkOut(foreign);
  await expect(locally({ pr: 9 }, { TF_BUILD: 'True', BUILD_SOURCEBRANCH: 'main' })).rejects.toThrow('from a fork');
  const deployment = { GITHUB_ACTIONS: 'true', GITHUB_SHA: foreign };
  await expect(locally({ pr: 9, branch: 'feat' }, deployment)).rejects.toThrow('from a fork');
  const merge = clone.commit({ other: '' });
  for (const pr of [9, 99]) {
    await expect(locally({ pr, sha: merge, branch: 'feat' }, job('heads/main'))).rejects.toThrow('from a fork');
    await expect(beforePlugins(pr)).rejects.toThrow('from a fork');
  }
});

test.each([
  [{ id: 88 }, true],
  [null, true],
  [{ id: 77 }, false],
])('a job that follows a workflow run of the repository %j is a fork’s: %s', (repository, isFork) => {
  const event = { repository: { id: 77 }, workflow_run: { head_repository: repository } };
  clone.write({ '../event.json': JSON.stringify(event) });
  expect(isForkEvent({ GITHUB_EVENT_PATH: join(clone.folder, '../event.json') })).toBe(isFork);
});

test('the advice for a closed or foreign pull request is never to check it out', async () => {
  for (const refused of [
    () => locally({ pr: 4 }, job('heads/main'), hostWith(false, false)),
    () => locally({ pr: 9 }, job('heads/main')),
    () => locally({ pr: 9 }, job('heads/develop')),
  ])
    await expect(refused()).rejects.toMatchObject({
      problem: { hint: expect.stringMatching(/^(?!.*check out).*do not name the pull request/) },
    });
});
