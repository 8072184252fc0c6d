import { expect, test } from 'vitest';
import { answer, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, planOf, planPath } from '../../../test/support/harness/harness.ts';

/** A line of five resources, whose entries take about 100 KB. */
const large = (name: string) => [
  { id: 'a', things: Object.fromEntries([1, 2, 3, 4, 5].map((at) => [`${name}${at} `.padEnd(10_000, '. '), '1'])) },
];

test('a removal that is too large to approve deletes nothing', async () => {
  const harness = createHarness();
  for (const commit of ['one', 'two', 'three'])
    await answer(harness, await runAwaitingApproval(harness, large(commit), commit));
  const options = { busy: 'fail', confirmed: true } as const;
  const id = await harness.command({
    commit: 'three',
    intent: 'destroy',
    environment: 'production',
    scope: 'main',
    options,
  });
  await harness.quiet();
  expect((await harness.report(id)).lines[0]?.problem).toMatchObject({
    code: 'LINE_TOO_LARGE',
    message: expect.stringContaining('The removal plan for line a'),
  });
  expect(harness.provider.things().length).toBe(15);
});

test('a line is not moved if its resources do not fit in the target line', async () => {
  const harness = createHarness();
  const data = { name: 'data', path: 'data.plan.yaml' };
  for (const commit of ['one', 'two']) {
    harness.pull(7, commit, large(commit));
    harness.code.commit(commitOf(commit), data.path, planOf(large(`data ${commit}`)));
    for (const plan of [{ name: 'main', path: planPath }, data]) {
      await harness.command({ commit, plan });
      await harness.quiet();
    }
  }
  const entries = () =>
    harness.memory.items(({ sk }) => sk === 'LEDGER#a').map((item) => (item['entries'] as unknown[]).length);
  const id = await harness.command({ commit: 'two', purpose: { name: 'move', to: { plan: data } } });
  await harness.quiet();
  expect((await harness.report(id)).lines[0]?.problem).toMatchObject({
    code: 'LINE_TOO_LARGE',
    message: expect.stringContaining('was not moved'),
  });
  expect(entries()).toEqual([10, 10]);
});
