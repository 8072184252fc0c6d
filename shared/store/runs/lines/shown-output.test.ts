import { expect, test } from 'vitest';
import { commandLine, createCommandHarness } from '../../../../test/support/harness/commands.ts';
import { commandJobOf } from '../../../model/kinds/command.ts';
import { readShownOutputs } from './shown-output.ts';

test('a command’s output is left out if its stored copy was altered', async () => {
  const { harness, commands } = createCommandHarness({}, { failure_output: 'shown' });
  commands.next = ['apply-failed'];
  const { id } = await harness.release(7, 'one', [commandLine('seed')]);
  const shown = async () => readShownOutputs(harness.world(), await harness.report(id));
  expect(await shown()).toMatchObject([{ line: 'seed' }]);
  const { result, applied } = (await harness.lines(id))['seed'] ?? {};
  const stored = commandJobOf(result)?.shownOutput ?? commandJobOf(applied)?.shownOutput;
  harness.bucket.plant(stored?.object ?? '', 'altered');
  expect(await shown()).toEqual([]);
});
