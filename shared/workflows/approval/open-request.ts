import { problemOf } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { requestApprovalOutput } from '../../lifecycle/control/task-tokens.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { registerOpenRun, supersededProblem, supersedeOlderRuns } from '../../lifecycle/finish/supersede.ts';
import { checkStillCurrent, type OutdatedVerdict } from '../../lifecycle/start/check-commit.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import { modeOf } from '../../model/run/mode.ts';
import { type Run, type RunWithRequest, runAddress, runScope } from '../../model/run/run.ts';
import { wakeDashboardRequests } from '../../reporting/dashboard/finish-request.ts';
import { announceRequest } from '../../reporting/publish/notifications/approval-events.ts';
import { publish } from '../../reporting/publish/publish.ts';
import { inheritCard } from '../../reporting/publish/slack/inherit-card.ts';
import type { Ports } from '../../runtime/ports.ts';
import { limitHostWait } from '../../runtime/wait-limits.ts';
import {
  closeApprovalRequest,
  openApprovalRequest,
  reopenApprovalRequest,
} from '../../store/approvals/approval-request.ts';
import { readHead } from '../../store/ledger/head.ts';
import { deleteRunSecrets } from '../../store/runs/delete-secrets.ts';
import { outageProbeSeconds, watchCodeHost } from '../../store/runs/host-outage.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readCurrentReport } from '../../store/runs/reports.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { freeStep, readRun } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';

/**
 * Publishes the plan, supersedes older runs and stores the approval request. The request is written last, so its existence proves the other
 * steps are done (P2). Returns false if the run was outdated and has ended, or if GitHub is unavailable and the step will be retried.
 */
export async function publishApprovalRequest(ports: Ports, run: RunWithRequest): Promise<boolean> {
  const { q, digest, expiresAt } = run.approval.request;
  const outdated = await checkOutdatedOrOutage(ports, run);
  if (outdated === 'outage') return retryAfterOutage(ports, run);
  if (outdated) {
    await closeEarly(ports, run, outdated.is, outdated.problem ?? outdated.why);
    return false;
  }
  const report = await readCurrentReport(ports, run);
  await publish(ports, run, report);
  await deleteRunSecrets(ports, run, 'plan');
  await inheritCard(ports, run);
  await supersedeOlderRuns(ports, run);
  await logEvent(ports, run, 'asked', { detail: digest });
  await announceRequest(ports, run, report);
  const askedAt = isoNow(ports.clock);
  const shown = run.progress.report === undefined ? {} : { report: run.progress.report };
  const { originalExpiresAt } = run.approval.carried?.q === q ? run.approval.carried : {};
  const moved = definedFields({ originalExpiresAt });
  await openApprovalRequest(ports, { run: run.id, q, digest, askedAt, expiresAt, ...moved, ...shown }, runAddress(run));
  await wakeDashboardRequests(ports, run);
  return closeUnlessAwaiting(ports, run);
}

/** Reopens a request that the approval check closed before parking the run again. */
export async function reopenForDecisions(
  ports: Pick<Ports, 'table' | 'ids' | 'clock'>,
  run: RunWithRequest,
): Promise<boolean> {
  const { q, digest } = run.approval.request;
  await reopenApprovalRequest(ports, { q, digest, run: run.id }, runAddress(run));
  return closeUnlessAwaiting(ports, run);
}

/** If the run ended or proceeded while the request was being written, closes the request. Returns whether it is still open. */
async function closeUnlessAwaiting(
  ports: Pick<Ports, 'table' | 'ids' | 'clock'>,
  run: RunWithRequest,
): Promise<boolean> {
  const { q, digest } = run.approval.request;
  const now = await readRun(ports.table, run.id);
  const { request, consumed } = now && !hasEnded(now) ? now.approval : {};
  if (request?.q === q && request.digest === digest && consumed?.q !== q) return true;
  await closeApprovalRequest(ports, { q, digest, run: run.id });
  return false;
}

/** A GitHub outage only delays the request. Local git errors are thrown. */
async function checkOutdatedOrOutage(ports: Ports, run: Run): Promise<OutdatedVerdict | 'outage' | undefined> {
  const watched = watchCodeHost(ports);
  try {
    return await checkOutdated(watched.ports, run);
  } catch (error) {
    if (modeOf(ports).readsCheckout || !watched.isOutage(error)) throw error;
    ports.log.warn('approval request delayed because GitHub is unavailable', {
      run: run.id,
      code: problemOf(error).code,
    });
    return 'outage';
  }
}

async function retryAfterOutage(
  ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'ids'>,
  run: RunWithRequest,
): Promise<false> {
  limitHostWait(run.id, run.approval.request.expiresAt, ports.clock.now());
  await freeStep(ports, run);
  await queueStep(ports, run, outageProbeSeconds);
  return false;
}

/** The commit may have been superseded during planning, and events can arrive out of order. */
async function checkOutdated(ports: Ports, run: Run): Promise<OutdatedVerdict | undefined> {
  const outdated = await checkStillCurrent(ports, run, await readHead(ports.table, runScope(run)));
  if (outdated) return outdated;
  const newer = await registerOpenRun(ports, run);
  const problem = newer && supersededProblem(newer);
  return problem && { is: 'superseded', why: problem.message, problem };
}

/** Moves the state machine to RequestApproval, starting an execution if needed. Idempotent. */
export async function enterApprovalState(ports: Pick<Ports, 'machine' | 'clock'>, run: Run): Promise<void> {
  // The execution waits in Guard after a failed recheck, and in Replan after a replan.
  for (const waiting of [run.approval.replanTask, run.approval.checkTask]) {
    if (
      waiting !== undefined &&
      (await ports.machine.succeed(waiting.token, requestApprovalOutput(ports, run))) === 'done'
    )
      return;
  }
  await startExecution(ports, run);
}

export function startExecution(ports: Pick<Ports, 'machine' | 'clock'>, run: Run): Promise<'started' | 'exists'> {
  const { expiresSeconds } = requestApprovalOutput(ports, run);
  return ports.machine.start(run.approval.execution as string, {
    enter: 'ask',
    run: run.id,
    group: run.repository.id,
    expiresSeconds,
  });
}
