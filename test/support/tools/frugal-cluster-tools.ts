/**
 * Importing this adds the `frugalGo` variables to each `helm` and `kubectl` that the process starts. A tool job filters them out of
 * its environment. A wrapper script would not do either: the job treats one as a version manager, and checks its version every time.
 */
import childProcess, { type SpawnOptions } from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { frugalGo } from './frugal-go.ts';

const { spawn } = childProcess;

Object.assign(childProcess, {
  spawn: (program: string, args: readonly string[], options: SpawnOptions) =>
    program === 'helm' || program === 'kubectl'
      ? spawn(program, args, { ...options, env: { ...frugalGo, ...(options?.env ?? process.env) } })
      : spawn(program, args, options),
});
syncBuiltinESMExports();
