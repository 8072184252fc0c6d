import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { Selector } from '../model/input.ts';
import { type Clone, cloned } from './clone.fixture.ts';
import { namedCommit } from './named-commit.ts';
import { selectForJob } from './other-pull-request.ts';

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
  [{ pr: 9 }, 'heads/feat'],
  [{ pr: 99 }, 'heads/feat'],
  [{ pr: 4, sha: 'a'.repeat(40), branch: 'feat' }, 'heads/main'],
  [{ branch: 'feat' }, 'heads/main'],
])('%j changes nothing about a job for %s', async (flags, ref) => {
  expect([await installed(flags, job(ref)), await locally(flags, job(ref))]).toEqual([undefined, {}]);
});

test('a head that nothing shows is not taken to be the default branch’s commit', async () => {
  await expect(locally({ pr: 99 }, job('heads/main'))).rejects.toThrow('has not checked out its head');
  checkOut(head);
  expect(await locally({ pr: 99 }, job('heads/main'))).toEqual({ sha: head });
});

test('a fork’s code is refused, by the host’s answer or else by git', async () => {
  const refusing = { pullRequest: () => Promise.reject(new Error('403')) };
  await expect(locally({ pr: 4, sha: head }, job('heads/main'), hostWith(true))).rejects.toThrow('from a fork');
  await expect(locally({ pr: 4 }, job('heads/feat'), hostWith(true))).rejects.toThrow('from a fork');
  await expect(locally({ pr: 9, sha: foreign }, job('heads/main'), refusing)).rejects.toThrow('from no branch');
  checkOut(foreign);
  await expect(locally({ pr: 9 }, job('heads/main'))).rejects.toThrow('from no branch');
  expect(await locally({ pr: 4, sha: head }, job('heads/main'), hostWith(false))).toEqual({ branch: 'feat' });
});

test('the advice for a closed or foreign pull request is never to check it out', async () => {
  for (const refused of [
    () => locally({ pr: 4 }, job('heads/main'), hostWith(false, false)),
    () => locally({ pr: 9 }, job('heads/main')),
  ])
    await expect(refused()).rejects.toMatchObject({
      problem: { hint: expect.stringMatching(/^(?!.*check out).*do not name the pull request/) },
    });
});
