import { deadLetterJob } from '../../functions/dead-letter/job.ts';
import { lineJob } from '../../functions/line-worker/job.ts';
import { controlJob } from '../../functions/run-controller/job.ts';
import type { Ports, Timing } from '../../shared/runtime/ports.ts';
import { playOut, simulatedWaits, type Waits } from '../performance/bench/domain/simulated-time.ts';
import type { Harness } from '../support/harness/harness.ts';
import { createPoller, type Jobs } from '../support/harness/poller.ts';

/** The timeouts of a deployed installation. */
export const timing: Timing = {
  leaseTtl: 900_000,
  skew: 30_000,
  functionTimeout: 100_000,
  storeTimeout: 5_000,
  httpTimeout: 30_000,
};

/** An error as the AWS SDK throws it. */
export const awsError = (name: string, message: string, httpStatusCode = 400): Error =>
  Object.assign(new Error(message), { name, $metadata: { httpStatusCode } });

/** The three queue handlers on a workbench. `change` replaces ports of one function, as its IAM role could. */
export function jobsOf(harness: Harness, change: (of: keyof Jobs, world: Ports) => Partial<Ports> = () => ({})): Jobs {
  const open = (of: keyof Jobs): Ports => {
    const world = harness.world();
    return { ...world, ...change(of, world) };
  };
  return {
    control: (requeue) =>
      controlJob(
        async () => open('control'),
        requeue,
        () => open('control').log,
      ),
    lines: (requeue) =>
      lineJob(
        async () => open('lines'),
        requeue,
        () => open('lines').log,
      ),
    dead: (requeue) =>
      deadLetterJob(
        () => open('dead'),
        requeue,
        () => open('dead').log,
      ),
  };
}

/** Delivers every message in simulated time, with the template's concurrency and visibility time-out. Returns the simulated seconds. */
export async function drain(
  harness: Harness,
  jobs: Jobs = jobsOf(harness),
  waits: Waits = simulatedWaits(harness.clock.now),
): Promise<number> {
  const start = harness.clock.now();
  await playOut({ ...harness, deliver: createPoller(harness.queues, harness.clock, jobs, 600).deliver }, waits, {
    control: 10,
    lines: 50,
  });
  return (harness.clock.now() - start) / 1000;
}
