import { expect, test } from 'vitest';
import { createHarness } from '../../../test/support/harness/harness.ts';
import { repeatStep } from './repeat-step.ts';

/** A run whose every step waits for a minute. `early`: how far a worker's clock is behind the queue's, in ms. */
async function waiting(early = 0) {
  const harness = createHarness('installation', { timing: { skew: 30_000 } });
  const id = await harness.command({ commit: 'one' });
  const { clock, queues } = harness;
  const step = async (behind = 0): Promise<void> => {
    const ports = { ...harness.world(), clock: { ...clock, now: () => clock.now() - behind } };
    await repeatStep(ports, await harness.run(id), 60);
  };
  /** Returns the most messages that were queued at once. */
  async function pass(seconds: number, isWoken: boolean): Promise<number> {
    let most = 0;
    for (let second = 0; second < seconds; second++) {
      while (queues.take()) await step(early);
      if (isWoken) await step();
      most = Math.max(most, queues.waiting().length);
      clock.advance(1000);
    }
    return most;
  }
  return { harness, step, pass };
}

test.each([0, 5_000])('a wake every second adds no chain, with a clock that is %i ms behind', async (early) => {
  const { harness, pass } = await waiting(early);
  expect(await pass(600, true)).toBeLessThanOrEqual(2);
  await pass(180, false);
  expect(harness.queues.waiting()).toHaveLength(1);
});

test('a crash between queuing the message and saving its time leaves one chain', async () => {
  const { harness, step, pass } = await waiting();
  harness.queues.take();
  harness.memory.faults.fail((call) => call.op === 'write', new Error('the function died'), 1);
  await expect(step()).rejects.toThrow('the function died');
  harness.clock.advance(30_000);
  await step();
  await pass(180, false);
  expect(harness.queues.waiting()).toHaveLength(1);
});

test('a message that the queue refused is not taken for queued', async () => {
  const { harness, step } = await waiting();
  harness.queues.take();
  harness.queues.faults.fail(() => true, new Error('no connection'), 1);
  await expect(step()).rejects.toThrow('no connection');
  await step();
  expect(harness.queues.waiting()).toHaveLength(1);
});
