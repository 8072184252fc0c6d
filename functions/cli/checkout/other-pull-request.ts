/** A CI job that names a pull request which it does not run for, as one that a comment starts on the default branch does. */
import { usageError } from '../../../shared/errors/error.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { CodeHost, PullRequest } from '../../../shared/ports/code-host.ts';
import type { Context } from '../model/context.ts';
import type { Selector } from '../model/input.ts';
import { ciFacts } from './ci-variables.ts';
import { git } from './git.ts';
import { fullSha } from './local-git.ts';
import { parsePullRequest } from './ref-forms.ts';
import { resolveScope } from './release.ts';
import { findRemote } from './remote.ts';

type Place = Pick<Context, 'environment' | 'cwd'>;
type Host = Pick<CodeHost, 'pullRequest'>;

interface Head {
  /** Absent if neither the host nor git shows it. */
  readonly sha?: string;
  /** The branches of this repository that it may belong to. */
  readonly branches: readonly string[];
  /** `no-branch`: git shows no branch at its head, as for a fork's or a deleted one. */
  readonly state: 'open' | 'closed' | 'fork' | 'no-branch' | 'unknown';
}

/** Undefined outside CI, without a pull request, and for the job's own. @throws LockkeeperError CTX_NULL */
export async function otherPullRequest(
  selector: Selector,
  { environment, cwd }: Place,
  host?: Host,
): Promise<(Head & { readonly number: number }) | undefined> {
  const job = ciFacts(environment);
  if (job.sha === undefined) return undefined;
  const { pullRequest: number, repository } = await resolveScope(selector, environment, cwd);
  if (number === undefined || number === job.pullRequest) return undefined;
  // The job's token may lack the permission.
  const pull = await host?.pullRequest?.(repository, number).catch(() => undefined);
  const head = pull ? headAtHost(pull) : await headInGit(cwd, number);
  if (head.state === 'fork' || hasCommit(selector, environment)) return { ...head, number };
  // A job of the pull request's own branch keeps its commit, even if a later push or a lagging ref shows another head.
  const mayBeOwn = !job.pullRequest && job.branch !== repository.defaultBranch && head.branches.length === 0;
  const isOwn = mayBeOwn || head.sha === job.sha || head.branches.includes(job.branch ?? '');
  return isOwn ? undefined : { ...head, number };
}

const hasCommit = (selector: Selector, environment: Place['environment']): boolean =>
  Boolean(selector.sha || environment['LOCKKEEPER_CTX_SHA']);

const headAtHost = ({ head: { sha, branch, fork }, open }: PullRequest): Head =>
  fork ? { sha, branches: [], state: 'fork' } : { sha, branches: [branch], state: open ? 'open' : 'closed' };

async function headInGit(cwd: string, number: number): Promise<Head> {
  const own = [`refs/pull/${number}/head`, `refs/merge-requests/${number}/head`];
  const remote = await findRemote(cwd).catch(() => undefined);
  const listed = remote && (await git(remote.root, 'ls-remote', remote.remote, 'refs/heads/*', ...own));
  const refs = (listed?.ok ? listed.text.split('\n') : []).map((row) => row.trim().split('\t'));
  const sha = refs.find(([, name = '']) => own.includes(name))?.[0];
  if (sha === undefined) return { branches: [], state: 'unknown' };
  const branches = refs.flatMap(([tip, name = '']) => (tip === sha && /^refs\/heads\/(.+)/.exec(name)?.[1]) || []);
  return { sha, branches, state: branches.length > 0 ? 'unknown' : 'no-branch' };
}

/**
 * Without an installation a job releases its own files, with its own secrets. Returns the commit and the branch that the flags leave out.
 * @throws LockkeeperError USAGE for a fork's code, and if the job has not checked out the pull request.
 */
export async function selectForJob(
  selector: Selector,
  place: Place,
  host?: Host,
): Promise<Partial<Pick<Selector, 'sha' | 'branch'>>> {
  const pull = await otherPullRequest(selector, place, host);
  if (pull === undefined) return {};
  const { environment, cwd } = place;
  const [checkedOut, job] = [await fullSha(cwd, 'HEAD'), ciFacts(environment)];
  const given = selector.sha || environment['LOCKKEEPER_CTX_SHA'];
  const usesHead = [checkedOut, given].includes(pull.sha);
  if (pull.state === 'fork' || (pull.state === 'no-branch' && usesHead))
    throw usageError(
      `Pull request #${pull.number} comes from ${pull.state === 'fork' ? 'a fork' : 'no branch of this repository'}, so its code must not get this job’s secrets. Nothing was changed.`,
      'Review its commits, push them to a branch of this repository, and open a pull request from there.',
    );
  const named = selector.branch || environment['LOCKKEEPER_CTX_BRANCH'];
  const branch = pull.branches.length === 1 && (!named || parsePullRequest(named)) ? pull.branches[0] : undefined;
  if (given) return definedFields({ branch });
  if (pull.sha === undefined ? checkedOut !== job.sha : usesHead) return definedFields({ branch, sha: checkedOut });
  throw usageError(
    `This job does not run for pull request #${pull.number}, and has not checked out its head. Nothing was changed.`,
    adviceFor(pull),
  );
}

function adviceFor({ state, sha }: Head): string {
  const merged = 'to release this job’s commit after the merge, do not name the pull request.';
  if (state === 'closed') return `It is closed: ${merged}`;
  if (state === 'no-branch') return `No branch has its head, so it is closed or from a fork: ${merged}`;
  return `For a preview, run the pull request’s own job again, or check out ${sha?.slice(0, 7) ?? 'its head'} if you trust its code. Or, ${merged}`;
}
