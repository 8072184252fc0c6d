import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runCommand } from '../../shared/platform/secrets/run-command.ts';
import { createToolLog } from './diagnostics/tool-log.ts';
import { createProcessRunner } from './process/run-tool.ts';
import type { StackContext } from './stack/driver.ts';
import { pushErroredState } from './terraform/apply/apply.ts';

const environment = { PATH: '/usr/bin:/bin' };
const guard = { watch: () => undefined, unwatch: () => undefined };
const tool = (onInterrupt: string): string => `trap '${onInterrupt}' INT; echo ready; while :; do sleep 0.05; done`;

function scratch(): string {
  const folder = mkdtempSync(join(tmpdir(), 'shutdown-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Kills a job while its tool runs and waits for the watchdog. Returns the job folder's parent. */
async function killJob(script: string, graceMs: number): Promise<string> {
  const folder = scratch();
  const cwd = join(folder, 'job');
  mkdirSync(cwd);
  const program = `
    import { startWatchdog } from ${JSON.stringify(join(import.meta.dirname, 'process/watchdog.ts'))};
    import { createProcessRunner } from ${JSON.stringify(join(import.meta.dirname, 'process/run-tool.ts'))};
    const options = ${JSON.stringify({ cwd, environment, graceMs })};
    const run = createProcessRunner({ ...options, ending: new AbortController().signal, guard: startWatchdog(options.cwd, options.graceMs) });
    await run({ program: 'sh', args: ['-c', ${JSON.stringify(script)}], lines: () => process.kill(process.pid, 'SIGKILL') });`;
  const job = spawn(process.execPath, ['--input-type=module', '-e', program], { stdio: ['ignore', 'ignore', 'pipe'] });
  job.stderr.resume();
  expect(await once(job, 'close')).toEqual([null, 'SIGKILL']);
  return folder;
}

test('the tool of a killed job is interrupted, can still print, and keeps a state that it could not save', async () => {
  const folder = await killJob(
    tool('head -c 500000 /dev/zero && echo stopping >&2 && echo state >errored.tfstate; exit 1'),
    300_000,
  );
  const left = readdirSync(folder);
  expect(left).toEqual([expect.stringMatching(/^job-unsaved-/)]);
  expect(readFileSync(join(folder, ...left, 'errored.tfstate'), 'utf8')).toBe('state\n');
});

test('a tool that ignores the watchdog’s interrupt is killed after the grace period', async () => {
  expect(readdirSync(await killJob(tool(''), 100))).toEqual([]);
});

test('a tool is interrupted when its wrapper dies without passing the signal on', async () => {
  const [cwd, ending] = [scratch(), new AbortController()];
  const wrapper = `child_process.spawn('sh', ['-c', ${JSON.stringify(tool('touch saved; exit 1'))}], { stdio: 'inherit' })`;
  const run = createProcessRunner({ cwd, environment, ending: ending.signal, graceMs: 300_000, guard });
  expect(await run({ program: process.execPath, args: ['-e', wrapper], lines: () => ending.abort('stopped') })).toEqual(
    { end: 'stopped' },
  );
  expect(readdirSync(cwd)).toEqual(['saved']);
});

test('a drift read that reaches a limit is interrupted before it is killed', async () => {
  const folder = scratch();
  const command = {
    program: 'sh',
    args: ['-c', tool('touch saved; exit 0')],
    folder,
    environment,
    timeoutMs: 300_000,
    mostBytes: 1,
  };
  expect(await runCommand({ ...command, signal: new AbortController().signal })).toEqual({ end: 'too-large' });
  expect(existsSync(join(folder, 'saved'))).toBe(true);
});

test('a cancelled job whose backend hangs hands over its unsaved state before the runner stops it', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const [root, ending] = [scratch(), new AbortController()];
  writeFileSync(join(root, 'errored.tfstate'), 'CANARY-state');
  const run = createProcessRunner({
    cwd: root,
    environment,
    ending: ending.signal,
    graceMs: 45_000,
    readBackMs: 600_000,
    guard,
  });
  ending.abort('stopped');
  const call = () =>
    run({ program: 'sh', args: ['-c', tool('')], readsBack: true, lines: () => vi.advanceTimersByTime(90_000) });
  const log = createToolLog({ mask: [], variables: {}, secretVariables: [] });
  const { unsavedState = '' } = await pushErroredState(
    { root, log, sleep: async (_ms: number) => {} } as StackContext,
    { call },
  );
  expect(gunzipSync(Buffer.from(unsavedState, 'base64')).toString()).toBe('CANARY-state');
  expect(await run({ program: 'true', args: [], readsBack: true })).toEqual({ end: 'timed-out' });
});
