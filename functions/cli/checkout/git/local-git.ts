import { outputOf, runGit } from '../../../../shared/platform/git/git-process.ts';
import { type Facts, withoutEmpty } from './ref-forms.ts';

export interface LocalGit {
  readonly root: string;
  readonly facts: Facts;
  /** URL of `origin`, or of the only remote. */
  readonly remote?: string;
}

/** Returns undefined if git is missing, fails or prints nothing. */
const git = async (folder: string, ...args: string[]): Promise<string | undefined> =>
  outputOf(await runGit({ folder, args })) || undefined;

/** Returns undefined outside a git repository. */
export async function localGit(folder: string): Promise<LocalGit | undefined> {
  const root = await git(folder, 'rev-parse', '--show-toplevel');
  if (root === undefined) return undefined;
  const [branch, sha, defaultBranch, remote] = await Promise.all([
    branchOf(folder, 'HEAD', 'refs/heads/'),
    git(folder, 'rev-parse', '--verify', '--quiet', 'HEAD'),
    defaultBranchOf(folder),
    remoteOf(folder),
  ]);
  return { root, facts: withoutEmpty({ branch, sha, defaultBranch }), ...(remote === undefined ? {} : { remote }) };
}

/** Why `localGit` found nothing, unless the folder simply is no repository. */
export async function gitFailure(folder: string): Promise<string | undefined> {
  const { status, reason } = await runGit({ folder, args: ['rev-parse', '--show-toplevel'] });
  if (status === 0 || /not a git repository/i.test(reason)) return undefined;
  const trust = /dubious ownership/.test(reason) ? ' If you trust the folder, add it to git’s `safe.directory`.' : '';
  return `Git cannot read this folder: ${reason.replace(/\.?$/, '.')}${trust}`;
}

/** Expands an abbreviated SHA. Returns undefined for an unknown commit. */
export const fullSha = (folder: string, sha: string): Promise<string | undefined> =>
  git(folder, 'rev-parse', '--verify', '--quiet', `${sha}^{commit}`);

/** Returns a file's trimmed content at a commit, if it exists. `path` is relative to `folder`. */
export const committedFile = (folder: string, sha: string, path: string): Promise<string | undefined> =>
  git(folder, 'show', `${sha}:./${path}`);

/** Git's own short name is `heads/main` if a tag is also named `main`. */
async function branchOf(folder: string, symbolic: string, prefix: string): Promise<string | undefined> {
  const ref = await git(folder, 'symbolic-ref', '--quiet', symbolic);
  return ref?.startsWith(prefix) ? ref.slice(prefix.length) : ref;
}

/** Uses origin's HEAD if known. Otherwise `main`, unless only `master` exists. */
async function defaultBranchOf(folder: string): Promise<string> {
  const head = await branchOf(folder, 'refs/remotes/origin/HEAD', 'refs/remotes/origin/');
  if (head !== undefined) return head;
  const refs = ['refs/heads/main', 'refs/heads/master', 'refs/remotes/origin/main'];
  const known = await git(folder, 'for-each-ref', '--format=%(refname:lstrip=2)', ...refs);
  const names = known?.split('\n') ?? [];
  return names.includes('master') && !names.some((name) => /(^|\/)main$/.test(name)) ? 'master' : 'main';
}

async function remoteOf(folder: string): Promise<string | undefined> {
  const remotes = (await git(folder, 'remote'))?.split('\n') ?? [];
  const name = remotes.includes('origin') ? 'origin' : remotes.length === 1 ? remotes[0] : undefined;
  return name === undefined ? undefined : git(folder, 'remote', 'get-url', name);
}

/** The fetch and push URLs of every remote. */
export const remoteUrls = async (folder: string): Promise<string[]> =>
  (await git(folder, 'remote', '--verbose'))?.match(/(?<=\t).+(?= \((?:fetch|push)\))/g) ?? [];
