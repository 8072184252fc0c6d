/** Stops a removal that would fall back to the checked-out branch although the user meant another scope. */
import { usageError } from '../../../shared/errors/error.ts';
import { ciFacts, githubEvent } from '../checkout/ci-variables.ts';
import { fullSha } from '../checkout/local-git.ts';
import type { Context } from '../model/context.ts';
import type { Selector } from '../model/input.ts';
import { emptySelectors } from './check.ts';
import type { Selectors } from './declarations.ts';

const aboutOtherScopes: readonly string[] = ['check_run', 'check_suite', 'delete', 'issue_comment', 'issues', 'status'];

/** GitHub runs these jobs on the default branch, whichever branch or pull request caused them. */
function mayBeAboutOtherScope(environment: Context['environment'], env: string | undefined): boolean {
  const event = environment['GITHUB_EVENT_NAME'] ?? '';
  // Hosts send it for previews, and teams to tear down an environment that they name.
  if (event === 'repository_dispatch') return (env ?? (environment['LOCKKEEPER_CTX_ENV'] || 'preview')) === 'preview';
  if (event !== 'workflow_run') return aboutOtherScopes.includes(event);
  const { event: cause = '', head_branch: head } = githubEvent(environment['GITHUB_EVENT_PATH']).workflow_run ?? {};
  const isOwn = head !== undefined && head === environment['GITHUB_REF_NAME'];
  return !isOwn || !['push', 'schedule', 'workflow_dispatch'].includes(cause);
}

/** @throws LockkeeperError USAGE */
export async function checkRemoval(
  removes: Selectors['removes'],
  flags: Partial<Selector>,
  { cwd, environment }: Pick<Context, 'cwd' | 'environment'>,
): Promise<void> {
  const job = ciFacts(environment);
  const { LOCKKEEPER_CTX_PR: pr, LOCKKEEPER_CTX_BRANCH: branch, LOCKKEEPER_CTX_SHA: ctxSha } = environment;
  // A job's branch is only a default, like the checked-out one.
  const isNamed = [flags.pr, flags.branch?.trim(), pr, branch, job.pullRequest].some(Boolean);
  const empty = emptySelectors(flags).find((name) => name === 'env' || !isNamed);
  if (empty)
    throw usageError(
      `--${empty} is empty. Nothing was changed.`,
      'Give it a value, or leave it out to use the default.',
    );
  if ((flags.branch || branch) === 'HEAD')
    throw usageError('HEAD is no branch. Nothing was changed.', 'Pass the branch’s name, or --pr.');
  if (isNamed) return;
  if (mayBeAboutOtherScope(environment, flags.env))
    throw usageError(
      `A job for the event ${environment['GITHUB_EVENT_NAME']} runs on the default branch, not on the one that it is about. Nothing was changed.`,
      `Name the scope with --pr or --branch${removes === 'by-commit' ? ', and its latest commit with --sha' : ''}.`,
    );
  const sha = flags.sha ?? ctxSha;
  if (!sha || removes === 'by-commit') return;
  const own = [job.sha, await fullSha(cwd, 'HEAD')].filter((one) => one !== undefined);
  if (own.length > 0 && !own.some((one) => one.startsWith(sha.toLowerCase())))
    throw usageError(
      `A commit does not select what is removed, and ${sha.slice(0, 12)} is not the checked-out one. Nothing was changed.`,
      'Name the scope with --pr or --branch. `lockkeeper run list --sha <commit>` shows where a commit was applied.',
    );
}
