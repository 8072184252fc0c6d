import { describe, expect, test } from 'vitest';
import {
  answer,
  putPolicy,
  runAwaitingApproval,
  wake,
  writeDecision,
} from '../../../../test/support/harness/approvals.ts';
import { comesFrom, deliverUntil } from '../../../../test/support/harness/deliver-until.ts';
import { commitOf, createHarness, type Harness, scopeOf } from '../../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../../test/support/invariants/consistency.ts';
import { written } from '../../../../test/support/ports/memory-table.ts';
import { handleDeadStep } from '../../../dispatch/dead-letter.ts';
import { releaseAndWake } from '../../../lifecycle/control/run-lease.ts';
import { planKey } from '../../../model/approval/plan-document.ts';
import type { Run } from '../../../model/run/run.ts';
import { grantLease, releaseLease } from '../../../store/lease/lease.ts';

const lines = [
  { id: 'a', things: { x: '1' } },
  { id: 'b', things: { y: '2' }, depends_on: ['a'] },
];
const next = [
  { id: 'a', things: { x: '2', z: '1' } },
  { id: 'b', things: { y: '3' }, depends_on: ['a'] },
];
const scope = scopeOf('main', 'production');
const digestOf = (run: Run): string => run.approval.request?.digest ?? '';

/** A run that applied line `a`, then stopped at line `b` because `y` was deleted. */
async function stoppedRun(harness: Harness, stop: (run: Run) => boolean = () => false): Promise<Run> {
  await answer(harness, await runAwaitingApproval(harness, lines, 'zero'));
  harness.clock.advance(1000);
  const run = await runAwaitingApproval(harness, next, 'one');
  harness.provider.remove('y');
  await writeDecision(harness, run, 'approve');
  await wake(harness, run);
  await deliverUntil(harness, async () => stop(await harness.run(run.id)));
  return harness.run(run.id);
}

async function atSecondRequest(harness: Harness): Promise<Run> {
  const run = await stoppedRun(harness);
  expect(run).toMatchObject({ phase: 'awaiting', round: 2, approval: { request: { q: 2 } } });
  return run;
}

/** The newest receipt of the scope. */
function receipt(harness: Harness): Record<string, unknown> {
  const key = harness.bucket.keys().find((one) => one.endsWith('/latest.json')) as string;
  return JSON.parse(harness.bucket.bodies(key).at(-1) as string);
}

/** Asserts that the run left no open request, execution, message or unexpected dead letter. */
function expectNothingLeft(harness: Harness, run: Run): void {
  expect(
    harness.memory.items().filter((item) => item.sk.startsWith(`QUESTION#${run.id}`) && item['state'] === 'open'),
  ).toEqual([]);
  expect([...harness.states.open.keys()].filter((name) => name.startsWith(run.id))).toEqual([]);
  expect(harness.memory.items().find((item) => item.sk === 'HEAD')?.['openRuns'] ?? new Set()).not.toContain(run.id);
  expect(consistencyViolations(harness).filter((one) => !one.startsWith('y is in the ledger'))).toEqual([]);
}

describe('a corrupt stored plan', () => {
  test('ends its run at once, and writes nothing', async () => {
    const harness = createHarness();
    const run = await runAwaitingApproval(harness, lines);
    harness.bucket.plant(planKey(digestOf(run)), '{}');
    const before = harness.clock.now();
    expect(await answer(harness, run)).toMatchObject({
      phase: 'done',
      outcome: 'failed',
      progress: { problem: { code: 'PLAN_CORRUPT' } },
    });
    expect(harness.clock.now() - before).toBeLessThan(1_000);
    expect(harness.provider.names()).toEqual([]);
    expectNothingLeft(harness, run);
  });

  test('in a later round leaves a receipt of what was applied before', async () => {
    const harness = createHarness();
    const run = await atSecondRequest(harness);
    harness.bucket.plant(planKey(digestOf(run)), '{}');
    expect(await answer(harness, run)).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'PLAN_CORRUPT' } },
    });
    expect(receipt(harness)).toMatchObject({
      run: run.id,
      status: 'failed',
      problem: { code: 'PLAN_CORRUPT' },
      stops: [{ round: 1, step: 'b' }],
    });
    expectNothingLeft(harness, run);
  });
});

describe('a run that ends at its second approval request', () => {
  test('waits for the lease and keeps its receipt, decisions and stops', async () => {
    const harness = createHarness();
    const run = await atSecondRequest(harness);
    await grantLease(harness.world({ leaseTtl: 900_000 }), scope, 'another');
    await writeDecision(harness, run, 'reject');
    await wake(harness, run);
    await deliverUntil(harness, async () => (await harness.run(run.id)).timers.leaseRetryAt !== undefined);
    expect((await harness.run(run.id)).phase).toBe('settling');
    const released = harness.clock.now();
    await releaseAndWake(harness.world(), { ...run, id: 'another' });
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'rejected' });
    expect(Date.parse((await harness.report(run.id)).finishedAt) - released).toBeLessThan(5_000);
    expect(receipt(harness)).toMatchObject({
      run: run.id,
      status: 'rejected',
      decisions: [{ verdict: 'reject' }],
      stops: [{ round: 1, step: 'b' }],
    });
    expectNothingLeft(harness, run);
  });

  test('does not replace the last applied commit of a later run', async () => {
    const harness = createHarness();
    const run = await atSecondRequest(harness);
    const head = harness.memory.items().find((item) => item.sk === 'HEAD') as { pk: string; sk: string };
    const history = [{ sha: 'theirs', at: '2026-01-01T00:00:00.000Z' }];
    await harness.memory.table.write(
      { pk: head.pk, sk: 'HEAD' },
      { set: { settled: { run: 'another', fence: 99 }, history } },
      { is: 'always' },
    );
    expect((await answer(harness, run, 'reject')).outcome).toBe('rejected');
    expect(harness.memory.items().find((item) => item.sk === 'HEAD')?.['history']).toEqual(history);
  });

  test('otherwise records its own commit as last applied', async () => {
    const harness = createHarness();
    const run = await atSecondRequest(harness);
    await answer(harness, run, 'reject');
    expect(harness.memory.items().find((item) => item.sk === 'HEAD')?.['history']).toMatchObject([
      {},
      { sha: run.commit },
    ]);
  });

  test('releases the state machine despite a crash before the receipt', async () => {
    const harness = createHarness();
    const run = await atSecondRequest(harness);
    harness.bucket.faults.fail(({ op, key }) => op === 'put' && key.startsWith('receipts/'), new Error('died'), 1);
    expect((await answer(harness, run, 'reject')).outcome).toBe('rejected');
    expectNothingLeft(harness, run);
  });

  test('keeps adopted resources that the unapproved plan omits', async () => {
    const harness = createHarness();
    const run = await atSecondRequest(harness);
    const item = harness.memory.items().find((one) => one.sk === 'LEDGER#b') as unknown as {
      pk: string;
      sk: string;
      entries: object[];
    };
    const adopted = { ...item.entries[0], createdBy: 'adopted' };
    await harness.memory.table.write(
      { pk: item.pk, sk: 'LEDGER#old' },
      { put: { ...item, line: 'old', entries: [adopted] } },
      { is: 'always' },
    );
    await answer(harness, run, 'reject');
    expect(harness.memory.items().find((one) => one.sk === 'LEDGER#old')?.['entries']).toEqual([adopted]);
  });
});

describe('a dead letter after an approved first round', () => {
  const die = (harness: Harness, run: Run) =>
    handleDeadStep(harness.world(), { format: 1, run: run.id, group: run.repository.id });

  test.each(['preparing', 'planning', 'awaiting', 'guarding'] as const)(
    'in %s keeps the changes and fails with a receipt, even when repeated [MUT-16]',
    async (phase) => {
      for (const times of [1, 2]) {
        const harness = createHarness();
        const run = await stoppedRun(harness, (now) => now.round === 2 && now.phase === phase);
        if (phase === 'guarding') await toGuard(harness, run);
        expect(await harness.run(run.id)).toMatchObject({ round: 2, phase });
        for (let time = 0; time < times; time += 1) {
          await die(harness, run);
          // A second dead letter counts only if it is from a new attempt.
          const { progress } = await harness.run(run.id);
          await harness.memory.table.write(
            { pk: `RUN#${run.id}`, sk: 'META' },
            { set: { step: { attempt: (progress.step?.attempt ?? 0) + time + 1, until: 0 } } },
            { is: 'always' },
          );
        }
        await harness.quiet();
        await harness.sweep();
        expect(await harness.run(run.id)).toMatchObject({
          phase: 'done',
          outcome: 'failed',
          progress: { problem: { code: 'INTERRUPTED' } },
        });
        expect(harness.provider.names()).toEqual(['x=2', 'z=1']);
        expect(receipt(harness)).toMatchObject({ run: run.id, status: 'failed' });
        expectNothingLeft(harness, run);
      }
    },
  );

  async function toGuard(harness: Harness, run: Run): Promise<void> {
    await harness.quiet();
    await grantLease(harness.world({ leaseTtl: 900_000 }), scope, 'another');
    await harness.memory.table.write(
      { pk: `RUN#${run.id}`, sk: 'META' },
      { set: { options: { busy: 'wait' } } },
      { is: 'always' },
    );
    const asked = await harness.run(run.id);
    await writeDecision(harness, asked, 'approve');
    await wake(harness, asked);
    await deliverUntil(harness, async () => (await harness.run(run.id)).timers.leaseRetryAt !== undefined);
    await releaseLease(harness.world(), scope, 'another');
  }

  test('during the second apply rolls back the creates of all rounds (P1, P4)', async () => {
    const harness = createHarness();
    const run = await atSecondRequest(harness);
    await writeDecision(harness, run, 'approve');
    await wake(harness, run);
    await deliverUntil(harness, async () => (await harness.run(run.id)).phase === 'applying');
    await die(harness, run);
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'failed' });
    expect(harness.provider.names()).toEqual(['x=2']); // Updates are reported, not undone.
    expect((await harness.report(run.id)).notUndone).toEqual(['thing x']);
    expectNothingLeft(harness, run);
  });
});

test('the state machine is notified only after a multi-step approval check has stored all lines', async () => {
  const harness = createHarness();
  const many = Array.from({ length: 140 }, (_, at) => ({ id: `n${at}`, things: { [`n${at}`]: '1' } }));
  const run = await runAwaitingApproval(harness, many);
  const { write } = harness.memory.table;
  Object.assign(harness.memory.table, {
    write: async (...given: Parameters<typeof write>) => {
      if (given[0].sk.startsWith('LINE#')) harness.clock.advance(30);
      return write(...given);
    },
  });
  await writeDecision(harness, run, 'approve');
  await wake(harness, run);
  await deliverUntil(harness, (message) => comesFrom(message, 'guard'));
  let steps = 0;
  await deliverUntil(harness, async () => {
    const { phase, progress } = await harness.run(run.id);
    if (phase === 'guarding' && progress.cursor) {
      steps += 1;
      expect([...harness.states.open.values()]).toEqual(['guard']);
    }
    return phase === 'applying';
  });
  expect(steps).toBeGreaterThan(0);
  Object.assign(harness.memory.table, { write });
  await harness.quiet();
  expect((await harness.run(run.id)).outcome).toBe('complete');
  expectNothingLeft(harness, run);
});

test('a run keeps requiring approval after policy removes the protection', async () => {
  const harness = createHarness();
  putPolicy(harness, JSON.stringify({ version: 1, environments: { staging: { protected: true } } }));
  const staging = { environment: 'preview' };
  const inStaging = (changes: readonly object[]) => changes.map((line) => ({ ...line, environment: 'staging' }));
  await answer(harness, await runAwaitingApproval(harness, inStaging(lines), 'zero', staging));
  harness.clock.advance(1000);
  const run = await runAwaitingApproval(harness, inStaging(next), 'one', staging);
  harness.provider.remove('y');
  putPolicy(harness, JSON.stringify({ version: 1, environments: {} }));
  const again = await answer(harness, run);
  expect(again).toMatchObject({
    phase: 'awaiting',
    approval: { request: { q: 2 } },
    settings: { protects: ['staging'] },
  });
  expect((await answer(harness, again)).outcome).toBe('complete');
});

test('a request for several environments uses their shortest expiry', async () => {
  const harness = createHarness();
  const environments = {
    preview: { expires: '14d' },
    staging: { protected: true, expires: '2h' },
    production: { expires: '6h' },
  };
  putPolicy(harness, JSON.stringify({ version: 1, environments }));
  const both = [
    { id: 'a', things: { x: '1' }, environment: 'staging' },
    { id: 'b', things: { y: '2' }, environment: 'production' },
  ];
  const asked = harness.clock.now();
  const run = await runAwaitingApproval(harness, both, 'one', { environment: 'preview' });
  expect(run.settings.protects).toEqual(['production', 'staging']);
  expect((run.approval.request?.expiresAt ?? 0) - asked).toBeLessThanOrEqual(2 * 3_600_000 + 1_000);
  await harness.sweep(2 * 60 + 15);
  expect((await harness.run(run.id)).outcome).toBe('expired');
});

test('a crash right after the run ends leaves no open request (I12)', async () => {
  const harness = createHarness();
  const id = await harness.push('one', lines);
  await harness.quiet();
  const run = await harness.run(id);
  await writeDecision(harness, run, 'approve');
  harness.code.tips.set('main', commitOf('two'));
  const question = () =>
    harness.memory.items().filter((item) => item.sk.startsWith('QUESTION#') && item['state'] === 'open');
  harness.memory.faults.fail(written('PLAN#', 'QUESTION#'), new Error('died'), 1);
  await wake(harness, run);
  await harness.quiet();
  expect((await harness.run(id)).outcome).toBe('superseded');
  expect(question()).toEqual([]);
});
