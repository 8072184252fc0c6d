/** Pauses one scope's run before its calls in turn, and lets another scope's run go as far as it can meanwhile (P10). */
import { expect, test } from 'vitest';
import { playCase } from './cases/case.ts';
import { close as closeUser, deliverDue, open } from './cases/deliveries.ts';
import { expectDeclaredExists } from './cases/uses.ts';
import { close, thingsAt } from './scenario.ts';
import { createInOtherPullRequest, creator, shared } from './scenarios/shared-use.ts';
import type { Simulator } from './simulator.ts';

type Action = (simulator: Simulator) => Promise<void>;

/** Returns the violations, and how many calls the first run has. */
async function race(
  before: Action,
  first: Action,
  second: Action,
  check: (simulator: Simulator) => void,
): Promise<{ broken: string[]; calls: number }> {
  const broken: string[] = [];
  for (let calls = 0; ; calls += 1) {
    let isOver = false;
    const found = await playCase({
      async play(simulator) {
        await before(simulator);
        await first(simulator);
        const start = simulator.trace.length;
        let worker = await simulator.take();
        while (!worker.at || simulator.trace.length - start < calls) {
          isOver = !worker.at && simulator.harness.queues.waiting().length === 0;
          if (isOver) break;
          if (worker.at) await worker.step();
          else worker = await simulator.take();
        }
        await second(simulator);
        await deliverDue(simulator);
        await worker.run();
        await simulator.runUntilIdle();
        check(simulator);
      },
    });
    broken.push(...found.map((sentence) => `call ${calls}: ${sentence}`));
    if (isOver) return { broken, calls };
  }
}

const use: Action = (simulator) => open(simulator, shared);
const closeOwner: Action = (simulator) => close(simulator, creator);

test.each([
  ['starts to use a resource while its owner closes', closeOwner, use],
  ['closes while another starts to use its resource', use, closeOwner],
])('a green scope has its resource when a pull request %s', async (_name, first, second) => {
  const { broken, calls } = await race(createInOtherPullRequest, first, second, (simulator) =>
    expectDeclaredExists(simulator, 'pr-7'),
  );
  expect(broken).toEqual([]);
  expect(calls).toBeGreaterThan(40);
});

test.each([
  ['the user', closeOwner, (simulator: Simulator) => closeUser(simulator)],
  ['the owner', (simulator: Simulator) => closeUser(simulator), closeOwner],
])('the resource is deleted when %s closes while the other is being destroyed', async (_name, first, second) => {
  const share: Action = async (simulator) => {
    await createInOtherPullRequest(simulator);
    await use(simulator);
    await simulator.runUntilIdle();
  };
  const { broken, calls } = await race(share, first, second, ({ harness }) => {
    if (thingsAt(harness).length > 0) throw new Error('I8: both scopes are destroyed, and x is there');
  });
  expect(broken).toEqual([]);
  expect(calls).toBeGreaterThan(40);
});
