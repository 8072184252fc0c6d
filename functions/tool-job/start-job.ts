import { randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';
import { cacheFolderVariable, inheritedVariables, readJobEnvironment } from '../../shared/iac/jobs/job-environment.ts';
import { isBuildToken } from '../../shared/iac/jobs/tool-token.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import type { Clock } from '../../shared/ports/clock.ts';
import type { Objects } from '../../shared/ports/objects.ts';
import { bucketStore } from './cache/store.ts';
import { createMemoryGate } from './memory/gate.ts';
import { type BuildTimings, runBuild } from './run-build.ts';
import { type RunJobOptions, runJob } from './run-job.ts';

/** Opens the store of the job's mailbox: S3, or the CLI's state database. A shared database also brings its clock. */
export type OpenBucket = (
  bucket: string,
  environment: NodeJS.ProcessEnv,
) => Objects | Promise<Objects & { readonly clock?: Clock }>;

/**
 * Entry point of a tool job or a shared build. The runner passes a token; all other input arrives through the mailbox. Tool output may contain secrets and is
 * never printed.
 * @param times overrides the default timings.
 * @param onEvent reports to a runner that admits jobs itself. Without it, a shared build has its own memory gate.
 */
export async function startJob(
  openBucket: OpenBucket,
  times?: RunJobOptions['times'] & Partial<BuildTimings>,
  onEvent?: RunJobOptions['onEvent'],
): Promise<void> {
  const environment = { ...process.env };
  const tmp = tmpdir();
  const place = readJobEnvironment(environment);
  try {
    const objects: Objects & { readonly clock?: Clock } = await openBucket(place.bucket, environment);
    const options: RunJobOptions = {
      place,
      objects,
      random: randomBytes,
      clock: objects.clock ?? systemClock,
      path: environment['PATH'] ?? '/usr/local/bin:/usr/bin:/bin',
      inherited: inheritedVariables(environment),
      // The local emulator uses the tools installed on the machine. The CodeBuild image has none.
      fetchesTool: environment['LOCAL_EMULATOR'] !== 'yes',
      tmp,
      onEvent,
      cacheFolder: environment[cacheFolderVariable],
      ...(times ? { times } : {}),
    };
    if (!isBuildToken(place.token)) return void (await runJob(options));
    const store = bucketStore(objects, place.purpose);
    await runBuild(options, times, onEvent ? undefined : createMemoryGate({ clock: options.clock, store }));
  } catch (error) {
    console.error(
      `The tool job exited without reporting an outcome: ${error instanceof Error ? error.name : 'unknown error'}.`,
    );
    process.exitCode = 1;
  }
}
