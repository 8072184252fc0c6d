/** Releases on the emulator, which counts hops and throttles as Lambda does. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Sim, startSim } from '../../infra/simulator/sim.ts';
import { openAndRun } from '../e2e/harness/actions.ts';
import { type EmulatorHarness, handlers, openEmulatorHarness } from '../e2e/harness/harness.ts';
import { collection, resourcePlan, simulatedApis } from './resource-plan.ts';

let sim: Sim;
let harness: EmulatorHarness;
let beforeWorker = (): void => undefined;

beforeAll(async () => {
  sim = await startSim();
  const watched = async () => {
    const handler = await handlers['line-worker']?.();
    return (event: never, context: never) => {
      beforeWorker();
      return handler?.(event, context);
    };
  };
  harness = await openEmulatorHarness({ ...simulatedApis(sim), handlers: { ...handlers, 'line-worker': watched } });
});
afterAll(async () => {
  await harness.stop();
  await sim.stop();
});

test('a chain of 40 dependent lines completes', async () => {
  const { run } = await openAndRun(
    harness,
    'chain',
    resourcePlan('chain', 40, (at) => ({ depends_on: at > 0 ? [`l${at - 1}`] : [] })),
  );
  expect([run.outcome, run.progress.problem]).toEqual(['complete', undefined]);
  expect(sim.state().rest.objects.filter(({ path }) => path.includes('/chain'))).toHaveLength(40);
});

test('a resource that is ready at the 100th poll completes', async () => {
  sim.control.set({ rest: { readyMs: 86_400_000 } });
  let polls = 0;
  beforeWorker = () => {
    if (++polls === 100)
      sim.control.edit('rest.set', { in: collection('slow', 0), name: 'main', body: { status: 'ready' } });
  };
  const { run } = await openAndRun(
    harness,
    'slow',
    resourcePlan('slow', 1, () => ({ ready: { match: { status: 'ready' } } })),
  );
  expect([run.outcome, run.progress.problem]).toEqual(['complete', undefined]);
  expect(polls).toBeGreaterThanOrEqual(100);
});
