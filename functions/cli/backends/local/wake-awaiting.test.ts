import { expect, it } from 'vitest';
import { submitDecision } from '../../../../shared/approvals/submit-decision.ts';
import { withdrawDecision } from '../../../../shared/store/approvals/decision.ts';
import { listPendingApprovals } from '../../../../shared/store/approvals/find-request.ts';
import { freeze, unfreeze } from '../../../../shared/store/freezes/freeze.ts';
import { queueStep } from '../../../../shared/store/runs/phase.ts';
import { openWorkbench, repository, type Workbench } from '../../../../test/support/ports/workbench.ts';
import type { RecoverableSession } from '../../model/session.ts';
import { pollRun } from '../../runs/poll-run.ts';
import { wakeAwaitingRuns } from './wake-awaiting.ts';

const polling = { progress: { show: () => undefined, clear: () => undefined }, signal: new AbortController().signal };

function session(bench: Workbench, holds = true): RecoverableSession {
  const current = { holds, store: bench.world(), since: bench.clock.now(), close: async () => undefined, abandon: async () => undefined };
  return { current: () => current, recover: async () => false };
}

async function awaitingRun(bench: Workbench): Promise<string> {
  bench.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  const id = await bench.command({ commit: 'one', environment: 'production', scope: 'main' });
  await bench.quiet();
  return id;
}

/** Wakes awaiting runs while delivering queued messages. */
async function wake(bench: Workbench, holds = true, exceptDigest?: string): Promise<string[]> {
  const notes: string[] = [];
  await whileDelivering(
    bench,
    wakeAwaitingRuns(session(bench, holds), polling, (text) => void notes.push(text), exceptDigest),
  );
  return notes;
}

async function whileDelivering<T>(bench: Workbench, command: Promise<T>): Promise<T> {
  let over = false;
  const done = command.finally(() => {
    over = true;
  });
  while (!over) {
    await bench.quiet();
    await new Promise((resolve) => setImmediate(resolve));
  }
  return done;
}

const kim = { name: 'kim', through: 'machine' } as const;
const attribution = (bench: Workbench) => ({ by: kim, start: bench.world().ids.fresh(), at: new Date(bench.clock.now()).toISOString() });

/** A run that kim approved during a two-hour freeze. */
async function approvedAndFrozen(bench: Workbench): Promise<string> {
  const id = await awaitingRun(bench);
  const run = await bench.run(id);
  await freeze(bench.world(), repository.id, 'production', attribution(bench), '2h', 'year end');
  await submitDecision(bench.world(), run, { digest: run.question?.digest ?? '', q: 1 }, { verdict: 'approve', person: kim });
  await bench.quiet();
  expect(await bench.run(id)).toMatchObject({ phase: 'awaiting', frozen: { q: 1 }, approvals: { by: ['kim'] } });
  bench.states.restart();
  return id;
}

it('restarts an awaiting run’s execution without waiting for a decision', async () => {
  const bench = openWorkbench();
  const id = await awaitingRun(bench);
  bench.states.restart();
  const started = bench.states.started.length;
  expect(await wake(bench)).toEqual([]);
  await bench.quiet();
  expect(bench.states.started.slice(started)).toEqual([`${id}-1`]);
  expect(await bench.run(id)).toMatchObject({ phase: 'awaiting', question: { q: 1 } });
});

it('ends and reports an expired run', async () => {
  const bench = openWorkbench();
  const id = await awaitingRun(bench);
  const { question } = await bench.run(id);
  bench.states.restart();
  bench.clock.advance(25 * 3600 * 1000);
  expect(await wake(bench)).toEqual([`Plan ${question?.digest.slice(0, 12)} of run ${id.slice(0, 12)} expired without approval.`]);
  expect(await bench.run(id)).toMatchObject({ phase: 'done', outcome: 'expired' });
  expect(await listPendingApprovals(bench.world(), repository.id)).toEqual([]);
});

it('does nothing while attached to another process', async () => {
  const bench = openWorkbench();
  await awaitingRun(bench);
  bench.clock.advance(25 * 3600 * 1000);
  expect(await wake(bench, false)).toEqual([]);
  expect(bench.queues.waiting()).toEqual([]);
});

it('resumes an approved run after its freeze, and waits for it (I11)', async () => {
  const bench = openWorkbench();
  const id = await approvedAndFrozen(bench);
  expect(await wake(bench)).toEqual([]);
  expect(await bench.run(id)).toMatchObject({ phase: 'awaiting' });
  bench.clock.advance(2 * 3600 * 1000);
  expect(await wake(bench)).toEqual([`Resuming run ${id.slice(0, 12)} (apply of production, main) first: it has a decision and is no longer blocked.`]);
  expect(await bench.run(id)).toMatchObject({ phase: 'done', outcome: 'complete' });
});

it('skips the plan that the command is about to decide', async () => {
  const bench = openWorkbench();
  const id = await approvedAndFrozen(bench);
  const { question } = await bench.run(id);
  bench.clock.advance(2 * 3600 * 1000);
  expect(await wake(bench, true, question?.digest.slice(0, 12))).toEqual([]);
  await bench.quiet();
  expect(await bench.run(id)).toMatchObject({ phase: 'awaiting' });
  expect(bench.provider.writes).toEqual([]);
});

it('ends an approved run that expired during a freeze', async () => {
  const bench = openWorkbench();
  const id = await approvedAndFrozen(bench);
  await freeze(bench.world(), repository.id, 'production', attribution(bench), '9d', 'year end');
  bench.clock.advance(25 * 3600 * 1000);
  expect(await wake(bench)).toEqual([expect.stringMatching(/^Plan [0-9a-f]{12} of run [0-9a-f]{12} expired before the decision could take effect\.$/)]);
  expect(await bench.run(id)).toMatchObject({ phase: 'done', outcome: 'expired' });
});

it('waits for an approved run once the freeze is lifted, even if the run still records it', async () => {
  const bench = openWorkbench();
  const id = await approvedAndFrozen(bench);
  await unfreeze(bench.world(), repository.id, 'production', attribution(bench));
  await queueStep(bench.world(), await bench.run(id));
  const rested = await whileDelivering(bench, pollRun(session(bench), id, polling, 1));
  expect(rested).toMatchObject({ phase: 'done', outcome: 'complete' });
});

it('waits until a decision made during a freeze is processed', async () => {
  const bench = openWorkbench();
  const id = await awaitingRun(bench);
  await freeze(bench.world(), repository.id, 'production', attribution(bench), '2h', 'year end');
  await queueStep(bench.world(), await bench.run(id));
  await bench.quiet();
  const run = await bench.run(id);
  expect(run).toMatchObject({ frozen: { q: 1 }, approvals: { by: [] } });
  await submitDecision(bench.world(), run, { digest: run.question?.digest ?? '', q: 1 }, { verdict: 'approve', person: kim });
  expect(await whileDelivering(bench, pollRun(session(bench), id, polling, 1))).toMatchObject({ phase: 'awaiting', approvals: { by: ['kim'] } });
});

it('stops waiting if the run is frozen or the decision was withdrawn', async () => {
  const bench = openWorkbench();
  const id = await approvedAndFrozen(bench);
  expect(await pollRun(session(bench), id, polling, 1)).toMatchObject({ phase: 'awaiting' });
  await unfreeze(bench.world(), repository.id, 'production', attribution(bench));
  const { question } = await bench.run(id);
  await withdrawDecision(bench.world(), { run: id, digest: question?.digest ?? '', q: 1 }, kim, new Date(bench.clock.now()).toISOString());
  await queueStep(bench.world(), await bench.run(id));
  await bench.quiet();
  expect(await bench.run(id)).not.toHaveProperty('frozen');
  expect(await pollRun(session(bench), id, polling, 1)).toMatchObject({ phase: 'awaiting' });
  expect(bench.provider.writes).toEqual([]);
});
