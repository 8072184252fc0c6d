import { expect } from 'vitest';
import { mayFail, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { recordOverrideForRun } from '../../store/overrides/adoption.ts';
import { runIdOf } from '../../store/runs/create-run.ts';

const lines = [{ id: 'a', things: { x: 'ours' } }];
const first = 'the first value';

/** Creates a resource by hand and runs `adopt` for line `a`. */
async function adoptExisting(harness: Harness): Promise<void> {
  harness.provider.edit('x', first);
  harness.pull(7, 'one', lines);
  const start = 'a command';
  const run = runIdOf(start, { plan: { name: 'main' }, environment: 'preview' });
  const by = { name: 'kim', through: 'github' } as const;
  await recordOverrideForRun({ table: harness.memory.table, ids: harness.world().ids }, scopeOf(7), start, run, {
    kind: 'lift',
    line: 'a',
    by,
    at: '2026-01-01T00:00:00.000Z',
  });
  await harness.command({
    start,
    commit: 'one',
    scope: 'pr-7',
    branch: 'feat-7',
    pullRequest: 7,
    options: { busy: 'fail', adopt: 'a' },
  });
  await harness.quiet();
}

const entry = async (harness: Harness) => (await readLedgerLine(harness.memory.table, scopeOf(7), 'a'))?.entries[0];
const isOpen = (harness: Harness) =>
  harness.memory.items().some((item) => item['item'] === 'run' && item['phase'] !== 'done');

sweepFaults('a resource that is taken over, wherever one fault falls (P4, Overwrite)', {
  'captures and restores its original value': [
    async (harness) => {
      await adoptExisting(harness);
      for (let times = 0; times < 4 && isOpen(harness); times += 1) await harness.sweep();
      expect(isOpen(harness)).toBe(false);
      if (harness.provider.names()[0] !== 'x=ours') expect(mayFail(harness)).toBe(true);
      return 'lifted';
    },
    async (harness) => {
      await harness.close(7, 'one');
      for (let times = 0; times < 4 && (await entry(harness)); times += 1) await harness.sweep();
      expect(await entry(harness)).toBeUndefined();
      expect(harness.provider.names()).toEqual([`x=${first}`]);
    },
  ],
});
