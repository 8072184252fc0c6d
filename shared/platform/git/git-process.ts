/** The only module that starts git. It sets the environment and the limits, and reports how git ended without throwing. */
import { execFile, execFileSync } from 'node:child_process';
import { foreignText } from '../../text/quoted.ts';
import { offlineGitEnvironment, remoteGitEnvironment } from './environment.ts';

export interface GitCall {
  readonly folder: string;
  readonly args: readonly string[];
  /** `remote` keeps the credentials that git may need there. The default, `offline`, keeps none. */
  readonly reach?: 'offline' | 'remote' | undefined;
  /** Further variables. Undefined removes one. */
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined;
  readonly input?: string | undefined;
  /** Defaults to 10 s. */
  readonly timeoutMs?: number;
  /** Git is stopped after this much output. Defaults to 16 MB, the limit on files read from GitHub. */
  readonly maxBytes?: number;
}

export interface GitEnd {
  /** `interrupted`: git died of a signal, or could not start although it is installed. */
  readonly end: 'exited' | 'output-limit' | 'timed-out' | 'not-installed' | 'interrupted';
  /** The exit code. Null unless git exited. */
  readonly status: number | null;
  readonly stdout: Buffer;
  /** The first line of git's errors, safe to print. If git wrote none, what is known of its end. */
  readonly reason: string;
  readonly cause?: unknown;
}

export function runGit(call: GitCall): Promise<GitEnd> {
  return new Promise((resolve) => {
    try {
      const child = execFile('git', argsOf(call), optionsOf(call), (error, stdout, stderr) =>
        resolve(error === null ? succeeded(stdout) : failed(error, stdout, stderr)),
      );
      // If git ends before it has read everything, its exit status says why.
      child.stdin?.on('error', () => undefined).end(call.input);
    } catch (error) {
      resolve(failed(error as ProcessError));
    }
  });
}

/** For callers that cannot wait for a promise, such as module hooks. */
export function runGitSync(call: GitCall): GitEnd {
  try {
    const input = Buffer.from(call.input ?? '');
    return succeeded(execFileSync('git', argsOf(call), { ...optionsOf(call), input, stdio: 'pipe' }));
  } catch (thrown) {
    const error = thrown as ProcessError & { readonly stdout?: Buffer | null; readonly stderr?: Buffer | null };
    return failed(error, error.stdout, error.stderr);
  }
}

/** Git's trimmed output, or undefined unless it succeeded. */
export const outputOf = ({ status, stdout }: GitEnd): string | undefined =>
  status === 0 ? stdout.toString('utf8').trim() : undefined;

const argsOf = ({ folder, args }: GitCall): string[] => ['-C', folder, ...args];

const optionsOf = ({ reach, environment, timeoutMs = 10_000, maxBytes = 16 * 1024 * 1024 }: GitCall) =>
  ({
    env: { ...(reach === 'remote' ? remoteGitEnvironment() : offlineGitEnvironment()), ...environment },
    timeout: timeoutMs,
    maxBuffer: maxBytes,
    encoding: 'buffer',
  }) as const;

/** Node.js reports the exit code as `code`, or as `status` after a blocking call. */
interface ProcessError {
  readonly code?: string | number | null | undefined;
  readonly status?: number | null;
  readonly signal?: string | null | undefined;
  readonly killed?: boolean | undefined;
}

const succeeded = (stdout: Buffer): GitEnd => ({ end: 'exited', status: 0, stdout, reason: '' });

function failed(error: ProcessError, stdout?: Buffer | null, stderr?: Buffer | null): GitEnd {
  const end = endOf(error);
  const status = end === 'exited' ? Number(error.code ?? error.status) : null;
  const [first = ''] = (stderr ?? '').toString().trim().split('\n');
  const known = {
    exited: `exit code ${status}`,
    'output-limit': 'too much output',
    'timed-out': 'timed out',
    'not-installed': 'git is not installed',
    interrupted: String(error.signal ?? error.code),
  };
  return { end, status, stdout: stdout || Buffer.of(), reason: foreignText(first) || known[end], cause: error };
}

function endOf({ code, status, killed }: ProcessError): GitEnd['end'] {
  if (code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER' || code === 'ENOBUFS') return 'output-limit';
  if (code === 'ENOENT') return 'not-installed';
  if (typeof (code ?? status) === 'number') return 'exited';
  return killed || code === 'ETIMEDOUT' ? 'timed-out' : 'interrupted';
}
