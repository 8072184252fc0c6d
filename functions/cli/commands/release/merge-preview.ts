/** `merge-preview`: in a pull request's job, plans what the merge would change in a protected environment. */

import { codedError, type LockkeeperError, usageError } from '../../../../shared/errors/error.ts';
import { gitCodeHost } from '../../../../shared/platform/git/code-host.ts';
import { environmentPolicy, policyPath } from '../../../../shared/policy/policy.ts';
import { loadPolicy } from '../../../../shared/store/repositories/load-policy.ts';
import { type CommandResult, textResult } from '../../../queries/result.ts';
import { fetchMissing } from '../../checkout/fetch-missing.ts';
import { ciFacts, isDependabotEvent, isForkEvent } from '../../checkout/git/ci-variables.ts';
import { checkOutMerge } from '../../checkout/git/merge-result.ts';
import { forkRefusal } from '../../checkout/pull-requests/job-checkout.ts';
import { resolveCheckout } from '../../checkout/release.ts';
import { isReviewSecret, stateUrlOf } from '../../checkout/state-variables.ts';
import type { MergeDocument } from '../../ci/merge-text.ts';
import { readPullRequest } from '../../ci/pull-requests.ts';
import { reviewName } from '../../ci/workflow-names.ts';
import type { Context, FrontEndContext } from '../../model/context.ts';
import type { Input } from '../../model/input.ts';
import type { CommandContext } from '../command.ts';

/** Changes the checkout. @throws LockkeeperError USAGE, STATE_ROLE, STALE, CODE_HOST, or that of `plan` */
export async function mergePreviewCommand(
  input: Input<'announce'>,
  context: CommandContext & FrontEndContext,
): Promise<CommandResult> {
  const { env } = input;
  const { cwd, environment, reporter } = context;
  const { pullRequest, sha: head } = ciFacts(environment);
  if (!pullRequest || head === undefined)
    throw usageError('tools merge-preview is for the CI job of a pull request.', { verb: 'plan', when: 'Elsewhere' });
  if (env === undefined) throw usageError('tools merge-preview needs a protected environment.', 'Pass --env.');
  if (input.announce) return skipped('announced', `${env} will be planned for commit ${head.slice(0, 7)}.`);

  const { folder, repository } = await resolveCheckout(cwd, environment);
  const { defaultBranch } = repository;
  await fetchMissing({ folder, repository, sha: head }, reporter.note, 'refresh');
  const policy = await loadPolicy({ codeHost: gitCodeHost(folder) }, repository);
  if (!environmentPolicy(policy, env).plansInCi)
    return skipped(
      'not-enabled',
      `${env} was not planned. That starts once ${policyPath} on ${defaultBranch} has \`plan_on_pull_request: ci\`.`,
    );
  if (isForkEvent(environment)) throw forkRefusal(pullRequest);
  if ((await readPullRequest(context, pullRequest))?.open === false)
    return skipped('closed', `${env} was not planned, because the pull request is closed.`);
  if (!isReviewSecret(environment)) throw secretError(env, environment);

  const { commit, base } = await checkOutMerge(folder, head, defaultBranch);
  reporter.note(`Planning commit ${head.slice(0, 7)} as merged into ${defaultBranch} at ${base.slice(0, 7)}.`);
  const result = await context.execute('plan', { ...input, sha: commit }, context);
  return withoutBranchNote({ ...result, document: { ...result.document, ...({ base } satisfies MergeDocument) } });
}

/** The note that tells a terminal's user what a branch's plan means would be a warning on every pull request. */
function withoutBranchNote(result: CommandResult): CommandResult {
  if (!result.report) return result;
  const warnings = result.report.warnings.filter(({ code }) => code !== 'MERGE_PREVIEW');
  return { ...result, report: { ...result.report, warnings }, document: { ...result.document, warnings } };
}

const skipped = (reason: NonNullable<MergeDocument['reason']>, text: string): CommandResult =>
  textResult([text], { skipped: true, reason });

function secretError(env: string, environment: Context['environment']): LockkeeperError {
  if (isDependabotEvent(environment))
    return usageError(
      `${env} was not planned, because GitHub gives Dependabot’s jobs no secrets.`,
      'Review the update, then push a commit to its branch.',
    );
  const remedy = `Store review.secret as LOCKKEEPER_STATE in the CI environment lockkeeper-${reviewName(env)}.`;
  if (stateUrlOf({}, environment) === undefined)
    return usageError(`${env} was not planned, because this job has no LOCKKEEPER_STATE.`, remedy);
  return codedError(
    'STATE_ROLE',
    `${env} was not planned, because this job’s LOCKKEEPER_STATE is not the review role’s.`,
    `${remedy} Every pull request could read the one that is there now.`,
  );
}
