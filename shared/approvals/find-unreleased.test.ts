import { expect, test } from 'vitest';
import { createHarness, repository } from '../../test/support/harness/harness.ts';
import { decodeRun } from '../model/run/run-codec.ts';
import type { CommitQuery } from '../ports/code-host.ts';
import { createRedactor } from '../redact/redactor.ts';
import { findUnreleased } from './find-unreleased.ts';

const run = decodeRun({
  id: 'new',
  repository,
  plan: { name: 'main', path: 'release.plan.yaml' },
  environment: 'production',
  scope: 'x',
  commit: 'tip',
  branch: 'x',
});

/** Newest first, each as `[sha, author, the path that it changes]`. */
function find(history: string[][], inputs = {}) {
  const { memory, bucket, code } = createHarness();
  const redactor = createRedactor();
  redactor.register('canary-in-a-subject', 'test');
  const commits = async (_: unknown, query: CommitQuery) =>
    history
      .filter(([, , path]) => !('path' in query) || path === query.path)
      .map(([sha = '', author = '']) => ({ sha, subject: `${sha} canary-in-a-subject`, authors: [author] }));
  for (const [sha = '', author = ''] of history) code.authors.set(sha, [author, `merger-of-${sha}`]);
  const ports = { table: memory.table, objects: bucket.objects, codeHost: { ...code.host, commits }, redactor };
  return findUnreleased(ports, run, { recipes: false, stacks: false, ...inputs });
}

const history = [
  ['tip', 'alex', 'README.md'],
  ['module', 'mona', 'modules'],
  ['recipe', 'ada', 'lockkeeper-recipes'],
  ['plan', 'kim', 'release.plan.yaml'],
];

test.each([
  [{}, ['kim']],
  [{ recipes: true }, ['ada', 'kim']],
  [{ stacks: true }, ['mona', 'ada', 'kim']],
])('a plan with %j counts the changes of %j', async (inputs, authors) => {
  expect((await find(history, inputs))?.changeAuthors.map(([author]) => author)).toEqual(authors);
});

test('whoever merged a plan change is one of its authors, and a secret in a subject is masked', async () => {
  const found = await find(history);
  expect(found?.changeAuthors).toEqual([['kim', 'merger-of-plan']]);
  expect(JSON.stringify(found)).not.toContain('canary');
});

test('a plan change older than the listed commits still counts', async () => {
  const others = Array.from({ length: 150 }, (_, index) => [`docs-${index}`, 'alex', 'README.md']);
  const found = await find([['tip', 'alex', 'README.md'], ...others, ['plan', 'kim', 'release.plan.yaml']]);
  expect(found).toMatchObject({ omitted: 52, authors: ['alex', 'kim'], changeAuthors: [['kim', 'merger-of-plan']] });
});
