/**
 * Importing this gives `frugalGo` to each `helm` and `kubectl` that the process starts. A job passes no such variable on to them,
 * and it would take a wrapper on the PATH for a version manager.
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
