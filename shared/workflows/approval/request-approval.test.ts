import { describe, expect, test } from 'vitest';
import type { PortFault } from '../../../test/support/faults/injector.ts';
import { createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import type { Run } from '../../model/run/run.ts';
import { findOpenApprovalRequests } from '../../store/approvals/approval-request.ts';

const gated = [
  { id: 'a', things: { x: { secret: 'env://DSN' } }, environment: 'production' },
  { id: 'b', things: { y: 'clear' } },
];

function harness(): Harness {
  const opened = createHarness();
  opened.secrets.set('DSN', 'canary-dsn-9d1c');
  return opened;
}

const comments = (on: Harness): string[] => [...on.code.comments.values()].map((comment) => JSON.stringify(comment));
const digestOf = (run: Run): string => run.approval.request?.digest ?? 'no question';

describe('requesting approval', () => {
  test('stores the displayed changes, digest and expiry', async () => {
    const on = harness();
    const run = await on.release(7, 'one', gated);
    expect(await on.report(run.id)).toMatchObject({
      status: 'awaiting',
      approvalRequest: {
        digest: digestOf(run),
        expiresAt: new Date(run.approval.request?.expiresAt ?? 0).toISOString(),
      },
      lines: [
        { id: 'a', status: 'create', changes: [{ kind: 'create' }] },
        { id: 'b', status: 'create', changes: [{ kind: 'create' }] },
      ],
    });
  });

  test('comments on the pull request without exposing or storing secrets (I1)', async () => {
    const on = harness();
    const run = await on.release(7, 'one', gated);
    expect(comments(on)).toEqual([expect.stringContaining(digestOf(run))]);
    const own = [...on.code.checks.values()].filter(({ name }) => !name.endsWith(' after merge'));
    expect(own).toMatchObject([{ conclusion: 'action_required', text: expect.stringContaining(digestOf(run)) }]);
    const everything = JSON.stringify([
      comments(on),
      [...on.code.checks.values()],
      on.memory.items(),
      await on.report(run.id),
      on.logged,
    ]);
    expect(everything).not.toContain('canary-dsn-9d1c');
  });

  test('reports the number of managed resources', async () => {
    const on = harness();
    await on.release(7, 'one', [{ id: 'b', things: { y: 'clear' } }]);
    const run = await on.release(7, 'two', gated);
    expect(await on.report(run.id)).toMatchObject({ status: 'awaiting', managed: 1 });
  });

  test('is skipped for a refused plan, which still reports managed resources', async () => {
    const on = harness();
    await on.release(7, 'one', [{ id: 'b', things: { y: 'clear' } }]);
    const run = await on.release(7, 'two', [...gated, { id: 'c', things: { z: { secret: 'env://NOWHERE' } } }]);
    expect(await on.report(run.id)).toMatchObject({ status: 'failed', managed: 1 });
    expect(await findOpenApprovalRequests(on.memory.table, repository.id, '')).toEqual([]);
  });
});

/** Counts the calls from the webhook until the run awaits approval. */
async function callsUntilAsked(): Promise<number> {
  const on = harness();
  await on.release(7, 'one', gated);
  return on.fates.calls.length;
}

describe.each<PortFault>(['before', 'after', 'lost', 'unsent'])(
  'a fault (%s) at any call while requesting approval',
  (fate) => {
    test('leaves one open request and one comment', async () => {
      const calls = await callsUntilAsked();
      for (let nth = 0; nth < calls; nth += 1) {
        const on = harness();
        on.pull(7, 'one', gated);
        on.fates.plan(nth, fate);
        const id = await on.event('opened', 7, 'one');
        await on.quiet();
        if (/^(lost|unsent) provider/.test(on.fates.met() ?? '')) continue; // A provider timeout fails the plan.
        for (let sweeps = 0; sweeps < 4 && (await on.run(id).catch(() => undefined))?.phase !== 'awaiting'; sweeps += 1)
          await on.sweep();
        const run = await on.run(id);
        expect(run, on.fates.met()).toMatchObject({ phase: 'awaiting' });
        const asked = await findOpenApprovalRequests(on.memory.table, repository.id, digestOf(run));
        expect(asked, on.fates.met()).toMatchObject([{ run: id, state: 'open' }]);
        expect(comments(on), on.fates.met()).toEqual([expect.stringContaining(digestOf(run))]);
        expect(
          on.memory.items().filter((item) => item.sk === 'SEALED'),
          on.fates.met(),
        ).toEqual([]);
      }
    });
  },
);
