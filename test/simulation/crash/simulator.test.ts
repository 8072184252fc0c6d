import { expect, test } from 'vitest';
import { pullHook } from './hooks.ts';
import { openSimulator, stepText } from './simulator.ts';

const chain = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
];

async function simulate(): Promise<{ trace: string[]; broken: string[]; names: string[] }> {
  const simulator = openSimulator();
  simulator.harness.pull(7, 'one', chain);
  await simulator.hook(pullHook('opened', 7, 'one'));
  await simulator.runUntilIdle();
  return {
    trace: simulator.trace.map(stepText),
    broken: simulator.violations(),
    names: simulator.harness.provider.names(),
  };
}

test('the same scenario produces an identical trace', async () => {
  const [one, other] = [await simulate(), await simulate()];
  expect(one.trace).toEqual(other.trace);
  expect(one.broken).toEqual([]);
  expect(one.names.map((name) => name.split('=')[0])).toEqual(['a', 'b']);
  expect(new Set(one.trace.map((step) => /\) (\w+)\./.exec(step)?.[1]))).toEqual(
    new Set(['table', 'queues', 'codeHost', 'objects', 'secrets', 'provider', 'bus']),
  );
});

test('another worker finishes the message of a crashed one', async () => {
  const simulator = openSimulator();
  simulator.harness.pull(7, 'one', chain);
  await simulator.hook(pullHook('opened', 7, 'one'));
  await (await simulator.take()).run();
  const worker = await simulator.take();
  await worker.until('table.write LEASE');
  worker.die();
  await simulator.runUntilIdle();
  expect(simulator.violations()).toEqual([]);
  expect(simulator.harness.provider.names().length).toBe(2);
});
