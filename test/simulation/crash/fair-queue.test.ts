import { expect, test } from 'vitest';
import { itemRegistry } from '../../performance/bench/domain/item-op.ts';
import { itemProvider } from '../../performance/bench/domain/item-provider.ts';
import { linesOf } from '../../performance/bench/domain/runs.ts';
import { playOut, simulatedWaits } from '../../performance/bench/domain/simulated-time.ts';
import { commitOf, createHarness, type Harness, planOf, planPath, repository } from '../../support/harness/harness.ts';
import { fairQueue } from '../../support/ports/fair-queue.ts';

/** The slowdown allowed with fair queues while another repository floods them. */
const factor = 2;

const plan = (name: string, lines: number): string =>
  planOf(linesOf(name, lines).map((line) => ({ adapter: 'bench', op: 'item', ...line })));

const floods = '9001';

/** Simulated ms to finish a ten-line run in each repository. `flooded` adds a 600-line run in another one. */
async function tookBeside(
  flooded: boolean,
  order: 'fair' | 'first-come',
  repositories: readonly string[],
): Promise<number> {
  const waits = simulatedWaits(() => workbench.clock.now());
  const provider = itemProvider({ now: () => workbench.clock.now() }, () => waits.wait(300));
  const workbench: Harness = createHarness('installation', { registry: itemRegistry, provider: provider.http });
  const queue = fairQueue(workbench.queues, workbench.clock.now, order);
  const start = (name: string, lines: number, id: string): Promise<string> => {
    workbench.code.commit(commitOf(name), planPath, plan(name, lines));
    return workbench.command({ commit: name, scope: name, branch: name, repository: { ...repository, id } });
  };
  if (flooded) await start('flood', 600, floods);
  const small = await Promise.all(repositories.map((id) => start(`small-${id}`, 10, id)));
  const deliver = (message: Parameters<Harness['deliver']>[0]): Promise<void> =>
    workbench.deliver(message).finally(() => queue.done(message));
  const begun = workbench.clock.now();
  await playOut(
    { ...workbench, queues: { ...workbench.queues, take: (name) => queue.take(name ?? 'control') }, deliver },
    waits,
    { control: 10, lines: 10 },
  );
  const ended = workbench.memory
    .items()
    .filter((item) => small.some((id) => item.pk === `RUN#${id}`) && item['event'] === 'settled');
  expect(await Promise.all(small.map(async (id) => (await workbench.run(id)).outcome))).toEqual(
    small.map(() => 'complete'),
  );
  return Math.max(...ended.map((item) => Date.parse(String(item['at'])))) - begun;
}

/** `unfair`: the minimum slowdown with first-come queues. */
test.each<[whom: string, others: readonly string[], unfair: number]>([
  ['another', ['7101'], 8],
  ['each of four others', ['7101', '7102', '7103', '7104'], 4],
])(
  `one repository that floods the queues delays %s by no more than ${factor} times, where queues are fair (I11)`,
  async (_whom, others, unfair) => {
    const without = await tookBeside(false, 'fair', others);
    const fair = await tookBeside(true, 'fair', others);
    const firstCome = await tookBeside(true, 'first-come', others);
    expect({ without, fair: fair <= factor * without, firstCome: firstCome > unfair * without }).toEqual({
      without,
      fair: true,
      firstCome: true,
    });
  },
);
