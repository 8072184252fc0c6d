/** The scheduled job, and the policy's rules for previews, on fresh runners. */

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { ScopeOutcome } from '../../../functions/cli/clean-up/clean-scopes.ts';
import type { CommandResult } from '../../../functions/queries/result.ts';
import { painter } from '../../../shared/render/terminal/paint.ts';
import { startProxy } from '../../support/postgres/proxy.ts';
import { jobToken, startPullRequestHost } from './pull-request-host.ts';
import { rolesOf } from './roles.ts';
import { onStateServer, planFile, planOf, startRunners } from './runners.ts';

const { test, server } = onStateServer();

const textOf = (result: CommandResult): string => result.text({ paint: painter(false), colour: false, width: 100 });
const outcomes = ({ document }: CommandResult): string[] =>
  (document['previews'] as ScopeOutcome[]).map(({ scope, action, reason }) => `${scope} ${action} ${reason}`);
const noState = { LOCKKEEPER_STATE_URL: undefined, LOCKKEEPER_STATE_KEY: undefined };
const limits = (previews: object) => ({ environments: { preview: { previews } } });

async function repository(policy: object = {}) {
  const [runners, host] = await Promise.all([startRunners(server()), startPullRequestHost()]);
  const setPolicy = (rules: object): string =>
    runners.push('main', { [planFile]: planOf(), 'lockkeeper.yaml': JSON.stringify({ version: 1, ...rules }) });
  setPolicy(policy);
  function push(number: number, files: Record<string, string> = {}): void {
    host.pulls.set(number, { ...host.pulls.get(number), sha: runners.push(`pr-${number}`, files) });
  }
  const job = (line: string, number: number, variables = host.github): Promise<CommandResult> =>
    runners.run(line, { on: `pr-${number}`, variables });
  async function open(...numbers: number[]): Promise<void> {
    for (const number of numbers) {
      push(number);
      expect((await job('apply', number)).report).toMatchObject({ status: 'complete', warnings: [] });
    }
  }
  const edit = (number: number, change: object): unknown => Object.assign(host.pulls.get(number) ?? {}, change);
  const cleanUp = (flags = '', variables = host.github): Promise<CommandResult> =>
    runners.run(`clean-up ${flags}`.trim(), { variables });
  const wait = (time: string): Promise<unknown> =>
    server().sql(`UPDATE moved.clock SET ahead = ahead + '${time}'`, runners.url);
  return { ...runners, host, setPolicy, push, job, open, edit, cleanUp, wait };
}

test('removes closed previews, goes on after failures, and retries them', async () => {
  const { open, edit, host, cleanUp, live, sim, items } = await repository();
  await open(1, 2, 3, 4);
  const hidden = host.pulls.get(1);
  host.pulls.delete(1);
  edit(2, { state: 'closed' });
  edit(3, { state: 'merged' });
  const before = await items();
  expect(outcomes(await cleanUp('--dry-run'))).toContain('pr-2 would-remove closed');
  expect(await items()).toEqual(before);

  const { id } = sim.state().neon.projects[0]?.branches.find(({ name }) => name.endsWith('pr-2')) ?? {};
  sim.control.rule({ provider: 'neon', on: `DELETE /projects/*/branches/${id}`, times: 1, fail: { status: 422 } });
  const first = await cleanUp();
  expect(outcomes(first)).toEqual([
    'pr-1 failed error',
    'pr-2 failed closed',
    'pr-3 removed closed',
    'pr-4 kept active',
  ]);
  expect(first).toMatchObject({ exit: 1, problem: { code: 'CLEAN_UP_INCOMPLETE' } });
  expect(textOf(first)).toContain('pull-requests: read');
  expect(JSON.stringify(first) + textOf(first)).not.toContain(jobToken);

  host.pulls.set(1, { sha: hidden?.sha ?? '', state: 'locked' });
  const second = await cleanUp('', host.gitlab);
  expect([second.exit, outcomes(second)]).toEqual([0, ['pr-1 kept active', 'pr-2 removed closed', 'pr-4 kept active']]);
  expect(live()).toEqual(['test-preview-pr-1', 'test-preview-pr-4']);
});

test('lost answers of the database and the provider neither repeat nor stop a removal', async () => {
  const { open, edit, host, cleanUp, live, sim, url, statuses, wait } = await repository();
  await open(1, 2);
  edit(1, { state: 'closed' });
  const proxy = await startProxy(url);
  onTestFinished(proxy.close);
  const writes = [
    /INSERT INTO lockkeeper.items.*META/s,
    /UPDATE lockkeeper.items.*LEDGER#/s,
    /INTO lockkeeper.objects/,
  ];
  for (const write of writes) proxy.loseNext('done', write);
  sim.control.rule({ provider: 'neon', on: 'DELETE /projects/*/branches/*', drop: true });
  const variables = { ...host.github, LOCKKEEPER_STATE_URL: proxy.url };
  expect(outcomes(await cleanUp('', variables))).toEqual(['pr-1 removed closed', 'pr-2 kept active']);
  expect([live(), await statuses()]).toEqual([['test-preview-pr-2'], ['complete', 'complete', 'complete']]);

  await wait('500 days');
  proxy.loseNext('done', /DELETE FROM lockkeeper.items AS item/);
  expect((await cleanUp('', variables)).exit).toBe(0);
  expect((await cleanUp('--dry-run')).document['expiredItems']).toBe(0);
  expect([proxy.pendingLosses(), live()]).toEqual([0, ['test-preview-pr-2']]);
});

test('an idle preview expires without a token, and a push brings it back', async () => {
  const { open, push, job, cleanUp, live, wait } = await repository(limits({ idle: '1d' }));
  await open(1);
  expect(textOf(await cleanUp('', {}))).toMatch(/no token to ask whether it is closed. It expires after/);
  await wait('25 h');
  expect(outcomes(await cleanUp('', {}))).toEqual(['pr-1 removed expired']);
  expect(live()).toEqual([]);
  push(1);
  expect((await job('apply', 1, {})).report?.previewState).toMatchObject({ state: 'active', fresh: true });
  expect(outcomes(await cleanUp('', {}))).toEqual(['pr-1 kept unknown']);
  expect(live()).toEqual(['test-preview-pr-1']);
});

test('a repeated clean-up job follows the current policy, not that of its checkout', async () => {
  const { open, setPolicy, clone, run, live, wait } = await repository(limits({ idle: '1d' }));
  await open(1);
  const folder = clone({});
  setPolicy(limits({ idle: '7d' }));
  await wait('25 h');
  expect(outcomes(await run('clean-up', { folder }))).toEqual(['pr-1 kept unknown']);
  expect(live()).toEqual(['test-preview-pr-1']);
});

test('a push keeps a preview even if its job has not run, or it arrives during the clean-up', async () => {
  const { open, push, host, cleanUp, live, wait } = await repository(limits({ idle: '1d' }));
  await open(1);
  await wait('25 h');
  push(1);
  expect(outcomes(await cleanUp())).toEqual(['pr-1 kept active']);
  await wait('25 h');
  let reads = 0;
  host.onRead = () => ++reads === 2 && push(1);
  expect(outcomes(await cleanUp())).toEqual(['pr-1 kept active']);
  expect(reads).toBeGreaterThan(1);
  expect(live()).toEqual(['test-preview-pr-1']);
});

test('a failed destroy is repeated, unless the preview was applied again', async () => {
  const { open, job, host, cleanUp, live, sim } = await repository();
  await open(1, 2);
  sim.control.rule({ provider: 'neon', on: 'DELETE /projects/*/branches/*', times: 2, fail: { status: 422 } });
  for (const number of [1, 2]) expect((await job('destroy', number)).exit).toBe(1);
  let reads = 0;
  host.onRead = () => ++reads === 2 && job('apply', 2);
  expect(outcomes(await cleanUp())).toEqual(['pr-1 removed failed-removal', 'pr-2 kept active']);
  expect(live()).toEqual(['test-preview-pr-2']);
});

test('leaves a live runner alone, and removes what a killed one left', async () => {
  const { push, start, edit, cleanUp, live, sim, expireClaims } = await repository();
  push(1, { [planFile]: planOf('app') });
  sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', times: 1, hold: true });
  const { child, ended } = start('apply', { on: 'pr-1' });
  await sim.control.untilHeld();
  edit(1, { state: 'closed' });
  expect(outcomes(await cleanUp('--dry-run'))).toEqual(['pr-1 kept running']);
  child.kill('SIGKILL');
  await ended;
  sim.control.release();
  await expireClaims();
  expect(outcomes(await cleanUp())).toEqual(['pr-1 removed closed']);
  expect(live()).toEqual([]);
});

test('[SEC-443] never touches a protected environment', async () => {
  const { push, job, edit, cleanUp, live, setPolicy } = await repository();
  const line = { id: 'env', adapter: 'vercel', op: 'env', target: 'development', values: { A: 'b' } };
  const plan = JSON.parse(planOf());
  push(1, {
    [planFile]: JSON.stringify({ ...plan, providers: { vercel: { project: 'storefront' } }, changes: [line] }),
  });
  expect((await job('apply', 1)).exit).toBe(0);
  push(2);
  expect((await job('apply', 2)).exit).toBe(0);
  for (const number of [1, 2]) edit(number, { state: 'closed' });
  setPolicy({ environments: { preview: { protected: true } } });
  expect(outcomes(await cleanUp())).toEqual(['pr-1 kept protected', 'pr-2 kept protected']);
  setPolicy({ environments: { development: { protected: true } } });
  expect(outcomes(await cleanUp('--env staging'))).toEqual([]);
  expect(outcomes(await cleanUp())).toEqual(['pr-1 kept protected', 'pr-2 removed closed']);
  expect(live()).toEqual([]);
});

test('label, drafts and max decide an apply, and the clean-up enforces them', async () => {
  const { push, job, edit, host, cleanUp, live } = await repository(
    limits({ label: 'preview', drafts: false, max: 1 }),
  );
  const stateOf = async (number: number): Promise<unknown> => (await job('apply', number)).report?.previewState;
  for (const number of [1, 2]) push(number);
  expect((await job('apply', 1, {})).problem?.message).toContain('cannot read the pull request');
  expect(await stateOf(1)).toMatchObject({ state: 'skipped', reason: 'label' });
  for (const number of [1, 2]) edit(number, { labels: ['Preview'] });
  expect(await stateOf(1)).toMatchObject({ state: 'active' });
  const full = await job('apply', 2);
  expect([full.exit, textOf(full)]).toEqual([0, expect.stringContaining('When a place is free, push')]);
  expect(outcomes(await cleanUp('', {}))).toEqual(['pr-1 kept unknown']);
  edit(1, { draft: true });
  expect((await job('apply', 1)).report).toMatchObject({ kind: 'destroy', status: 'complete' });
  edit(1, { draft: false });
  expect(await stateOf(1)).toMatchObject({ state: 'active' });
  edit(1, { labels: [] });
  expect(outcomes(await cleanUp('', host.gitlab))).toEqual(['pr-1 removed excluded']);
  expect(live()).toEqual([]);
});

test('[SEC-444] the clean-up never applies a pull request, even if the rules now allow it', async () => {
  const { open, cleanUp, items, url } = await repository(limits({ drafts: false }));
  await open(1);
  const interrupted = `replace(json, '"state":"active"', '"state":"skipped","reason":"draft"')`;
  await server().sql(`UPDATE lockkeeper.items SET json = ${interrupted} WHERE sk LIKE 'PREVIEW#%'`, url);
  expect(outcomes(await cleanUp())).toEqual(['pr-1 kept active']);
  expect((await items()).filter(({ item, outcome }) => item === 'run' && outcome !== 'superseded')).toHaveLength(1);
});

test('a pull request that changes none of a plan’s paths gets no preview, if the checkout can tell', async () => {
  const { push, run, clone } = await repository({ plans: [{ name: 'main', path: planFile, paths: ['app'] }] });
  const [on, notes] = ['pr-1', [] as string[]];
  push(1, { 'docs/a.md': 'a' });
  expect((await run('apply', { on })).report?.previewState).toEqual({ state: 'skipped', reason: 'paths' });
  // This shallow clone has both tips, but cannot fetch their merge base.
  const folder = clone({ on });
  const git = (...args: string[]) => execFileSync('git', args, { cwd: folder });
  git('fetch', '--quiet', '--depth=1', 'origin', '+main:refs/remotes/origin/main');
  git('config', 'remote.origin.uploadpack', 'false');
  expect((await run('apply', { on, folder, notes })).report?.status).toBe('complete');
  expect(notes.join()).toContain('`paths` is ignored');
});

test('one drift command covers every plan that was applied, and fails for drift or a failed read', async () => {
  const { push, run, sim } = await startRunners(server());
  const plans = ['db', 'both', 'new'].map((name) => ({ name, path: `${name}.yaml` }));
  push('main', {
    'lockkeeper.yaml': JSON.stringify({ version: 1, plans }),
    'db.yaml': planOf().replace('test-', 'other-'),
    'both.yaml': planOf('app'),
    'new.yaml': planOf(),
  });
  for (const plan of ['db', 'both']) await run(`apply --plan ${plan}.yaml`);
  const line = 'drift --all-plans --env preview --fail-on-drift';
  const clean = await run(line);
  expect([clean.exit, textOf(clean)]).toEqual([0, expect.stringMatching(/never applied.*Checked 2 plans/s)]);
  const unread = await run(line, { variables: { CLERK_SECRET_KEY: undefined } });
  expect(unread).toMatchObject({ exit: 1, problem: { code: 'DRIFT_NOT_READ' } });
  sim.control.edit('neon.delete', { branch: 'other-preview-main' });
  const drifted = await run(line);
  expect(drifted).toMatchObject({ exit: 1, problem: { code: 'DRIFT_FOUND' } });
  expect(drifted.document['plans']).toMatchObject([
    { counts: { missing: 1 } },
    { counts: { missing: 0 } },
    { plan: 'new' },
  ]);
  const stateless = run(line, { variables: noState });
  await expect(stateless).rejects.toMatchObject({ code: 'STATE_REQUIRED' });
});

test('without PostgreSQL, clean-up fails, and a destroy in CI keeps its released exit code and warns', async () => {
  const { push, run, clone } = await startRunners(server());
  push('main', { [planFile]: planOf() });
  const job = { folder: clone(), variables: noState };
  await expect(run('clean-up', job)).rejects.toMatchObject({ code: 'STATE_REQUIRED' });
  expect(await run('destroy --pr 1', job)).toMatchObject({
    exit: 0,
    report: { warnings: [{ code: 'STATE_MISSING' }] },
  });
});

test('deletes what has outlived its time, and keeps the ledger and receipts', async () => {
  const { open, push, job, cleanUp, wait, items, url } = await repository();
  push(1);
  expect((await cleanUp('--dry-run')).document).toMatchObject({ previews: [], expiredItems: 0 });
  expect((await job('destroy', 1)).report).toMatchObject({ status: 'complete', warnings: [{ code: 'STATE_MISSING' }] });
  await open(1);
  const nested = JSON.stringify([{ pk: 'A', sk: 'B', record: { ttl: 300 } }, {}]);
  await server().sql(`INSERT INTO lockkeeper.items VALUES ('single', 'A', 'B', '${nested}')`, url);
  expect((await cleanUp()).document['expiredItems']).toBe(0);
  await wait('500 days');
  const { expiredItems } = (await cleanUp('--dry-run')).document;
  expect(expiredItems).toBeGreaterThan(0);
  expect((await cleanUp()).document).toMatchObject({ expiredItems });
  expect((await items()).filter((item) => 'ttl' in item)).toEqual([]);
  expect(await server().sql("SELECT key FROM lockkeeper.objects WHERE key LIKE 'runs/%'", url)).toEqual([]);
  expect((await job('receipt', 1)).exit).toBe(0);
  expect((await job('apply', 1)).report?.lines).toMatchObject([{ status: 'unchanged' }]);
});

test('each role cleans its own side, and a destroy command gets the commit that applied it', async () => {
  const runners = await repository({ environments: { preview: { commands: {} } } });
  const { push, job, edit, host, cleanUp, root, live, wait } = runners;
  const { init, secretsOf, as } = rolesOf({ ...runners, push: () => '' });
  await init();
  expect((await as('production', 'apply --env production')).exit).toBe(0);
  const removed = join(root, 'removed');
  const changes = [{ id: 'app', adapter: 'command', op: 'run', run: ['true'], destroy: ['cp', 'mine', removed] }];
  push(1, { [planFile]: JSON.stringify({ version: 1, changes }), mine: '' });
  expect((await job('apply', 1, secretsOf('preview'))).exit).toBe(0);
  edit(1, { state: 'closed' });
  const { username } = new URL(secretsOf('production').LOCKKEEPER_STATE_URL);
  await server().sql(`ALTER ROLE "${username}" SET search_path = moved, pg_catalog`);
  await wait('100 days');
  const production = await cleanUp('', { ...host.github, ...secretsOf('production') });
  expect([production.exit, outcomes(production)]).toEqual([0, []]);
  expect(production.document['expiredItems']).toBeGreaterThan(0);
  expect(outcomes(await cleanUp('', { ...host.github, ...secretsOf('preview') }))).toEqual(['pr-1 removed closed']);
  expect([existsSync(removed), live()]).toEqual([true, ['test-production-main']]);
  expect((await cleanUp('--dry-run', secretsOf('production'))).document['expiredItems']).toBe(0);
});

test('a line cannot receive the state’s own URL under another name', async () => {
  const { push, job, url } = await repository();
  const values = { DATABASE_URL: { secret: 'env://DATABASE_URL' } };
  const changes = [{ id: 'env', adapter: 'vercel', op: 'env', values }];
  push(1, { [planFile]: JSON.stringify({ version: 1, providers: { vercel: { project: 'storefront' } }, changes }) });
  const result = await job('apply', 1, { DATABASE_URL: url.replace('127.0.0.1', 'localhost') });
  expect(result).toMatchObject({ exit: 1, problem: { code: 'STATE_MANAGED' } });
});

test('an apply removes the closed preview of its branch, and one that holds its place, but no open one', async () => {
  const { open, push, job, edit, host, live } = await repository(limits({ max: 2 }));
  await open(1);
  edit(1, { state: 'closed' });
  host.pulls.set(2, { sha: host.pulls.get(1)?.sha ?? '' });
  const { removals } = await job('apply --pr 2', 1);
  expect(removals).toMatchObject([{ pullRequest: 1, kind: 'destroy', status: 'complete' }]);
  expect(live()).toEqual(['test-preview-pr-2']);

  await open(3);
  edit(3, { state: 'merged' });
  push(4);
  expect((await job('apply', 4, host.gitlab)).report).toMatchObject({ status: 'complete', warnings: [] });
  await job('destroy', 3);
  expect(live()).toEqual(['test-preview-pr-2', 'test-preview-pr-4']);
});

test('production’s secret does not pass for a clean-up of previews', async () => {
  const runners = await startRunners(server());
  runners.push('main', { [planFile]: planOf() });
  const { init, as } = rolesOf(runners);
  await init();
  await expect(as('production', 'clean-up --env preview')).rejects.toMatchObject({ code: 'STATE_ROLE' });
  expect((await as('production', 'clean-up --dry-run')).document['warnings']).toMatchObject([{ code: 'STATE_ROLE' }]);
  expect((await as('preview', 'clean-up --env prevew')).document['warnings']).toContainEqual(
    expect.objectContaining({ code: 'ENV_UNKNOWN' }),
  );
  const own = await as('production', 'clean-up --env production');
  expect(own.text({ paint: (_tone, text) => text, colour: false, width: 100 })).toBe(
    'Removed 0 expired records of the production role.\n',
  );
});
