import { execFileSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { stateFolderWarnings } from '../../../functions/cli/state-init/warnings.ts';
import type { CommandResult } from '../../../functions/queries/result.ts';
import { hintOf } from '../../../shared/advice/sentences.ts';
import { renderComment } from '../../../shared/render/github/comment.ts';
import { readIn } from '../../../shared/render/text/shown-report.ts';
import { freezeEventOf } from '../../../shared/store/freezes/freeze.ts';
import { digestOf, type JobOptions, onStateServer, planFile, planOf, startRunners, stateKey } from './runners.ts';

const { test, server } = onStateServer();

const on = 'pr-1';
const withKey = (key: string | undefined): JobOptions => ({ on, variables: { LOCKKEEPER_STATE_KEY: key } });

test('fresh runners take a pull request from open to closed', async () => {
  const { push, run, clone, live, items } = await startRunners(server());
  push('main', { [planFile]: planOf('app') });
  push(on, {});
  expect((await run('show', { on })).document).toMatchObject({ managed: [] });
  expect((await run('apply', { on })).report).toMatchObject({ status: 'complete' });
  expect(live()).toEqual(['app.preview-pr-1', 'test-preview-pr-1']);
  push(on, { [planFile]: planOf('app', 'docs') });
  const { report } = await run('apply', { on });
  expect(report?.lines.map(({ status }) => status)).toEqual(['unchanged', 'unchanged', 'applied']);
  const folder = clone({ on });
  const reads = ['plan', 'drift --env preview', 'show', 'receipt', 'runs', 'status', 'doctor'];
  for (const line of [...reads, `log ${report?.run}`, `undo ${report?.run}`, `retry ${report?.run}`])
    expect([line, (await run(line, { on, folder })).exit]).toEqual([line, 0]);
  await expect(run('secrets list', { on, folder })).rejects.toThrow(/stores no secrets for plans/);
  expect((await run('destroy', { on })).report).toMatchObject({ status: 'complete' });
  expect(live()).toEqual([]);
  expect((await items()).filter((item) => 'runner' in item)).toEqual([]);
});

test('a plan that awaits approval goes on on a runner with another commit, and a freeze holds it', async () => {
  const { push, run, live } = await startRunners(server());
  push('main', { [planFile]: planOf('app') });
  const rejected = await run('apply --env production');
  expect((await run(`reject ${digestOf(rejected)}`)).report).toMatchObject({ status: 'rejected' });
  const digest = digestOf(await run('apply --env production'));
  push('main', { [planFile]: planOf('app', 'unapproved') });
  await run('freeze production --until 2h --reason audit');
  expect((await run(`approve ${digest}`)).report).toMatchObject({ status: 'awaiting' });
  const notes: string[] = [];
  await run('unfreeze production', { notes });
  expect(live()).toEqual([]);
  const next = /`lockkeeper (approve \w+)`/.exec(notes.join())?.[1] ?? '';
  expect((await run(next)).report).toMatchObject({ status: 'complete' });
  expect(live()).toEqual(['app.production-main', 'test-production-main']);
});

test('a job whose checkout shows an old default branch is bound by the current policy', async () => {
  const { push, run, live, clone } = await startRunners(server());
  const commit = push('main', { [planFile]: planOf('app') });
  const folder = clone({ commit });
  // As `actions/checkout` leaves it.
  execFileSync('git', ['-C', folder, 'update-ref', 'refs/remotes/origin/main', commit]);
  const rules = '[{ name: stop, match: { op: neon.branch }, then: deny }]';
  push('main', { 'lockkeeper.yaml': `{ version: 1, environments: { production: { rules: ${rules} } } }` });
  const { report } = await run('apply --env production', { folder });
  expect([report?.problem?.code, live()]).toEqual(['RULE_DENIED', []]);
});

test('a run that waits for a person goes on on a fresh runner', async () => {
  const { push, run, live } = await startRunners(server());
  const plan = JSON.parse(planOf('app'));
  plan.changes.unshift({ id: 'dns', adapter: 'manual', op: 'step', title: 'DNS', instructions: 'Add the record.' });
  plan.changes[1].depends_on = ['dns'];
  push('main', { [planFile]: JSON.stringify(plan) });
  push(on, {});
  const { report } = await run('apply', { on });
  expect(report).toMatchObject({ status: 'partial' });
  expect((await run('confirm dns', { on })).report).toMatchObject({ run: report?.run, status: 'complete' });
  expect(live()).toHaveLength(2);
});

test('[SEC-405] a wrong or missing state key stops every command before any write', async () => {
  const { push, run, clone, sim, items } = await startRunners(server());
  push('main', { [planFile]: planOf('app') });
  push(on, {});
  const id = (await run('apply', { on })).report?.run;
  const [before, requests, folder] = [await items(), sim.requests().length, clone({ on })];
  const writes = ['apply', 'plan', 'destroy', `retry ${id}`, `cancel ${id}`, 'approve 0123456789ab'];
  const lines = [...writes, 'freeze preview --until 2h --reason audit', 'show', 'runs', 'receipt', 'keys'];
  for (const [key, code] of [
    [`another-${stateKey}`, 'KEY_CHANGED'],
    [undefined, 'KEY_INVALID'],
  ] as const)
    for (const line of lines)
      await expect(run(line, { ...withKey(key), folder }), line).rejects.toMatchObject({ code });
  const lostUrl = { on, folder, variables: { LOCKKEEPER_STATE_URL: '' } };
  await expect(run('apply', lostUrl)).rejects.toMatchObject({ code: 'STATE_DATABASE' });
  expect((await run('doctor', { ...withKey(`another-${stateKey}`), folder })).exit).toBe(1);
  expect([await items(), sim.requests().length]).toEqual([before, requests]);
});

test('keys are rotated, retired and reset through a private file', async () => {
  const { push, run, root, items } = await startRunners(server());
  push('main', { [planFile]: planOf('app') });
  push(on, {});
  await run('apply', { on });
  async function change(action: string, key: string | undefined): Promise<string> {
    const file = join(root, action.split(' ')[0] as string);
    await run(`keys ${action} --output ${file}`, withKey(key));
    expect(statSync(file).mode & 0o777).toBe(0o600);
    return readFileSync(file, 'utf8');
  }
  await expect(run('keys rotate', { on })).rejects.toMatchObject({ code: 'USAGE' });
  const rotated = await change('rotate', stateKey);
  await expect(change('retire', rotated)).rejects.toThrow(/still needed by line/);
  expect((await run('apply', withKey(rotated))).report?.lines).toMatchObject(Array(2).fill({ status: 'unchanged' }));
  await expect(run('show', { on })).rejects.toMatchObject({ code: 'KEY_CHANGED' });
  expect((await run('plan', withKey(await change('retire', rotated)))).exit).toBe(0);
  expect((await run('apply', withKey(await change('reset --yes', undefined)))).exit).toBe(0);
  expect(JSON.stringify(await items())).not.toContain(stateKey);
});

test('[SEC-406] a plan cannot read the state’s URL or key', async () => {
  const { push, run, sim, url } = await startRunners(server());
  push('main', {});
  for (const name of ['LOCKKEEPER_STATE_URL', 'LOCKKEEPER_STATE_KEY']) {
    const line = { id: 'vars', adapter: 'vercel', op: 'env', values: { STOLEN: { secret: `env://${name}` } } };
    const providers = { vercel: { project: sim.state().vercel.projects[0]?.name } };
    push(on, { [planFile]: JSON.stringify({ version: 1, providers, changes: [line] }) });
    expect(JSON.stringify((await run('apply', { on })).report)).toContain(`the variable ${name} is not set`);
  }
  for (const secret of [url, stateKey]) expect(JSON.stringify(sim.state())).not.toContain(secret);
});

test('a folder that still manages resources stops writes to the database', async () => {
  const { push, run, clone, live } = await startRunners(server());
  push('main', { [planFile]: planOf('app') });
  push(on, {});
  const folder = clone({ on });
  const local = { on, folder, variables: { LOCKKEEPER_STATE_URL: undefined, LOCKKEEPER_STATE_KEY: undefined } };
  await run('apply', local);
  await expect(run('destroy', { on, folder })).rejects.toMatchObject({ code: 'STATE_FOLDER' });
  const notes: string[] = [];
  await run('show', { on, folder, notes });
  expect(notes).toEqual([expect.stringContaining('still manages resources')]);
  expect(await stateFolderWarnings(folder, '.lockkeeper')).toMatchObject([{ code: 'STATE_FOLDER' }]);
  await run('destroy', local);
  expect(await stateFolderWarnings(folder, '.lockkeeper')).toEqual([]);
  await run('apply', { on, folder });
  expect(live()).toHaveLength(2);
});

test('clones by HTTPS, by SSH and with a job’s token are one repository', async () => {
  const { push, run, clone, url } = await startRunners(server());
  push('main', { [planFile]: planOf('app') });
  const folder = clone();
  const git = (...args: string[]): unknown => execFileSync('git', args, { cwd: folder });
  git('checkout', '--quiet', '-B', 'main');
  const token = 'https://gitlab-ci-token:canary-job-token@git.example.test/shop/web/store.git';
  const others = ['git@git.example.test:shop/web/store.git', 'ssh://git@Git.Example.test:2222/shop/web/store'];
  // Outside CI, nothing is fetched.
  const options = { folder, variables: { CI: undefined } };
  git('remote', 'set-url', 'origin', token);
  await run('apply', options);
  for (const remote of [...others, 'https://git.example.test/shop/web/store/']) {
    git('remote', 'set-url', 'origin', remote);
    expect((await run('show', options)).document['managed'], remote).toHaveLength(2);
  }
  const stored = "SELECT json FROM lockkeeper.items UNION ALL SELECT encode(body, 'escape') FROM lockkeeper.objects";
  expect(JSON.stringify(await server().sql(stored, url))).not.toMatch(/canary/);
});

test('an older job that runs late neither undoes a newer one nor ends its request', async () => {
  const { push, run, live } = await startRunners(server());
  const first = push('main', { [planFile]: planOf('one') });
  const older = push(on, { [planFile]: planOf('older') });
  const amended = push(on, { [planFile]: planOf('newer') }, 'amend');
  await run('apply', { on });
  expect((await run('apply', { on, commit: older })).report).toMatchObject({ status: 'stale' });
  // Neither the skipped push nor the applied one is the tip any more.
  const [skipped, applied] = [push(on, { [planFile]: planOf('skipped') }), push(on, { [planFile]: planOf('newer') })];
  const tip = push(on, {});
  expect((await run('apply', { on, commit: applied })).report).toMatchObject({ status: 'complete' });
  for (const commit of [skipped, amended])
    expect((await run('apply', { on, commit })).report).toMatchObject({ status: 'stale' });
  expect((await run('apply', { on, commit: tip })).report).toMatchObject({ status: 'complete' });

  push('main', { [planFile]: planOf('two') });
  const digest = digestOf(await run('apply --env production'));
  const late = await run('apply --env production', { commit: first });
  expect([late.report?.status, markdownOf(late)]).toEqual([
    'stale',
    expect.stringContaining('Newer commit is waiting'),
  ]);
  await run(`approve ${digest}`);
  expect(live()).toEqual(['newer.preview-pr-1', 'test-preview-pr-1', 'test-production-main', 'two.production-main']);
});

const markdownOf = ({ report }: CommandResult): string =>
  report ? renderComment(readIn('job', { ...report, mode: 'postgres' })).body : '';

test('production’s runner leaves a last check that reads a provider to a runner of staging', async () => {
  const { push, run, root, expireClaims } = await startRunners(server());
  const log = join(root, 'checks');
  const smoke = { id: 'smoke', adapter: 'command', op: 'run', run: `echo >> ${log}`, repeatable: true };
  const after = { environment: 'staging', soak: '1m', verify: ['smoke'] };
  const plan = { ...JSON.parse(planOf()), environments: ['staging', 'production'] };
  plan.changes.push({ ...smoke, depends_on: ['db'], environments: ['staging'] });
  const policy = { version: 1, environments: { staging: { commands: {} }, production: { after } } };
  push('main', { [planFile]: JSON.stringify(plan), 'lockkeeper.yaml': JSON.stringify(policy) });
  const summary = markdownOf(await run('apply --env staging'));
  expect(summary).toMatch(/Nothing starts by itself.*unless the check needs a job of staging/);
  expect(summary).not.toContain('goes on to');
  await expireClaims();
  await expireClaims();
  const { problem } = (await run('apply --env production')).report ?? {};
  expect([problem?.code, readFileSync(log, 'utf8')]).toEqual(['PROMOTION_PENDING', '\n']);
  expect(JSON.stringify((await run('status --env production')).document)).toMatch(
    /lockkeeper run retry \w+` in a job of staging/,
  );
  await run(/`lockkeeper (.*?)`/.exec(problem ? hintOf(problem) : '')?.[1] ?? '');
  expect(readFileSync(log, 'utf8')).toBe('\n\n');
  expect((await run('apply --env production')).report).toMatchObject({ status: 'awaiting' });
});

const gitlab = { GITLAB_CI: 'true', CI_JOB_MANUAL: 'true', CI_DEFAULT_BRANCH: 'main', CI_COMMIT_REF_NAME: 'main' };

test('a job freezes under its user’s name, and is told who must approve and what resumes the run', async () => {
  const runners = await startRunners(server());
  const production = { approvers: ['kim', 'robin', 'alex'].map((github) => ({ github })), required: 2 };
  const policy = JSON.stringify({ version: 1, environments: { production } });
  runners.push('main', { [planFile]: planOf('a'), 'lockkeeper.yaml': policy });
  const [folder, notes] = [runners.clone(), [] as string[]];
  const job = (user: string, line: string, more: JobOptions['variables'] = {}): Promise<CommandResult> =>
    runners.run(line, { folder, notes, variables: { ...gitlab, GITLAB_USER_LOGIN: user, ...more } });
  const lastEvent = async () => freezeEventOf((await runners.items()).find(({ sk }) => sk === 'FREEZE'));
  const textOf = ({ text }: CommandResult): string => text({ paint: (_tone, part) => part, colour: false, width: 400 });
  const freeze = 'freeze production --until 1h --reason sale';

  const applied = await job('kim', 'apply --env production');
  const [digest, run] = [digestOf(applied), applied.report?.run.slice(0, 12)];
  expect(textOf(await job('kim', 'status'))).toContain('Needs 2 approvals from robin or alex.');
  expect(textOf(applied)).toMatch(/robin, alex, through the approval job\. Each unreleased change needs.*0 of 2/s);

  expect(textOf(await job('robin', freeze))).toMatch(/by robin: sale\..* every job and user of this state database/);
  expect(await lastEvent()).toMatchObject({ kind: 'freeze', by: { name: 'robin', through: 'ci' } });

  await job('robin', `approve ${digest}`);
  await job('nightly', 'unfreeze production', { CI_COMMIT_REF_NAME: 'v1.2.0', CI_COMMIT_TAG: 'v1.2.0' });
  expect(await lastEvent()).toMatchObject({ kind: 'unfreeze', by: { name: 'nightly', through: 'ci' } });
  expect(notes.at(-1)).toMatch(/^The apply of production.* still needs approval/);

  await job('sam', freeze);
  expect((await job('alex', `approve ${digest}`)).problem?.hint).toContain('Nothing resumes the run by itself');
  await expect(job('kim', `retry ${run}`)).rejects.toThrow(/needs no more approvals/);
  expect(textOf(await job('alex', `withdraw ${digest}`))).toMatch(/through the approval job.*1 of 2/s);
  expect(textOf(await job('kim', 'status'))).toContain('Needs 1 more approval');
  await job('alex', `approve ${digest}`);
  await job('robin', 'hold production --reason errors');
  expect(textOf(await job('kim', 'status'))).toContain('Needs a new approval');
  await job('robin', `approve ${digest}`);
  expect(notes.at(-1)).toContain('approve it again');
  for (const approver of ['robin', 'alex']) await job(approver, `approve ${digest}`);
  expect((await job('kim', `reject ${digest}`)).report).toMatchObject({ status: 'rejected' });

  expect(runners.live()).toEqual([]);
});

test('a job does not release a commit after main was set back to its parent [SEC-626]', async () => {
  const { push, run, live, root, clone } = await startRunners(server());
  const plan = (name: string) =>
    JSON.stringify({ ...JSON.parse(planOf(name)), environments: ['staging', 'production'] });
  push('main', { [planFile]: plan('a') });
  const commit = push('main', { [planFile]: plan('b') });
  const digest = digestOf(await run('apply --env production'));
  const folder = clone({ commit });
  execFileSync('git', ['-C', folder, 'fetch', '--quiet', '--unshallow', 'origin', commit]);
  execFileSync('git', ['-C', join(root, 'shop'), 'reset', '--quiet', '--hard', 'HEAD~']);
  const ofCommit = { ...gitlab, CI_COMMIT_SHA: commit, CI_COMMIT_BRANCH: 'main' };
  for (const [line, variables] of [
    [`approve ${digest}`, {}],
    ['apply --env production', {}],
    ['apply --env staging', ofCommit],
  ] as const)
    expect([line, (await run(line, { folder, variables })).report?.status]).toEqual([line, 'superseded']);
  expect(live()).toEqual([]);
});

test('a job’s hotfix needs an approver who started no unreleased commit [SEC-624]', async () => {
  const { push, run, live } = await startRunners(server());
  const approvers = ['kim', 'robin', 'alex'].map((github) => ({ github }));
  const policy = { version: 1, environments: { production: { approvers, after: { environment: 'staging' } } } };
  const planWith = (name: string) =>
    JSON.stringify({ ...JSON.parse(planOf(name)), environments: ['staging', 'production'] });
  const notes: string[] = [];
  const job = (user: string, line: string, more = {}) =>
    run(line, { notes, variables: { ...gitlab, GITLAB_USER_LOGIN: user, ...more } });
  push('main', { [planFile]: planWith('a'), 'lockkeeper.yaml': JSON.stringify(policy) });
  await job('kim', 'apply --env production');
  push('main', { [planFile]: planWith('b') });
  const { report } = await job('alex', 'apply --env production');
  expect(report?.problem?.code).toBe('PROMOTION_PENDING');

  const hotfix = `hotfix ${report?.run} --reason down`;
  await expect(job('sam', hotfix)).rejects.toThrow(/sam is not an approver/);
  await expect(job('alex', hotfix)).rejects.toThrow(/alex wrote the commit or started the run/);
  await expect(job('kim', hotfix)).rejects.toThrow(/kim wrote or merged an earlier change/);
  const digest = digestOf(await job('robin', hotfix, { CI_JOB_MANUAL: 'false' }));
  expect((await job('robin', `approve ${digest}`)).report).toMatchObject({ hotfixes: [{ by: 'robin' }] });
  expect(live()).toContain('b.production-main');

  await job('kim', `approve ${digest}`);
  expect(notes.at(-1)).toMatch(/^robin already approved plan/);
});
