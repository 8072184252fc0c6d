import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { cloned } from '../clone.fixture.ts';
import { commitsInClone } from './commit-summaries.ts';
import { mergedPullRequests } from './listed-pull-requests.ts';

const { folder: cwd, remove } = cloned({ 'a.txt': '' });
afterAll(remove);
const redactor = createRedactor();
const describeCommits = commitsInClone({ cwd, redactor });

function commit(author: string, message: string, ...parents: string[]): string {
  const user = ['-c', `user.name=${author}`, '-c', 'user.email=a@example.test'];
  const args = [...user, 'commit-tree', 'HEAD^{tree}', '-m', message, ...parents.flatMap((one) => ['-p', one])];
  return execFileSync('git', args, { cwd, encoding: 'utf8', env: { ...process.env, GIT_AUTHOR_NAME: author } }).trim();
}

it.each([
  'Add search (#12)',
  'Merge pull request #12 from acme/search\n\nAdd search',
  "Merge branch 'search' into 'main'\n\nAdd search\n\nSee merge request acme/shop!12",
])('reads the title, the number and the author of the change from %j', async (message) => {
  const sha = commit('Merger', message, 'HEAD', commit('Ada', 'wip'));
  expect([...(await describeCommits([sha]))]).toEqual([
    [sha, { subject: 'Add search', author: 'Ada', pullRequest: 12 }],
  ]);
});

it('leaves out what the clone lacks, and shows no secret or control character', async () => {
  redactor.register('CANARY-in-a-subject');
  const sha = commit('Ada', `\u001b[2J${'x'.repeat(188)}CANARY-in-a-subject`);
  const found = await describeCommits(['f'.repeat(40), '--all', sha]);
  expect([...found.keys()]).toEqual([sha]);
  expect(JSON.stringify(found.get(sha))).not.toMatch(/CANARY|u001b/);
  expect((await describeCommits(['f'.repeat(40)])).size).toBe(0);
});

it('asks gh for the pull requests of rebased commits, and ignores another repository’s', async () => {
  const pulls = ['acme', 'upstream'].map((owner) => ({
    number: 5,
    url: `https://github.com/${owner}/shop/pull/5`,
    mergeCommit: { oid: owner },
  }));
  writeFileSync(join(cwd, 'gh'), `#!/bin/sh\necho '${JSON.stringify(pulls)}'\n`, { mode: 0o755 });
  const repository = { id: '1', owner: 'acme', name: 'shop', defaultBranch: 'main' };
  expect([...(await mergedPullRequests({ cwd, environment: { PATH: cwd } }, repository))]).toEqual([['acme', 5]]);
  expect((await mergedPullRequests({ cwd, environment: {} }, repository)).size).toBe(0);
});
