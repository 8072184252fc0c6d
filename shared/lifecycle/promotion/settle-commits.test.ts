import { expect, test } from 'vitest';
import { commitOf, repository } from '../../../test/support/harness/harness.ts';
import { type Chain, createChain, decide } from '../../../test/support/harness/promotion.ts';
import { codedError } from '../../errors/error.ts';
import { policyFrom } from '../../policy/read/read.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readStage, updateStage } from '../../store/promotion/stage.ts';
import { settleCommits } from './settle-commits.ts';

const production = { repository, plan: { name: 'main' }, environment: 'production' };

/** Production has released `one`, and then `three`, which contains `two`. It has yet to find that out. */
async function unsettled(): Promise<Chain> {
  const chain = createChain();
  for (const commit of ['one', 'two', 'three']) await chain.merge(commit);
  for (const _release of ['one', 'three']) {
    await chain.pass(31);
    await decide(chain);
  }
  await updateStage(chain.harness.world(), production, () => ({ settled: commitOf('one'), fates: undefined }));
  return chain;
}

test('a step that fails or crashes halfway is completed by the next one, and a duplicate does nothing', async () => {
  const chain = await unsettled();
  const ports = chain.harness.world();
  const policy = policyFrom(JSON.stringify({ version: 1, ...chain.policy }));
  const woken: unknown[] = [];
  const control = async (message: unknown): Promise<void> => void woken.push(message);
  const settle = async (replaced: Partial<Ports> = {}): Promise<void> =>
    settleCommits(
      { ...ports, queues: { ...ports.queues, control }, ...replaced },
      production,
      policy,
      await readStage(ports.table, production),
    );

  await settle({ codeHost: { ...ports.codeHost, ancestry: () => Promise.reject(codedError('CODE_HOST', 'down')) } });
  expect(await readStage(ports.table, production)).not.toHaveProperty('fates');
  const crash = settle({ queues: { ...ports.queues, control: () => Promise.reject(new Error('crashed')) } });
  await expect(crash).rejects.toThrow('crashed');
  await settle();
  await settle();

  const { settled, fates } = await readStage(ports.table, production);
  expect([settled, fates]).toMatchObject([
    commitOf('three'),
    [{ commit: commitOf('two'), is: 'contained', release: commitOf('three') }],
  ]);
  expect(woken).toMatchObject([{ run: chain.runs('production').find(({ commit }) => commit === commitOf('two'))?.id }]);
});
