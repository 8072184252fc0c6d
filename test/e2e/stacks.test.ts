import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { cloned } from '../../functions/cli/checkout/clone.fixture.ts';
import { parseCommandLine } from '../../functions/cli/command-line.ts';
import { execute } from '../../functions/cli/execute.ts';
import type { Context, Reporter } from '../../functions/cli/model/context.ts';
import type { Invocation } from '../../functions/cli/model/input.ts';
import { everyItem, everyVersion } from '../../functions/demo/harness/stored.ts';
import { until } from '../../functions/demo/harness/until.ts';
import { recordedTool } from '../support/tools/terraform/play.ts';
import { deliverPull, linesOf } from './harness/actions.ts';
import { withStack } from './harness/cloudformation.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';
import { hastyJob } from './harness/hasty-job.ts';
import {
  advanceUntilStopped,
  allowStacks,
  approve,
  cancel,
  created,
  openStackPull,
  roleOf,
} from './harness/stack-lines.ts';

let folder: string;
let harness: EmulatorHarness;
let tool: ReturnType<typeof recordedTool>;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'lockkeeper-stacks-'));
  tool = recordedTool(folder, {
    ...created,
    apply: [{ recording: 'terraform/apply-create.ndjson' }, { hangs: true, deaf: true }],
  });
  harness = await openEmulatorHarness({
    toolProgram: await hastyJob(),
    toolPath: `${tool.bin}:${process.env['PATH']}`,
  });
});
afterAll(async () => {
  await harness?.stop();
  rmSync(folder, { recursive: true, force: true });
});

const isThere = (pid: number | undefined): boolean => {
  try {
    return pid !== undefined && process.kill(pid, 0);
  } catch {
    return false;
  }
};

/** Calls of the tool, each with the role that it had. */
const rolesOf = (calls: ReturnType<typeof tool.calls>): string[] =>
  calls.map(
    ({ call, environment }) =>
      `${call} as ${environment['AWS_SECRET_ACCESS_KEY']?.replace('secret-of-', '').split('/').at(-1)}`,
  );

/** `show <digest> --full --installation` from a clone. */
async function showFull(digest: string): Promise<unknown> {
  const clone = cloned({ 'README.md': '' });
  onTestFinished(clone.remove);
  const { invocation } = parseCommandLine(['show', digest, '--full', '--installation', 'Lockkeeper'], '1') as {
    invocation: Invocation;
  };
  const reporter: Reporter = { note: vi.fn(), progress: { show: vi.fn(), clear: vi.fn() } };
  const context = { reporter, cwd: clone.folder, environment: harness.emulator.environment } as Context;
  const answer = await withStack(harness.emulator, () => execute('show', invocation, context));
  return answer.document['diffs'];
}

describe('a stack of a pull request', () => {
  it('is planned and applied by separate projects, each with only its own role', async () => {
    allowStacks(harness, { protected: true });
    const pull = openStackPull(harness, 'net');
    await deliverPull(harness, pull, 'opened');
    const asked = await harness.runOf(pull.sha, ({ phase }) => phase === 'awaiting');
    const planned = tool.calls();
    expect(new Set(rolesOf(planned).map((one) => one.split(' as ')[1]))).toEqual(new Set(['lockkeeper-stack-plan']));
    await approve(harness, asked);
    const run = await harness.runOf(pull.sha);
    const [line] = await linesOf(harness, run);
    expect([run.outcome, line?.result?.status, line?.result?.notes]).toEqual(['complete', 'applied', undefined]);
    const applied = tool.calls().slice(planned.length);
    expect(rolesOf(applied)).toContain('apply as lockkeeper-stack-apply');
    expect(applied.find(({ call }) => call === 'apply')?.plan).toBe('the saved plan');
    const diffs = await showFull(asked.approval.request?.digest.slice(0, 12) ?? '');
    expect(diffs).toEqual([{ line: 'net', diff: expect.stringContaining('+ input = "ip-1-1"') }]);
    expect(JSON.stringify(diffs)).not.toContain('CANARY');
    for (const { environment } of tool.calls()) {
      const names = Object.keys(environment).filter(
        (name) => !/^(TF_|CHECKPOINT_|GOGC|GOMEMLIMIT$|PWD$|SHLVL$|_$)/.test(name),
      );
      expect(names.sort()).toEqual([
        'AWS_ACCESS_KEY_ID',
        'AWS_SECRET_ACCESS_KEY',
        'AWS_SESSION_TOKEN',
        'HOME',
        'LOCKKEEPER_JOB_ID',
        'PATH',
        'TMPDIR',
      ]);
    }
  });

  it('stops all processes on cancellation, even if the tool ignores interrupts', async () => {
    const pull = openStackPull(harness, 'deaf');
    await deliverPull(harness, pull, 'opened');
    await approve(harness, await harness.runOf(pull.sha, ({ phase }) => phase === 'awaiting'));
    const deaf = await until('the tool is running', () => tool.calls().filter(({ call }) => call === 'apply')[1]);
    const [job] = harness.emulator.buildPids();
    await cancel(harness, await harness.runOf(pull.sha, () => true));
    await advanceUntilStopped(harness.emulator, job);
    const run = await harness.runOf(pull.sha);
    expect(run.outcome).toBe('cancelled');
    expect([job, deaf.pid].map(isThere)).toEqual([false, false]);
    expect(harness.emulator.buildPids()).toEqual([]);
  });

  it('never stores role credentials or saved plans in plain text', async () => {
    const seen = [
      ...harness.logs.lines,
      JSON.stringify(await everyItem(harness)),
      ...(await everyVersion(harness)).map(({ body }) => body),
    ].join('\n');
    for (const canary of [
      `secret-of-${roleOf('plan')}`,
      `secret-of-${roleOf('apply')}`,
      'the saved plan',
      Buffer.from('the saved plan').toString('base64'),
    ])
      expect(seen.includes(canary), canary).toBe(false);
    expect(seen).toContain('lko1.');
  });
});
