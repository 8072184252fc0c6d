import { realpathSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { codedError, type LockkeeperError, usageError } from '../../../../shared/errors/error.ts';
import { git, gitFetch, isShallow } from './git.ts';
import { type Remote, remoteTip } from './remote.ts';

/** Returns the plan file's POSIX path from the repository root. @throws LockkeeperError USAGE if it is outside. */
export function pathInRepository(root: string, cwd: string, plan: string): string {
  const path = relative(realpathSync(root), resolve(realpathSync(cwd), plan)).replaceAll('\\', '/');
  if (!path.startsWith('../') && !path.startsWith('/')) return path;
  throw usageError(`${plan} is outside the repository.`, 'Pass a file inside the repository to --plan.');
}

export interface RunSource {
  readonly commit: string;
  readonly branch: string;
  readonly path: string;
  /** If set, the branch is not checked: its local name may differ, and the controller looks it up. */
  readonly pullRequest?: number;
}

/**
 * Checks that the plan file is committed and the commit is pushed. This only gives an early error: the controller checks with GitHub.
 * @throws LockkeeperError COMMIT_NOT_PUSHED, CODE_HOST
 */
export async function assertPushed(remote: Remote, { commit, branch, path, pullRequest }: RunSource): Promise<void> {
  const head = await git(remote.root, 'rev-parse', '--verify', '--quiet', 'HEAD');
  if (head.ok && head.text.trim() === commit) await assertCommitted(remote.root, path);
  if (pullRequest !== undefined) return;
  const tip = await remoteTip(remote, branch);
  if (tip === commit) return;
  const pushHint = `Push it: \`git push ${remote.remote} ${branch}\`.`;
  if (tip === undefined) throw notPushed(`Branch ${branch} does not exist on ${remote.remote}.`, pushHint);
  // A shallow clone lacks the history for this check. The installation checks the commit too.
  if (await isShallow(remote.root)) return;
  await gitFetch(remote.root, remote.remote, `refs/heads/${branch}`);
  const behind = await git(remote.root, 'merge-base', '--is-ancestor', commit, tip);
  // Status 1 means "not an ancestor". Other failures are inconclusive.
  if (!behind.ok && behind.status === 1)
    throw notPushed(
      `Commit ${commit.slice(0, 7)} is not on ${branch} at ${remote.remote}.`,
      (await isOnLocalBranch(remote.root, commit, branch))
        ? pushHint
        : `Merge it into ${branch}, or name a commit of that branch with --sha.`,
    );
}

const isOnLocalBranch = async (root: string, commit: string, branch: string): Promise<boolean> =>
  (await git(root, 'merge-base', '--is-ancestor', commit, `refs/heads/${branch}`)).ok;

async function assertCommitted(root: string, path: string): Promise<void> {
  const status = await git(root, 'status', '--porcelain', '--', path);
  if (!status.ok || status.text.trim() === '') return;
  const hint = 'Commit and push them, or name a pushed commit with --sha.';
  throw notPushed(`${path} has uncommitted changes. An installation runs only pushed commits.`, hint);
}

const notPushed = (message: string, hint: string): LockkeeperError => codedError('COMMIT_NOT_PUSHED', message, hint);
