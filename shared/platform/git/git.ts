import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { LockkeeperError, permanentError } from '../../errors/error.ts';
import { maxSourceBytes, sourceTooLarge } from '../../iac/checkout/source-size.ts';
import { type GitCall, type GitEnd, runGit } from './git-process.ts';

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

const largeTimeoutMs = 30_000;

/** What every command gets: variables (undefined removes one), `-c` arguments, and standard input. */
interface GitOptions {
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly settings?: readonly string[];
  readonly input?: string;
}

export function gitIn(folder: string, { environment, settings = [], input }: GitOptions = {}): Git {
  const start = (args: readonly string[], limits?: Pick<GitCall, 'maxBytes' | 'timeoutMs'>): Promise<GitEnd> =>
    runGit({ folder, args: [...settings, ...args], environment, input, ...limits });
  const run = async (...args: string[]): Promise<GitResult> => resultOf(await start(args), args);
  return {
    run,
    async runLarge(maxBytes, tooLarge, ...args) {
      const ended = await start(args, { maxBytes, timeoutMs: largeTimeoutMs });
      if (ended.end === 'output-limit') throw tooLarge();
      return resultOf(ended, args);
    },
    async head(maxBytes, ...args) {
      const ended = await start(args, { maxBytes, timeoutMs: largeTimeoutMs });
      return ended.end === 'output-limit' ? { yes: true, bytes: ended.stdout } : resultOf(ended, args);
    },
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

function resultOf({ end, status, stdout, reason, cause }: GitEnd, args: readonly string[]): GitResult {
  if (status === 0 || status === 1) return { yes: status === 0, bytes: stdout };
  const why = end === 'timed-out' ? 'timed out' : `failed: ${reason.replace(/^fatal: |\.$/g, '')}`;
  const message = `git ${args.find((arg) => !arg.startsWith('-')) ?? ''} ${why}`;
  if (end === 'exited' || end === 'not-installed') throw gitFailed(message, cause);
  // Only a busy machine makes git time out, die of a signal or fail to start.
  throw new LockkeeperError({ code: 'GIT_FAILED', message: `${message}.` }, { cause });
}

function foldersUp(folder: string): string[] {
  const above = dirname(folder);
  return above === folder ? [folder] : [folder, ...foldersUp(above)];
}

export interface IndexEntry {
  readonly path: string;
  /** `100644`, `100755`, `120000` for a link, `160000` for a submodule. */
  readonly mode: string;
  readonly id: string;
  /** Marked skip-worktree, as everything outside a sparse checkout is. */
  readonly skipped: boolean;
}

/** The NUL-separated records that a git command prints. */
export async function records(git: Git, ...args: string[]): Promise<string[]> {
  const { bytes } = await git.runLarge(maxSourceBytes, sourceTooLarge, ...args);
  return bytes.toString('utf8').split('\0').slice(0, -1);
}

/** The index, one entry per path. Lockkeeper's own state holds keys, so it is left out even if it was committed. */
export async function indexEntries(git: Git): Promise<IndexEntry[]> {
  const entries = new Map<string, IndexEntry>();
  for (const record of await records(git, 'ls-files', '-z', '--stage', '-t')) {
    const [tag, mode = '', id = ''] = record.split(' ', 3);
    const path = record.slice(record.indexOf('\t') + 1);
    if (!path.split('/').includes('.lockkeeper')) entries.set(path, { path, mode, id, skipped: tag === 'S' });
  }
  return [...entries.values()];
}

export const isSubmodule = ({ mode }: IndexEntry): boolean => mode === '160000';
