import { expect, test } from 'vitest';
import { createHarness } from '../../../test/support/harness/harness.ts';
import { things } from '../../../test/support/ports/example-op.ts';
import { step } from '../../adapters/manual/step.ts';
import { createRegistry } from '../../adapters/registry.ts';
import type { Op } from '../../model/op/op.ts';

const secret = 'CANARY-token';
const user = { id: 'a', things: { x: { secret: 'env://TOKEN' } } };

async function release(ops: readonly Op[], lines: readonly object[]) {
  const harness = createHarness('installation', { registry: createRegistry(ops) });
  harness.secrets.set('TOKEN', secret);
  const report = await harness.report((await harness.release(7, 'one', lines)).id);
  expect(JSON.stringify([report, ...harness.code.comments, ...harness.code.checks])).not.toContain(secret);
  return { harness, problem: report.lines.at(-1)?.problem };
}

test.each(['instructions', 'undo'])('a manual step is refused if it spells out a secret in `%s`', async (field) => {
  const line = { id: 'b', adapter: 'manual', op: 'step', title: 'Sign in', instructions: 'Sign in.' };
  const { problem } = await release([things as Op, step as Op], [user, { ...line, [field]: `Paste ${secret}.` }]);
  expect(problem).toMatchObject({ code: 'PARAM_INVALID', message: expect.stringContaining('shown to users') });
});

test('a parent object is neither locked nor written if its name contains a secret', async () => {
  const { harness, problem } = await release([{ ...things, lockOn: () => `lists/${secret}` } as Op], [user]);
  expect(problem).toMatchObject({ code: 'SECRET_IN_IDENTITY', message: expect.stringContaining('parent object') });
  expect(harness.provider.writes).toEqual([]);
  expect(JSON.stringify(harness.memory.writes)).not.toContain(secret);
});
