import { describe, expect, test } from 'vitest';
import { answer, askedRun, knowPeople, throughAws, wake, writeAnswer } from '../../../test/support/ports/people.ts';
import { openWorkbench, type Workbench } from '../../../test/support/ports/workbench.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { Person } from '../../model/approval/decision.ts';
import type { Run } from '../../model/run/run.ts';
import { breakGlassAfterMs } from '../../store/runs/host-outage.ts';

const changes = [{ id: 'a', things: { x: '1' } }];
const minute = 60_000;

/** An installation with a run that ada and bob can approve through AWS. */
async function asked(required = 1): Promise<{ bench: Workbench; run: Run }> {
  const bench = openWorkbench('deployed');
  knowPeople(bench, ['ada', 'bob'], ['ada', 'bob'], required);
  bench.code.people.set('ada', 'write').set('bob', 'write').set('cleo', 'admin');
  return { bench, run: await askedRun(bench, changes) };
}

/** Makes GitHub fail for a while. The outage must end, or the queues would never drain. */
function silent(bench: Workbench, minutes: number, code: 'PROVIDER_TRANSIENT' | 'PROVIDER_AUTH' = 'PROVIDER_TRANSIENT'): void {
  const until = bench.clock.now() + minutes * minute;
  bench.code.onAsk = () => {
    if (bench.clock.now() < until) throw new LockkeeperError({ code, message: 'GitHub does not respond' });
  };
}

/** Approves, then runs the sweep several times. */
async function answered(bench: Workbench, run: Run, person: Person = throughAws('ada')): Promise<Run> {
  await answer(bench, run, 'approve', person);
  for (let look = 0; look < 8; look += 1) await bench.sweep(15);
  return bench.run(run.id);
}

const stopsOf = (bench: Workbench) => bench.memory.items().filter(({ sk }) => sk.startsWith('STALE#'));
const questionsOf = (bench: Workbench) => bench.memory.items().filter(({ sk }) => sk.startsWith('QUESTION#'));
const broken = (bench: Workbench) => bench.logged.filter(({ message }) => message === 'the glass was broken');

describe('while GitHub is unavailable', () => {
  test('an AWS approval proceeds on stored data after five minutes and is recorded as break-glass (I7)', async () => {
    const { bench, run } = await asked();
    const since = bench.clock.now();
    silent(bench, 60);
    const over = await answered(bench, run);
    expect(over).toMatchObject({ outcome: 'complete', honoured: { head: 'unverified', decisions: [{ person: { name: 'ada' } }] } });
    expect(bench.provider.names()).toEqual(['x=1']);
    expect(bench.clock.now() - since).toBeGreaterThanOrEqual(breakGlassAfterMs);
    expect(await bench.report(run.id)).toMatchObject({ head: 'unverified', warnings: [{ code: 'HEAD_UNVERIFIED' }] });
    expect(broken(bench)).toMatchObject([{ level: 'error', fields: { run: run.id, environment: 'production' } }]);
  });

  test('the alarm is logged before the run proceeds', async () => {
    let told = 0;
    for (let nth = 0; nth < 200; nth += 1) {
      const { bench, run } = await asked();
      silent(bench, 90);
      bench.fates.plan(nth, 'after', (name) => name === 'table.write');
      const over = await answered(bench, run);
      if (bench.fates.met() === undefined) break;
      if (over.honoured?.head !== 'unverified') continue;
      told += 1;
      expect([nth, bench.fates.met(), broken(bench).length > 0]).toEqual([nth, bench.fates.met(), true]);
    }
    expect(told).toBeGreaterThan(10);
  });

  test('the result is published once when GitHub recovers', async () => {
    const { bench, run } = await asked();
    silent(bench, 25);
    await answer(bench, run, 'approve', throughAws('ada'));
    await bench.sweep(15);
    expect((await bench.run(run.id)).outcome).toBe('complete');
    const shown = () => [...bench.code.checks.values()].map(({ conclusion }) => conclusion);
    expect(shown()).not.toContain('success');
    await bench.sweep(15);
    expect(shown()).toContain('success');
    bench.code.checks.clear();
    await bench.sweep(30);
    expect(shown()).toEqual([]);
  });

  test('an approval evaluated before the outage is checked against stored data (I7)', async () => {
    const { bench, run } = await asked();
    await writeAnswer(bench, run, 'approve', throughAws('ada'));
    // The outage starts between evaluating the decisions and the approval check.
    let judged = 0;
    bench.code.onAsk = (question) => {
      if (question === 'authorsOf') judged += 1;
      else if (judged > 0) throw new LockkeeperError({ code: 'PROVIDER_TIMEOUT', message: 'GitHub does not respond' });
    };
    await wake(bench, run);
    await bench.quiet();
    expect(await bench.run(run.id)).toMatchObject({ outcome: 'complete', honoured: { head: 'unverified' } });
  });

  test('an outage under five minutes does not trigger break-glass', async () => {
    const { bench, run } = await asked();
    silent(bench, 4);
    const over = await answered(bench, run);
    expect(over.outcome).toBe('complete');
    expect(over.honoured?.head).toBeUndefined();
    expect(broken(bench)).toEqual([]);
  });

  test('a success between two failures resets the timer (I7)', async () => {
    const { bench, run } = await asked(2);
    await answer(bench, run, 'approve', throughAws('ada'));
    silent(bench, 0.5);
    await wake(bench, run);
    await bench.quiet();
    await bench.sweep(4);
    silent(bench, 0.5);
    await answer(bench, run, 'approve', throughAws('bob'));
    await bench.sweep(4);
    expect(broken(bench)).toEqual([]);
    expect(await bench.run(run.id)).toMatchObject({ outcome: 'complete', honoured: { decisions: [{}, {}] } });
    expect((await bench.run(run.id)).honoured?.head).toBeUndefined();
    expect((await bench.run(run.id)).away).toBeUndefined();
  });

  test('polling every minute separates two brief failures (I7)', async () => {
    const { bench, run } = await asked(2);
    silent(bench, 0.5);
    await answer(bench, run, 'approve', throughAws('ada'));
    expect((await bench.run(run.id)).away).toBeUndefined();
    silent(bench, 15.5);
    bench.clock.advance(15 * minute);
    await answer(bench, run, 'approve', throughAws('bob'));
    expect(broken(bench)).toEqual([]);
    expect((await bench.run(run.id)).outcome).toBe('complete');
  });

  test('polls do not multiply, and stop in a long outage without enough approvals', async () => {
    const { bench, run } = await asked(2);
    await writeAnswer(bench, run, 'approve', throughAws('ada'));
    silent(bench, 24 * 60);
    let looks = 0;
    const [isSilent, since] = [bench.code.onAsk, bench.clock.now()];
    bench.code.onAsk = (question) => {
      if (question === 'defaultTip') looks += 1;
      isSilent?.(question);
    };
    for (let at = 0; at < 10; at += 1) await wake(bench, run);
    await bench.quiet();
    expect(looks).toBeLessThanOrEqual(10 + 6);
    expect(bench.clock.now() - since).toBeLessThan(10 * minute);
    expect((await bench.run(run.id)).phase).toBe('awaiting');
  });

  test('an approver removed before the outage does not count (I7)', async () => {
    const { bench, run } = await asked(2);
    await answer(bench, run, 'approve', throughAws('ada'));
    expect((await bench.run(run.id)).approvals?.by).toEqual(['ada']);
    knowPeople(bench, ['ada', 'bob', 'cleo'], ['bob', 'cleo'], 2);
    await bench.sweep(15);
    expect((await bench.run(run.id)).approvals?.by).toEqual([]);
    silent(bench, 240);
    await answer(bench, run, 'approve', throughAws('bob'));
    for (let look = 0; look < 3; look += 1) await bench.sweep(15);
    expect(broken(bench)).toEqual([]);
    expect(bench.provider.names()).toEqual([]);
    // An approver added by that policy does count.
    await answer(bench, run, 'approve', throughAws('cleo'));
    expect(await bench.run(run.id)).toMatchObject({ outcome: 'complete', honoured: { head: 'unverified' } });
  });

  test('a policy read just before the failure is used (I7)', async () => {
    const { bench, run } = await asked();
    await writeAnswer(bench, run, 'approve', throughAws('ada'));
    knowPeople(bench, ['ada', 'bob'], ['bob']);
    const until = bench.clock.now() + 60 * minute;
    let read = false;
    bench.code.onAsk = (question) => {
      if (bench.clock.now() > until || (!read && ['defaultTip', 'file'].includes(question))) return;
      read = true;
      throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'GitHub does not respond' });
    };
    for (let look = 0; look < 8; look += 1) await bench.sweep(15);
    expect(broken(bench)).toEqual([]);
    expect(bench.provider.names()).toEqual([]);
  });

  test.each([
    ['an approval on GitHub', { name: 'ada', through: 'github' as const }],
    ['an approval in Slack', { name: 'ada', through: 'slack' as const }],
    ['an approval by a user who is not in the policy', throughAws('cleo')],
    ['an approval at some machine', { name: 'ada', through: 'machine' as const }],
  ])('%s does not trigger break-glass (I7)', async (_, person) => {
    const { bench, run } = await asked();
    silent(bench, 60);
    await answered(bench, run, person);
    expect(bench.provider.names().length === 0 || (await bench.run(run.id)).honoured?.head === undefined).toBe(true);
    expect(broken(bench)).toEqual([]);
  });

  test('an unverifiable rejection blocks all approvals (I7)', async () => {
    const { bench, run } = await asked();
    silent(bench, 60);
    await writeAnswer(bench, run, 'reject', { name: 'bob', through: 'github' });
    const over = await answered(bench, run);
    expect(over.outcome).toBe('rejected');
    expect(bench.provider.names()).toEqual([]);
  });

  test('the commit author still cannot approve (I7)', async () => {
    const bench = openWorkbench('deployed');
    knowPeople(bench, ['ada'], ['ada']);
    const run = await askedRun(bench, changes, 'one', { triggeredBy: 'ada' });
    silent(bench, 60);
    await answered(bench, run);
    expect(broken(bench)).toEqual([]);
    expect(bench.provider.names()).toEqual([]);
  });

  test('altered stored files prevent break-glass (I7)', async () => {
    const { bench, run } = await asked();
    const object = run.seen?.object as string;
    const found = await bench.bucket.objects.get(object);
    const stored = JSON.parse(found?.body ?? '');
    await bench.bucket.objects.put(object, JSON.stringify({ ...stored, authors: [], policy: `${stored.policy} ` }), { ifMatch: found?.etag ?? '' });
    silent(bench, 60);
    const over = await answered(bench, run);
    expect(broken(bench)).toEqual([]);
    expect(over.honoured?.head).toBeUndefined();
  });

  test('a stale plan fails the run because it cannot be replanned (I7, I12, R4.20)', async () => {
    const { bench, run } = await asked();
    bench.provider.edit('x', 'theirs');
    silent(bench, 60);
    await answered(bench, run);
    expect(bench.provider.find('x')?.value).toBe('theirs');
    expect(await bench.run(run.id)).toMatchObject({ phase: 'done', outcome: 'failed', question: { q: 1 } });
    expect(stopsOf(bench)).toMatchObject([{ cause: 'drift', approved: run.question?.digest, replanned: null, differs: null }]);
    expect(questionsOf(bench)).toMatchObject([{ q: 1, state: 'closed' }]);
  });
});

test('an authorization error never counts as an outage', async () => {
  const { bench, run } = await asked();
  silent(bench, 30, 'PROVIDER_AUTH');
  await answered(bench, run);
  expect(broken(bench)).toEqual([]);
});

test('no new approval requests are created', async () => {
  const { bench, run } = await asked();
  silent(bench, 30);
  const other = await bench.command({ commit: 'two', environment: 'production', scope: 'main' });
  await bench.quiet();
  expect((await bench.run(other)).outcome).toBe('failed');
  expect(questionsOf(bench)).toMatchObject([{ run: run.id, q: 1, state: 'open' }]);
  expect((await answered(bench, run)).outcome).toBe('complete');
  expect(bench.provider.names()).toEqual(['x=1']);
});
