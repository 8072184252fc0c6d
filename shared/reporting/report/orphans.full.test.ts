import { describe, expect, test } from 'vitest';
import { createHarness, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';

const two = [
  { id: 'a', things: { x: '1', y: '1' } },
  { id: 'b', things: { z: '1' } },
];
const entries = async (harness: Harness) =>
  (await readLedger(harness.memory.table, scopeOf(7))).flatMap((line) =>
    line.entries.map((entry) => `${line.line} ${entry.key.slice(6)}${entry.orphan ? ' orphan' : ''}`),
  );

describe('a resource removed from the plan', () => {
  test('is kept and reported as an orphan', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', two);
    const run = await harness.release(7, 'two', [{ id: 'a', things: { x: '1' } }]);
    expect(await entries(harness)).toEqual(['a x', 'a y orphan', 'b z orphan']);
    expect((await harness.report(run.id)).drift.map(({ kind, resource }) => `${kind} ${resource.key}`)).toEqual([
      'orphan thing:y',
      'orphan thing:z',
    ]);
    expect(harness.provider.names()).toHaveLength(3);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('stops being an orphan when it is added back', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', two);
    await harness.release(7, 'two', [{ id: 'a', things: { x: '1' } }]);
    await harness.release(7, 'three', two);
    expect(await entries(harness)).toEqual(['a x', 'a y', 'b z']);
  });

  test('is forgotten and unclaimed if it was adopted', async () => {
    const harness = createHarness();
    harness.provider.edit('z', '1');
    await harness.release(7, 'one', two);
    await harness.release(7, 'two', two.slice(0, 1));
    expect(await entries(harness)).toEqual(['a x', 'a y']);
    expect(harness.provider.find('z')).toBeDefined();
    expect(consistencyViolations(harness, ['z'])).toEqual([]);
  });

  test('is not marked while its line is skipped', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', two);
    harness.provider.edit('x', 'by hand');
    await harness.release(7, 'two', [
      { id: 'a', things: { x: '2' } },
      { id: 'b', things: {}, depends_on: ['a'] },
    ]);
    expect(await entries(harness)).toEqual(['a x', 'a y', 'b z']);
  });
});

describe('a renamed line takes over its resources (P4)', () => {
  const renamed = (value = '1') => [{ id: 'new', things: { x: value } }];
  async function withOld(): Promise<Harness> {
    const harness = createHarness();
    await harness.release(7, 'one', [{ id: 'old', things: { x: '1' } }]);
    return harness;
  }

  test('without a write to the provider, and without an orphan', async () => {
    const harness = await withOld();
    const writes = harness.provider.writes.length;
    const run = await harness.release(7, 'two', renamed());
    expect(await entries(harness)).toEqual(['new x']);
    expect((await harness.report(run.id)).drift).toEqual([]);
    expect(harness.provider.writes.length).toBe(writes);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test.each(['1', '2'])('with one owner after a crash at any step (value %s)', async (value) => {
    const harness = await withOld();
    const back = harness.keep();
    for (const fate of ['before', 'after', 'lost', 'unsent'] as const) {
      for (let step = 0; ; step += 1) {
        back();
        harness.pull(7, 'two', renamed(value));
        const id = await harness.event('synchronize', 7, 'two');
        const from = harness.fates.calls.length;
        harness.fates.plan(step, fate);
        await harness.quiet();
        await harness.sweep();
        await harness.sweep();
        const met = harness.fates.met();
        if (met === undefined && harness.fates.calls.length > from) break;
        if (/provider/.test(met ?? '') && (fate === 'lost' || fate === 'unsent')) continue;
        expect([step, met, (await harness.run(id)).outcome, await entries(harness)]).toEqual([
          step,
          met,
          'complete',
          ['new x'],
        ]);
        expect(harness.provider.names()).toEqual([`x=${value}`]);
        expect(consistencyViolations(harness)).toEqual([]);
      }
    }
  });
});
