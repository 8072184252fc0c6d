import { codedError } from '../../../../shared/errors/error.ts';
import { git, gitWith } from './git.ts';

/** A job has no git identity, and the commit is never pushed. */
const gitAsLockkeeper = gitWith({
  GIT_AUTHOR_NAME: 'Lockkeeper',
  GIT_AUTHOR_EMAIL: 'lockkeeper@invalid',
  GIT_COMMITTER_NAME: 'Lockkeeper',
  GIT_COMMITTER_EMAIL: 'lockkeeper@invalid',
});

export interface Merged {
  readonly commit: string;
  /** The default branch's tip. */
  readonly base: string;
}

/**
 * Merges a commit into the fetched tip of the default branch, and leaves the result checked out. Moves no branch.
 * The host's own merge commit can be older than the tip, and GitLab has one only on paid plans.
 * @throws LockkeeperError STALE for a conflict; CODE_HOST
 */
export async function checkOutMerge(folder: string, head: string, defaultBranch: string): Promise<Merged> {
  async function run(...args: string[]): Promise<string> {
    const result = await gitAsLockkeeper(folder, ...args);
    if (result.ok) return result.text.trim();
    const unmerged = await git(folder, 'ls-files', '--unmerged');
    if (!unmerged.ok || unmerged.text === '')
      throw codedError(
        'CODE_HOST',
        `Cannot merge commit ${head.slice(0, 7)} into ${defaultBranch}: ${result.stderr}`,
        'The job needs a checkout with the whole history and without changes.',
      );
    await git(folder, 'merge', '--abort');
    throw codedError(
      'STALE',
      `This branch conflicts with ${defaultBranch}, so there is no merge result to plan.`,
      'Resolve the conflicts and push.',
    );
  }
  const base = await run('rev-parse', '--verify', `refs/remotes/origin/${defaultBranch}^{commit}`);
  await run('switch', '--quiet', '--detach', base);
  await run('merge', '--quiet', '--ff', '--no-edit', '--no-verify', '--no-gpg-sign', '--end-of-options', head);
  return { commit: await run('rev-parse', 'HEAD'), base };
}
