import { expect, test } from 'vitest';
import { answer, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { commandLine, commandsPolicy, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import { failedOutputSection } from '../../render/github/failed-output.ts';
import { readShownOutputs } from '../../store/runs/lines/shown-output.ts';

const shown = { failure_output: 'shown' };
const plan = [commandLine('seed', { env: { URL: { secret: 'env://URL' } } })];

function failing(settings: object) {
  const { harness, commands } = createCommandHarness({}, settings);
  harness.secrets.set('URL', 'CANARY-url');
  commands.next = ['apply-failed'];
  return { harness, commands, checks: () => JSON.stringify([...harness.code.checks.values()]) };
}

test('a failed command’s masked output is on the check, and in no comment, receipt or log [SEC-830]', async () => {
  const { harness, checks } = failing(shown);
  const { id } = await harness.release(7, 'one', plan);
  expect(checks()).toContain('URL=&#91;REDACTED&#93;\\nthe last line</pre>');
  const others = [[...harness.code.comments], await harness.report(id), await harness.lines(id), harness.logged];
  expect(JSON.stringify(others)).not.toMatch(/the last line|CANARY/);
});

test('the output of a failed destroy is shown too', async () => {
  const { harness, commands, checks } = failing(shown);
  commands.next = ['succeeds', 'apply-failed'];
  await harness.release(7, 'one', [commandLine('app', { destroy: './remove' })]);
  expect(checks()).not.toContain('the last line');
  await harness.close(7, 'one');
  expect(checks()).toContain('the last line');
});

test('a pull request cannot turn the output on, and is told where to', async () => {
  const { harness, checks } = failing({});
  harness.code.commit(commitOf('one'), 'lockkeeper.yaml', commandsPolicy(shown));
  await harness.release(7, 'one', plan);
  expect(checks()).not.toContain('the last line');
  expect(checks()).toContain('`environments.preview.commands.failure_output: shown`');
});

test('a protected environment shows no output, whatever its policy says [SEC-831]', async () => {
  const { harness, checks } = failing(shown);
  const { id } = await answer(harness, await runAwaitingApproval(harness, plan));
  expect(checks()).toContain('COMMAND_FAILED');
  expect(checks()).not.toMatch(/the last line|failure_output/);
  expect(await readShownOutputs(harness.world(), await harness.report(id))).toEqual([]);
});

test('output cannot leave its block, mention anyone or overfill the check [SEC-832]', () => {
  const text = failedOutputSection([{ line: 'seed', rows: ['</pre>', '```json', '@robin #1 ![a](b) <!--'] }]);
  expect(text).toMatch(/<pre>[^<>`@[]+<\/pre>\n$/);
  const long = { line: 'seed', rows: ['|'.repeat(5000)] };
  expect(failedOutputSection([long, long, long])).toContain('Omitted for length: the output of 2 lines.');
});
