import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Selector } from '../../model/input.ts';
import { type Clone, cloned } from '../clone.fixture.ts';
import { resolveProjectFolder } from '../project/project-folder.ts';
import { fetchPlanFile, namedCommit } from './named-commit.ts';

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

test('finds a plan file that is named from the repository root', () => {
  const { invocation } = resolveProjectFolder(join(clone.folder, 'web'), {
    command: 'plan',
    plan: 'data/plan.yaml',
    stateDir: '.lockkeeper',
  });
  expect(invocation.plan).toBe(join('..', 'data', 'plan.yaml'));
});
