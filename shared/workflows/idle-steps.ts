import { showReviewDecisions } from '../approvals/review-decisions.ts';
import { isWaitOver } from '../lifecycle/control/poll-deployment.ts';
import { resumeRun } from '../lifecycle/control/resume.ts';
import { releaseAndWake } from '../lifecycle/control/run-lease.ts';
import { watchAddressesOfWaitingRun } from '../lifecycle/control/watch-address.ts';
import { watchStoppedChecks } from '../lifecycle/control/watch-checks.ts';
import { watchRedeploy } from '../lifecycle/control/watch-redeploy.ts';
import { afterWait } from '../lifecycle/finish/end-run.ts';
import { endWaiting } from '../lifecycle/finish/end-waiting.ts';
import { hasRequest, isCancelled, isReviewed, isUnconsumed, type Run, requestKeyOf } from '../model/run/run.ts';
import { wakeDashboardRequests } from '../reporting/dashboard/finish-request.ts';
import { rescanFromStoredReport } from '../reporting/dashboard/rescan-after-run.ts';
import { republish } from '../reporting/publish/republish.ts';
import { repairCard } from '../reporting/publish/slack/slack-card.ts';
import type { Ports } from '../runtime/ports.ts';
import { closeApprovalRequest } from '../store/approvals/approval-request.ts';
import { addDeadlineToStoredWait } from '../store/runs/deploy-wait.ts';

/** Resumes a waiting run if it is due. Otherwise repeats the follow-up of its pause, which a crash may have interrupted. */
export async function resumeIfDue(ports: Ports, run: Run): Promise<void> {
  if (isCancelled(run)) return void (await endWaiting(ports, run, 'cancelled', run.progress.stopping?.problem));
  if (!(await republish(ports, run))) await repairCard(ports, run);
  if (isResumeDue(ports, run) || (await isWaitOver(ports, run))) return void (await resumeRun(ports, run));
  await afterWait(ports, run);
  await addDeadlineToStoredWait(ports, run);
  await watchAddressesOfWaitingRun(ports, run);
}

/** Completes cleanup that a crash may have interrupted after the run ended, or retries a failed destroy that is due. */
export async function cleanUpEndedRun(ports: Ports, run: Run): Promise<void> {
  if (hasRequest(run) && isUnconsumed(run)) await closeApprovalRequest(ports, requestKeyOf(run));
  if (!(await republish(ports, run))) await repairCard(ports, run);
  if (isReviewed(run)) return showReviewDecisions(ports, run);
  if (isResumeDue(ports, run)) return void (await resumeRun(ports, run));
  await releaseAndWake(ports, run);
  await wakeDashboardRequests(ports, run);
  await rescanFromStoredReport(ports, run);
  await watchRedeploy(ports, run);
  await watchStoppedChecks(ports, run);
}

/** A provider's rate limit has ended, or a failed destroy is due for retry. */
const isResumeDue = (ports: Pick<Ports, 'clock'>, run: Run): boolean =>
  run.timers.resumeAt !== undefined && run.timers.resumeAt <= ports.clock.now();
