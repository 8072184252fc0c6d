import { expect, test } from 'vitest';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { toolFailed } from '../../../test/support/ports/fake-stacks.ts';
import type { ToolRunner } from '../../ports/tool-runner.ts';

test('the report on a command that timed out leaves out the status of its job', async () => {
  const { harness } = createCommandHarness();
  const tools = harness.world().tools as ToolRunner;
  const { inspect } = tools;
  tools.inspect = async (job) => ({ ...(await inspect(job)), summary: 'The job has the status SUCCEEDED.' });
  harness.runner.tool = () => ({ format: 1, toolOutput: '', ...toolFailed('timed-out') });
  const run = await harness.release(7, 'one', [commandLine('migrate')]);
  const report = JSON.stringify(await harness.report(run.id));
  expect(report).toContain('The tool says timed-out.');
  expect(report).not.toContain('SUCCEEDED');
});
