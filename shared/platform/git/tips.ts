import type { TipQuery } from '../../ports/code-host.ts';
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

/**
 * Whether a commit is the current tip of its branch or pull request. The remote is asked, because an old checkout's refs still point at the
 * old commit. A CI job's refs are never believed: a rerun sets them to the commit that it builds.
 */
export async function isRealTip(git: Git, query: TipQuery, isCiJob: boolean): Promise<boolean> {
  const { commit, branch, applied } = query;
  if (!git.inRepository()) return false;
  const isLocalTip = (await tipOf(git, `refs/heads/${branch}`)) === commit;
  const { remotes, remote: usual } = await remoteOf(git);
  if (remotes.length === 0) return isLocalTip;
  const upstream = await git.line('config', '--get', `branch.${branch}.remote`);
  const remote = remotes.find((name) => name === upstream) ?? usual;
  if (remote === undefined) return false;

  const published = await publishedTips(git, remote, query);
  if (published?.includes(commit)) return true;
  if (isCiJob) return false;
  const tracked = await tipOf(git, `refs/remotes/${remote}/${branch}`);
  const tips = published?.length ? published : tracked === undefined ? [] : [tracked];
  // Offline, the remote-tracking branch counts only if this checkout has seen the applied commit.
  if (published === undefined && tracked === commit) return (await tipOf(git, `${applied.sha}^{commit}`)) !== undefined;
  if (!isLocalTip) return false;
  // Unpushed work: the local branch is the tip, unless the remote has this commit or the applied one.
  for (const tip of tips)
    if ((await mayContain(git, tip, commit)) || (await mayContain(git, tip, applied.sha))) return false;
  return true;
}

/** The commits that the remote has for the branch and its pull request. Undefined if it cannot be reached. */
export async function publishedTips(
  git: Git,
  remote: string,
  { branch, pullRequest }: Pick<TipQuery, 'branch' | 'pullRequest'>,
): Promise<string[] | undefined> {
  const ofPullRequest =
    pullRequest === undefined ? [] : [`refs/pull/${pullRequest}/head`, `refs/merge-requests/${pullRequest}/head`];
  const refs = [`refs/heads/${branch}`, ...ofPullRequest];
  const listed = await git.line('ls-remote', '--', remote, ...refs).catch(() => undefined);
  const rows = listed?.split('\n').map((row) => row.split('\t'));
  return rows?.flatMap(([sha = '', ref = '']) => (refs.includes(ref) ? [sha] : []));
}

/** Also true if the checkout lacks either commit. */
const mayContain = (git: Git, tip: string, commit: string): Promise<boolean> =>
  git.run('merge-base', '--is-ancestor', commit, tip).then(
    ({ yes }) => yes,
    () => true,
  );
