import { gitIn } from '../../../shared/platform/git/git.ts';
import { remoteOf } from '../../../shared/platform/git/tips.ts';
import { git, gitFetch, isShallow } from './git/git.ts';
import type { Release } from './release.ts';

/** Usually reaches the point where a pull request left the default branch. */
const depth = 50;

/**
 * Fetches what a CI checkout leaves out and a local run reads: the default branch, for its policy, and the pull request's head commit.
 * A failure is only noted; the run then refuses to start, and says what to fetch.
 */
export async function fetchMissing(
  { folder, repository: { defaultBranch }, sha }: Pick<Release, 'folder' | 'repository' | 'sha'>,
  note: (text: string) => void,
  branch: 'if-missing' | 'refresh' = 'if-missing',
): Promise<void> {
  if (!(await git(folder, 'remote', 'get-url', 'origin')).ok) return;
  const has = async (name: string): Promise<boolean> =>
    (await git(folder, 'rev-parse', '--verify', '--quiet', `${name}^{commit}`)).ok;
  const [local, tracking] = [`refs/heads/${defaultBranch}`, `refs/remotes/origin/${defaultBranch}`];
  const hasBranch = (await has(tracking)) || (await has(local));
  const missing = [
    ...(hasBranch && branch !== 'refresh' ? [] : [`+${local}:${tracking}`]),
    ...((await has(sha)) ? [] : [sha]),
  ];
  for (const refspec of missing) {
    // A limit would cut the history that the checkout has beyond it.
    const isDeep = refspec !== sha && (await has(`${tracking}~${depth}`));
    const limit = !isDeep && (await isShallow(folder)) ? [`--depth=${depth}`] : [];
    const fetched = await gitFetch(folder, '--no-recurse-submodules', ...limit, 'origin', refspec);
    if (fetched.ok && hasBranch && refspec !== sha) continue;
    const what = refspec === sha ? `commit ${sha.slice(0, 7)}` : defaultBranch;
    note(
      fetched.ok
        ? `Fetched ${what} from origin: it was not in this checkout.`
        : `Could not fetch ${what} from origin: ${fetched.stderr}`,
    );
  }
  if (!(await isShallow(folder))) return;
  // Without a merge base, as in a checkout of one commit, the default branch's changes look like the pull request's.
  const lacksBase = (await has(tracking)) && !(await git(folder, 'merge-base', sha, tracking)).ok;
  // Rules and holds compare a commit with those that were released before it.
  if (lacksBase || !(await has(`${sha}^`)))
    await gitFetch(folder, '--no-recurse-submodules', `--deepen=${depth}`, 'origin', sha);
}

/** Brings a default branch that was fetched before up to date, without cutting a shallow history. Returns why that failed, if it did. */
export async function fetchNewCommits(folder: string, branch: string): Promise<string | undefined> {
  const tracking = `refs/remotes/origin/${branch}`;
  if (!(await git(folder, 'rev-parse', '--verify', '--quiet', tracking)).ok) return undefined;
  const fetched = await gitFetch(folder, '--no-recurse-submodules', 'origin', `+refs/heads/${branch}:${tracking}`);
  return fetched.ok ? undefined : fetched.stderr;
}

/** Fetches a commit by its id if the checkout lacks it. Hosts serve one for a while after it has left every branch. A failure is only noted. */
export async function fetchCommit(folder: string, sha: string, note: (text: string) => void): Promise<void> {
  const found = await git(folder, 'rev-parse', '--verify', '--quiet', '--end-of-options', `${sha}^{commit}`);
  if (found.ok || found.status !== 1 || !/^[0-9a-f]{40,64}$/.test(sha)) return;
  const { remote } = await remoteOf(gitIn(folder)).catch(() => ({ remote: undefined }));
  if (remote === undefined) return;
  const limit = (await isShallow(folder)) ? [`--depth=${depth}`] : [];
  const fetched = await gitFetch(folder, '--no-recurse-submodules', ...limit, remote, sha);
  const what = `commit ${sha.slice(0, 7)} from ${remote}`;
  note(fetched.ok ? `Fetched ${what}: it was not in this checkout.` : `Could not fetch ${what}: ${fetched.stderr}`);
}
