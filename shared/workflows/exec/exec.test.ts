import { expect, test } from 'vitest';
import { createHarness } from '../../../test/support/harness/harness.ts';

test.each([
  ['a.once', 'is returned only on creation'],
  ['a.url', 'has no value yet'],
])('exec is refused %s of a resource that Lockkeeper neither created nor saw deployed', async (from, why) => {
  const harness = createHarness();
  harness.provider.edit('x', '1');
  await harness.release(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  const request = { variables: [{ name: 'VALUE', from }], program: 'psql', publicKey: 'a'.repeat(43) };
  const id = await harness.command({ commit: 'one', scope: 'pr-7', purpose: { name: 'exec', request } });
  await harness.quiet();
  expect((await harness.report(id)).problem).toMatchObject({
    code: 'OUTPUT_UNAVAILABLE',
    message: expect.stringContaining(`${from} ${why}`),
  });
});
