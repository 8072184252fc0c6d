import { codedError, usageError } from '../../../shared/errors/error.ts';
import { fetchCommit } from '../checkout/fetch-missing.ts';
import { ciFacts } from '../checkout/git/ci-variables.ts';
import { git } from '../checkout/git/git.ts';
import { forkRefusal } from '../checkout/pull-requests/job-checkout.ts';
import { isMissingPullRequest, readPullRequest } from '../ci/pull-requests.ts';
import type { Context } from '../model/context.ts';
import type { Selector } from '../model/input.ts';
import type { TypedCommand } from './typed-command.ts';

/**
 * Checks out the head of an open pull request, and returns the flags that select it. A closed or deleted one needs only its ledger.
 * @throws LockkeeperError USAGE for a fork; CODE_HOST
 */
export async function checkOutPullRequest(
  pr: number,
  { invocation, rule }: TypedCommand,
  context: Pick<Context, 'cwd' | 'environment' | 'redactor' | 'reporter'>,
): Promise<Pick<Selector, 'pr' | 'branch' | 'sha'>> {
  const { cwd, environment, reporter } = context;
  const pull = await readPullRequest(context, pr).catch((error: unknown) => {
    const removes = invocation.command === 'destroy' || invocation.command === 'forget';
    if (removes && isMissingPullRequest(error)) return 'deleted' as const;
    throw error;
  });
  if (pull === 'deleted') return { pr };
  if (!pull) throw usageError(`This job has no token to read pull request #${pr}.`, 'Use the generated workflow.');
  const { fork, sha, branch } = pull.head;
  if (fork) throw forkRefusal(pr);
  if (!pull.open && (rule.subject === 'files' || invocation.command === 'confirm'))
    throw usageError(`Pull request #${pr} is closed.`, 'Reopen it to get a preview.');
  if (!pull.open) return { pr, branch };
  // Another pipeline may have the project's protected variables.
  if (environment['GITLAB_CI'] === 'true' && ciFacts(environment).pullRequest !== pr)
    throw usageError(`This pipeline is not for merge request !${pr}.`, 'Start the job in its latest pipeline.');
  await fetchCommit(cwd, sha, reporter.note);
  const switched = await git(cwd, 'switch', '--quiet', '--detach', '--', sha);
  if (switched.ok) return { pr, branch, sha };
  const message = `Cannot check out the head of pull request #${pr}: ${switched.stderr}`;
  throw codedError('CODE_HOST', message, 'Start the job again, in a checkout without changes.');
}
