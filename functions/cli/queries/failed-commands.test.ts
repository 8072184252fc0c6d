import { expect, test } from 'vitest';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import type { Screen } from '../../queries/result.ts';
import type { Backend } from '../backends/backend.ts';
import { runResult } from '../output/run-result.ts';
import { withFailedCommands } from './failed-commands.ts';

async function failedRun(settings: object = {}) {
  const { harness, commands } = createCommandHarness({}, settings);
  harness.secrets.set('URL', 'CANARY-url');
  commands.next = ['succeeds', 'apply-failed'];
  const plan = [
    commandLine('fine'),
    commandLine('seed', { depends_on: ['fine'], env: { URL: { secret: 'env://URL' } } }),
  ];
  const result = runResult(await harness.report((await harness.release(7, 'one', plan)).id), {
    stateDir: '.lockkeeper',
    sim: false,
    local: false,
  });
  const backend = { read: (use: (state: object) => unknown) => use({ store: harness.world() }) } as Backend;
  return { result, backend };
}

test('the terminal gets the masked end of a failed command’s output, and no other front end does', async () => {
  const { result, backend } = await failedRun();
  const { commandOutput, ...rest } = await withFailedCommands(result, backend, {});
  expect(commandOutput).toBe('\nEnd of the output of line seed:\n  | $ ./seed URL=[REDACTED]\n  | the last line\n');
  expect(rest).toEqual(result);
  expect(JSON.stringify(result)).not.toContain('the last line');
});

test('a user who may not read tool output still gets the result', async () => {
  const { result } = await failedRun();
  const denied = { read: () => Promise.reject(new Error('AccessDenied')) } as unknown as Backend;
  expect(await withFailedCommands(result, denied, {})).toEqual({ ...result, commandOutput: '' });
});

test.each([
  ['hidden', []],
  ['shown', ['\nEnd of the output of line seed:\n  | $ ./seed URL=[REDACTED]\n  | the last line\n']],
])('a CI job’s log follows `failure_output: %s`, and stdout gets nothing', async (setting, notes) => {
  const { result, backend } = await failedRun({ failure_output: setting });
  const dispatched = await withFailedCommands(result, backend, { GITLAB_CI: 'true' });
  const { diagnostics, ...rest } = await withFailedCommands(dispatched, backend, { GITLAB_CI: 'true' });
  expect(diagnostics?.({} as Screen).notes).toEqual(notes);
  expect(rest).toEqual(result);
});
