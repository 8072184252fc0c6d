import { expect } from 'vitest';
import { problemOf } from '../../../shared/errors/error.ts';
import { type Job, onStateServer, planFile, planOf, startRunners } from './runners.ts';

const { test, server } = onStateServer('pgbouncer');

const branches = Array.from({ length: 20 }, (_, index) => `pr-${index + 1}`);
const [killed, others] = [branches.slice(0, 3), branches.slice(3)];

/** Only the killed runners write to Vercel, where a rule can keep them from finishing. */
function planWithVariable(project: string): string {
  const plan = JSON.parse(planOf('app'));
  plan.providers.vercel = { project };
  plan.changes.push({ id: 'vars', adapter: 'vercel', op: 'env', values: { KILLED: 'yes' }, depends_on: ['app'] });
  return JSON.stringify(plan);
}

test(`${branches.length} pull requests at once, with killed runners and a crashed server, leak, duplicate and lose nothing`, async () => {
  const { sim, url, push, clone, run, start, live, items, statuses, expireClaims } = await startRunners(
    server(),
    await server().startPooler(),
  );
  push('main', { [planFile]: planOf('app') });
  const withVariable = { [planFile]: planWithVariable(sim.state().vercel.projects[0]?.name ?? '') };
  for (const on of branches) push(on, killed.includes(on) ? withVariable : {});
  const variables = (): number => JSON.stringify(sim.state().vercel).match(/"key":"KILLED"/g)?.length ?? 0;

  /** Each job has a new folder. A job may fail only because the server was away. */
  function runAll(line: string, ons: readonly string[]): Promise<(string | undefined)[]> {
    const jobs = ons.map((on) => ({ on, folder: clone({ on }) }));
    const outcomes = jobs.map((job) => run(line, job).then(({ report }) => report?.status));
    return Promise.all(outcomes.map((outcome) => outcome.catch((error: unknown) => problemOf(error).code)));
  }

  async function kill({ child, ended }: Job, when: () => boolean): Promise<void> {
    await expect.poll(when).toBe(true);
    child.kill('SIGKILL');
    expect(await ended).toMatchObject({ exit: null });
  }

  /** @param moments when to kill each runner. It must have a write to Vercel ahead, or it could finish first. */
  async function withFaults(line: string, moments: Record<string, (on: string) => boolean>): Promise<void> {
    const written = sim.writes().length;
    sim.control.rule({ provider: 'vercel', hang: true, times: 1_000 });
    const kills = Object.entries(moments).map(([on, isDue]) => kill(start(line, { on }), () => isDue(on)));
    const outcomes = runAll(line, others);
    await expect.poll(() => sim.writes().length).toBeGreaterThan(written + 8);
    await server().stop('immediate');
    await server().start();
    for (const outcome of await outcomes) expect(['complete', 'STORE_UNREACHABLE']).toContain(outcome);
    await Promise.all(kills);
    sim.control.clear();
    await expireClaims();
  }

  const hangs = (method: string, count: number) => (): boolean =>
    sim.requests({ provider: 'vercel' }).filter((request) => request.method === method).length >= count;
  const has = (name: string) => (on: string) => live().includes(`${name}preview-${on}`);
  await withFaults('apply', { 'pr-1': has('test-'), 'pr-2': has('app.'), 'pr-3': hangs('POST', 1) });
  // The first killed runner is followed by a close, and every other job by another push.
  const [closed, ...open] = branches as [string, ...string[]];
  for (const on of open) push(on, { 'README.md': on });
  const [closes, applies] = await Promise.all([runAll('destroy', [closed]), runAll('apply', open)]);
  expect([...closes, ...applies]).toEqual(branches.map(() => 'complete'));
  expect(live()).toEqual(open.flatMap((on) => [`app.preview-${on}`, `test-preview-${on}`]).sort());
  expect(variables()).toBe(2);
  const creates = sim.writes().filter(({ method, path }) => method === 'POST' && path.endsWith('/branches'));
  expect(creates.filter(({ status = 0 }) => status < 300)).toHaveLength(branches.length);

  await withFaults('destroy', { 'pr-2': hangs('DELETE', 2), 'pr-3': hangs('DELETE', 2) });
  const unfinished = branches.filter((on) => killed.includes(on) || live().includes(`test-preview-${on}`));
  const openRuns = (await items()).filter(({ status }) => status === 'open').map(({ scope }) => String(scope));
  expect(new Set(await runAll('destroy', [...new Set([...unfinished, ...openRuns])]))).toEqual(new Set(['complete']));
  expect([live(), variables()]).toEqual([[], 0]);
  expect((await statuses()).filter((status) => status !== 'complete' && status !== 'cancelled')).toEqual([]);
  const folder = clone();
  for (const on of branches)
    expect((await run('receipt', { on, folder })).document, on).toMatchObject({
      receipt: { kind: 'destroy', status: 'complete' },
      chain: { holds: true },
    });
  expect(await server().sql("SELECT pk FROM lockkeeper.items WHERE pk LIKE 'CLAIM#%'", url)).toEqual([]);
});
