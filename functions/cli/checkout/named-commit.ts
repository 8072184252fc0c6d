import { codedError, usageError } from '../../../shared/errors/error.ts';
import type { Context } from '../model/context.ts';
import type { Selector } from '../model/input.ts';
import { ciFacts } from './ci-variables.ts';
import { withoutEmpty } from './facts.ts';
import { fileAt, git, gitFetch } from './git.ts';
import { localGit } from './local-git.ts';
import { pathInRepository } from './pushed.ts';
import { normalizeFacts } from './ref-forms.ts';
import { findRemote, type Remote, remoteTip } from './remote.ts';

type Place = Pick<Context, 'environment' | 'cwd'>;

/**
 * For an installation: the latest pushed commit of the branch or pull request that the flags name, if the user has another branch checked out.
 * Commands copied from a comment or a card are run like that. A commit chosen with `--sha` or by detaching HEAD is respected, and so is
 * a CI job's, unless `--pr` names a pull request that the job is not about.
 * @throws LockkeeperError CODE_HOST, CTX_NULL
 */
export async function namedCommit(selector: Selector, { environment, cwd }: Place): Promise<string | undefined> {
  if (selector.sha || environment['LOCKKEEPER_CTX_SHA']) return undefined;
  if (ciFacts(environment).sha !== undefined) return headBesideJob(selector, { environment, cwd });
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

/** The head of the pull request that `--pr` names, if the CI job runs for another branch or pull request, as one that a comment starts does. */
async function headBesideJob(selector: Selector, { environment, cwd }: Place): Promise<string | undefined> {
  const job = ciFacts(environment);
  const { pullRequest } = normalizeFacts(withoutEmpty({ pullRequest: selector.pr }));
  if (!pullRequest || job.sha === undefined || job.pullRequest === pullRequest) return undefined;
  const remote = await findRemote(cwd).catch(() => undefined);
  const head = remote && (await pullRequestHead(remote, pullRequest));
  if (!remote || head === undefined || head === job.sha) return undefined;
  // A job of the pull request's own branch keeps its commit, which a later push supersedes.
  return (await remoteTip(remote, job.branch ?? '')) === head ? undefined : head;
}

/**
 * Without an installation the job's files are released, so another commit cannot be selected for it.
 * @throws LockkeeperError USAGE, CODE_HOST
 */
export async function assertJobHasCommit(selector: Selector, place: Place): Promise<void> {
  const head =
    selector.sha || place.environment['LOCKKEEPER_CTX_SHA'] ? undefined : await headBesideJob(selector, place);
  if (head === undefined) return;
  throw usageError(
    `This job does not run for pull request #${selector.pr}, whose head is ${head.slice(0, 7)}. Nothing was changed.`,
    'Check out that commit, and pass it with --sha and its branch with --branch. The Action has the inputs `sha` and `branch`.',
  );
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
