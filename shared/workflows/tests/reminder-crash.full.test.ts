import { expect } from 'vitest';
import { runAwaitingApproval, wake, writeDecision } from '../../../test/support/harness/approvals.ts';
import { sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import { enableSlackApprovals } from '../../../test/support/harness/slack.ts';
import { storedRun } from '../../../test/support/harness/stored-run.ts';
import type { Run } from '../../model/run/run.ts';

const robin = { name: 'robin', through: 'github' } as const;
const changes = [{ id: 'a', things: { x: '1' } }];

const isRun = (item: object): boolean => 'item' in item && item.item === 'run';
const onlyRun = (harness: Harness): Run => storedRun(harness.memory.items().find(isRun));
/** The replies to the only card. */
const threadReplies = (harness: Harness): string[] => {
  const cards = harness.slack.cards();
  expect(cards).toHaveLength(1);
  return harness.slack.below(cards[0]?.ts as string).map(({ text }) => text ?? '');
};

/** Advances time, sweeping often enough to recover from a fault. */
async function hoursPass(harness: Harness, hours: number): Promise<void> {
  await harness.sweep(hours * 60);
  for (let times = 0; times < 3; times += 1) await harness.sweep(2);
}

sweepFaults(
  'wherever one fault falls (P2)',
  {
    'people are reminded at half and at nine tenths of the time, each once, and the last answer still counts': [
      async (harness) => {
        await hoursPass(harness, 12.5);
        expect(threadReplies(harness)).toEqual([expect.stringContaining('Still waiting for approval')]);
        return '';
      },
      async (harness) => {
        await hoursPass(harness, 9.3);
        expect(threadReplies(harness)).toHaveLength(2);
        return '';
      },
      async (harness) => {
        const run = onlyRun(harness);
        expect(run.phase).toBe('awaiting');
        await writeDecision(harness, run, 'approve', robin);
        await wake(harness, run);
        await harness.quiet();
        for (let times = 0; times < 3 && onlyRun(harness).phase !== 'done'; times += 1) await harness.sweep();
        expect(threadReplies(harness)).toHaveLength(2);
      },
    ],
  },
  {
    mode: 'installation',
    async first(harness) {
      enableSlackApprovals(harness);
      await runAwaitingApproval(harness, changes);
      expect(threadReplies(harness)).toEqual([]);
    },
  },
);
