import type { TipQuery } from '../../ports/code-host.ts';
import { remoteOf, tipOf } from './default-tip.ts';
import type { Git } from './git.ts';
import { fetchCommit, isAncestor } from './newer-commit.ts';
import { publishedTips } from './real-tip.ts';

/**
 * Whether a force push has taken the commit off its branch. The remote is asked, because a CI job that is run again
 * sets its refs to the commit that it builds. False if the remote or a shallow checkout cannot tell.
 */
export async function isRemoved(
  git: Git,
  { commit, branch }: Pick<TipQuery, 'commit' | 'branch'>,
  wasPushed: () => Promise<boolean>,
): Promise<boolean> {
  const { remote } = await remoteOf(git);
  const [tip] = (remote !== undefined && (await publishedTips(git, remote, { branch, pullRequest: undefined }))) || [];
  if (remote === undefined || tip === undefined || tip === commit) return false;
  await fetchCommit(git, remote, tip);
  if (!(await tipOf(git, `${tip}^{commit}`)) || (await isAncestor(git, commit, tip))) return false;
  // The job has made a commit of its own, unless the branch has had this one and was set back.
  if (await isAncestor(git, tip, commit))
    return (await tipOf(git, `refs/remotes/${remote}/${branch}`)) === commit || wasPushed();
  if ((await git.line('rev-parse', '--is-shallow-repository')) !== 'true') return true;
  // In a shallow checkout, the commit may lie beyond the history that was fetched.
  const [oldest = ''] = ((await git.line('rev-list', '--max-parents=0', '--timestamp', tip)) ?? '').split(' ');
  const committed = await git.line('log', '-1', '--format=%ct', commit);
  return Number(oldest) < Number(committed);
}
