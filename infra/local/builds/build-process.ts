import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { credentials } from '../template/endpoints.ts';

export interface BuildProcess {
  readonly pid: number | undefined;
  /** Resolves with the exit code (null after a signal) once the process and its children have ended. */
  readonly ended: Promise<number | null>;
  /** Requests a graceful shutdown. */
  terminate(): void;
  /** Kills the process group. */
  kill(): void;
  /** Writes the whole standard input of a script that `takesInput`. */
  input?(text: string): void;
}

/** Starts the build program for an entry point. */
export type BuildProgram = (entry: string, variables: Readonly<Record<string, string>>) => BuildProcess;

export interface ProgramOptions {
  /** Script and Node.js options for each entry point. */
  readonly programs: Readonly<Record<string, BuildScript>>;
  /** The S3 endpoint, the only service a build may use. */
  readonly s3: () => string;
  /** `PATH` for builds. */
  readonly path: string;
  /** Receives each line that a build writes to stderr. */
  readonly onLine?: (line: string) => void;
}

/**
 * Runs each build in its own process group with a clean environment. A build ends when its stderr closes, which includes waiting for child
 * processes. Output is discarded, as in AWS.
 */
export function buildProgram({ programs, s3, path, onLine }: ProgramOptions): BuildProgram {
  return (entry, variables) => {
    const program = programs[entry];
    if (!program) throw new Error(`no program was given for the builds of ${entry}`);
    const child = spawn(process.execPath, [...(program.execArgv ?? []), program.file], {
      detached: true,
      env: {
        ...program.variables,
        PATH: path,
        LOCAL_EMULATOR: 'yes',
        ...credentials,
        AWS_ENDPOINT_URL_S3: s3(),
        ...variables,
      },
      stdio: ['pipe', 'ignore', 'pipe'],
    });
    child.stdin.on('error', () => undefined);
    if (!program.takesInput) child.stdin.end();
    if (onLine) createInterface(child.stderr).on('line', onLine);
    child.stderr.resume();
    const guard = startWatchdog(child);
    const ended = new Promise<number | null>((resolve) => {
      child.on('error', () => resolve(null));
      child.on('close', (code) => resolve(code));
    }).finally(() => guard.release());
    return {
      pid: child.pid,
      ended,
      terminate: () => void child.kill('SIGTERM'),
      kill: () => killGroup(child),
      input: (text) => void child.stdin.end(text),
    };
  };
}

function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    // The group has already exited.
  }
}

/** Kills the build if this process dies, which closes the pipe before a line is written. */
const script = 'read -r line && exit 0; kill -KILL "-$1" 2>/dev/null';

function startWatchdog({ pid }: ChildProcess): { release(): void } {
  if (pid === undefined) return { release: () => undefined };
  const guard = spawn('/bin/sh', ['-c', script, 'guard', String(pid)], {
    detached: true,
    env: {},
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  guard.on('error', () => undefined);
  guard.stdin.on('error', () => undefined);
  guard.unref();
  return { release: () => void guard.stdin.end('\n') };
}

export interface BuildScript {
  readonly file: string;
  readonly execArgv?: readonly string[];
  readonly takesInput?: boolean;
  /** For Node.js itself, such as its compile cache. */
  readonly variables?: Readonly<Record<string, string>>;
}
