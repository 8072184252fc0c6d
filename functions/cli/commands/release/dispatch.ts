/** `dispatch`: runs a command that a user typed into GitHub's Run workflow form, or into a manual job on GitLab. */

import { spellProblem } from '../../../../shared/advice/sentences.ts';
import { authorizeHold } from '../../../../shared/approvals/holds/hold-voters.ts';
import { LockkeeperError, usageError } from '../../../../shared/errors/error.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import { gitCodeHost } from '../../../../shared/platform/git/code-host.ts';
import { isProtected } from '../../../../shared/policy/policy.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import { loadPolicy } from '../../../../shared/store/repositories/load-policy.ts';
import { readerOf } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { fetchMissing } from '../../checkout/fetch-missing.ts';
import { resolveProjectFolder } from '../../checkout/project/project-folder.ts';
import { resolveCheckout } from '../../checkout/release.ts';
import { approvingUser } from '../../ci/job-user.ts';
import { isSharedJob } from '../../ci/shared-job.ts';
import { checkJobTarget, type DispatchJob, namedRun } from '../../dispatch/job-target.ts';
import { checkOutPullRequest } from '../../dispatch/pull-request-head.ts';
import { readTypedCommand } from '../../dispatch/typed-command.ts';
import type { FrontEndContext } from '../../model/context.ts';
import type { Input, Invocation } from '../../model/input.ts';
import { isReadingCommand } from '../../model/read-only.ts';
import type { CommandContext } from '../command.ts';

type DispatchInput = Input<'typed', 'reviewed'>;
type DispatchContext = CommandContext & FrontEndContext;

/** @throws LockkeeperError USAGE, NOT_AN_APPROVER, or that of the typed command */
export async function dispatchCommand(input: DispatchInput, given: DispatchContext): Promise<CommandResult> {
  const typed = readTypedCommand(input.typed, given.parse);
  const { invocation, rule } = typed;
  const job = await jobOf(input, given);
  const context = { ...given, cwd: job.folder, isTyped: true };
  const run = await namedRun(typed, context.backend);
  const pr = checkJobTarget(typed, run, job, context.environment);
  const onlyReads = rule.subject === 'record' || isReadingCommand(invocation.command, invocation);
  const isReviewed = rule.needsReview && !onlyReads && isProtected(job.policy, job.environment);
  if (isReviewed && !input.reviewed) return reviewRequest(context.redactor.mask(input.typed), job.environment);
  const inJob = isReviewed ? { ...context, reviewedCommand: input.typed } : context;
  if (isReviewed) await checkReviewer(job, inJob);
  const needsHead = pr !== undefined && rule.subject !== 'record' && rule.subject !== 'environment';
  const head = needsHead ? await checkOutPullRequest(pr, typed, context) : {};
  const named = definedFields({ run: invocation.run && run?.id, memory: input.memory });
  const result = await perform(
    { ...invocation, ...head, ...named, env: job.environment, wait: true, text: true },
    inJob,
  );
  // A run that is only shown must not replace the pull request's comment, or start the job that approves.
  const { report: _report, parts: _parts, ...shown } = result;
  return onlyReads ? shown : result;
}

async function jobOf(input: DispatchInput, { cwd, environment, reporter }: DispatchContext): Promise<DispatchJob> {
  if (!isSharedJob(input, environment))
    throw usageError('tools dispatch is for a CI job with LOCKKEEPER_STATE.', 'Anywhere else, run the command itself.');
  if (input.env === undefined) throw usageError('tools dispatch needs the job’s environment.', 'Pass --env.');
  const checkout = await resolveCheckout(cwd, environment);
  await fetchMissing({ ...checkout, sha: 'HEAD' }, reporter.note, 'refresh');
  const policy = await loadPolicy({ codeHost: gitCodeHost(checkout.folder) }, checkout.repository);
  return { ...checkout, policy, environment: input.env };
}

const reviewRequest = (command: string, environment: string): CommandResult => ({
  exit: 0,
  document: { needsReview: true, environment },
  text: () =>
    `Nothing has changed yet. Once a reviewer allows it, the next job runs this in ${environment}:\n${plain(command, Number.POSITIVE_INFINITY).replace(/.{1,200}/gu, '  $&\n')}`,
});

/** Whoever let the job run must be among the policy's approvers, if it lists any. */
async function checkReviewer(job: DispatchJob, context: DispatchContext): Promise<void> {
  const person = await approvingUser(job, context);
  await context.backend.read(({ store }) =>
    authorizeHold({ ...store, codeHost: gitCodeHost(job.folder) }, job, person),
  );
  context.reporter.note(`${plain(person.name)} allowed this command.`);
}

async function perform(typed: Invocation, context: DispatchContext): Promise<CommandResult> {
  const { invocation } = resolveProjectFolder(context.cwd, typed);
  try {
    return await context.execute(invocation.command, invocation, context);
  } catch (cause) {
    if (!(cause instanceof LockkeeperError)) throw cause;
    // The front end knows only the flags of `dispatch`.
    const { channel, mode, form } = context.reader;
    throw new LockkeeperError(spellProblem(cause.problem, { ...readerOf(invocation), channel, mode, form }), { cause });
  }
}
