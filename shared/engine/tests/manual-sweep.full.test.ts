import { expect } from 'vitest';
import { mayFail, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { type Harness, mona, scopeOf } from '../../../test/support/harness/harness.ts';
import { things } from '../../../test/support/ports/example-op.ts';
import { step } from '../../adapters/manual/step.ts';
import { createRegistry } from '../../adapters/registry.ts';
import type { Op } from '../../model/op/op.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';

const lines = [
  {
    id: 'invite',
    adapter: 'manual',
    op: 'step',
    title: 'Invite the bot',
    instructions: 'Press Invite.',
    undo: 'Remove the bot.',
  },
  { id: 'a', things: { x: '1' }, depends_on: ['invite'] },
];

/** The comment that confirms the step, as a webhook records it. */
async function confirm(harness: Harness): Promise<void> {
  harness.clock.advance(1000);
  await harness.happens({
    format: 3,
    event: 'issue_comment',
    action: 'created',
    ...mona,
    comment: { pullRequest: 7, lineCommand: { verb: 'confirm', line: 'invite' } },
  });
  await runUntilIdle(harness);
}

sweepFaults(
  'no single fault loses a confirmation or leaves a run waiting forever (P5)',
  {
    'a step is confirmed, then undone': [
      async (harness) => {
        harness.code.people.set('mona', 'write');
        harness.pull(7, 'one', lines);
        const id = await harness.event('opened', 7, 'one');
        await runUntilIdle(harness);
        expect((await harness.run(id)).outcome).toBe('partial');
        return id;
      },
      async (harness, id) => {
        await confirm(harness);
        const { outcome } = await harness.run(id);
        if (outcome === 'failed' && mayFail(harness)) return undefined;
        expect(outcome).toBe('complete');
        expect((await readLedgerLine(harness.memory.table, scopeOf(7), 'invite'))?.entries).toMatchObject([
          { record: { by: 'mona' } },
        ]);
        return id;
      },
      async (harness) => {
        const pull = harness.code.pulls.get(7);
        if (pull) harness.code.pulls.set(7, { ...pull, open: false });
        const closed = await harness.event('closed', 7, 'one');
        await runUntilIdle(harness);
        for (
          let times = 0;
          mayFail(harness) && times < 2 && (await harness.run(closed)).outcome === 'failed';
          times += 1
        )
          await harness.sweep(60);
        expect((await harness.run(closed)).outcome).toBe('partial');
        return closed;
      },
      async (harness, closed) => {
        await confirm(harness);
        expect((await harness.run(closed)).outcome).toBe('complete');
        expect(harness.provider.names()).toEqual([]);
      },
    ],
  },
  { registry: createRegistry([things as Op, step as Op]) },
);
