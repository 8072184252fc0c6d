import { expect } from 'vitest';
import { putPolicy, wake, writeDecision } from '../../../test/support/harness/approvals.ts';
import { runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { type Harness, repository } from '../../../test/support/harness/harness.ts';
import type { StoredOptions } from '../../../test/support/harness/stored-request.ts';
import type { Run } from '../../model/run/run.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { scopeKey } from '../../table/keys.ts';

const lines = [{ id: 'a', things: { x: '1', y: '1' } }];
const data = { name: 'data', path: 'data.plan.yaml' };

const keysIn = async (harness: Harness, plan: string): Promise<string[]> => {
  const ledger = await readLedger(
    harness.memory.table,
    scopeKey({ repository: repository.id, plan, environment: 'preview', scope: 'pr-7' }),
  );
  return ledger.flatMap(({ line, entries }) => entries.map(({ key }) => `${line} ${key}`));
};

async function settled(harness: Harness, id: string, phase: Run['phase']): Promise<Run> {
  await harness.quiet();
  for (let times = 0; times < 4 && (await harness.run(id)).phase !== phase; times += 1) await harness.sweep();
  expect((await harness.run(id)).phase).toBe(phase);
  return harness.run(id);
}

async function approved(harness: Harness, options: Partial<StoredOptions>): Promise<readonly string[]> {
  const at = { commit: 'one', pullRequest: 7, scope: 'pr-7', branch: 'feat-7' };
  const id = await harness.command({
    ...at,
    intent: 'prune',
    options: { busy: 'wait', confirmed: true, only: 'a', ...options },
  });
  const asked = await settled(harness, id, 'awaiting');
  expect(await keysIn(harness, 'main')).toHaveLength(2);
  await writeDecision(harness, asked, 'approve');
  await wake(harness, asked);
  expect((await settled(harness, id, 'done')).outcome).toBe('complete');
  expect([harness.provider.writes.length, await keysIn(harness, 'main')]).toEqual([2, []]);
  return (await harness.report(id)).kept;
}

sweepFaults(
  'wherever one fault falls (I7, I11, I13)',
  {
    'a protected move waits for approval, and transfers each resource once': [
      async (harness) => {
        const kept = await approved(harness, { moveTo: { plan: data, line: 'b' } });
        expect(kept).toEqual(['thing x (moved to line b of plan data)', 'thing y (moved to line b of plan data)']);
        expect(await keysIn(harness, 'data')).toEqual(['b thing:x', 'b thing:y']);
        await runUntilIdle(harness);
      },
    ],
    'a protected forget waits for approval, and reports each resource once': [
      async (harness) => {
        expect(await approved(harness, { forget: true })).toEqual(['thing x (forgotten)', 'thing y (forgotten)']);
      },
    ],
  },
  {
    async first(harness) {
      await harness.release(7, 'one', lines);
      putPolicy(
        harness,
        JSON.stringify({
          version: 1,
          plans: [{ name: 'main', path: 'release.plan.yaml' }, data],
          environments: { preview: { protected: true } },
        }),
      );
    },
  },
);
