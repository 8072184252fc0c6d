/** Which state a checkout uses: after a rename, with an edited id, as a copy, and without the secrets. */

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { declareState } from '../../../functions/cli/checkout/project/declare-state.ts';
import { hintOf } from '../../../shared/advice/sentences.ts';
import { startPullRequestHost } from './pull-request-host.ts';
import { failureOf, sqlAs } from './roles.ts';
import { type JobOptions, onStateServer, planFile, planOf, type Runners, startRunners } from './runners.ts';

const { test, server } = onStateServer();

const policy = (id: string) => ({ 'lockkeeper.yaml': `version: 1\nstate: { store: postgres, id: ${id} }\n` });

/** A full clone of `garden/<name>`, with the variables of the host's repository `id`. It is not in CI, so it fetches nothing. */
function cloneOf({ root, clone }: Runners, name: string, id?: number, on = 'pr-7'): JobOptions & { folder: string } {
  const folder = clone({ on });
  execFileSync('git', [
    '-C',
    folder,
    'fetch',
    '-q',
    '--unshallow',
    join(root, 'shop'),
    'main:refs/remotes/origin/main',
  ]);
  execFileSync('git', ['-C', folder, 'remote', 'set-url', 'origin', `http://127.0.0.1:1/garden/${name}`]);
  const host = { GITHUB_SERVER_URL: 'http://127.0.0.1:1', GITHUB_REPOSITORY: `garden/${name}` };
  return { folder, on, variables: { CI: undefined, ...(id && { ...host, GITHUB_REPOSITORY_ID: String(id) }) } };
}

async function withPreview(id?: number): Promise<Runners> {
  const runners = await startRunners(server());
  runners.push('main', { [planFile]: planOf() });
  runners.push('pr-7', {});
  await runners.run('apply', cloneOf(runners, 'shop', id));
  return runners;
}

async function cleanUpAfterClose({ run }: Runners, job: JobOptions): Promise<unknown> {
  const host = await startPullRequestHost('garden/shop');
  host.pulls.set(7, { sha: 'a'.repeat(40), state: 'closed' });
  return (await run('clean-up', { ...job, variables: { ...job.variables, ...host.github } })).document['previews'];
}

test('a repository keeps its state through a new id, an edited id and a rename, and a copy gets none of it', async () => {
  const runners = await withPreview(42);
  const { run, push, live } = runners;
  const { folder } = cloneOf(runners, 'shop');
  await declareState({ cwd: folder, environment: {} });
  push('main', { 'lockkeeper.yaml': readFileSync(join(folder, 'lockkeeper.yaml'), 'utf8') });

  for (const copy of [cloneOf(runners, 'copy', 43), cloneOf(runners, 'shop', 43), cloneOf(runners, 'fork')])
    await expect(run('destroy', copy)).rejects.toMatchObject({ code: 'STATE_IDENTITY' });
  expect(live()).toEqual(['test-preview-pr-7']);
  for (const copy of [cloneOf(runners, 'copy', 43), cloneOf(runners, 'fork')]) {
    const { exit, document } = await run('doctor', copy);
    expect([exit, JSON.stringify(document)]).toEqual([1, expect.stringMatching(/repository id.*_REPOSITORY=id:/)]);
  }
  expect(JSON.stringify((await run('doctor', cloneOf(runners, 'shop', 42))).document)).not.toContain('repository id');

  push('pr-7', policy('edited'));
  expect((await run('apply', cloneOf(runners, 'store', 42))).exit).toBe(0);
  expect((await run('destroy', cloneOf(runners, 'store'))).report?.warnings).toEqual([]);
  expect(live()).toEqual([]);
});

test('a repository that was created again does not get the earlier one’s preview of the same number', async () => {
  const runners = await withPreview(42);
  const clone = cloneOf(runners, 'shop', 43);
  const job = {
    ...clone,
    variables: { ...clone.variables, LOCKKEEPER_STATE_REPOSITORY: 'http://127.0.0.1:1/garden/shop' },
  };
  expect(await failureOf(runners.run('plan', job))).toMatchObject({ code: 'STATE_IDENTITY' });
  const refusal = await failureOf(runners.run('apply', job));
  expect([refusal?.code, runners.live()]).toEqual(['STATE_IDENTITY', ['test-preview-pr-7']]);

  const close = { ...job.variables, GITHUB_ACTIONS: 'true', GITHUB_REF: 'refs/pull/7/merge' };
  expect(await failureOf(runners.run('destroy', { ...job, variables: close }))).toEqual(refusal);
  expect(await cleanUpAfterClose(runners, job)).toMatchObject([{ action: 'kept', reason: 'inherited' }]);
  expect(runners.live()).toEqual(['test-preview-pr-7']);

  await runners.run(String(/`lockkeeper (.*?)`/.exec(refusal ? hintOf(refusal) : '')?.[1]), job);
  expect(runners.live()).toEqual([]);
  await runners.run('apply', { ...job, variables: { ...job.variables, GITHUB_REPOSITORY_ID: '' } });
  for (const line of ['apply', 'plan']) expect((await runners.run(line, job)).exit).toBe(0);
  expect(runners.live()).toEqual(['test-preview-pr-7']);
});

test('after a restore, only the repository that created a lost branch takes or removes it', async () => {
  const runners = await withPreview(42);
  const loseState = () => sqlAs(runners.url, 'TRUNCATE lockkeeper.items, lockkeeper.objects');
  await loseState();
  const job = cloneOf(runners, 'shop', 43);
  expect((await runners.run('apply', job)).report?.lines).toMatchObject([{ problem: { code: 'STATE_IDENTITY' } }]);
  expect(await cleanUpAfterClose(runners, job)).toMatchObject([{ action: 'kept', reason: 'inherited' }]);
  expect(runners.live()).toEqual(['test-preview-pr-7']);
  await loseState();
  await cleanUpAfterClose(runners, cloneOf(runners, 'shop', 42));
  expect(runners.live()).toEqual([]);
});

test('clean-up’s summary names what it could not check, and what it will never remove', async () => {
  const runners = await withPreview();
  const screen = { paint: (_tone: string, text: string) => text, colour: false, width: 100 };
  const summary = async () => (await runners.run('clean-up', cloneOf(runners, 'shop'))).text(screen);
  expect(await summary()).toContain('Kept 1 preview whose pull request was not checked');
  runners.push('main', { 'lockkeeper.yaml': 'version: 1\nenvironments: { preview: { protected: true } }\n' });
  expect(await summary()).toContain('Kept 1 preview that no clean-up will remove');
});

test('after a rename without any id, commands warn and name the state to use', async () => {
  const runners = await withPreview();
  const renamed = { ...cloneOf(runners, 'store'), notes: [] };
  const [warning] = (await runners.run('destroy', renamed)).report?.warnings ?? [];
  await runners.run('drift --all-plans --env production', renamed);
  expect([warning?.code, renamed.notes.join()]).toEqual(['STATE_MISSING', expect.stringContaining('STATE_MISSING')]);

  const variables = { ...renamed.variables, LOCKKEEPER_STATE_REPOSITORY: /id:\w+/.exec(warning?.hint ?? '')?.[0] };
  await runners.run('destroy', { ...renamed, variables });
  expect(runners.live()).toEqual([]);
});

test('neither a clone without the secrets nor an empty database starts a second ledger', async () => {
  const runners = await startRunners(server());
  runners.push('main', { [planFile]: planOf() });
  runners.push('pr-7', {});
  runners.push('main', policy('shop'));
  const clone = cloneOf(runners, 'shop');
  await expect(runners.run('apply', clone)).rejects.toMatchObject({ code: 'STATE_DATABASE' });

  const bare = { ...clone, variables: { CI: undefined, LOCKKEEPER_STATE_URL: undefined } };
  for (const line of ['apply', 'plan', 'status', 'approve abcdef123456', 'tool-output abcdef123456 db', 'ui', 'keys'])
    await expect(runners.run(line, bare), line).rejects.toMatchObject({ code: 'STATE_REQUIRED' });
  expect([existsSync(join(clone.folder, '.lockkeeper')), runners.live()]).toEqual([false, []]);
  for (const line of ['validate', 'plan --sim', 'runs --local']) expect((await runners.run(line, bare)).exit).toBe(0);
});
