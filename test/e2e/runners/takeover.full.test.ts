import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import {
  digestOf,
  type JobOptions,
  onStateServer,
  planFile,
  planOf,
  type Runners,
  startRunners,
  stateKey,
} from './runners.ts';

const { test, server } = onStateServer();

const on = 'pr-1';
const createsBranch = { provider: 'neon', on: 'POST /projects/*/branches' } as const;

async function withPullRequest(): Promise<Runners> {
  const runners = await startRunners(server());
  runners.push('main', { [planFile]: planOf('app') });
  runners.push(on, {});
  return runners;
}

/** The provider creates the branch, and the runner is killed before it hears of it. */
async function killWhileCreating({ sim, start, expireClaims }: Runners, line: string, job: JobOptions): Promise<void> {
  const { child, ended } = start(line, job);
  sim.control.rule({ ...createsBranch, kill: child.pid as number });
  expect(await ended).toMatchObject({ exit: null });
  await expireClaims();
}

test('[SEC-407] only the next runner of its scope and environment finishes a killed apply', async () => {
  const runners = await withPullRequest();
  const { push, run, live, sim, statuses } = runners;
  await killWhileCreating(runners, 'apply', { on });
  push('pr-2', {});
  await run('apply', { on: 'pr-2' });
  await run('plan --env production', { on });
  expect(live()).not.toContain('app.preview-pr-1');
  expect((await run('doctor')).document['checks']).toContainEqual(expect.objectContaining({ check: 'runners' }));

  push(on, { [planFile]: planOf('app', 'docs') }, 'amend');
  const { report } = await run('apply', { on });
  expect(report?.lines.map(({ status }) => status)).toEqual(['unchanged', 'unchanged', 'applied']);
  expect(sim.writes().filter(({ path }) => path.endsWith('/branches'))).toHaveLength(2);
  expect(new Set(await statuses())).toEqual(new Set(['complete']));
});

test('a command that only reads leaves a killed release waiting, and names the command that finishes it', async () => {
  const runners = await withPullRequest();
  const { run, live } = runners;
  await killWhileCreating(runners, `approve ${digestOf(await run('apply --env production'))}`, {});
  const notes: string[] = [];
  for (const line of ['plan --env production', 'drift --env production', 'prune --env production', 'status'])
    expect((await run(line, { notes })).document['waiting'], line).toMatchObject([{ reason: 'interrupted' }]);
  expect(live()).toEqual(['test-production-main']);
  expect((await run(/`lockkeeper (run retry .*?)`/.exec(notes.join())?.[1] ?? '')).report?.status).toBe('complete');
  expect(live()).toEqual(['app.production-main', 'test-production-main']);
});

test('a close after a killed apply creates nothing more and leaves nothing, although its clock is hours off', async () => {
  const runners = await withPullRequest();
  const { start, live, sim, root, statuses } = runners;
  const offBy = (hours: number): JobOptions => {
    const file = join(root, `clock${hours}`);
    writeFileSync(file, String(hours * 3_600_000));
    const preload = new URL('../cli-clock.fixture.mjs', import.meta.url).href;
    return { on, variables: { TEST_CLOCK_FILE: file, NODE_OPTIONS: `--import=${preload}` } };
  };
  await killWhileCreating(runners, 'apply', offBy(7));
  expect(await start('destroy', offBy(-5)).ended).toMatchObject({ exit: 0 });
  expect([live(), sim.writes({ provider: 'clerk' })]).toEqual([[], []]);
  expect(await statuses()).toEqual(['cancelled', 'complete']);
});

test('the job that approves finishes its own killed release when it runs again', async () => {
  const runners = await withPullRequest();
  const { push, run, live } = runners;
  const approve = `approve ${digestOf(await run('apply --env production'))}`;
  await killWhileCreating(runners, approve, {});
  push('main', { [planFile]: planOf('later') });
  expect((await run(approve)).report).toMatchObject({ status: 'complete' });
  expect(live()).toEqual(['app.production-main', 'test-production-main']);
});

test('a cancelled job hands its run over at once', async () => {
  const { sim, start, run, live, statuses } = await withPullRequest();
  sim.control.rule({ ...createsBranch, hold: true });
  const { child, ended } = start('apply', { on });
  await sim.control.untilHeld();
  child.stderr?.on('data', (text) => /Stopping/.test(text) && sim.control.release());
  child.kill('SIGTERM');
  expect(await ended).toMatchObject({ exit: 130, output: expect.stringContaining('on any machine') });
  const notes: string[] = [];
  await run('apply', { on, notes });
  expect(notes).not.toContain('Waiting for another runner');
  expect([live().length, await statuses()]).toEqual([2, ['complete', 'complete']]);
});

test('[SEC-408] runners leave a live runner’s run alone, and follow it in turn', async () => {
  const { sim, push, run, live, statuses } = await withPullRequest();
  const keyOf = (key: string, notes: string[] = []): JobOptions => ({
    on,
    notes,
    variables: { CLERK_SECRET_KEY: key },
  });
  sim.control.rule({ ...createsBranch, hold: true });
  const first = run('apply', keyOf('key-of-the-first'));
  await sim.control.untilHeld();
  push(on, { [planFile]: planOf('app', 'docs') });
  const [waits, closes]: [string[], string[]] = [[], []];
  const second = run('apply', keyOf('key-of-the-second', waits));
  await expect.poll(statuses).toEqual(['open', 'open']);
  const close = run('destroy', keyOf('key-of-the-third', closes));
  await expect.poll(() => closes).toContain('Waiting for another runner');
  sim.control.release();
  const results = await Promise.all([first, second, close]);
  expect(results.map(({ report }) => report?.status)).toEqual(['complete', 'complete', 'complete']);
  expect([...waits, ...closes].join()).not.toContain('has stopped');
  expect([live(), sim.writes({ provider: 'clerk' }).length]).toEqual([[], 4]);
});

test('[SEC-409] a command gets neither the URL nor the key, and one whose runner was killed is not run twice', async () => {
  const { root, url, push, run, start, expireClaims } = await startRunners(server());
  const [log, hang] = [join(root, 'ran'), join(root, 'hang')];
  const script = `env >> ${log}; test ! -e ${hang} || exec tail -f /dev/null`;
  const changes = [{ id: 'migrate', adapter: 'command', op: 'run', run: ['sh', '-c', script] }];
  const policy = JSON.stringify({ version: 1, environments: { preview: { commands: {} } } });
  push('main', { [planFile]: JSON.stringify({ version: 1, changes }), 'lockkeeper.yaml': policy });
  const runs = (): number => (existsSync(log) ? (readFileSync(log, 'utf8').match(/^PATH=/gm)?.length ?? 0) : 0);
  push(on, {});
  expect((await run('apply', { on })).report).toMatchObject({ status: 'complete' });

  writeFileSync(hang, '');
  push(on, { 'migration.sql': '' });
  const { child, ended } = start('apply', { on });
  await expect.poll(runs).toBe(2);
  child.kill('SIGKILL');
  await ended;
  await expireClaims();
  const { report } = await run('apply', { on });
  expect([report?.status, report?.lines[0]?.problem?.code, runs()]).toEqual(['partial', 'COMMAND_INTERRUPTED', 2]);
  for (const secret of [new URL(url).password, stateKey]) expect(readFileSync(log, 'utf8')).not.toContain(secret);
});
