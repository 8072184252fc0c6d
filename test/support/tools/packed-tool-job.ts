/**
 * Importing this makes commands that run inside a test start the packed tool job, if CI has packed one. It loads in half the time that
 * the sources need.
 */
import childProcess, { type ChildProcess, type SpawnOptions } from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { packedBuild } from '../package.ts';

const { spawn } = childProcess;
const source = join(import.meta.dirname, '../../../functions/cli/backends/local/workers/tool-job.ts');
const frugal = `--import=${new URL('frugal-cluster-tools.ts', import.meta.url).href}`;

if (packedBuild) {
  const packed = [frugal, join(packedBuild, 'cli', 'tool-job.mjs')];
  Object.assign(childProcess, {
    spawn: (program: string, args: readonly string[], options: SpawnOptions): ChildProcess =>
      spawn(program, args?.[0] === source ? packed : args, options),
  });
  syncBuiltinESMExports();
}
