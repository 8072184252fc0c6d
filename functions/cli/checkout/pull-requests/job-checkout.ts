/** Without an installation a job runs its own checkout with its own secrets, so that checkout must fit the pull request that it names. */
import { relative, resolve } from 'node:path';
import { type LockkeeperError, usageError } from '../../../../shared/errors/error.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import type { Selector } from '../../model/input.ts';
import { committedFile } from '../git/local-git.ts';
import { parsePullRequest } from '../git/ref-forms.ts';
import { expandSha } from '../release.ts';
import { type Host, type JobPlace, type OtherPullRequest, otherPullRequest } from './other-pull-request.ts';

const refusal = (message: string, hint: string): LockkeeperError => usageError(`${message} Nothing was changed.`, hint);

const review = 'Review its commits, push them to a branch of this repository, and open a pull request from there.';

export const forkRefusal = (number: number): LockkeeperError =>
  refusal(`Pull request #${number} comes from a fork, whose code must not get this job’s secrets.`, review);

/** @throws LockkeeperError USAGE */
function refuseFork({ number, state, branches }: OtherPullRequest): void {
  if (state === 'fork') throw forkRefusal(number);
  if (branches.length === 0)
    throw refusal(
      `Git shows no branch of this repository for pull request #${number}, so it may come from a fork, whose code must not get this job’s secrets.`,
      `If it is a fork’s: ${review} Otherwise let the job read the remote, or give it a token that reads pull requests.`,
    );
}

/** Call it before loading code from the checkout. @throws LockkeeperError USAGE */
export async function refuseForkCheckout(selector: Selector, place: JobPlace, host?: Host): Promise<void> {
  const pull = await otherPullRequest(selector, place, host);
  if (pull && pull.checkedOut !== pull.jobCommit) refuseFork(pull);
}

/**
 * Returns the commit and the branch that the flags leave out.
 * @throws LockkeeperError USAGE for a fork's code, and if the job has not checked out the pull request.
 */
export async function selectForJob(
  selector: Selector,
  place: JobPlace,
  host?: Host,
): Promise<Partial<Pick<Selector, 'sha' | 'branch'>>> {
  const pull = await otherPullRequest(selector, place, host);
  if (pull === undefined) return {};
  const { environment, cwd } = place;
  const { number, checkedOut, jobCommit, branches } = pull;
  const typed = selector.sha || environment['LOCKKEEPER_CTX_SHA'];
  const given = typed ? await expandSha(cwd, typed) : undefined;
  if (pull.state === 'fork' || [checkedOut, given ?? checkedOut].some((commit) => commit !== jobCommit))
    refuseFork(pull);
  const hasHead = pull.sha ? checkedOut === pull.sha : branches.length > 0;
  if (given ? !(await hasPlanOf(given, cwd, selector.plan)) : !hasHead)
    throw refusal(
      `This job does not run for pull request #${number}, and has not checked out ${given?.slice(0, 7) ?? 'its head'}.`,
      adviceFor(pull, given),
    );
  const named = selector.branch || environment['LOCKKEEPER_CTX_BRANCH'];
  const sha = given ? undefined : checkedOut;
  if (named && !parsePullRequest(named)) return definedFields({ sha });
  if (branches.length === 1) return definedFields({ sha, branch: branches[0] });
  throw refusal(`Cannot determine the branch of pull request #${number}.`, 'Pass it with --branch.');
}

/** Lines take their files from the commit, but the plan file is read from the disk. */
async function hasPlanOf(commit: string, cwd: string, plan: string): Promise<boolean> {
  const path = relative(cwd, resolve(cwd, plan));
  const [own, other] = await Promise.all(['HEAD', commit].map((revision) => committedFile(cwd, revision, path)));
  return own === other;
}

function adviceFor({ state, sha }: OtherPullRequest, given: string | undefined): string {
  const merged = 'to release this job’s commit after the merge, do not name the pull request.';
  if (state === 'closed') return `It is closed: ${merged}`;
  if (state === 'no-branch') return `No branch has its head, so it is closed or from a fork: ${merged}`;
  const commit = (given ?? sha)?.slice(0, 7) ?? 'its branch';
  return `For a preview, run the pull request’s own job again, or check out ${commit} if you trust its code. Or, ${merged}`;
}
