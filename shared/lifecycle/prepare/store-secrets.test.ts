import { beforeEach, expect, test } from 'vitest';
import { createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import { written } from '../../../test/support/ports/memory-table.ts';
import { RetryLater } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import { storeRemovalSecrets } from './store-secrets.ts';

let harness: Harness;
let run: Run;
beforeEach(async () => {
  harness = createHarness();
  harness.pull(7, 'one', [{ id: 'a', things: { a: '1' } }]);
  run = await harness.run(await harness.command({ commit: 'one', scope: 'pr-7' }));
});

const salt = () => harness.memory.items().find(({ sk }) => sk === 'SEALED')?.['salt'];
const sealing = written('RUN#', 'SEALED');

test("a delayed step is retried instead of replacing the run's key (P1, I1)", async () => {
  let existing: unknown;
  harness.memory.faults.before(sealing, async () => {
    await storeRemovalSecrets(harness.world(), run, [], []);
    existing = salt();
  });
  await expect(storeRemovalSecrets(harness.world(), run, [], [])).rejects.toThrow(RetryLater);
  expect(salt()).toBe(existing);
});

test.each(['done', 'never'] as const)('storing secrets survives a lost response (%s)', async (effect) => {
  harness.memory.faults.loseResponse(sealing, effect);
  await storeRemovalSecrets(harness.world(), run, [], []);
  expect(salt()).toEqual(expect.any(String));
});

test('a second step keeps the key, so outputs stay readable', async () => {
  await storeRemovalSecrets(harness.world(), run, [], []);
  const first = salt();
  await storeRemovalSecrets(harness.world(), run, [], []);
  expect(salt()).toBe(first);
});

test.each([
  ['after the run is over', 'done', []],
  ['while it waits for an event', 'waiting', []],
  ['while its lines are running', 'applying', ['SEALED']],
])('a stalled step that stores secrets %s leaves none behind (P1, I1)', async (_when, phase, left) => {
  const stale = { ...run, progress: { ...run.progress, step: { attempt: 1, until: harness.clock.now() - 1 } } };
  const outcome = { done: { outcome: 'complete' }, waiting: { outcome: 'partial' } }[phase];
  await harness.memory.table.write(
    { pk: `RUN#${run.id}`, sk: 'META' },
    { set: { phase, ...outcome } },
    { is: 'always' },
  );
  const sealed = storeRemovalSecrets(harness.world(), stale, [], []);
  if (left.length === 0) await expect(sealed).rejects.toThrow(RetryLater);
  else await sealed;
  expect(harness.memory.items().flatMap(({ sk }) => (sk === 'SEALED' ? [sk] : []))).toEqual(left);
});

test('a step within its claim stores secrets without rereading the run', async () => {
  const before = harness.memory.itemsRead();
  await storeRemovalSecrets(
    harness.world(),
    { ...run, progress: { ...run.progress, step: { attempt: 1, until: harness.clock.now() + 1 } } },
    [],
    [],
  );
  expect(harness.memory.itemsRead()).toBe(before);
});
