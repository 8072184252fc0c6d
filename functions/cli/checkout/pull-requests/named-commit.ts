import { codedError } from '../../../../shared/errors/error.ts';
import type { Context } from '../../model/context.ts';
import type { Selector } from '../../model/input.ts';
import { ciFacts } from '../git/ci-variables.ts';
import { fileAt, git, gitFetch } from '../git/git.ts';
import { localGit } from '../git/local-git.ts';
import { pathInRepository } from '../git/pushed.ts';
import { normalizeFacts, withoutEmpty } from '../git/ref-forms.ts';
import { findRemote, type Remote, remoteTip } from '../git/remote.ts';
import { otherPullRequest } from './other-pull-request.ts';

/**
 * For an installation: the latest pushed commit of the branch or pull request that the flags name, if the user has another branch checked out.
 * Commands copied from a comment or a card are run like that. A commit chosen with `--sha` or by detaching HEAD is respected, and so is
 * a CI job's, unless it names a pull request that it does not run for.
 * @throws LockkeeperError CODE_HOST, CTX_NULL
 */
export async function namedCommit(
  selector: Selector,
  { environment, cwd }: Pick<Context, 'environment' | 'cwd'>,
): Promise<string | undefined> {
  if (selector.sha || environment['LOCKKEEPER_CTX_SHA']) return undefined;
  const other = await otherPullRequest(selector, { environment, cwd });
  if (other || ciFacts(environment).sha !== undefined) return other?.sha;
  const { branch, pullRequest } = normalizeFacts(withoutEmpty({ branch: selector.branch, pullRequest: selector.pr }));
  if (branch === undefined && !pullRequest) return undefined;
  const checkedOut = (await localGit(cwd))?.facts.branch;
  if (checkedOut === undefined || checkedOut === branch) return undefined;
  const remote = await findRemote(cwd);
  if (!pullRequest) return remoteTip(remote, branch ?? '');
  const [own, head] = await Promise.all([remoteTip(remote, checkedOut), pullRequestHead(remote, pullRequest)]);
  // On the pull request's own branch, commits that are not pushed must still be refused.
  return own === head ? undefined : head;
}

async function pullRequestHead({ root, remote }: Remote, number: number): Promise<string | undefined> {
  const listed = await git(root, 'ls-remote', remote, `refs/pull/${number}/head`);
  return (listed.ok && listed.text.split(/\s/)[0]) || undefined;
}

/** Fetches a pushed commit and reads its plan file. @throws LockkeeperError GIT_FAILED */
export async function fetchPlanFile(cwd: string, plan: string, commit: string): Promise<Buffer> {
  const { root, remote } = await findRemote(cwd);
  const fetched = await gitFetch(root, remote, commit);
  const bytes = await fileAt(root, commit, pathInRepository(root, cwd, plan));
  if (bytes) return bytes;
  const why = fetched.ok ? 'the commit has no such file' : fetched.stderr;
  throw codedError('GIT_FAILED', `Cannot read ${plan} of commit ${commit.slice(0, 7)}: ${why}`);
}
