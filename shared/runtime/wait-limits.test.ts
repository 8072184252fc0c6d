import { expect, test } from 'vitest';
import { timing } from '../../test/aws/deployed-harness.ts';
import type { PortFault } from '../../test/support/faults/injector.ts';
import { configureApprovers, runAwaitingApproval, wake, writeDecision } from '../../test/support/harness/approvals.ts';
import { deliverUntil } from '../../test/support/harness/deliver-until.ts';
import { createHarness, type Harness, scopeOf } from '../../test/support/harness/harness.ts';
import { createStackHarness, stackLine } from '../../test/support/harness/stacks.ts';
import { offering } from '../engine/tests/steps.fixture.ts';
import { LockkeeperError } from '../errors/error.ts';
import { grantLease } from '../store/lease/lease.ts';

const HOUR = 3_600_000;
const changes = [{ id: 'a', things: { x: '1' } }];
const timedOut = (text: string) => ({
  code: 'WAIT_TIMEOUT',
  message: expect.stringContaining(text),
  next: offering({ verb: 'retry' }),
});

function rateLimitForEver(harness: Harness): void {
  const refuse = (): never => {
    throw new LockkeeperError({
      code: 'PROVIDER_AGAIN',
      message: 'slow down',
      details: { at: harness.clock.now() + 290_000 },
    });
  };
  harness.provider.faults.before(() => true, refuse, Infinity);
}

function outage(): never {
  throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'GitHub is down' });
}

test.each(['plan', 'apply', 'destroy'] as const)(
  '%s: a line that is rate-limited for an hour fails',
  async (intent) => {
    const harness = createHarness('installation', { timing });
    harness.pull(7, 'one', changes);
    if (intent === 'destroy') await harness.command({ commit: 'one' }).then(() => harness.quiet());
    rateLimitForEver(harness);
    const start = harness.clock.now();
    const id = await harness.command({ commit: 'one', intent });
    await harness.quiet();
    expect((await harness.report(id)).lines).toMatchObject([{ problem: timedOut('one hour') }]);
    expect(Math.floor((harness.clock.now() - start) / HOUR)).toBe(1);
  },
);

test.each<PortFault>(['before', 'after', 'lost'])(
  'a planning line keeps its deadline despite a duplicate message and a fault at that write: %s',
  async (fate) => {
    const harness = createHarness('installation', { timing });
    harness.pull(7, 'one', changes);
    rateLimitForEver(harness);
    const id = await harness.command({ commit: 'one', intent: 'plan' });
    const line = await deliverUntil(harness, ({ queue }) => queue === 'lines');
    harness.fates.plan(0, fate, (name) => name === 'table.write');
    if (line) await Promise.all([harness.deliver(line), harness.deliver(line)]);
    await harness.quiet();
    expect(harness.fates.met()).toContain('LINE#a');
    expect((await harness.report(id)).lines).toMatchObject([{ problem: timedOut('one hour') }]);
  },
);

test('a line whose tool job cannot be stopped fails after 24 hours, and not before', async () => {
  const { harness } = createStackHarness({ timing });
  harness.runner.tool = () => 'works';
  Object.assign(harness.runner, { timeless: true, deaf: true });
  harness.runner.tools.stop = async () => undefined;
  harness.pull(7, 'one', [stackLine('a', { x: '1' })]);
  const start = harness.clock.now();
  const id = await harness.command({ commit: 'one', intent: 'plan' });
  await deliverUntil(harness, () => {
    if (harness.runner.began.length > 0) harness.clock.advance(HOUR / 4);
    return false;
  });
  expect((await harness.report(id)).lines).toMatchObject([{ problem: timedOut('24 hours') }]);
  expect(Math.floor((harness.clock.now() - start) / HOUR)).toBe(24);
});

test('a run stops waiting for a lease after 48 hours', async () => {
  const harness = createHarness('installation', { timing });
  await grantLease(harness.world(), scopeOf('branch-x'), 'other', { ttl: 1000 * HOUR });
  harness.pull(7, 'one', changes);
  const id = await harness.command({ commit: 'one', options: { busy: 'wait' } });
  await harness.quiet();
  expect(await harness.run(id)).toMatchObject({
    outcome: 'failed',
    progress: { problem: { code: 'LOCK_HELD', message: expect.stringContaining('48 hours') } },
  });
  expect(harness.provider.writes).toEqual([]);
});

test('a run that cannot request approval because GitHub is down fails when the request would expire', async () => {
  const harness = createHarness('installation', { timing });
  const id = await harness.push('one', changes);
  harness.code.onAsk = () => {
    if (harness.memory.peek(`RUN#${id}`, 'META')?.['question']) outage();
  };
  await harness.quiet();
  expect(await harness.run(id)).toMatchObject({
    outcome: 'failed',
    progress: { problem: timedOut('GitHub was still unreachable') },
  });
});

test('an approved run stops waiting for GitHub after 24 hours', async () => {
  const harness = createHarness('installation', { timing });
  configureApprovers(harness, ['ada'], ['ada'], 1);
  harness.code.people.set('ada', 'write');
  const run = await runAwaitingApproval(harness, changes);
  await writeDecision(harness, run, 'approve', { name: 'ada', through: 'github' });
  // Without the stored policy there is no break-glass approval.
  const { get } = harness.bucket.objects;
  harness.bucket.objects.get = async (key) => (key === run.approval.snapshot?.object ? undefined : get(key));
  let guarding = false;
  harness.code.onAsk = () => {
    guarding ||= harness.memory.peek(`RUN#${run.id}`, 'META')?.['phase'] === 'guarding';
    if (guarding) outage();
  };
  await wake(harness, run);
  await harness.quiet();
  expect(await harness.run(run.id)).toMatchObject({
    outcome: 'failed',
    progress: { problem: timedOut('GitHub was still unreachable') },
  });
  expect(harness.provider.writes).toEqual([]);
});
