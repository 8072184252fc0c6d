import { type ChildProcess, spawn } from 'node:child_process';
import { orUndefined } from '../../../shared/errors/error.ts';
import { maxInputBytes } from '../../../shared/json/input-bytes.ts';
import { createLineSplitter } from './line-splitter.ts';
import { listPids, readStats } from './process-table.ts';
import { holdOutput, type Watchdog } from './watchdog.ts';

/** One command to run in the job's folder, without a shell. */
export interface ToolCall {
  readonly program: string;
  readonly args: readonly string[];
  /** Added to the job's environment. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Standard input. Use it for secrets, because any process can read another's arguments. */
  readonly input?: string;
  /** Receives stdout line by line, with no limit on total size. Lines over 1 MiB are dropped. */
  readonly lines?: (line: string) => void;
  /** For a log: sends stderr to `lines` too, and marks where a line was dropped. */
  readonly mergesErrors?: true;
  /** Returns all of stderr, for a tool that answers there. It then counts towards the limit of stdout. */
  readonly keepsErrors?: true;
  /** Who gets the first interrupt. By default a `tool` stops its own children. A shell or `npx` only waits for them. */
  readonly interrupts?: 'tool' | 'all';
  /** Lets the command run after a timeout or cancellation, with its own short time limit, to find out what was applied. */
  readonly readsBack?: true;
  /** The output depends on the executable alone, so jobs may share it. */
  readonly describesProgram?: boolean;
}

/** `stdout` is empty if it was streamed to `lines`; `stderr` is cut to 64 KiB, unless it is kept. Both are unmasked and may contain secrets. */
export interface ProcessOutput {
  readonly end: 'exited';
  /** The exit status; null when a signal ended it. */
  readonly exit: number | null;
  readonly stdout: Buffer;
  readonly stderr: string;
}

/** `too-large`: the process was stopped for exceeding the stdout limit. `timed-out`, `stopped`: it was interrupted and has exited. */
export type ToolExit = ProcessOutput | { readonly end: 'missing' | 'too-large' | 'timed-out' | 'stopped' };

export const isSuccess = (end: ToolExit): end is ProcessOutput => end.end === 'exited' && end.exit === 0;

export type RunTool = (call: ToolCall) => Promise<ToolExit>;

export interface RunToolOptions {
  readonly cwd: string;
  /** The program's complete environment. */
  readonly environment: Readonly<Record<string, string>>;
  /** Aborts with `timed-out` or `stopped`. */
  readonly ending: AbortSignal;
  /** Time between interrupting a program and killing it. Terraform saves its state during this period. */
  readonly graceMs: number;
  readonly guard: Pick<Watchdog, 'watch' | 'unwatch'>;
  /** Time limit for `readsBack` commands. */
  readonly readBackMs?: number;
}

const maxStderr = 64 * 1024;

/** Fraction of the grace period after which a second interrupt makes the tool abandon pending operations and release its lock. */
const secondInterruptAt = 2 / 3;

/**
 * After an abort, all `readsBack` commands share a budget beyond the grace period, and each gets a short time to exit. A hanging backend must
 * not delay the outcome until the runner stops the job, because the outcome may hold the only copy of the state.
 */
const [readBackBudgetMs, readBackGraceMs] = [25_000, 5_000];

/**
 * Runs each program in its own process group, so that its children end with it. On abort, a first SIGINT lets the tool finish current
 * operations, a second makes it abandon them, and SIGKILL follows after the grace period. If this process crashes, the watchdog stops the
 * group.
 */
export function createProcessRunner({
  cwd,
  environment,
  ending,
  graceMs,
  guard,
  readBackMs = 60_000,
}: RunToolOptions): RunTool {
  const overdue = new AbortController();
  ending.addEventListener(
    'abort',
    () => setTimeout(() => overdue.abort('timed-out'), graceMs + readBackBudgetMs).unref(),
    { once: true },
  );
  return ({
    program,
    args,
    environment: own = {},
    input,
    lines,
    mergesErrors,
    keepsErrors,
    interrupts = 'tool',
    readsBack,
  }) =>
    new Promise((resolve) => {
      const [signal, grace] = readsBack ? [overdue.signal, Math.min(graceMs, readBackGraceMs)] : [ending, graceMs];
      if (signal.aborted) return resolve({ end: signal.reason });
      const child = spawn(program, args, {
        cwd,
        env: { ...environment, ...own },
        shell: false,
        detached: true,
        stdio: ['pipe', 'pipe', 'pipe'],
      });
      child.stdin.on('error', () => undefined);
      child.stdin.end(input);
      guard.watch(child.pid);
      if (lines !== undefined) holdOutput(child);
      const dropped = mergesErrors && '… a line of more than 1 MiB was left out …';
      const splitter = lines === undefined ? undefined : createLineSplitter(lines, dropped);
      const errorSplitter = lines && mergesErrors && createLineSplitter(lines, dropped);
      const chunks: Buffer[] = [];
      const errorChunks: Buffer[] = [];
      let [size, stderr] = [0, ''];
      function keep(kept: Buffer[], chunk: Buffer): void {
        size += chunk.length;
        if (size <= maxInputBytes) kept.push(chunk);
        else endEarly('too-large');
      }
      let early: 'too-large' | 'timed-out' | 'stopped' | undefined;
      let [secondInterrupt, killTimer]: (NodeJS.Timeout | undefined)[] = [];

      function endEarly(how: 'too-large' | 'timed-out' | 'stopped'): void {
        if (early !== undefined) return;
        early = how;
        if (interrupts === 'all') signalSession(child.pid, 'SIGINT');
        else child.kill('SIGINT');
        guard.watch(child.pid, true);
        secondInterrupt = setTimeout(() => signalGroup(child, 'SIGINT'), grace * secondInterruptAt);
        killTimer = setTimeout(() => killGroup(child), grace);
      }

      const onAbort = (): void => endEarly(signal.reason);
      signal.addEventListener('abort', onAbort, { once: true });
      const limit = readsBack === undefined ? undefined : setTimeout(() => endEarly('timed-out'), readBackMs);

      child.stdout.on('data', (chunk: Buffer) => {
        if (splitter !== undefined) splitter.take(chunk);
        else keep(chunks, chunk);
      });
      child.stderr.on('data', (chunk: Buffer) => {
        if (errorSplitter) errorSplitter.take(chunk);
        else if (keepsErrors) keep(errorChunks, chunk);
        else if (stderr.length < maxStderr) stderr += chunk.toString('utf8');
      });
      child.on('exit', (_exit, by) => {
        if (early === undefined || by !== 'SIGINT') killGroup(child);
        // A shell's background jobs ignore an interrupt.
        else if (interrupts === 'all') signalSession(child.pid, 'SIGTERM');
        // A wrapper can die of the interrupt without passing it on to the tool.
        else signalGroup(child, 'SIGINT');
      });
      child.on('error', () => finish({ end: 'missing' }));
      child.on('close', (exit) => {
        if (early !== undefined) signalGroup(child, 'SIGKILL');
        splitter?.end();
        errorSplitter?.end();
        stderr = keepsErrors ? Buffer.concat(errorChunks).toString('utf8') : stderr.slice(0, maxStderr);
        finish(early === undefined ? { end: 'exited', exit, stdout: Buffer.concat(chunks), stderr } : { end: early });
      });

      function finish(end: ToolExit): void {
        clearTimeout(secondInterrupt);
        clearTimeout(killTimer);
        clearTimeout(limit);
        signal.removeEventListener('abort', onAbort);
        guard.unwatch();
        resolve(end);
      }
    });
}

function signalGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(-pid, signal);
  } catch {
    // The group has already exited.
  }
}

/** Also closes the pipes, so that a process that left the group cannot keep the job running. */
function killGroup(child: ChildProcess): void {
  signalGroup(child, 'SIGKILL');
  function closePipes(): void {
    child.stdout?.destroy();
    child.stderr?.destroy();
  }
  // If other jobs kept this process busy, the timer fires before the pipes were read. An immediate runs after that read.
  setTimeout(() => setImmediate(closePipes), 1000).unref();
}

/** Signals each process group in the session of `leader`, because `timeout` starts its own. Without /proc, only the leader's. */
function signalSession(leader: number | undefined, signal: NodeJS.Signals): void {
  if (leader === undefined) return;
  const groups = readStats(listPids()).flatMap(({ group, session }) => (session === leader ? group : []));
  for (const group of new Set([leader, ...groups])) orUndefined(() => process.kill(-group, signal));
}
