/** A wide stack on the emulator, which enforces the functions' roles. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { everyItem, everyVersion } from '../../functions/demo/harness/stored.ts';
import { reportOfJson } from '../../shared/model/run/report-codec.ts';
import { recordedTool } from '../support/tools/terraform/play.ts';
import { widePlay } from '../support/tools/terraform/wide-play.ts';
import { deliverPull } from './harness/actions.ts';
import { openEmulatorHarness } from './harness/harness.ts';
import { hastyJob } from './harness/hasty-job.ts';
import { allowStacks, approve, openStackPull } from './harness/stack-lines.ts';

it('a stack with 2,000 changes is approved and applied, and its receipt lists them all', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-wide-'));
  const tool = recordedTool(folder, widePlay(folder, { records: 1999, changes: true }));
  const harness = await openEmulatorHarness({
    toolProgram: await hastyJob(),
    toolPath: `${tool.bin}:${process.env['PATH']}`,
  });
  onTestFinished(async () => {
    await harness.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  allowStacks(harness, { protected: true });
  const pull = openStackPull(harness, 'net');
  await deliverPull(harness, pull, 'opened');
  await approve(harness, await harness.runOf(pull.sha, ({ phase }) => phase === 'awaiting'));
  const run = await harness.runOf(pull.sha);

  expect(run.outcome).toBe('complete');
  const objects = await everyVersion(harness);
  const receipt = reportOfJson(objects.find(({ key }) => key === run.progress.report)?.body ?? '');
  expect(receipt.lines[0]?.changes).toHaveLength(2000);
  expect(objects.filter(({ key }) => key.startsWith('runs/details/')).length).toBeGreaterThanOrEqual(3);
  for (const item of await everyItem(harness)) expect(JSON.stringify(item).length).toBeLessThan(100 * 1024);
}, 180_000);
