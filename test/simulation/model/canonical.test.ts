import { expect, test } from 'vitest';
import { canonical } from './canonical.ts';
import { checkWrite } from './on-write.ts';
import { nothing, settingOf } from './settings.ts';
import { createModelState, type ModelState, push, quiet } from './state.ts';

async function asked(): Promise<ModelState> {
  const stage = createModelState(settingOf('a test', nothing), () => []);
  await push(stage, 'one');
  await quiet(stage);
  return stage;
}

test('equal states have the same hash regardless of ids', async () => {
  const one = await asked();
  const other = createModelState(settingOf('a test', nothing), checkWrite);
  for (let count = 0; count < 7; count += 1) other.harness.world().ids.fresh();
  await push(other, 'one');
  await quiet(other);
  expect(canonical(other.harness)).toBe(canonical(one.harness));
});

test('restoring a snapshot restores its hash', async () => {
  const { harness } = await asked();
  const name = canonical(harness);
  const back = harness.keep();
  harness.provider.edit('x', 'by hand');
  await harness.sweepOnce();
  await harness.quiet();
  expect(canonical(harness)).not.toBe(name);
  back();
  expect(canonical(harness)).toBe(name);
});

test('a snapshot restores its own hash and logs after another branch has run', async () => {
  const stage = createModelState(settingOf('a test', nothing), () => []);
  const { harness } = stage;
  const { memory, bucket, queues, states, provider, fates, logged } = harness;
  const logs = [memory.calls, memory.writes, bucket.calls, queues.sent, states.started, provider.calls, fates.calls];
  const seen = () => ({ hash: canonical(harness), logs: [...logs, logged].map((log) => [...log]) });
  const toStart = harness.keep();
  await push(stage, 'one');
  await quiet(stage);
  const [expected, toBranch] = [seen(), harness.keep()];
  expect(states.started).toHaveLength(1);
  toStart();
  await harness.sweepOnce();
  toBranch();
  expect(seen()).toEqual(expected);
});

test.each<[string, (stage: ModelState) => unknown]>([
  ['a message more', ({ harness }) => harness.sweepOnce()],
  [
    'the same message, later',
    async ({ harness }) =>
      harness.queues.deliver({ queue: 'control', message: { format: 1, run: 'x', group: 'y' }, at: 0 }, 60),
  ],
  ['a thing at the provider', ({ harness }) => harness.provider.edit('z', '1')],
  [
    'an item',
    ({ harness }) =>
      harness.memory.table.write({ pk: 'PLAN#x', sk: 'DECISION#y' }, { put: { verdict: 'approve' } }, { is: 'always' }),
  ],
  ['a commit', ({ harness }) => harness.code.tips.set('main', 'another')],
  ['a token that is gone', ({ harness }) => harness.states.forget()],
  ['time that passes', ({ harness }) => harness.clock.advance(5_000)],
])('%s changes the state hash', async (_what, change) => {
  const stage = await asked();
  const name = canonical(stage.harness);
  await change(stage);
  expect(canonical(stage.harness)).not.toBe(name);
});

test('messages with different content or timing hash differently', async () => {
  const names = await Promise.all(
    [
      ['x', 0],
      ['y', 0],
      ['x', 60],
    ].map(async ([run, seconds]) => {
      const { harness } = await asked();
      harness.queues.deliver(
        { queue: 'control', message: { format: 1, run: String(run), group: 'g' }, at: 0 },
        Number(seconds),
      );
      return canonical(harness);
    }),
  );
  expect(new Set(names).size).toBe(3);
});
