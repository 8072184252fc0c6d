import type { NewerQuery } from '../../ports/code-host.ts';
import { remoteOf, tipOf } from './default-tip.ts';
import type { Git } from './git.ts';
import { publishedTips } from './real-tip.ts';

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

export const isAncestor = (git: Git, older: string, newer: string): Promise<boolean> =>
  git.run('merge-base', '--is-ancestor', older, newer).then(
    ({ yes }) => yes,
    () => false,
  );

export async function fetchCommit(git: Git, remote: string, commit: string): Promise<void> {
  if (!/^[0-9a-f]+$/.test(commit) || (await tipOf(git, `${commit}^{commit}`))) return;
  const limit = (await git.line('rev-parse', '--is-shallow-repository')) === 'true' ? [`--depth=${depth}`] : [];
  await git
    .run('fetch', '--quiet', '--no-tags', '--no-recurse-submodules', ...limit, '--', remote, commit)
    .catch(() => undefined);
}
