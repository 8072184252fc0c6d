import { spawn } from 'node:child_process';
import { maxBytes } from '../../input/limits.ts';
import type { CommandOutcome } from '../../ports/command-outcome.ts';
import type { Environment } from '../aws/aws-clients.ts';

export interface Command {
  /** Working directory. Defaults to the current one. */
  readonly folder?: string;
  readonly program: string;
  readonly args: readonly string[];
  /** The complete environment. Nothing is inherited. */
  readonly environment: Environment;
  readonly timeoutMs: number;
  /** Limit on stdout. Defaults to 1 MiB. */
  readonly mostBytes?: number;
  /** Aborting sends SIGINT, then SIGKILL after a grace period. If a signal is given, reaching a limit also stops the command this way. */
  readonly signal?: AbortSignal;
}

const defaultMaxBytes = maxBytes.secretCommandOutput;
const maxStderr = 4096;
/** Time between SIGINT and SIGKILL. */
const graceMs = 10_000;

/** Runs a command without a shell or stdin. Kills it if it exceeds the time or output limit. */
export function runCommand(command: Command): Promise<CommandOutcome> {
  const { program, args, environment, timeoutMs, mostBytes = defaultMaxBytes, folder, signal } = command;
  return new Promise((resolve) => {
    const child = spawn(program, args, {
      shell: false,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...environment },
      ...(folder === undefined ? {} : { cwd: folder }),
    });
    const chunks: Buffer[] = [];
    let size = 0;
    let stderr = '';
    let ended = false;
    let limit: CommandOutcome | undefined;

    /** Also closes the pipes, which a grandchild process could otherwise hold open forever. */
    function end(outcome: CommandOutcome): void {
      if (ended) return;
      ended = true;
      clearTimeout(timer);
      clearTimeout(grace);
      signal?.removeEventListener('abort', interrupt);
      child.kill('SIGKILL');
      child.stdout.destroy();
      child.stderr.destroy();
      resolve(limit ?? outcome);
    }

    function reachLimit(outcome: CommandOutcome): void {
      limit ??= outcome;
      if (signal) interrupt();
      else end(outcome);
    }

    const timer = setTimeout(() => reachLimit({ end: 'timed-out' }), timeoutMs);
    let grace: NodeJS.Timeout | undefined;
    function interrupt(): void {
      if (grace) return;
      child.kill('SIGINT');
      grace = setTimeout(() => end({ end: 'timed-out' }), graceMs);
    }
    if (signal?.aborted) interrupt();
    else signal?.addEventListener('abort', interrupt);
    child.on('error', (error) =>
      end({ end: 'code' in error && error.code === 'ENOENT' ? 'missing' : 'not-executable' }),
    );
    child.stdout.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size > mostBytes) reachLimit({ end: 'too-large' });
      else chunks.push(chunk);
    });
    child.stderr.on('data', (chunk: Buffer) => {
      if (stderr.length < maxStderr) stderr += chunk.toString('utf8');
    });
    child.on('close', (code, signal) => {
      const bytes = Buffer.concat(chunks);
      if (code === 0) end({ end: 'output', bytes });
      else end({ end: 'failed', exit: signal ?? `exit ${code}`, bytes, stderr: stderr.slice(0, maxStderr) });
    });
  });
}
