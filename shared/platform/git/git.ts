import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { LockkeeperError, permanentError } from '../../errors/error.ts';
import { foreignText } from '../../text/foreign-text.ts';
import { offlineGitEnvironment } from './environment.ts';

/** `yes` is true for exit code 0 and false for 1. Other exit codes throw. */
interface GitResult {
  readonly yes: boolean;
  readonly bytes: Buffer;
}

/** Runs git in one directory. @throws LockkeeperError GIT_FAILED if git is missing, fails or times out (10 s, or 30 s for `runLarge`). */
export interface Git {
  run(...args: string[]): Promise<GitResult>;
  /** Like `run`, with a custom output limit and error. */
  runLarge(maxBytes: number, tooLarge: () => Error, ...args: string[]): Promise<GitResult>;
  /** Like `run`, but stops git after `maxBytes` of output and returns those. */
  head(maxBytes: number, ...args: string[]): Promise<GitResult>;
  /** Returns trimmed stdout, or undefined for exit code 1. */
  line(...args: string[]): Promise<string | undefined>;
  /** Whether the directory is inside a repository, even a corrupt one. */
  readonly inRepository: () => boolean;
}

const TIMEOUT_MS = 10_000;
/** Matches the limit on files read from GitHub. */
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

/** What every command gets: variables (undefined removes one), `-c` arguments, and standard input. */
export interface GitOptions {
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly settings?: readonly string[];
  readonly input?: string;
}

export function gitIn(folder: string, { environment, settings = [], input }: GitOptions = {}): Git {
  const runWith = (
    maxBuffer: number,
    timeout: number,
    tooLong: (() => Error) | 'cut' | undefined,
    args: readonly string[],
  ): Promise<GitResult> =>
    new Promise((succeed, fail) => {
      const env = { ...offlineGitEnvironment(), ...environment };
      const options = { timeout, maxBuffer, encoding: 'buffer', env } as const;
      const child = execFile('git', ['-C', folder, ...settings, ...args], options, (error, bytes, stderr) => {
        if (error === null) return succeed({ yes: true, bytes });
        if (error.code === 1) return succeed({ yes: false, bytes });
        if (tooLong && error.code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER')
          return tooLong === 'cut' ? succeed({ yes: true, bytes }) : fail(tooLong());
        const why = error.killed ? 'timed out' : describeFailure(error.code, stderr);
        const message = `git ${args.find((arg) => !arg.startsWith('-')) ?? ''} ${why}`;
        // Only a busy machine makes git time out, die of a signal or fail to start.
        const mayPass = typeof error.code !== 'number' && error.code !== 'ENOENT';
        fail(
          mayPass
            ? new LockkeeperError({ code: 'GIT_FAILED', message: `${message}.` }, { cause: error })
            : gitFailed(message, error),
        );
      });
      // If git ends before it has read everything, its exit status says why.
      child.stdin?.on('error', () => undefined).end(input);
    });
  const run = (...args: string[]): Promise<GitResult> => runWith(MAX_OUTPUT_BYTES, TIMEOUT_MS, undefined, args);
  return {
    run,
    runLarge: (maxBytes, tooLarge, ...args) => runWith(maxBytes, 3 * TIMEOUT_MS, tooLarge, args),
    head: (maxBytes, ...args) => runWith(maxBytes, 3 * TIMEOUT_MS, 'cut', args),
    async line(...args) {
      const { yes, bytes } = await run(...args);
      return yes ? bytes.toString('utf8').trim() : undefined;
    },
    inRepository: () => foldersUp(resolve(folder)).some((each) => existsSync(join(each, '.git'))),
  };
}

/** A failure that only a change to the checkout can cure. */
export const gitFailed = (message: string, cause?: unknown): LockkeeperError =>
  permanentError({ code: 'GIT_FAILED', message: `${message}.` }, { cause });

function describeFailure(code: unknown, stderr: Buffer): string {
  if (code === 'ENOENT') return 'failed: git is not installed';
  const [first = ''] = stderr.toString('utf8').trim().split('\n');
  return `failed: ${foreignText(first).replace(/^fatal: |\.$/g, '') || String(code)}`;
}

function foldersUp(folder: string): string[] {
  const above = dirname(folder);
  return above === folder ? [folder] : [folder, ...foldersUp(above)];
}
