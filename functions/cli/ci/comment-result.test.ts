import { afterAll, afterEach, beforeEach, expect, it } from 'vitest';
import type { LineReport, RunReport } from '../../../shared/model/run/report.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { type JobApi, jobToken, startJobApi } from '../../../test/support/ci/github-job-api.ts';
import { reportOf } from '../../../test/support/reports/report.ts';
import type { CommandResult } from '../../queries/result.ts';
import { cloned } from '../checkout/clone.fixture.ts';
import { parseCommandLine } from '../command-line.ts';
import type { Invocation } from '../model/input.ts';
import { failureResult } from '../output/problem-text.ts';
import { runResult } from '../output/run-result.ts';
import { type CommentOutcome, commentResult } from './comment-result.ts';

const clone = cloned({ 'release.plan.yaml': '' });
afterAll(clone.remove);
let github: JobApi;
beforeEach(async () => {
  github = await startJobApi();
});
afterEach(() => github.close());

const { invocation } = parseCommandLine(['apply', '--pr', '7'], '1') as { invocation: Invocation };
const secret = 'canary*<5%>';
const line: LineReport = { id: 'db', adapter: 'neon', op: 'branch', status: 'unchanged', changes: [], outputs: {} };
let now = 0;

const resultOf = (changes: Partial<RunReport>): CommandResult =>
  runResult(reportOf({ pullRequest: 7, environment: 'preview', lines: [], ...changes }), invocation);
const ofPlan = (name: string): Partial<RunReport> => ({ plan: { name, path: `${name}/release.plan.yaml` } });

/** @param meanwhile runs in the first pause, after the job's write. */
function post(result: CommandResult, job = 1, meanwhile?: () => unknown): Promise<CommentOutcome> {
  const redactor = createRedactor();
  redactor.register(secret);
  const environment = { ...github.variables, GITHUB_TOKEN: jobToken, GITHUB_RUN_ID: String(job) };
  const pauses = [meanwhile];
  const clock = { now: () => ++now, sleep: async () => void (await pauses.pop()?.()) };
  return commentResult(result, invocation, { environment, redactor, cwd: clone.folder }, clock);
}

const report = (changes: Partial<RunReport>, job = 1): Promise<CommentOutcome> => post(resultOf(changes), job);

/** The run ids that each of the token's comments shows. */
const shown = (): string[][] =>
  github.comments
    .filter(({ user }) => user.login === github.login)
    .map(({ body }) => [...body.matchAll(/· run `(.*?)`/g)].map(([, run]) => run as string));

it('edits its comment, also behind a hundred others', async () => {
  for (let n = 0; n < 205; n++) github.post('kim', 'Looks good');
  const { url } = await report({ run: 'first' });
  expect(await report({ run: 'second' }, 2)).toEqual({ url: expect.stringContaining('issuecomment-206') });
  expect([url, shown()]).toEqual([github.comments.at(-1)?.html_url, [['second']]]);
});

it('neither edits nor believes a comment that imitates it [SEC-429]', async () => {
  await report({ run: 'forged' }, 999);
  const { body } = github.comments.pop() ?? { body: '' };
  const copies = ['kim', 'other-app[bot]'].map((login) => github.post(login, body));
  github.post(github.login, `Another workflow quotes:\n${body.replace('· run', '')}`);
  await report({ run: 'real' });
  expect(shown()).toEqual([[], ['real']]);
  expect(copies.map((copy) => copy.body)).toEqual([body, body]);
});

it('finds its comment with the token of an App', async () => {
  github.login = 'acme-release[bot]';
  const { url } = await report({ run: 'first' });
  expect(await report({ run: 'second' })).toEqual({ url });
  expect(shown()).toEqual([['second']]);
});

it('posts once if an answer is lost', async () => {
  for (const run of ['created', 'edited']) {
    github.losesAnswer = true;
    expect(await report({ run })).toEqual({ url: expect.any(String) });
    expect(shown()).toEqual([[run]]);
  }
});

it('keeps a section for each plan and environment, also if a plan file moves', async () => {
  await report({ run: 'web', ...ofPlan('web') });
  await report({ run: 'api', ...ofPlan('api') });
  await report({ run: 'staged', ...ofPlan('api'), environment: 'staging' });
  await report({ run: 'moved', plan: { name: 'web', path: 'www/release.plan.yaml' } });
  expect(shown()).toEqual([['api', 'moved', 'staged']]);
  const parts = ['api', 'web'].map((name) => resultOf({ run: `no-${name}`, kind: 'destroy', ...ofPlan(name) }));
  await post({ ...(parts[0] as CommandResult), parts });
  expect(shown()).toEqual([['no-api', 'no-web', 'staged']]);
});

it('merges the comments of two jobs that both found none', async () => {
  github.beforeWrite = () => report({ run: 'api', ...ofPlan('api') });
  await report({ run: 'web', ...ofPlan('web') });
  expect(shown()).toEqual([['api', 'web']]);
});

it('puts back a section that another job overwrote', async () => {
  await report({ run: 'api', ...ofPlan('api') });
  const [comment = { body: '' }] = github.comments;
  const overwritten = comment.body.replace('run `api`', 'run `api-2`');
  await post(resultOf({ run: 'web', ...ofPlan('web') }), 1, () => Object.assign(comment, { body: overwritten }));
  expect(shown()).toEqual([['api-2', 'web']]);
});

it('posts again if a user deletes the comment meanwhile', async () => {
  await report({ run: 'first' });
  github.beforeWrite = async () => github.comments.pop();
  await report({ run: 'second' });
  expect(shown()).toEqual([['second']]);
});

it('lets an older job that ends last replace the report only if its run changed the scope later', async () => {
  const at = (minute: number): string => `2027-01-01T00:0${minute}:00.000Z`;
  await report({ run: 'newer', lines: [line], finishedAt: at(2) }, 20);
  await report({ run: 'stale', status: 'stale', finishedAt: at(3) }, 10);
  await report({ run: 'planned', kind: 'plan', lines: [line], finishedAt: at(3) }, 10);
  await report({ run: 'slow-to-comment', lines: [line], finishedAt: at(1) }, 10);
  await post(failureResult({ code: 'PLAN_INVALID', message: 'Old mistake.' }), 10);
  expect(shown()).toEqual([['newer']]);
  await report({ run: 'destroyed', kind: 'destroy', lines: [line], finishedAt: at(4) }, 10);
  expect(shown()).toEqual([['destroyed']]);
});

it('replaces a success with the error of a later job that started no run, masked', async () => {
  await report({ run: 'first', plan: { name: 'main', path: 'release.plan.yaml' }, lines: [line] });
  await post(failureResult({ code: 'PLAN_INVALID', message: `No op ${secret} <!-- @kim` }), 2);
  expect(shown()).toEqual([[]]);
  expect(github.comments[0]?.body).toMatch(/### ❌ Lockkeeper: apply .*failed[\s\S]*PLAN_INVALID.*REDACTED/);
  expect(github.comments[0]?.body).not.toMatch(/canary|@kim/);
});

it('stays within GitHub’s size limit, and still names every plan', async () => {
  const warnings = Array.from({ length: 90 }, () => ({ code: 'PLAN_INVALID', message: 'w'.repeat(900) }) as const);
  const names = ['a', 'b', 'c', 'd'];
  for (const name of names) expect((await report({ run: name, ...ofPlan(name), warnings })).warning).toBeUndefined();
  const { body } = github.comments[0] ?? { body: '' };
  expect([...body.matchAll(/^### .*\(plan `(\w)`\)/gm)].map(([, name]) => name)).toEqual(names);
  expect(shown()[0]).toContain('d');
});

it('only warns if the token is read-only, and names the permission', async () => {
  github.isReadOnly = true;
  expect(await report({})).toMatchObject({
    warning: { code: 'COMMENT_FAILED', hint: expect.stringContaining('pull-requests: write') },
  });
});

it('writes nothing for a run without a pull request', async () => {
  const { pullRequest: _pullRequest, ...ofBranch } = reportOf({});
  expect([await post(runResult(ofBranch, invocation)), github.comments]).toEqual([{}, []]);
});

it('reports an apply, and the closed preview that it removed', async () => {
  // The fake has one thread for all pull requests, so the removal needs a section of its own.
  const removal = reportOf({ run: 'removal', kind: 'destroy', pullRequest: 6, environment: 'review', lines: [] });
  const outcome = await post({ ...resultOf({ run: 'apply' }), removals: [removal] });
  expect([outcome, shown()]).toEqual([{ url: github.comments[0]?.html_url }, [['apply', 'removal']]]);
});
