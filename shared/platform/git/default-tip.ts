import { type Git, gitFailed } from './git.ts';

/**
 * Returns the commit to read the policy from. Prefers the remote-tracking default branch over the local one, so that unpushed commits cannot
 * weaken the policy and a stale local branch cannot hide new rules.
 * Falls back to HEAD if there is neither a remote nor a default branch. Returns undefined outside a repository, or in one with no commits and
 * no remote.
 * @throws LockkeeperError GIT_FAILED if the default branch is needed but missing.
 */
export async function defaultTip(git: Git, branch: string): Promise<string | undefined> {
  if (!git.inRepository()) return undefined;
  const { remotes, remote } = await remoteOf(git);
  const shared = remote === undefined ? undefined : await tipOf(git, `refs/remotes/${remote}/${branch}`);
  const tip = shared ?? (await tipOf(git, `refs/heads/${branch}`));
  if (tip !== undefined) return tip;
  if (remotes.length > 0) throw missingBranchError(branch, fetchHint(remote ?? '<remote>', branch));
  if ((await git.line('symbolic-ref', '--quiet', 'HEAD')) === undefined)
    throw missingBranchError(branch, `check out a branch, or create one with \`git branch ${branch} <commit>\``);
  return tipOf(git, 'HEAD');
}

/** The tip of a branch of the remote, which a CI job has no local branch for. */
export async function fetchedTip(git: Git, branch: string): Promise<string | undefined> {
  const remote = git.inRepository() ? (await remoteOf(git)).remote : undefined;
  return remote === undefined ? undefined : tipOf(git, `refs/remotes/${remote}/${branch}`);
}

/** All remotes, and the one to use: `origin`, or else the only one. */
export async function remoteOf(
  git: Git,
): Promise<{ readonly remotes: readonly string[]; readonly remote: string | undefined }> {
  const remotes = ((await git.line('remote')) ?? '').split('\n').filter((name) => name !== '');
  return { remotes, remote: remotes.includes('origin') ? 'origin' : remotes.length === 1 ? remotes[0] : undefined };
}

/** Returns undefined if the ref does not exist or has no commits. */
export const tipOf = (git: Git, ref: string): Promise<string | undefined> =>
  git.line('rev-parse', '--verify', '--quiet', ref);

const missingBranchError = (branch: string, remedy: string): Error =>
  gitFailed(`The default branch ${branch} is not in this checkout, so its lockkeeper.yaml cannot be read: ${remedy}`);

const fetchHint = (remote: string, branch: string): string =>
  `run \`git fetch ${remote} ${branch}:refs/remotes/${remote}/${branch}\`. If the default branch has another name, run \`git remote set-head ${remote} --auto\`. In GitHub Actions, check out with \`fetch-depth: 0\``;
