import { expect, test } from 'vitest';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { deliverUntil } from '../../../test/support/harness/deliver-until.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import { cancelRun } from '../../lifecycle/control/cancel.ts';

async function cancelDestroy(harness: Harness, when: Parameters<typeof deliverUntil>[1]) {
  const options = { busy: 'fail', confirmed: true } as const;
  const id = await harness.command({ commit: 'one', intent: 'destroy', scope: 'pr-7', options });
  await deliverUntil(harness, when);
  await cancelRun(harness.world(), await harness.run(id), { name: 'kim' });
  await harness.quiet();
  return harness.statuses(id);
}

test('a cancelled removal deletes nothing for a line that was already queued', async () => {
  const { harness } = createCommandHarness();
  await harness.release(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  expect(await cancelDestroy(harness, ({ queue }) => queue === 'lines')).toEqual({ a: 'skipped' });
  expect(harness.provider.names()).toEqual(['x=1']);
});

test('a cancelled removal stops its destroy command, and the next removal runs it again', async () => {
  const { harness, commands } = createCommandHarness();
  await harness.release(7, 'one', [commandLine('seed', { destroy: './drop' })]);
  const { runner } = harness;
  const { tool } = runner;
  runner.tool = () => 'works';
  expect(await cancelDestroy(harness, () => commands.ran().length === 2)).toEqual({ seed: 'destroy_failed' });
  expect(runner.processes().map(({ at }) => at)).toEqual(['ended', 'ended']);
  runner.tool = tool;
  await harness.close(7, 'one');
  expect(commands.ran()).toEqual(['./seed', './drop', './drop']);
});
