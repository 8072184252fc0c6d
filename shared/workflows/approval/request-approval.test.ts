import { describe, expect, test } from 'vitest';
import { repository } from '../../../test/support/harness/harness.ts';
import { findOpenApprovalRequests } from '../../store/approvals/approval-request.ts';
import { comments, digestOf, gated, harness } from './request-approval.fixture.ts';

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
