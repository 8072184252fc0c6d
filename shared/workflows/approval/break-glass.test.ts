import { describe, expect, test } from 'vitest';
import {
  answer,
  configureApprovers,
  runAwaitingApproval,
  throughAws,
  wake,
  writeDecision,
} from '../../../test/support/harness/approvals.ts';
import { deliverUntil } from '../../../test/support/harness/deliver-until.ts';
import { commitOf, createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import { LockkeeperError } from '../../errors/error.ts';
import {
  effectOn,
  onMain,
  readRequest,
  released,
  showRow,
  submitRequest,
} from '../../intake/dashboard/dashboard.fixture.ts';
import type { Person } from '../../model/approval/decision.ts';
import type { Run } from '../../model/run/run.ts';
import { breakGlassAfterMs } from '../../store/runs/host-outage.ts';

const changes = [{ id: 'a', things: { x: '1' } }];
const minute = 60_000;

/** An installation with a run that ada and bob can approve through AWS. */
async function asked(required = 1): Promise<{ harness: Harness; run: Run }> {
  const harness = createHarness('installation');
  configureApprovers(harness, ['ada', 'bob'], ['ada', 'bob'], required);
  harness.code.people.set('ada', 'write').set('bob', 'write').set('cleo', 'admin');
  return { harness, run: await runAwaitingApproval(harness, changes) };
}

/** Makes GitHub fail for a while. The outage must end, or the queues would never drain. */
function startOutage(
  harness: Harness,
  minutes: number,
  code: 'PROVIDER_TRANSIENT' | 'PROVIDER_AUTH' = 'PROVIDER_TRANSIENT',
): void {
  const until = harness.clock.now() + minutes * minute;
  harness.code.onAsk = () => {
    if (harness.clock.now() < until) throw new LockkeeperError({ code, message: 'GitHub does not respond' });
  };
}

/** Approves, then runs the sweep several times. */
async function answered(harness: Harness, run: Run, person: Person = throughAws('ada')): Promise<Run> {
  await answer(harness, run, 'approve', person);
  for (let look = 0; look < 8; look += 1) await harness.sweep(15);
  return harness.run(run.id);
}

const stopsOf = (harness: Harness) => harness.memory.items().filter(({ sk }) => sk.startsWith('STALE#'));
const requestsOf = (harness: Harness) => harness.memory.items().filter(({ sk }) => sk.startsWith('QUESTION#'));
const breakGlassLogs = (harness: Harness) => harness.logged.filter(({ message }) => message === 'the glass was broken');

describe('while GitHub is unavailable', () => {
  test('an AWS approval proceeds on stored data after five minutes and is recorded as break-glass (I7)', async () => {
    const { harness, run } = await asked();
    const since = harness.clock.now();
    startOutage(harness, 60);
    const over = await answered(harness, run);
    expect(over).toMatchObject({
      outcome: 'complete',
      approval: { consumed: { head: 'unverified', decisions: [{ person: { name: 'ada' } }] } },
    });
    expect(harness.provider.names()).toEqual(['x=1']);
    expect(harness.clock.now() - since).toBeGreaterThanOrEqual(breakGlassAfterMs);
    expect(await harness.report(run.id)).toMatchObject({ head: 'unverified', warnings: [{ code: 'HEAD_UNVERIFIED' }] });
    expect(breakGlassLogs(harness)).toMatchObject([
      { level: 'error', fields: { run: run.id, environment: 'production' } },
    ]);
  });

  test('the alarm is logged before the run proceeds', async () => {
    let requests = 0;
    for (let nth = 0; nth < 200; nth += 1) {
      const { harness, run } = await asked();
      startOutage(harness, 90);
      harness.fates.plan(nth, 'after', (name) => name === 'table.write');
      const over = await answered(harness, run);
      if (harness.fates.met() === undefined) break;
      if (over.approval.consumed?.head !== 'unverified') continue;
      requests += 1;
      expect([nth, harness.fates.met(), breakGlassLogs(harness).length > 0]).toEqual([nth, harness.fates.met(), true]);
    }
    expect(requests).toBeGreaterThan(10);
  });

  test('the result is published once when GitHub recovers', async () => {
    const { harness, run } = await asked();
    startOutage(harness, 25);
    await answer(harness, run, 'approve', throughAws('ada'));
    await harness.sweep(15);
    expect((await harness.run(run.id)).outcome).toBe('complete');
    const shown = () => [...harness.code.checks.values()].map(({ conclusion }) => conclusion);
    expect(shown()).not.toContain('success');
    await harness.sweep(15);
    expect(shown()).toContain('success');
    harness.code.checks.clear();
    await harness.sweep(30);
    expect(shown()).toEqual([]);
  });

  test('an approval evaluated before the outage is checked against stored data (I7)', async () => {
    const { harness, run } = await asked();
    await writeDecision(harness, run, 'approve', throughAws('ada'));
    // The outage starts between evaluating the decisions and the approval check.
    let judged = 0;
    harness.code.onAsk = (question) => {
      if (question === 'authorsOf') judged += 1;
      else if (judged > 0) throw new LockkeeperError({ code: 'PROVIDER_TIMEOUT', message: 'GitHub does not respond' });
    };
    await wake(harness, run);
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({
      outcome: 'complete',
      approval: { consumed: { head: 'unverified' } },
    });
  });

  test('an outage under five minutes does not trigger break-glass', async () => {
    const { harness, run } = await asked();
    startOutage(harness, 4);
    const over = await answered(harness, run);
    expect(over.outcome).toBe('complete');
    expect(over.approval.consumed?.head).toBeUndefined();
    expect(breakGlassLogs(harness)).toEqual([]);
  });

  test('a success between two failures resets the timer (I7)', async () => {
    const { harness, run } = await asked(2);
    await answer(harness, run, 'approve', throughAws('ada'));
    startOutage(harness, 0.5);
    await wake(harness, run);
    await harness.quiet();
    await harness.sweep(4);
    startOutage(harness, 0.5);
    await answer(harness, run, 'approve', throughAws('bob'));
    await harness.sweep(4);
    expect(breakGlassLogs(harness)).toEqual([]);
    expect(await harness.run(run.id)).toMatchObject({
      outcome: 'complete',
      approval: { consumed: { decisions: [{}, {}] } },
    });
    expect((await harness.run(run.id)).approval.consumed?.head).toBeUndefined();
    expect((await harness.run(run.id)).approval.outage).toBeUndefined();
  });

  test('polling every minute separates two brief failures (I7)', async () => {
    const { harness, run } = await asked(2);
    startOutage(harness, 0.5);
    await answer(harness, run, 'approve', throughAws('ada'));
    expect((await harness.run(run.id)).approval.outage).toBeUndefined();
    startOutage(harness, 15.5);
    harness.clock.advance(15 * minute);
    await answer(harness, run, 'approve', throughAws('bob'));
    expect(breakGlassLogs(harness)).toEqual([]);
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });

  test('polls do not multiply, and stop in a long outage without enough approvals', async () => {
    const { harness, run } = await asked(2);
    await writeDecision(harness, run, 'approve', throughAws('ada'));
    startOutage(harness, 24 * 60);
    let looks = 0;
    const [isSilent, since] = [harness.code.onAsk, harness.clock.now()];
    harness.code.onAsk = (question) => {
      if (question === 'defaultTip') looks += 1;
      isSilent?.(question);
    };
    for (let at = 0; at < 10; at += 1) await wake(harness, run);
    await harness.quiet();
    expect(looks).toBeLessThanOrEqual(10 + 6);
    expect(harness.clock.now() - since).toBeLessThan(10 * minute);
    expect((await harness.run(run.id)).phase).toBe('awaiting');
  });

  test('an approver removed before the outage does not count (I7)', async () => {
    const { harness, run } = await asked(2);
    await answer(harness, run, 'approve', throughAws('ada'));
    expect((await harness.run(run.id)).approval.partial?.by).toEqual(['ada']);
    configureApprovers(harness, ['ada', 'bob', 'cleo'], ['bob', 'cleo'], 2);
    await harness.sweep(15);
    expect((await harness.run(run.id)).approval.partial?.by).toEqual([]);
    startOutage(harness, 240);
    await answer(harness, run, 'approve', throughAws('bob'));
    for (let look = 0; look < 3; look += 1) await harness.sweep(15);
    expect(breakGlassLogs(harness)).toEqual([]);
    expect(harness.provider.names()).toEqual([]);
    // An approver added by that policy does count.
    await answer(harness, run, 'approve', throughAws('cleo'));
    expect(await harness.run(run.id)).toMatchObject({
      outcome: 'complete',
      approval: { consumed: { head: 'unverified' } },
    });
  });

  test('a policy read just before the failure is used (I7)', async () => {
    const { harness, run } = await asked();
    await writeDecision(harness, run, 'approve', throughAws('ada'));
    configureApprovers(harness, ['ada', 'bob'], ['bob']);
    const until = harness.clock.now() + 60 * minute;
    let read = false;
    harness.code.onAsk = (question) => {
      if (harness.clock.now() > until || (!read && ['defaultTip', 'file'].includes(question))) return;
      read = true;
      throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'GitHub does not respond' });
    };
    for (let look = 0; look < 8; look += 1) await harness.sweep(15);
    expect(breakGlassLogs(harness)).toEqual([]);
    expect(harness.provider.names()).toEqual([]);
  });

  test.each([
    ['an approval on GitHub', { name: 'ada', through: 'github' as const }],
    ['an approval in Slack', { name: 'ada', through: 'slack' as const }],
    ['an approval by a user who is not in the policy', throughAws('cleo')],
    ['an approval at some machine', { name: 'ada', through: 'machine' as const }],
  ])('%s does not trigger break-glass (I7)', async (_, person) => {
    const { harness, run } = await asked();
    startOutage(harness, 60);
    await answered(harness, run, person);
    expect(
      harness.provider.names().length === 0 || (await harness.run(run.id)).approval.consumed?.head === undefined,
    ).toBe(true);
    expect(breakGlassLogs(harness)).toEqual([]);
  });

  test('an unverifiable rejection blocks all approvals (I7)', async () => {
    const { harness, run } = await asked();
    startOutage(harness, 60);
    await writeDecision(harness, run, 'reject', { name: 'bob', through: 'github' });
    const over = await answered(harness, run);
    expect(over.outcome).toBe('rejected');
    expect(harness.provider.names()).toEqual([]);
  });

  test('the commit author still cannot approve (I7)', async () => {
    const harness = createHarness('installation');
    configureApprovers(harness, ['ada'], ['ada']);
    const run = await runAwaitingApproval(harness, changes, 'one', { triggeredBy: 'ada' });
    startOutage(harness, 60);
    await answered(harness, run);
    expect(breakGlassLogs(harness)).toEqual([]);
    expect(harness.provider.names()).toEqual([]);
  });

  test('altered stored files prevent break-glass (I7)', async () => {
    const { harness, run } = await asked();
    const object = run.approval.snapshot?.object as string;
    const found = await harness.bucket.objects.get(object);
    const stored = JSON.parse(found?.body ?? '');
    await harness.bucket.objects.put(object, JSON.stringify({ ...stored, authors: [], policy: `${stored.policy} ` }), {
      ifMatch: found?.etag ?? '',
    });
    startOutage(harness, 60);
    const over = await answered(harness, run);
    expect(breakGlassLogs(harness)).toEqual([]);
    expect(over.approval.consumed?.head).toBeUndefined();
  });

  test('a stale plan fails the run because it cannot be replanned (I7, I12)', async () => {
    const { harness, run } = await asked();
    harness.provider.edit('x', 'theirs');
    startOutage(harness, 60);
    await answered(harness, run);
    expect(harness.provider.find('x')?.value).toBe('theirs');
    expect(await harness.run(run.id)).toMatchObject({
      phase: 'done',
      outcome: 'failed',
      approval: { request: { q: 1 } },
    });
    expect(stopsOf(harness)).toMatchObject([
      { cause: 'drift', approved: run.approval.request?.digest, replanned: null, differs: null },
    ]);
    expect(requestsOf(harness)).toMatchObject([{ q: 1, state: 'closed' }]);
  });
});

test('an authorization error never counts as an outage', async () => {
  const { harness, run } = await asked();
  startOutage(harness, 30, 'PROVIDER_AUTH');
  await answered(harness, run);
  expect(breakGlassLogs(harness)).toEqual([]);
});

test('no new approval requests are created', async () => {
  const { harness, run } = await asked();
  startOutage(harness, 30);
  const other = await harness.command({ commit: 'two', environment: 'production', scope: 'main' });
  await harness.quiet();
  expect((await harness.run(other)).outcome).toBe('failed');
  expect(requestsOf(harness)).toMatchObject([{ run: run.id, q: 1, state: 'open' }]);
  expect((await answered(harness, run)).outcome).toBe('complete');
  expect(harness.provider.names()).toEqual(['x=1']);
});

test('break-glass applies a pull request’s commit on its stored head', async () => {
  const harness = createHarness();
  configureApprovers(harness, ['ada'], ['ada']);
  harness.code.people.set('ada', 'write');
  const pull = { intent: 'follow', pullRequest: 7, scope: 'pr-7', branch: 'feat-7' };
  const run = await runAwaitingApproval(harness, changes, 'one', pull);
  startOutage(harness, 60);
  expect(await answered(harness, run)).toMatchObject({
    outcome: 'complete',
    approval: { consumed: { head: 'unverified' } },
  });
  expect(harness.provider.names()).toEqual(['x=1']);
});

test('break-glass does not apply a dashboard request, whose user cannot be verified', async () => {
  const harness = createHarness();
  onMain(harness, 'one', changes);
  await released(harness, 'one');
  harness.provider.remove('x');
  const { repair } = await showRow(harness, { drift: [{ id: 'a', effects: [effectOn('x', '1')] }] });
  const request = await submitRequest(harness, repair);
  const started = async () => (await readRequest(harness, request)).started;
  await deliverUntil(harness, async () => {
    const id = await started();
    return id !== undefined && (await harness.run(id)).phase === 'guarding';
  });
  startOutage(harness, 30);
  await harness.quiet();
  expect((await harness.run(String(await started()))).progress.problem?.code).toBe('TICK_UNVERIFIED');
  expect(harness.provider.names()).toEqual([]);
});

test('break-glass applies an earlier commit to which the branch was reset', async () => {
  const { harness, run } = await asked();
  await answer(harness, run, 'approve', throughAws('ada'));
  const second = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '2' } }], 'two');
  await answer(harness, second, 'approve', throughAws('ada'));
  harness.clock.advance(minute);
  harness.code.tips.set('x', commitOf('one'));
  const back = await runAwaitingApproval(harness, changes);
  startOutage(harness, 10);
  expect((await answer(harness, back, 'approve', throughAws('ada'))).approval.consumed?.head).toBe('unverified');
  expect(harness.provider.names()).toEqual(['x=1']);
});
