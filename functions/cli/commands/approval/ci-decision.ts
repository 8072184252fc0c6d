/** What `approve` and `reject` do differently in a CI job with shared state. */
import { codedError, hasCode, usageError, withAdvice } from '../../../../shared/errors/error.ts';
import type { Person } from '../../../../shared/model/approval/decision.ts';
import { readDecisions } from '../../../../shared/store/approvals/decision.ts';
import { findPendingApproval } from '../../../../shared/store/approvals/find-request.ts';
import type { State, Store } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import type { ApprovalRef } from '../../backends/backend.ts';
import { fetchMissing } from '../../checkout/fetch-missing.ts';
import { resolveCheckout } from '../../checkout/release.ts';
import { approvingUser, assertJobMayApprove, jobUser } from '../../ci/job-user.ts';
import type { Context } from '../../model/context.ts';
import type { Input, VerdictCommand } from '../../model/input.ts';

/** Call it before the state is opened. @throws LockkeeperError NOT_AN_APPROVER */
export async function checkJob(verdict: VerdictCommand, { environment, cwd }: Context): Promise<void> {
  if (verdict === 'approve') assertJobMayApprove(environment, (await resolveCheckout(cwd)).repository.defaultBranch);
}

/** Finds out who decides, and fetches the plan's commit. @throws LockkeeperError */
export async function prepareDecision(
  verdict: VerdictCommand,
  { digest, env }: Input<'digest'>,
  { store, repository }: State,
  context: Context,
): Promise<Person> {
  const open = await findPendingApproval(store, repository.id, digest).catch((error: unknown) => {
    if (!hasCode(error, 'QUESTION_UNKNOWN')) throw error;
  });
  if (!open) return jobUser(context.environment);
  const { run } = open;
  if (env !== undefined && env !== run.environment)
    throw usageError(
      `Plan ${open.digest.slice(0, 12)} changes ${run.environment}, not ${env}.`,
      `Pass the digest from the job that planned ${env}.`,
    );
  const { folder } = await resolveCheckout(context.cwd);
  await fetchMissing({ folder, repository: run.repository, sha: run.commit }, context.reporter.note);
  if (verdict === 'reject') return jobUser(context.environment);
  return approvingUser({ environment: run.environment, digest: open.digest }, context);
}

/** @throws LockkeeperError NOT_AN_APPROVER if the run has ignored the user's decision. */
export async function assertCounted({ table }: Store, request: ApprovalRef, { name }: Person): Promise<void> {
  const decisions = await readDecisions(table, request);
  const why = decisions.find(({ person }) => person.ci && person.name === name)?.ignored;
  if (why === undefined) return;
  throw codedError(
    'NOT_AN_APPROVER',
    `This job’s decision does not count. ${why}`,
    'Have an approver run this job again, or change lockkeeper.yaml on the default branch. Only users that it lists by name count: teams need an installation.',
  );
}

/** Says which job to run if the run still needs approval. */
export function withNextJob(result: CommandResult, approved: string): CommandResult {
  const { problem, report } = result;
  if (problem?.code !== 'ENV_NOT_APPROVED') return result;
  const hint =
    report?.approvalRequest?.digest === approved
      ? 'Have another approver run this job again.'
      : `This job approved only plan ${approved.slice(0, 12)}. Run the job that plans again, review its plan, then approve that one.`;
  return { ...result, problem: withAdvice(problem, hint) };
}
