import { beforeEach, expect, test } from 'vitest';
import { written } from '../../../test/support/ports/memory-table.ts';
import { openWorkbench, type Workbench } from '../../../test/support/ports/workbench.ts';
import { RetryLater } from '../../errors/retry-later.ts';
import type { Run } from '../../model/run/run.ts';
import { storeRemovalSecrets } from './store-secrets.ts';

let bench: Workbench;
let run: Run;
beforeEach(async () => {
  bench = openWorkbench();
  bench.pull(7, 'one', [{ id: 'a', things: { a: '1' } }]);
  run = await bench.run(await bench.command({ commit: 'one', scope: 'pr-7' }));
});

const salt = () => bench.memory.items().find(({ sk }) => sk === 'SEALED')?.['salt'];
const sealing = written('RUN#', 'SEALED');

test("a delayed step is retried instead of replacing the run's key (P1, I1)", async () => {
  let standing: unknown;
  bench.memory.faults.before(sealing, async () => {
    await storeRemovalSecrets(bench.world(), run, [], []);
    standing = salt();
  });
  await expect(storeRemovalSecrets(bench.world(), run, [], [])).rejects.toThrow(RetryLater);
  expect(salt()).toBe(standing);
});

test.each(['done', 'never'] as const)('storing secrets survives a lost response (%s)', async (effect) => {
  bench.memory.faults.loseAnswer(sealing, effect);
  await storeRemovalSecrets(bench.world(), run, [], []);
  expect(salt()).toEqual(expect.any(String));
});

test('a second step keeps the key, so outputs stay readable', async () => {
  await storeRemovalSecrets(bench.world(), run, [], []);
  const first = salt();
  await storeRemovalSecrets(bench.world(), run, [], []);
  expect(salt()).toBe(first);
});

test.each([
  ['after the run is over', 'done', []],
  ['while it waits for an event', 'waiting', []],
  ['while its lines are at work', 'applying', ['SEALED']],
])('a stalled step that stores secrets %s leaves none behind (P1, I1)', async (_when, phase, left) => {
  const stale = { ...run, step: { attempt: 1, until: bench.clock.now() - 1 } };
  await bench.memory.table.write({ pk: `RUN#${run.id}`, sk: 'META' }, { set: { phase } }, { is: 'always' });
  const sealed = storeRemovalSecrets(bench.world(), stale, [], []);
  if (left.length === 0) await expect(sealed).rejects.toThrow(RetryLater);
  else await sealed;
  expect(bench.memory.items().flatMap(({ sk }) => (sk === 'SEALED' ? [sk] : []))).toEqual(left);
});

test('a step within its claim stores secrets without rereading the run', async () => {
  const before = bench.memory.itemsRead();
  await storeRemovalSecrets(bench.world(), { ...run, step: { attempt: 1, until: bench.clock.now() + 1 } }, [], []);
  expect(bench.memory.itemsRead()).toBe(before);
});
