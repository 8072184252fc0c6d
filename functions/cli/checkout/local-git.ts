import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { withoutCredentials } from '../../../shared/redact/credentials.ts';
import { type Facts, withoutEmpty } from './facts.ts';

const run = promisify(execFile);

export interface LocalGit {
  readonly root: string;
  readonly facts: Facts;
  /** URL of `origin`, or of the only remote. */
  readonly remote?: string;
}

/** Returns undefined if git is missing, fails or prints nothing. */
async function git(folder: string, ...args: string[]): Promise<string | undefined> {
  const options = { timeout: 10_000, encoding: 'utf8', env: withoutCredentials(process.env) } as const;
  try {
    return (await run('git', ['-C', folder, ...args], options)).stdout.trim() || undefined;
  } catch {
    return undefined;
  }
}

/** Returns undefined outside a git repository. */
export async function localGit(folder: string): Promise<LocalGit | undefined> {
  const root = await git(folder, 'rev-parse', '--show-toplevel');
  if (root === undefined) return undefined;
  const [branch, sha, defaultBranch, remote] = await Promise.all([
    git(folder, 'symbolic-ref', '--short', '--quiet', 'HEAD'),
    git(folder, 'rev-parse', '--verify', '--quiet', 'HEAD'),
    defaultBranchOf(folder),
    remoteOf(folder),
  ]);
  return { root, facts: withoutEmpty({ branch, sha, defaultBranch }), ...(remote === undefined ? {} : { remote }) };
}

/** Expands an abbreviated SHA. Returns undefined for an unknown commit. */
export const fullSha = (folder: string, sha: string): Promise<string | undefined> =>
  git(folder, 'rev-parse', '--verify', '--quiet', `${sha}^{commit}`);

/** Returns a file's trimmed content at a commit, if it exists. `path` is relative to `folder`. */
export const committedFile = (folder: string, sha: string, path: string): Promise<string | undefined> =>
  git(folder, 'show', `${sha}:./${path}`);

/** Uses origin's HEAD if known. Otherwise `main`, unless only `master` exists. */
async function defaultBranchOf(folder: string): Promise<string> {
  const head = await git(folder, 'symbolic-ref', '--short', '--quiet', 'refs/remotes/origin/HEAD');
  if (head !== undefined) return head.replace(/^origin\//, '');
  const refs = ['refs/heads/main', 'refs/heads/master', 'refs/remotes/origin/main'];
  const known = await git(folder, 'for-each-ref', '--format=%(refname:short)', ...refs);
  const names = known?.split('\n') ?? [];
  return names.includes('master') && !names.some((name) => /(^|\/)main$/.test(name)) ? 'master' : 'main';
}

async function remoteOf(folder: string): Promise<string | undefined> {
  const remotes = (await git(folder, 'remote'))?.split('\n') ?? [];
  const name = remotes.includes('origin') ? 'origin' : remotes.length === 1 ? remotes[0] : undefined;
  return name === undefined ? undefined : git(folder, 'remote', 'get-url', name);
}
