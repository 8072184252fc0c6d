import { expect, onTestFinished, test } from 'vitest';
import { startSim } from '../../infra/simulator/sim.ts';
import { deliverPull, openPull } from '../e2e/harness/actions.ts';
import { openEmulatorHarness } from '../e2e/harness/harness.ts';
import { resourcePlan, simulatedApis } from './resource-plan.ts';

const lines = 1000;

test(`a ${lines}-line run completes with an account concurrency of 10 and the default stack parameters`, async () => {
  const sim = await startSim();
  onTestFinished(() => sim.stop());
  const harness = await openEmulatorHarness({ ...simulatedApis(sim), accountConcurrency: 10 });
  onTestFinished(() => harness.stop());
  const pull = openPull(harness, 'large', resourcePlan('large', lines));

  await deliverPull(harness, pull, 'opened');
  await harness.emulator.idle({ withinMs: 590_000 });

  const run = await harness.runOf(pull.sha);
  expect([run.outcome, run.progress.problem]).toEqual(['complete', undefined]);
  expect(sim.state().rest.objects).toHaveLength(lines);
  expect(harness.logs.lines.some((line) => line.includes('TooManyRequestsException'))).toBe(true);
});
