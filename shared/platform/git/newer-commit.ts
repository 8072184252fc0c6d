import type { NewerQuery, TipQuery } from '../../ports/code-host.ts';
import type { Git } from './git.ts';
import { publishedTips, remoteOf, tipOf } from './tips.ts';

/** Usually reaches from a pull request's head back to an earlier push. */
const depth = 50;

/**
 * Returns one of `others` that was pushed after the commit. The checkout of an older CI job lacks the newer commits,
 * and a force push leaves no ancestry, so the remote is asked. Undefined if it cannot be reached.
 */
export async function newerCommit(git: Git, query: NewerQuery): Promise<string | undefined> {
  const { commit, others } = query;
  const { remote } = await remoteOf(git);
  const tips = remote === undefined ? undefined : await publishedTips(git, remote, query);
  if (remote === undefined || tips === undefined || tips.includes(commit)) return undefined;
  for (const other of others) {
    // The job has made a commit of its own, such as a merge.
    if (await isAncestor(git, other, commit)) continue;
    if (tips.includes(other)) return other;
    await fetchCommit(git, remote, other);
    if (await isAncestor(git, commit, other)) return other;
  }
  return undefined;
}

const isAncestor = (git: Git, older: string, newer: string): Promise<boolean> =>
  git.run('merge-base', '--is-ancestor', older, newer).then(
    ({ yes }) => yes,
    () => false,
  );

async function fetchCommit(git: Git, remote: string, commit: string): Promise<void> {
  if (!/^[0-9a-f]+$/.test(commit) || (await tipOf(git, `${commit}^{commit}`))) return;
  const limit = (await git.line('rev-parse', '--is-shallow-repository')) === 'true' ? [`--depth=${depth}`] : [];
  await git
    .run('fetch', '--quiet', '--no-tags', '--no-recurse-submodules', ...limit, '--', remote, commit)
    .catch(() => undefined);
}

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
