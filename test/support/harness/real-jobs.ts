import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { executeWork } from '../../../functions/tool-job/job.ts';
import { createProcessRunner } from '../../../functions/tool-job/process/run-tool.ts';
import type { ToolOutcome } from '../../../shared/model/iac/tool-work.ts';
import type { Harness } from './harness.ts';

/** Makes the harness run its tool jobs with the real drivers, in this process and below `folder`. `programs` is their `PATH`. */
export function runRealJobs(
  harness: Harness,
  folder: string,
  runs = createProcessRunner,
  programs = '/usr/bin:/bin',
): void {
  harness.runner.tool = (work) => {
    const path = mkdtempSync(join(folder, 'lockkeeper-tool_'));
    return executeWork(work, {
      folder: {
        path,
        jobId: path,
        guard: { watch: () => undefined, unwatch: () => undefined },
        remove: async () => rmSync(path, { recursive: true }),
      },
      object: async (name) => harness.bucket.bodies(name).at(-1),
      path: programs,
      began: new Date(harness.clock.now()).toISOString(),
      ending: new AbortController().signal,
      graceMs: 0,
      sleep: async () => undefined,
      runs,
    }) as Promise<ToolOutcome>;
  };
}
