import { fileURLToPath } from 'node:url';
import { controlFormat } from '../../../../../events/control-message.ts';
import { buildProgram } from '../../../../../infra/local/builds/build-process.ts';
import { type BuildStatus, createBuilds } from '../../../../../infra/local/builds/builds.ts';
import { siblingScript } from '../../../../../infra/local/program.ts';
import { bucketVariable, purposeVariable, tokenVariable } from '../../../../../shared/iac/jobs/job-environment.ts';
import type { Queues } from '../../../../../shared/ports/queue.ts';
import type { ToolJobDetails, ToolJobState, ToolRunner } from '../../../../../shared/ports/tool-runner.ts';
import type { Context } from '../../../model/context.ts';
import { databaseFile } from '../migration/migrate.ts';

const states: Readonly<Record<BuildStatus, ToolJobState>> = {
  IN_PROGRESS: 'running',
  SUCCEEDED: 'succeeded',
  FAILED: 'failed',
  STOPPED: 'stopped',
  TIMED_OUT: 'timed-out',
};

/** CodeBuild's shortest timeout, so that a job has the same time locally as in an installation. */
const minMinutes = 5;
/** How long an interrupted tool gets to save its state. */
const graceMs = 100_000;

/** Runs tool jobs as child processes, which end with this process. */
export function localToolRunner(folder: string, queues: Pick<Queues, 'control'>, { environment, log }: Context): ToolRunner & { close(): Promise<void> } {
  const file = fileURLToPath(siblingScript(import.meta.url, 'tool-job.ts', 'tool-job.mjs'));
  const spawnJob = buildProgram({ programs: { 'tool-job': { file } }, s3: () => '', path: environment['PATH'] ?? '' });
  const builds = createBuilds(
    (entry, variables) => {
      const child = spawnJob(entry, variables);
      const token = { name: tokenVariable, value: variables[tokenVariable] ?? '' };
      child.ended
        .then(() => queues.control({ format: controlFormat.toolEnded, look: 'tool-job', group: 'tool-job', variables: [token] }))
        .catch((error: unknown) => log('cannot report the end of a tool job', error));
      return child;
    },
    undefined,
    log,
  );
  for (const name of ['plan', 'apply'])
    builds.add({ name, entry: 'tool-job', variables: { [purposeVariable]: name, [bucketVariable]: databaseFile(folder) }, timeoutMinutes: minMinutes });

  async function inspect(job: string): Promise<ToolJobDetails> {
    const build = builds.find(job);
    if (!build) return { state: 'unknown' };
    const ms = build.timeoutMinutes * 60_000;
    const exit = typeof build.exitCode === 'number' ? ` (exit code ${build.exitCode})` : '';
    return { state: states[build.status], timeout: { ms, at: build.startedAt + ms }, summary: `The job's process has the status ${build.status}${exit}.` };
  }

  return {
    async start({ token, purpose, timeoutMs }) {
      const timeoutMinutes = Math.max(minMinutes, Math.ceil(timeoutMs / 60_000));
      const build = builds.start({ project: purpose, token, variables: { [tokenVariable]: token }, timeoutMinutes });
      if (typeof build === 'string') throw new Error(`cannot start the tool job: ${build}`);
      return build.id;
    },
    inspect,
    state: async (job) => (await inspect(job)).state,
    stop: async (job) => void builds.stopBuild(job),
    close: () => builds.stop(graceMs),
  };
}
