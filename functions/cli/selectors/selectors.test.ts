import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { codedError } from '../../../shared/errors/error.ts';
import { parseCommandLine, parseInvocation } from '../command-line.ts';
import { type CommandName, commandTable } from '../command-table.ts';
import { newRepository } from '../first-use.fixture.ts';
import type { Selector } from '../model/input.ts';
import { jobCommitNote, selectorsFor, unusedSelectorNote } from './check.ts';
import { checkRemoval } from './removal.ts';

const parse = (line: string) => parseInvocation(line.split(' '), '1');

function noteOf(line: string): string | undefined {
  const invocation = parse(line);
  return unusedSelectorNote(invocation.command, commandTable[invocation.command as CommandName].selectors, invocation);
}

describe('a selector that a command does not use', () => {
  it.each([
    ['status --pr 1 --env staging', /^--pr has no effect on status: .*use show/],
    ['run retry abc --env staging --sha abc', /^--env and --sha have no effect on run retry/],
    ['env freeze production --until 1d --reason x --plan web', /^--plan has no effect on env freeze/],
    ['show --sha abc --pr 1', /^--sha has no effect/],
    ['validate --sha HEAD~1 --pr 1', /^--sha has no effect on validate: it reads the files on disk/],
    ['drift --read state --sha abc', /^--sha has no effect on drift/],
    ['show 3f2a9c81e4d0 --pr 1', /^--pr has no effect/],
    ['run receipt abc --env production', /^--env has no effect/],
    ['exec --log --pr 1', /^--pr has no effect/],
    ['apply --branch= --pr 1', /^--branch has no effect without a value/],
    ['tools schema --plan release.plan.yaml', /^--plan has no effect/],
  ])('gets a warning: %s', (line, note) => {
    expect(noteOf(line)).toMatch(note);
  });

  it.each([
    'status --plan web --env staging',
    'run retry abc',
    'run receipt --export csv --sha abc',
    'run receipt --pr 1',
    'env hold production --reason x --sha abc',
    'doctor --send-test --env production',
  ])('gets none if all are used: %s', (line) => {
    expect(noteOf(line)).toBeUndefined();
  });

  it.each([
    'env clean-up --pr 1',
    'env clean-up --plan web',
    'aws retire 12 --env preview',
    'env unhold qa --sha abc',
    'env unhold qa --pr 3',
    'env unhold qa --branch fix',
  ])('is refused if the command would change more: %s', (line) => {
    expect(() => parse(line)).toThrow(expect.objectContaining({ code: 'USAGE' }));
  });

  it('is left out of its help', () => {
    const { text } = parseCommandLine(['status', '--help'], '1') as { text: string };
    expect(text.match(/^ {2}--(plan|env|pr|branch|sha|stack)\b/gm)).toEqual(['  --plan', '  --env']);
  });
});

it('--env stands for the argument <environment>', () => {
  expect(parse('env unfreeze --env staging')).toEqual(parse('env unfreeze staging'));
  expect(() => parse('env unfreeze')).toThrow("Missing required argument 'environment'.");
});

it('a plan’s name, a git revision and a pull request select the same in every command', async () => {
  const { write, commit, lockkeeperIn, git } = newRepository();
  const line = { id: 'env', adapter: 'vercel', op: 'env', values: { MODE: 'classic' } };
  const plan = JSON.stringify({ version: 1, providers: { vercel: { project: 'shop' } }, changes: [line] });
  write({ 'web/plan.yaml': plan, 'lockkeeper.yaml': 'version: 1\nplans: [{ name: shop, path: web/plan.yaml }]\n' });
  commit();
  const run = (typed: string) => lockkeeperIn('', ...`${typed} --sim`.split(' '));
  expect((await run('validate --plan shop')).document).toMatchObject({ file: 'web/plan.yaml', problems: [] });
  expect((await run('apply --plan shop --env production')).exit).toBe(2);
  git('switch', '--create', 'feature');
  commit();
  expect((await run('apply --plan shop --pr 1')).exit).toBe(0);
  expect((await run('drift --plan shop --pr 1 --fail-on-drift')).exit).toBe(0);

  async function listed(flags: string): Promise<string[]> {
    const { runs, approvalRequests } = (await run(`run list ${flags}`)).document as Record<string, { scope: string }[]>;
    return [...(runs ?? []), ...(approvalRequests ?? [])].map(({ scope }) => scope);
  }
  expect(await listed('--plan shop')).toEqual(['pr-1', 'main', 'main']);
  expect(await listed('--plan ./web/plan.yaml --env production')).toEqual(['main', 'main']);
  expect(await listed('--sha HEAD~1')).toEqual(['main', 'main']);
  for (const flags of ['--pr 1', '--sha HEAD', '--branch feature']) expect(await listed(flags)).toEqual(['pr-1']);
  expect((await run('run list --pr 2 --env production')).text).toContain('select it with --sha');
  expect((await run('run list --pr 2 --plan shpo')).text).toContain('No recent run matches plan shpo, scope pr-2.');
  expect((await run('plan --plan shop --env production')).exit).toBe(0);
  expect(await listed('--branch feature --env production')).toEqual(['main']);
});

it('a check of all plans fails if it selects an environment or scope where nothing can have been released', async () => {
  const { write, commit, lockkeeperIn, git } = newRepository();
  const line = { id: 'url', adapter: 'clerk', op: 'redirect_allow', url: 'https://app.example.test/' };
  write({ 'release.plan.yaml': JSON.stringify({ version: 1, changes: [line] }) });
  commit();
  async function check(env: string) {
    const { exit, problem } = await lockkeeperIn('', 'drift', '--all-plans', '--env', env, '--sim');
    return [exit, problem?.code];
  }
  expect(await check('production')).toEqual([0, undefined]);
  expect(await check('prod')).toEqual([1, 'ENV_UNKNOWN']);
  git('switch', '--create', 'feature');
  expect(await check('production')).toEqual([1, 'DRIFT_NOT_READ']);
  expect(await check('preview')).toEqual([0, undefined]);
});

it('a removal never falls back to the checked-out branch for an empty flag or for a commit', async () => {
  const { write, commit, lockkeeperIn } = newRepository();
  const line = { id: 'url', adapter: 'clerk', op: 'redirect_allow', url: 'https://app.example.test/' };
  write({ 'release.plan.yaml': JSON.stringify({ version: 1, changes: [line] }) });
  commit();
  commit();
  const run = (typed: string) => lockkeeperIn('', ...`${typed} --sim`.split(' '));
  expect((await run('apply --branch=')).exit).toBe(0);
  const removals = ['destroy', 'resource forget --all', 'resource prune --all', 'resource recreate url'];
  const withEmpty = removals.flatMap((one) =>
    ['--branch=', '--env=', '--env= --pr 1'].map((flags) => `${one} ${flags}`),
  );
  for (const typed of [...withEmpty, 'destroy --sha=', 'destroy --sha HEAD~1', 'resource forget --all --sha HEAD~1'])
    expect((await run(typed)).problem?.message, typed).toContain('Nothing was changed');
  expect((await run('destroy --pr 1 --branch= --sha HEAD~1')).exit).toBe(0);
  expect((await run('show')).document['managed']).toHaveLength(1);
  expect((await run('destroy --sha HEAD')).exit).toBe(0);
  expect((await run('show')).document['managed']).toEqual([]);
});

it('a job that names another branch is told whose commit it releases', () => {
  const job = { GITLAB_CI: 'true', CI_COMMIT_REF_NAME: 'main', CI_COMMIT_SHA: 'a'.repeat(40) };
  expect(jobCommitNote({ branch: 'demo' }, job)).toContain('its own commit aaaaaaa in the scope of demo');
  for (const flags of [{}, { branch: 'main' }, { branch: 'demo', sha: 'b' }, { branch: 'demo', pr: 1 }])
    expect(jobCommitNote(flags, job)).toBeUndefined();
});

it('an option before its command is not offered as its own correction', () => {
  expect(() => parse('--all resource prune')).toThrow("Unknown option '--all'. Put it after the command.");
});

const unreadable = () => Promise.reject(codedError('STORE_UNREACHABLE', 'The state cannot be read.'));
const withoutState = {
  reporter: { note() {}, progress: { show() {}, clear() {} } },
  backend: { plansInScope: unreadable, readScope: unreadable },
};

describe('a removal in a job', () => {
  const [own, other] = ['a'.repeat(40), 'b'.repeat(40)];
  const onMain = { GITLAB_CI: 'true', CI_COMMIT_BRANCH: 'main', CI_COMMIT_SHA: own };
  const check = (flags: object, environment: Record<string, string>) =>
    checkRemoval('by-ledger', flags as Selector, { ...withoutState, cwd: tmpdir(), environment });

  it.each([
    [{ sha: other }, onMain],
    [{ branch: '' }, onMain],
    [{ branch: 'HEAD' }, onMain],
    [{}, { LOCKKEEPER_CTX_BRANCH: 'HEAD' }],
    [{}, { GITHUB_ACTIONS: 'true', GITHUB_EVENT_NAME: 'delete', GITHUB_REF: 'refs/heads/main' }],
    [{}, { ...onMain, LOCKKEEPER_CTX_SHA: other }],
  ])('is refused if only the job’s branch gives its scope: %j', async (flags, environment) => {
    await expect(check(flags, environment)).rejects.toThrow('Nothing was changed');
  });

  it.each([
    [{ sha: own }, onMain],
    [{ sha: other, branch: 'feature' }, onMain],
    [
      { sha: other, branch: '' },
      { GITLAB_CI: 'true', CI_MERGE_REQUEST_IID: '4', CI_COMMIT_SHA: own },
    ],
  ])('runs for its own commit or a named scope: %j', async (flags, environment) => {
    await expect(check(flags, environment)).resolves.toBeUndefined();
  });
});

describe('a GitHub job that runs on the default branch', () => {
  async function resolve(line: string, event: string, payload = {}) {
    const cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-event-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    writeFileSync(join(cwd, 'event.json'), JSON.stringify(payload));
    const job = { GITHUB_ACTIONS: 'true', GITHUB_REF_NAME: 'main', GITHUB_EVENT_PATH: join(cwd, 'event.json') };
    const flags = parse(line);
    const selectors = selectorsFor(commandTable[flags.command as CommandName].selectors, flags);
    const environment = { ...job, GITHUB_EVENT_NAME: event };
    if (selectors.removes) await checkRemoval(selectors.removes, flags, { ...withoutState, cwd, environment });
  }
  const causedBy = (event: string, branch: string) => ({ workflow_run: { event, head_branch: branch } });

  it.each<[string, string, object?]>([
    ['resource recreate db', 'issue_comment'],
    ['resource prune --all', 'issue_comment'],
    ['resource prune db', 'delete'],
    ['resource move db --to api', 'issues'],
    ['apply --recreate db', 'check_suite'],
    ['apply --only app --replace aws_instance.web', 'status'],
    ['destroy', 'repository_dispatch'],
    ['destroy', 'workflow_run', causedBy('push', 'feature')],
    ['destroy', 'workflow_run', causedBy('pull_request', 'main')],
  ])('may not run `%s` for %s %j', async (...given) => {
    await expect(resolve(...given)).rejects.toThrow('runs on the default branch');
  });

  it.each<[string, string, object?]>([
    ['apply', 'issue_comment'],
    ['resource prune', 'issue_comment'],
    ['resource recreate db --pr 7', 'issue_comment'],
    ['destroy --env staging', 'repository_dispatch'],
    ['resource prune --all', 'workflow_run', causedBy('push', 'main')],
    ['resource prune --all', 'schedule'],
  ])('may run `%s` for %s %j', async (...given) => {
    await expect(resolve(...given)).resolves.toBeUndefined();
  });
});
