import { afterEach, describe, expect, test } from 'vitest';
import {
  answer,
  configureApprovers,
  putPolicy,
  runAwaitingApproval,
  throughAws,
  wake,
  writeDecision,
} from '../../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, maintainer, repository } from '../../../../test/support/harness/harness.ts';
import { approvedRun, nextRun } from '../../../../test/support/harness/rounds.ts';
import { consistencyViolations } from '../../../../test/support/invariants/consistency.ts';
import type { Queued } from '../../../../test/support/ports/memory-queues.ts';
import { written } from '../../../../test/support/ports/memory-table.ts';
import { withdrawDecisionByDigest } from '../../../approvals/decisions/submit-decision.ts';
import { LockkeeperError } from '../../../errors/error.ts';
import { recordGitHubDecision } from '../../../intake/requests/submit-decision.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import { cancelRun } from '../../../lifecycle/control/cancel.ts';
import { retryRun } from '../../../lifecycle/control/retry.ts';
import type { Person } from '../../../model/approval/decision.ts';
import type { Run, RunWithRequest } from '../../../model/run/run.ts';
import { decodeRun } from '../../../model/run/run-codec.ts';
import { findOpenApprovalRequests } from '../../../store/approvals/approval-request.ts';
import { isoNow } from '../../../time/timestamps.ts';
import { reopenForDecisions } from '../open-request.ts';

const one = [{ id: 'a', things: { x: '1' } }];
const two = [
  { id: 'a', things: { x: '2' } },
  { id: 'b', things: { y: '1' }, depends_on: ['a'] },
];

const refused = new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'The provider refuses this.' });

let harness: Harness;
const open = (mode?: 'installation'): Harness => {
  outside = false;
  harness = createHarness(mode);
  return harness;
};

/** After each test, the state is consistent and no closed request has a waiting task (I7, I12). */
afterEach(() => {
  const runs = harness.memory.items().filter((item) => item['item'] === 'run');
  const parked = runs.filter(({ phase }) => phase === 'awaiting').map(({ id }) => id);
  const questions = harness.memory.items().filter(({ state }) => state === 'open');
  expect(questions.map(({ run }) => run)).toEqual(parked);
  expect([...harness.states.open]).toHaveLength(parked.length);
  if (parked.length === 0 && !outside) expect(consistencyViolations(harness)).toEqual([]);
});

/** A resource was deleted outside Lockkeeper and no run has seen that yet. */
let outside = false;
function deleteOutside(name: string): void {
  outside = true;
  harness.provider.remove(name);
}

const again = async (run: Run): Promise<Run> => {
  harness.clock.advance(1000);
  const id = await retryRun(harness.world(), await harness.run(run.id));
  await harness.quiet();
  return harness.run(id);
};

const cancel = async (run: Run): Promise<Run> => {
  await cancelRun(harness.world(), run, { name: 'kim' });
  await harness.quiet();
  return harness.run(run.id);
};

const withdraw = async (run: Run, by: Person = maintainer): Promise<void> => {
  await withdrawDecisionByDigest(
    { ...harness.world(), table: harness.memory.table },
    repository.id,
    run.approval.request?.digest.slice(0, 12) ?? '',
    by,
  );
};

describe('an approval', () => {
  test('that is given twice applies once', async () => {
    open();
    const run = await runAwaitingApproval(harness, one);
    await Promise.all([writeDecision(harness, run, 'approve'), writeDecision(harness, run, 'approve')]);
    await Promise.all([wake(harness, run), wake(harness, run)]);
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({ outcome: 'complete', approval: { request: { q: 1 } } });
    expect(harness.provider.writes).toHaveLength(1);
    expect((await harness.report(run.id)).decisions).toHaveLength(1);
  });

  test('from two users at once applies once and the receipt names both', async () => {
    open('installation');
    configureApprovers(harness, ['ada', 'mona'], ['ada', 'mona']);
    const run = await runAwaitingApproval(harness, one);
    await Promise.all(['ada', 'mona'].map((login) => writeDecision(harness, run, 'approve', throughAws(login))));
    await Promise.all([wake(harness, run), wake(harness, run)]);
    await harness.quiet();
    expect((await harness.run(run.id)).outcome).toBe('complete');
    expect(harness.provider.writes).toHaveLength(1);
    expect((await harness.report(run.id)).decisions?.map(({ person }) => person).sort()).toEqual(['ada', 'mona']);
  });

  test('after expiry has no effect', async () => {
    open();
    const run = await runAwaitingApproval(harness, one);
    harness.clock.advance(25 * 3_600_000);
    expect(await answer(harness, run)).toMatchObject({ phase: 'done', outcome: 'expired' });
    await harness.sweep();
    expect(await again(run)).toMatchObject({ phase: 'awaiting', approval: { request: { q: 1 } } });
    expect(harness.provider.writes).toEqual([]);
  });

  test('of an earlier plan does not cover the new plan', async () => {
    open();
    await approvedRun(harness, 'one', one);
    const first = await nextRun(harness, 'two', two);
    deleteOutside('x');
    const second = await answer(harness, first);
    expect(second).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    const writes = harness.provider.writes.length;
    // A user with the old card still open.
    harness.code.people.set('another', 'maintain');
    await writeDecision(harness, first, 'approve', { name: 'another', through: 'github' });
    await wake(harness, second);
    await harness.quiet();
    expect(await harness.run(first.id)).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(harness.provider.writes).toHaveLength(writes);
  });

  test('of a retried run covers only that run', async () => {
    open();
    const run = await runAwaitingApproval(harness, one);
    expect((await answer(harness, run, 'reject')).outcome).toBe('rejected');
    const next = await again(run);
    expect(next).toMatchObject({ phase: 'awaiting', approval: { request: { digest: run.approval.request?.digest } } });
    expect((await answer(harness, next)).outcome).toBe('complete');
    expect((await harness.run(run.id)).outcome).toBe('rejected');
    expect(harness.provider.writes).toHaveLength(1);
  });

  test('of a cancelled run cannot be reused', async () => {
    open();
    const run = await runAwaitingApproval(harness, one);
    await writeDecision(harness, run, 'approve');
    expect(await cancel(run)).toMatchObject({ phase: 'done', outcome: 'cancelled' });
    const next = await again(run);
    expect(next).toMatchObject({ phase: 'awaiting', approval: { request: { digest: run.approval.request?.digest } } });
    await harness.sweep();
    expect(harness.provider.writes).toEqual([]);
  });

  test('after the state machine times out finds the request closed, reported once', async () => {
    open();
    const run = await runAwaitingApproval(harness, one);
    await harness.sweep(25 * 60);
    expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'expired' });
    expect((await answer(harness, run)).outcome).toBe('expired');
    expect(harness.provider.writes).toEqual([]);
  });

  test('survives a crash before the task token is used', async () => {
    open();
    const run = await runAwaitingApproval(harness, one);
    await writeDecision(harness, run, 'approve'); // The run is not woken.
    await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('complete');
    expect(harness.provider.writes).toHaveLength(1);
  });
});

describe('a stale approved plan', () => {
  const apart = [
    { id: 'a', things: { x: '2' } },
    { id: 'b', things: { y: '2' } },
  ];

  test('found by two lines produces one stop, one event and one request', async () => {
    open();
    await approvedRun(harness, 'one', [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: '1' } },
    ]);
    const run = await nextRun(harness, 'two', apart);
    deleteOutside('x');
    deleteOutside('y');
    const stopped = await answer(harness, run);
    expect(stopped).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    const { stops } = await harness.report(run.id);
    expect(stops).toHaveLength(1);
    expect(stops).toMatchObject([
      {
        round: 1,
        cause: 'drift',
        approved: run.approval.request?.digest,
        replanned: stopped.approval.request?.digest,
        differs: true,
      },
    ]);
    expect(harness.logged.filter(({ level, message }) => level === 'bus' && message === 'plan.stale')).toHaveLength(1);
  });

  test('fails and rolls back if another line fails in the same round', async () => {
    open();
    await approvedRun(harness, 'one', [{ id: 'b', things: { x: '1' } }]);
    const run = await nextRun(harness, 'two', [
      { id: 'a', things: { y: '2' } },
      { id: 'b', things: { x: '2' } },
    ]);
    deleteOutside('x');
    const posting = ({ method, name }: { method: string; name?: string }) => method === 'POST' && name === 'y';
    // The other line finds its plan stale just before this one fails.
    harness.provider.faults.before(posting, async () => harness.deliver(harness.queues.take('lines') as Queued));
    harness.provider.faults.fail(posting, refused);
    const ended = await answer(harness, run);
    expect(ended).toMatchObject({ phase: 'done', outcome: 'failed', approval: { request: { q: 1 } } });
    expect((await harness.report(run.id)).stops).toMatchObject([{ step: 'b', cause: 'drift', replanned: null }]);
  });

  test('ends with the replanning error and records replanned as null', async () => {
    open();
    await approvedRun(harness, 'one', one);
    const run = await nextRun(harness, 'two', two);
    const [line] = harness.memory.items().filter(({ sk, pk }) => sk === 'LEDGER#a' && pk.includes('production'));
    await harness.memory.table.write(
      { pk: line?.pk as string, sk: 'LEDGER#a' },
      { set: { version: 'another', lastRun: 'another' } },
      { is: 'always' },
    );
    outside = true;
    harness.provider.edit('x', 'by hand');
    expect(await answer(harness, run)).toMatchObject({ phase: 'done', outcome: 'failed' });
    const report = await harness.report(run.id);
    const bytes = {
      round: 1,
      step: 'guard',
      cause: 'state',
      approved: run.approval.request?.digest,
      replanned: null,
      differs: null,
    };
    expect(canonicalJson(report.stops)).toBe(canonicalJson([bytes]));
    expect(report.lines).toMatchObject([{ id: 'a', problem: { code: 'DRIFT_CHANGED' } }, { id: 'b' }]);
    expect(harness.logged.filter(({ level, message }) => level === 'bus' && message === 'plan.stale')).toEqual([]);
  });

  test('is recorded before any other action', async () => {
    open();
    await approvedRun(harness, 'one', one);
    const run = await nextRun(harness, 'two', two);
    const [line] = harness.memory.items().filter(({ sk, pk }) => sk === 'LEDGER#a' && pk.includes('production'));
    await harness.memory.table.write(
      { pk: line?.pk as string, sk: 'LEDGER#a' },
      { set: { version: 'another', lastRun: 'another' } },
      { is: 'always' },
    );
    const before = harness.memory.writes.length;
    await answer(harness, run);
    const writes = harness.memory.writes.slice(before).filter(({ key }) => key.pk === `RUN#${run.id}`);
    const stop = writes.findIndex(({ key }) => key.sk.startsWith('STALE#'));
    const raised = writes.findIndex(
      ({ key, change }) => key.sk === 'META' && 'set' in change && change.set?.['round'] === 2,
    );
    expect(stop).toBeGreaterThan(-1);
    expect(raised).toBeGreaterThan(stop);
  });
});

describe('a withdrawal', () => {
  test('before the approval check keeps the request open for a new decision', async () => {
    open();
    const run = await runAwaitingApproval(harness, one);
    await writeDecision(harness, run, 'approve');
    await withdraw(run);
    await harness.sweep();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'awaiting', approval: { request: { q: 1 } } });
    expect(harness.provider.writes).toEqual([]);
    expect((await answer(harness, run)).outcome).toBe('complete');
    expect((await harness.report(run.id)).decisions).toHaveLength(1);
  });

  test('of an unprocessed rejection lets the run continue', async () => {
    open();
    const run = await runAwaitingApproval(harness, one);
    await writeDecision(harness, run, 'reject');
    await withdraw(run);
    expect((await answer(harness, run)).outcome).toBe('complete');
  });

  test('just before the approval is consumed returns the run to waiting [MUT-25]', async () => {
    open();
    const run = await runAwaitingApproval(harness, one);
    let once = true;
    const honours = written('PLAN#', 'DECISION#');
    harness.memory.faults.before(
      (call) =>
        once &&
        honours(call) &&
        call.op === 'write' &&
        'set' in call.change &&
        call.change.set?.['honoured'] !== undefined,
      async () => {
        once = false;
        await withdraw(run);
      },
    );
    const back = await answer(harness, run);
    expect(once).toBe(false);
    expect(back).toMatchObject({ phase: 'awaiting', approval: { request: { q: 1 } } });
    expect(harness.provider.writes).toEqual([]);
  });

  test('of one approval during the check leaves the other changeable [MUT-10]', async () => {
    for (const then of ['withdraws', 'rejects'] as const) {
      open('installation');
      const people = ['ada', 'bob'].map((github) => ({ github, aws: throughAws(github).principal }));
      putPolicy(
        harness,
        JSON.stringify({ version: 1, environments: { production: { required: 2, approvers: people } } }),
      );
      const run = await runAwaitingApproval(harness, one);
      for (const login of ['ada', 'bob']) await writeDecision(harness, run, 'approve', throughAws(login));
      let made = 0;
      harness.memory.faults.before(
        (call) =>
          call.op === 'write' &&
          call.key.sk.startsWith('DECISION#') &&
          'set' in call.change &&
          call.change.set?.['honoured'] !== undefined,
        async () => {
          made += 1;
          if (made === 2) await withdraw(run, throughAws('bob'));
        },
        2,
      );
      await wake(harness, run);
      await harness.quiet();
      expect(made).toBe(2);
      expect(await harness.run(run.id)).toMatchObject({
        phase: 'awaiting',
        approval: { partial: { by: ['ada'], required: 2 } },
      });
      if (then === 'withdraws') await withdraw(run, throughAws('ada'));
      else await writeDecision(harness, run, 'reject', throughAws('ada'));
      await writeDecision(harness, run, 'approve', throughAws('bob'));
      await wake(harness, run);
      await harness.quiet();
      expect((await harness.run(run.id)).outcome).toBe(then === 'rejects' ? 'rejected' : undefined);
      expect(harness.provider.writes).toEqual([]);
    }
  });

  test('after the approval is consumed fails and suggests cancel [MUT-26]', async () => {
    open();
    await approvedRun(harness, 'one', one);
    const run = await nextRun(harness, 'two', two);
    const writes = harness.provider.writes.length;
    let said: unknown;
    harness.memory.faults.before(
      (call) =>
        call.op === 'write' &&
        call.key.pk === `RUN#${run.id}` &&
        call.key.sk === 'META' &&
        'set' in call.change &&
        call.change.set?.['phase'] === 'applying',
      async () => {
        said = await withdraw(run).catch((error: unknown) => error);
      },
    );
    expect((await answer(harness, run)).outcome).toBe('complete');
    expect(said).toMatchObject({ code: 'TOO_LATE' });
    expect(harness.provider.writes.length).toBeGreaterThan(writes);
  });

  test('affects only the decision of the same user', async () => {
    open();
    const run = await runAwaitingApproval(harness, one);
    await writeDecision(harness, run, 'approve', maintainer);
    await expect(withdraw(run, { name: 'another', through: 'github' })).rejects.toMatchObject({ code: 'NOT_FOUND' });
    await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });
});

describe('a run that is cancelled', () => {
  test.each(['awaiting', 'guarding', 'preparing', 'planning'] as const)(
    'in %s ends before it writes anything',
    async (phase) => {
      open();
      const run =
        phase === 'preparing' || phase === 'planning' ? await begun(phase) : await runAwaitingApproval(harness, one);
      if (phase === 'guarding') {
        await harness.memory.table.write({ pk: `RUN#${run.id}`, sk: 'META' }, { set: { phase } }, { is: 'always' });
        await writeDecision(harness, run, 'approve');
      }
      expect(await cancel(run)).toMatchObject({
        phase: 'done',
        outcome: 'cancelled',
        progress: { problem: { code: 'CANCELLED' } },
      });
      expect(harness.provider.writes).toEqual([]);
    },
  );

  test('between lines starts no more and records the applied changes (I6)', async () => {
    open();
    const run = await runAwaitingApproval(harness, two);
    stopAfter(run, 'x');
    const ended = await answer(harness, run);
    expect(ended).toMatchObject({ phase: 'done', outcome: 'cancelled' });
    expect(harness.provider.names()).toEqual(['x=2']);
    expect(await harness.statuses(run.id)).toEqual({ a: 'applied', b: 'skipped' });
    expect((await harness.report(run.id)).stays).toEqual(['thing x']);
  });

  test('is not rolled back in unprotected environments either', async () => {
    open();
    harness.pull(7, 'one', two);
    const id = await harness.event('opened', 7, 'one');
    stopAfter(decodeRun({ id, repository, round: 1 }), 'x');
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'cancelled' });
    expect(harness.provider.names()).toEqual(['x=2']);
  });

  test('while waiting for an event ignores that event', async () => {
    open();
    const waiting = await approvedRun(harness, 'one', [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: { from: 'a.url' } } },
    ]);
    expect(waiting.phase).toBe('waiting');
    expect(await cancel(waiting)).toMatchObject({ phase: 'done', outcome: 'cancelled' });
    await harness.sweep();
    expect(harness.provider.names()).toEqual(['x=1']);
  });

  test('stays cancelled when messages are replayed (I10)', async () => {
    open();
    const run = await runAwaitingApproval(harness, one);
    await cancel(run);
    await answer(harness, run);
    await harness.sweep();
    expect(await cancel(run)).toMatchObject({ phase: 'done', outcome: 'cancelled' });
    expect(harness.provider.writes).toEqual([]);
  });

  test('after finishing returns an error', async () => {
    open();
    const run = await approvedRun(harness, 'one', one);
    await expect(cancelRun(harness.world(), run, { name: 'kim' })).rejects.toMatchObject({ code: 'RUN_OVER' });
  });
});

/** A production run paused in the given phase. */
async function begun(phase: 'preparing' | 'planning'): Promise<Run> {
  harness.pull(7, 'one', one);
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  while ((await harness.run(id)).phase !== phase) {
    const next = harness.queues.take();
    if (!next) throw new Error(`it never came to ${phase}`);
    await harness.deliver(next);
  }
  return harness.run(id);
}

/** Cancels the run right after the provider creates the resource. */
function stopAfter(run: Run, thing: string): void {
  let stopped = false;
  harness.memory.faults.before(
    (call) =>
      !stopped && call.op === 'write' && call.key.sk.startsWith('LINE#') && harness.provider.find(thing) !== undefined,
    async () => {
      stopped = true;
      await cancelRun({ ...harness.world(), table: harness.memory.table }, await harness.run(run.id), { name: 'kim' });
    },
  );
}

test('a user who decides while the policy is invalid is told that the decision does not count yet', async () => {
  open();
  const run = (await runAwaitingApproval(harness, [{ id: 'a', things: { x: '1' } }])) as RunWithRequest;
  putPolicy(harness, 'version: 1\nunknown: true');
  const event = { sender: { login: 'kim', type: 'User' }, id: 'one', receivedAt: isoNow(harness.clock) };
  expect(
    await recordGitHubDecision(harness.world(), event, run, run.approval.request, 'approve', 'comment'),
  ).toMatchObject({
    code: 'POLICY_INVALID',
  });
  await harness.quiet();
  expect(harness.provider.writes).toEqual([]);
});

test('a late step does not reopen the request of a run that has ended', async () => {
  open();
  const run = (await runAwaitingApproval(harness, [{ id: 'a', things: { x: '1' } }])) as RunWithRequest;
  await answer(harness, run);
  expect(await reopenForDecisions(harness.world(), run)).toBe(false);
  expect(await findOpenApprovalRequests(harness.memory.table, run.repository.id, '')).toEqual([]);
});
