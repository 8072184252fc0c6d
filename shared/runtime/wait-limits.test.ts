import { expect, test } from 'vitest';
import { timing } from '../../test/aws/deployed-bench.ts';
import { deliverUntil } from '../../test/support/ports/deliver-until.ts';
import type { Fate } from '../../test/support/ports/mortal.ts';
import { askedRun, knowPeople, wake, writeAnswer } from '../../test/support/ports/people.ts';
import { openStackBench, stackLine } from '../../test/support/ports/stack-bench.ts';
import { openWorkbench, scopeOf, type Workbench } from '../../test/support/ports/workbench.ts';
import { LockkeeperError } from '../errors/error.ts';
import { grantLease } from '../store/lease/lease.ts';

const HOUR = 3_600_000;
const changes = [{ id: 'a', things: { x: '1' } }];
const timedOut = (text: string) => ({ code: 'WAIT_TIMEOUT', message: expect.stringContaining(text), hint: expect.stringContaining('lockkeeper retry') });

function rateLimitForEver(bench: Workbench): void {
  const refuse = (): never => {
    throw new LockkeeperError({ code: 'PROVIDER_AGAIN', message: 'slow down', details: { at: bench.clock.now() + 290_000 } });
  };
  bench.provider.faults.before(() => true, refuse, Infinity);
}

function outage(): never {
  throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'GitHub is down' });
}

test.each(['plan', 'apply', 'destroy'] as const)('%s: a line that is rate-limited for an hour fails', async (intent) => {
  const bench = openWorkbench('embedded', { timing });
  bench.pull(7, 'one', changes);
  if (intent === 'destroy') await bench.command({ commit: 'one' }).then(() => bench.quiet());
  rateLimitForEver(bench);
  const start = bench.clock.now();
  const id = await bench.command({ commit: 'one', intent });
  await bench.quiet();
  expect((await bench.report(id)).lines).toMatchObject([{ problem: timedOut('one hour') }]);
  expect(Math.floor((bench.clock.now() - start) / HOUR)).toBe(1);
});

test.each<Fate>(['before', 'after', 'lost'])('a planning line keeps its deadline despite a duplicate message and a fault at that write: %s', async (fate) => {
  const bench = openWorkbench('embedded', { timing });
  bench.pull(7, 'one', changes);
  rateLimitForEver(bench);
  const id = await bench.command({ commit: 'one', intent: 'plan' });
  const line = await deliverUntil(bench, ({ queue }) => queue === 'lines');
  bench.fates.plan(0, fate, (name) => name === 'table.write');
  if (line) await Promise.all([bench.deliver(line), bench.deliver(line)]);
  await bench.quiet();
  expect(bench.fates.met()).toContain('LINE#a');
  expect((await bench.report(id)).lines).toMatchObject([{ problem: timedOut('one hour') }]);
});

test('a line whose tool job cannot be stopped fails after 24 hours, and not before', async () => {
  const { bench } = openStackBench({ timing });
  bench.runner.tool = () => 'works';
  Object.assign(bench.runner, { timeless: true, deaf: true });
  bench.runner.tools.stop = async () => undefined;
  bench.pull(7, 'one', [stackLine('a', { x: '1' })]);
  const start = bench.clock.now();
  const id = await bench.command({ commit: 'one', intent: 'plan' });
  await deliverUntil(bench, () => {
    if (bench.runner.began.length > 0) bench.clock.advance(HOUR / 4);
    return false;
  });
  expect((await bench.report(id)).lines).toMatchObject([{ problem: timedOut('24 hours') }]);
  expect(Math.floor((bench.clock.now() - start) / HOUR)).toBe(24);
});

test('a run stops waiting for a lease after 48 hours', async () => {
  const bench = openWorkbench('embedded', { timing });
  await grantLease(bench.world(), scopeOf('branch-x'), 'other', { ttl: 1000 * HOUR });
  bench.pull(7, 'one', changes);
  const id = await bench.command({ commit: 'one', options: { busy: 'wait' } });
  await bench.quiet();
  expect(await bench.run(id)).toMatchObject({ outcome: 'failed', problem: { code: 'LOCK_HELD', message: expect.stringContaining('48 hours') } });
  expect(bench.provider.writes).toEqual([]);
});

test('a run that cannot request approval because GitHub is down fails when the request would expire', async () => {
  const bench = openWorkbench('deployed', { timing });
  const id = await bench.push('one', changes);
  bench.code.onAsk = () => {
    if (bench.memory.peek(`RUN#${id}`, 'META')?.['question']) outage();
  };
  await bench.quiet();
  expect(await bench.run(id)).toMatchObject({ outcome: 'failed', problem: timedOut('GitHub was still unreachable') });
});

test('an approved run stops waiting for GitHub after 24 hours', async () => {
  const bench = openWorkbench('deployed', { timing });
  knowPeople(bench, ['ada'], ['ada'], 1);
  bench.code.people.set('ada', 'write');
  const run = await askedRun(bench, changes);
  await writeAnswer(bench, run, 'approve', { name: 'ada', through: 'github' });
  // Without the stored policy there is no break-glass approval.
  const { get } = bench.bucket.objects;
  bench.bucket.objects.get = async (key) => (key === run.seen?.object ? undefined : get(key));
  let guarding = false;
  bench.code.onAsk = () => {
    guarding ||= bench.memory.peek(`RUN#${run.id}`, 'META')?.['phase'] === 'guarding';
    if (guarding) outage();
  };
  await wake(bench, run);
  await bench.quiet();
  expect(await bench.run(run.id)).toMatchObject({ outcome: 'failed', problem: timedOut('GitHub was still unreachable') });
  expect(bench.provider.writes).toEqual([]);
});
