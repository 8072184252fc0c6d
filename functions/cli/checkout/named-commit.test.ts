import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Selector } from '../model/input.ts';
import { type Clone, cloned } from './clone.fixture.ts';
import { assertJobHasCommit, fetchPlanFile, namedCommit } from './named-commit.ts';
import { resolveProjectFolder } from './project-folder.ts';

const plan = 'release.plan.yaml';
let clone: Clone;
let [main, head] = ['', ''];

/** The user is on `feat`, the branch of pull request 4, one commit ahead of the remote. */
beforeAll(() => {
  clone = cloned({ [plan]: 'of: main\n', 'data/plan.yaml': '', 'web/release.plan.yaml': '' });
  main = clone.git('rev-parse', 'HEAD');
  clone.git('checkout', '--quiet', '-b', 'feat');
  head = clone.commit({ [plan]: 'of: feat\n' });
  clone.git('push', '--quiet', 'origin', 'feat', 'feat:refs/pull/4/head', 'main:refs/pull/5/head');
  clone.commit({ [plan]: 'of: nobody\n' });
});
afterAll(() => clone.remove());

const named = (flags: Partial<Selector>, environment = {}) =>
  namedCommit({ plan, ...flags }, { cwd: clone.folder, environment });

test('selects the pushed tip of another branch or pull request, and reads its plan file', async () => {
  expect([await named({ branch: 'main' }), await named({ pr: 5 })]).toEqual([main, main]);
  expect(String(await fetchPlanFile(clone.folder, plan, main))).toBe('of: main\n');
  await expect(fetchPlanFile(clone.folder, 'none.yaml', main)).rejects.toMatchObject({ code: 'GIT_FAILED' });
});

test('keeps HEAD on the named branch, for an unknown one, and when the user or CI chose the commit', async () => {
  const flags = [{}, { branch: 'feat' }, { pr: 4 }, { branch: 'gone' }, { branch: 'main', sha: head }];
  expect(
    await Promise.all([...flags.map((one) => named(one)), named({ branch: 'main' }, { LOCKKEEPER_CTX_SHA: head })]),
  ).toEqual(Array(6).fill(undefined));
});

const job = (ref: string, sha: string) => ({
  GITHUB_ACTIONS: 'true',
  GITHUB_REF: `refs/${ref}`,
  GITHUB_REF_NAME: ref.replace(/^\w+\//, ''),
  GITHUB_SHA: sha,
});
const locally = (flags: Partial<Selector>, environment: object) =>
  assertJobHasCommit({ plan, ...flags }, { cwd: clone.folder, environment: { ...environment } });

test.each(['heads/main', 'tags/v1', 'pull/5/merge'])(
  'a job for %s selects the head of the pull request that it names, and cannot release it by itself',
  async (ref) => {
    expect(await named({ pr: 4 }, job(ref, main))).toBe(head);
    await expect(locally({ pr: 4 }, job(ref, main))).rejects.toThrow(`#4, whose head is ${head.slice(0, 7)}`);
  },
);

test('a job keeps its commit for its own pull request, for a branch, and with --sha', async () => {
  const cases: [Partial<Selector>, string][] = [
    [{ pr: 4 }, 'pull/4/merge'],
    [{ pr: 4 }, 'heads/feat'],
    [{ pr: 5 }, 'heads/main'],
    [{ pr: 99 }, 'heads/main'],
    [{ pr: 4, sha: head }, 'heads/main'],
    [{ branch: 'feat' }, 'heads/main'],
  ];
  for (const [flags, ref] of cases) {
    expect(await named(flags, job(ref, main)), ref).toBeUndefined();
    await expect(locally(flags, job(ref, main))).resolves.toBeUndefined();
  }
});

test('finds a plan file that is named from the repository root', () => {
  const { invocation } = resolveProjectFolder(join(clone.folder, 'web'), {
    command: 'plan',
    plan: 'data/plan.yaml',
    stateDir: '.lockkeeper',
  });
  expect(invocation.plan).toBe(join('..', 'data', 'plan.yaml'));
});
