/** Looks up the pull request that `--pr` names in a CI job for something else. A comment's job, for example, runs on the default branch. */
import type { CodeHost } from '../../../../shared/ports/code-host.ts';
import type { Context } from '../../model/context.ts';
import type { Selector } from '../../model/input.ts';
import { ciFacts, detachedCiFacts } from '../git/ci-variables.ts';
import { git } from '../git/git.ts';
import { fullSha } from '../git/local-git.ts';
import { findRemote } from '../git/remote.ts';
import { resolveScope } from '../release.ts';

export type JobPlace = Pick<Context, 'environment' | 'cwd'>;
export type Host = Pick<CodeHost, 'pullRequest'>;

interface Head {
  /** Absent if neither the host nor git shows it. */
  readonly sha?: string;
  /** The branches of this repository that it may belong to. */
  readonly branches: readonly string[];
  /** `open`, `closed` and `fork` come only from the host. `no-branch`: git shows no branch at the head, as for a fork's or a deleted one. */
  readonly state: 'open' | 'closed' | 'fork' | 'no-branch' | 'unknown';
}

export interface OtherPullRequest extends Head {
  readonly number: number;
  readonly checkedOut: string | undefined;
  /** The commit that the job runs for. Undefined if that is the pull request's head. */
  readonly jobCommit: string | undefined;
}

/**
 * Undefined without a pull request, for the job's own, and if the CI system does not say what the job runs for.
 * @throws LockkeeperError CTX_NULL
 */
export async function otherPullRequest(
  selector: Selector,
  { environment, cwd }: JobPlace,
  host?: Host,
): Promise<OtherPullRequest | undefined> {
  const job = { ...detachedCiFacts(environment), ...ciFacts(environment) };
  if (job.branch === undefined && job.sha === undefined) return undefined;
  const { pullRequest: number, repository } = await resolveScope(selector, environment, cwd);
  if (number === undefined || number === job.pullRequest) return undefined;
  const checkedOut = await fullSha(cwd, 'HEAD');
  // The job's token may lack the permission.
  const pull = await host?.pullRequest?.(repository, number).catch(() => undefined);
  const head: Head = pull
    ? {
        sha: pull.head.sha,
        branches: pull.head.fork ? [] : [pull.head.branch],
        state: pull.head.fork ? 'fork' : pull.open ? 'open' : 'closed',
      }
    : await headInGit(cwd, number, checkedOut, repository.defaultBranch);
  // Some systems name no commit, and a job for a deployment can run for a fork's.
  const named = job.sha ?? checkedOut;
  const jobCommit = named === head.sha ? undefined : named;
  const isBranchJob = !job.pullRequest && job.branch !== repository.defaultBranch;
  // A job of the pull request's own branch keeps its commit, even if a later push has replaced it.
  const isOwn = head.branches.includes(job.branch ?? '') || (isBranchJob && !head.sha && checkedOut === jobCommit);
  return isOwn ? undefined : { ...head, number, checkedOut, jobCommit };
}

async function headInGit(cwd: string, number: number, checkedOut: string | undefined, base: string): Promise<Head> {
  const own = [`refs/pull/${number}/head`, `refs/merge-requests/${number}/head`];
  const remote = await findRemote(cwd).catch(() => undefined);
  const listed = remote && (await git(remote.root, 'ls-remote', remote.remote, 'refs/heads/*', ...own));
  const refs = (listed?.ok ? listed.text.split('\n') : []).map((row) => row.trim().split('\t'));
  const branchesAt = (commit: string | undefined): string[] =>
    refs.flatMap(([tip, name = '']) => (tip === commit && /^refs\/heads\/(.+)/.exec(name)?.[1]) || []);
  const sha = refs.find(([, name = '']) => own.includes(name))?.[0];
  // Without a ref for the pull request, the checked-out commit identifies its branch, unless the default branch is at that commit too.
  const branches = branchesAt(sha ?? checkedOut);
  if (sha === undefined) return { branches: branches.includes(base) ? [] : branches, state: 'unknown' };
  return { sha, branches, state: branches.length > 0 ? 'unknown' : 'no-branch' };
}
