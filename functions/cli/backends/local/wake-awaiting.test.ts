import { expect, it } from 'vitest';
import { submitDecision } from '../../../../shared/approvals/decisions/submit-decision.ts';
import { withdrawDecision } from '../../../../shared/store/approvals/decision.ts';
import { listPendingApprovals } from '../../../../shared/store/approvals/find-request.ts';
import { freeze, unfreeze } from '../../../../shared/store/freezes/freeze.ts';
import { queueStep } from '../../../../shared/store/runs/phase.ts';
import { putPolicy } from '../../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../../test/support/harness/harness.ts';
import type { RecoverableSession } from '../../model/session.ts';
import { pollRun } from '../../runs/poll-run.ts';
import { wakeAwaitingRuns } from './wake-awaiting.ts';

const polling = { progress: { show: () => undefined, clear: () => undefined }, signal: new AbortController().signal };

function session(harness: Harness, holds = true): RecoverableSession {
  const current = { holds, store: harness.world(), since: harness.clock.now() };
  return { current: () => current };
}

async function awaitingRun(harness: Harness): Promise<string> {
  harness.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await harness.quiet();
  return id;
}

/** Wakes awaiting runs while delivering queued messages. */
async function wake(harness: Harness, holds = true, exceptDigest?: string): Promise<string[]> {
  const notes: string[] = [];
  await whileDelivering(
    harness,
    wakeAwaitingRuns(session(harness, holds), polling, (text) => void notes.push(text), exceptDigest),
  );
  return notes;
}

async function whileDelivering<T>(harness: Harness, command: Promise<T>): Promise<T> {
  let over = false;
  const done = command.finally(() => {
    over = true;
  });
  while (!over) {
    await harness.quiet();
    await new Promise((resolve) => setImmediate(resolve));
  }
  return done;
}

const kim = { name: 'kim', through: 'machine' } as const;
const attribution = (harness: Harness) => ({
  by: kim,
  start: harness.world().ids.fresh(),
  at: new Date(harness.clock.now()).toISOString(),
});

/** A run that kim approved during a two-hour freeze. */
async function approvedAndFrozen(harness: Harness): Promise<string> {
  const id = await awaitingRun(harness);
  const run = await harness.run(id);
  await freeze(harness.world(), repository.id, 'production', attribution(harness), '2h', 'year end');
  await submitDecision(
    harness.world(),
    run,
    { digest: run.approval.request?.digest ?? '', q: 1 },
    { verdict: 'approve', person: kim },
  );
  await harness.quiet();
  expect(await harness.run(id)).toMatchObject({
    phase: 'awaiting',
    approval: { freeze: { q: 1 }, partial: { by: ['kim'] } },
  });
  harness.states.restart();
  return id;
}

it('restarts an awaiting run’s execution without waiting for a decision', async () => {
  const harness = createHarness('local');
  const id = await awaitingRun(harness);
  harness.states.restart();
  const started = harness.states.started.length;
  expect(await wake(harness)).toEqual([]);
  await harness.quiet();
  expect(harness.states.started.slice(started)).toEqual([`${id}-1`]);
  expect(await harness.run(id)).toMatchObject({ phase: 'awaiting', approval: { request: { q: 1 } } });
});

it('ends and reports an expired run', async () => {
  const harness = createHarness('local');
  const id = await awaitingRun(harness);
  const { approval } = await harness.run(id);
  harness.states.restart();
  harness.clock.advance(25 * 3600 * 1000);
  expect(await wake(harness)).toEqual([
    `Plan ${approval.request?.digest.slice(0, 12)} of run ${id.slice(0, 12)} expired without approval.`,
  ]);
  expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'expired' });
  expect(await listPendingApprovals(harness.world(), repository.id)).toEqual([]);
});

it('does nothing while attached to another process', async () => {
  const harness = createHarness('local');
  await awaitingRun(harness);
  harness.clock.advance(25 * 3600 * 1000);
  expect(await wake(harness, false)).toEqual([]);
  expect(harness.queues.waiting()).toEqual([]);
});

it('resumes an approved run after its freeze, and waits for it (I11)', async () => {
  const harness = createHarness('local');
  const id = await approvedAndFrozen(harness);
  expect(await wake(harness)).toEqual([]);
  expect(await harness.run(id)).toMatchObject({ phase: 'awaiting' });
  harness.clock.advance(2 * 3600 * 1000);
  expect(await wake(harness)).toEqual([
    `Resuming run ${id.slice(0, 12)} (apply of production, main) first: it has a decision and is no longer blocked.`,
  ]);
  expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'complete' });
});

it('skips the plan that the command is about to decide', async () => {
  const harness = createHarness('local');
  const id = await approvedAndFrozen(harness);
  const { approval } = await harness.run(id);
  harness.clock.advance(2 * 3600 * 1000);
  expect(await wake(harness, true, approval.request?.digest.slice(0, 12))).toEqual([]);
  await harness.quiet();
  expect(await harness.run(id)).toMatchObject({ phase: 'awaiting' });
  expect(harness.provider.writes).toEqual([]);
});

it('ends an approved run that expired during a freeze', async () => {
  const harness = createHarness('local');
  const id = await approvedAndFrozen(harness);
  await freeze(harness.world(), repository.id, 'production', attribution(harness), '9d', 'year end');
  harness.clock.advance(25 * 3600 * 1000);
  expect(await wake(harness)).toEqual([
    expect.stringMatching(/^Plan [0-9a-f]{12} of run [0-9a-f]{12} expired before the decision could take effect\.$/),
  ]);
  expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'expired' });
});

it('waits for an approved run once the freeze is lifted, even if the run still records it', async () => {
  const harness = createHarness('local');
  const id = await approvedAndFrozen(harness);
  await unfreeze(harness.world(), repository.id, 'production', attribution(harness));
  await queueStep(harness.world(), await harness.run(id));
  const rested = await whileDelivering(harness, pollRun(session(harness), id, polling, 1));
  expect(rested).toMatchObject({ phase: 'done', outcome: 'complete' });
});

it('waits until a decision made during a freeze is processed', async () => {
  const harness = createHarness('local');
  const id = await awaitingRun(harness);
  await freeze(harness.world(), repository.id, 'production', attribution(harness), '2h', 'year end');
  await queueStep(harness.world(), await harness.run(id));
  await harness.quiet();
  const run = await harness.run(id);
  expect(run).toMatchObject({ approval: { freeze: { q: 1 }, partial: { by: [] } } });
  await submitDecision(
    harness.world(),
    run,
    { digest: run.approval.request?.digest ?? '', q: 1 },
    { verdict: 'approve', person: kim },
  );
  expect(await whileDelivering(harness, pollRun(session(harness), id, polling, 1))).toMatchObject({
    phase: 'awaiting',
    approval: { partial: { by: ['kim'] } },
  });
});

it('stops waiting if the run is frozen or the decision was withdrawn', async () => {
  const harness = createHarness('local');
  const id = await approvedAndFrozen(harness);
  expect(await pollRun(session(harness), id, polling, 1)).toMatchObject({ phase: 'awaiting' });
  await unfreeze(harness.world(), repository.id, 'production', attribution(harness));
  const { approval } = await harness.run(id);
  await withdrawDecision(
    harness.world(),
    { run: id, digest: approval.request?.digest ?? '', q: 1 },
    kim,
    new Date(harness.clock.now()).toISOString(),
  );
  await queueStep(harness.world(), await harness.run(id));
  await harness.quiet();
  expect((await harness.run(id)).approval.freeze).toBeUndefined();
  expect(await pollRun(session(harness), id, polling, 1)).toMatchObject({ phase: 'awaiting' });
  expect(harness.provider.writes).toEqual([]);
});

it.each([
  [
    'opens, days after the request would have expired',
    (harness: Harness) => harness.clock.set(Date.UTC(2026, 0, 5, 9)),
  ],
  ['leaves the policy', (harness: Harness) => putPolicy(harness, 'version: 1')],
])('finishes a waiting run first when its window %s', async (_, change) => {
  const harness = createHarness('local');
  putPolicy(harness, '{ version: 1, environments: { preview: { windows: [{ allow: Mon, zone: UTC }] } } }');
  harness.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  const id = await harness.command({ commit: 'one' });
  await harness.quiet();
  harness.states.restart();
  expect(await wake(harness)).toEqual([]);
  change(harness);
  expect(await wake(harness)).toEqual([expect.stringContaining(`Resuming run ${id.slice(0, 12)}`)]);
  expect((await harness.run(id)).outcome).toBe('complete');
});
