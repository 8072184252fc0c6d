import { describe, expect, test } from 'vitest';
import type { PortFault } from '../../../test/support/faults/injector.ts';
import { repository } from '../../../test/support/harness/harness.ts';
import { findOpenApprovalRequests } from '../../store/approvals/approval-request.ts';
import { comments, digestOf, gated, harness } from './request-approval.fixture.ts';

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
