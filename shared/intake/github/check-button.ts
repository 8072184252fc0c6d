import type { CheckButton } from '../../../events/check-button.ts';
import type { InboundEventOf } from '../../../events/inbound-event.ts';
import { topicOfRun } from '../../advice/reader.ts';
import { authorizeHold } from '../../approvals/holds/hold-voters.ts';
import { holdLateRejection } from '../../approvals/holds/unread-rejection.ts';
import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { selectionToRepeat } from '../../lifecycle/control/retry.ts';
import type { Decision } from '../../model/approval/decision.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import { applyPurpose } from '../../model/run/purpose/command-purpose.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { followsBranch, hasRequest, type Run } from '../../model/run/run.ts';
import type { RequestedApproval } from '../../model/run/run-approval.ts';
import type { Repository } from '../../ports/code-host.ts';
import { refusedCommandText } from '../../render/github/refused-command.ts';
import { publishNote } from '../../reporting/publish/publish.ts';
import { linesToReconcile } from '../../reporting/report/joint-reconcile.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { approvalRequestTag } from '../../store/approvals/approval-request.ts';
import { explainClosedRequestInRun } from '../../store/approvals/closed-request.ts';
import { accountOf, readDecisions } from '../../store/approvals/decision.ts';
import { openRequestOf } from '../../store/approvals/find-request.ts';
import { promotionToRepeat } from '../../store/repositories/branch-order.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { createRun } from '../../store/runs/create-run.ts';
import { readCurrentReport } from '../../store/runs/reports.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { authorizeLineCommand } from '../requests/record-line-command.ts';
import { recordGitHubDecision } from '../requests/submit-decision.ts';
import { attempt } from './comments/request.ts';

export type CheckButtonEvent = InboundEventOf<'check_run'> & {
  readonly check: { readonly pressed: CheckButton; readonly id: number };
};

/** Handles a click on a check's button. The check's run must match the repository and commit. A refusal is shown on the same check. */
export async function handleCheckButton(ports: Ports, event: CheckButtonEvent, repository: Repository): Promise<void> {
  const { sha, externalId, pressed } = event.check;
  const run = await readRun(ports.table, externalId);
  if (run?.repository.id !== repository.id || run.commit !== sha)
    return ports.log.warn('ignored a button click on an unknown check', { intake: event.id });
  const problem =
    pressed.verb === 'reconcile' ? await reconcile(ports, event, run) : await decide(ports, event, run, pressed);
  if (!problem) return;
  ports.log.info('refused a check button click', {
    intake: event.id,
    run: run.id,
    verb: pressed.verb,
    code: problem.code,
  });
  const commandText = pressed.verb === 'reconcile' ? pressed.verb : `${pressed.verb} ${pressed.digest}`;
  // Reload the run, because the decision may have advanced it.
  const current = (await readRun(ports.table, run.id)) ?? run;
  const refused = {
    author: event.sender.login,
    asked: commandText,
    problem: maskProblem(ports, problem),
    installation: ports.installation,
    about: topicOfRun(current),
  };
  await publishNote(ports, current, refusedCommandText(refused, run.pullRequest !== undefined), event.check.id);
}

/** A button is valid only for the approval request it was shown with, and only while that request is pending. */
async function decide(
  ports: Ports,
  event: CheckButtonEvent,
  run: Run,
  { verb, digest, requestTag: tag }: Exclude<CheckButton, { verb: 'reconcile' }>,
): Promise<Problem | undefined> {
  const samePlan = run.approval.request?.digest.startsWith(digest) ? run.approval.request : undefined;
  const request = samePlan && approvalRequestTag({ run: run.id, q: samePlan.q }) === tag ? samePlan : undefined;
  if (request && hasRequest(run) && (await openRequestOf(ports, run)))
    return recordGitHubDecision(ports, event, run, request, verb, 'check');
  if (request && !run.approval.review && (await hasSameDecision(ports, event, run, request, verb))) return undefined;
  const person = { name: event.sender.login, through: 'github', via: 'check' } as const;
  if (request && (await holdLateRejection(ports, run, { verdict: verb, person, at: event.receivedAt })))
    return undefined;
  const staleMessage =
    samePlan && !request
      ? `This button belongs to an earlier approval request. Plan ${digest} has a new request.`
      : undefined;
  const explanation = staleMessage ?? (await explainClosedRequestInRun(ports, run, digest));
  const message = explanation ?? `Run ${run.id.slice(0, 12)} is not waiting for approval of plan ${digest}.`;
  return { code: 'QUESTION_UNKNOWN', message, hint: 'Reload the check to see its current state.' };
}

/** Detects a repeated click, which needs no reply. */
async function hasSameDecision(
  ports: Pick<Ports, 'table'>,
  { sender }: CheckButtonEvent,
  run: Run,
  { digest, q }: RequestedApproval,
  verdict: Decision['verdict'],
): Promise<boolean> {
  const account = accountOf({ name: sender.login, through: 'github' });
  return (await readDecisions(ports.table, { digest, run: run.id, q })).some(
    (one) => accountOf(one.person) === account && one.verdict === verdict,
  );
}

/** Reconciles every line that was changed outside Lockkeeper, in one run. */
async function reconcile(ports: Ports, event: CheckButtonEvent, run: Run): Promise<Problem | undefined> {
  const lines = hasEnded(run) ? linesToReconcile(run, await readCurrentReport(ports, run)) : [];
  const start = `${event.id}#${run.scope}`;
  if (lines.length === 0) {
    const message = 'Nothing to reconcile: no line in this run was blocked by a change made outside Lockkeeper.';
    return { code: 'USAGE', message, hint: 'Re-run the check.' };
  }
  const by = { name: event.sender.login, through: 'github' } as const;
  const { repository, plan, environment, scope, commit, branch, pullRequest } = run;
  const problem = await attempt(async () => {
    if (hasPurpose(run, 'rollback'))
      await authorizeHold(
        ports,
        { repository, policy: await loadPolicy(ports, repository), environment },
        { ...by, via: 'check' },
      );
    for (const line of lines)
      await authorizeLineCommand(ports, run, { verb: 'reconcile', line }, { by, start, at: event.receivedAt });
  });
  if (problem) return problem;
  const fixed = {
    // As a plain apply, an earlier commit would run its commands and delete newer resources.
    purpose: traitsOf(run).appliesReleased
      ? run.request.purpose
      : applyPurpose(followsBranch(run) ? 'follow' : 'apply', await selectionToRepeat(ports, run)),
    repository,
    plan: { name: plan.name, path: plan.path },
    environment,
    scope,
    commit,
    branch,
    triggeredBy: event.sender.login,
  };
  const options = { busy: 'wait', reconcile: lines, ...promotionToRepeat(run) } as const;
  await createRun(ports, start, { ...fixed, options, retryOf: run.id, ...definedFields({ pullRequest }) });
  return undefined;
}
