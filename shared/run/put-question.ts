import { closeApprovalRequest, openApprovalRequest, reopenApprovalRequest } from '../approvals/question.ts';
import { problemOf } from '../errors/error.ts';
import { readHead } from '../ledger/head.ts';
import { wakeDashboardRequests } from '../ticks/look-after.ts';
import { closeEarly } from './close-early.ts';
import { deleteRunSecrets } from './forget-secrets.ts';
import { outageProbeSeconds, watchCodeHost } from './host-away.ts';
import { inheritCard } from './inherit-card.ts';
import { approvalRequestOf, type Run } from './items.ts';
import { queueStep } from './phase.ts';
import { publish } from './publish.ts';
import { readCurrentReport } from './read-asked.ts';
import { logEvent } from './run-log.ts';
import { runAddress, runScope } from './run-scope.ts';
import { freeStep, readRun } from './run-store.ts';
import { registerOpenRun, supersededProblem, supersedeOlderRuns } from './supersede.ts';
import { requestApprovalOutput } from './tell-machine.ts';
import { limitHostWait } from './wait-limits.ts';
import type { Ports } from './world.ts';
import { checkStillCurrent, type OutdatedVerdict } from './world-judgement.ts';

/**
 * Publishes the plan, supersedes older runs and stores the approval request. The request is written last, so its existence proves the other
 * steps are done (P2). Returns false if the run was outdated and has ended, or if GitHub is unavailable and the step will be retried.
 */
export async function publishApprovalRequest(ports: Ports, run: Run): Promise<boolean> {
  const { q, digest, expiresAt } = approvalRequestOf(run);
  const outdated = await checkOutdatedOrOutage(ports, run);
  if (outdated === 'away') return retryAfterOutage(ports, run);
  if (outdated) {
    await closeEarly(ports, run, outdated.is, outdated.why);
    return false;
  }
  await publish(ports, run, await readCurrentReport(ports, run));
  await deleteRunSecrets(ports, run, 'plan');
  await inheritCard(ports, run);
  await supersedeOlderRuns(ports, run);
  await logEvent(ports, run, 'asked', { detail: digest });
  const askedAt = new Date(ports.clock.now()).toISOString();
  const shown = run.report === undefined ? {} : { report: run.report };
  await openApprovalRequest(ports, { run: run.id, q, digest, askedAt, expiresAt, ...shown }, runAddress(run));
  await wakeDashboardRequests(ports, run);
  return closeUnlessAwaiting(ports, run);
}

/** Reopens a request that the approval check closed before parking the run again. */
export async function reopenForDecisions(ports: Ports, run: Run): Promise<boolean> {
  const { q, digest } = approvalRequestOf(run);
  await reopenApprovalRequest(ports, { q, digest, run: run.id }, runAddress(run));
  return closeUnlessAwaiting(ports, run);
}

/** If the run ended or proceeded while the request was being written, closes the request. Returns whether it is still open. */
async function closeUnlessAwaiting(ports: Ports, run: Run): Promise<boolean> {
  const { q, digest } = approvalRequestOf(run);
  const now = await readRun(ports.table, run.id);
  if (now && now.phase !== 'done' && now.question?.q === q && now.question.digest === digest && now.honoured?.q !== q) return true;
  await closeApprovalRequest(ports, { q, digest, run: run.id });
  return false;
}

/** A GitHub outage only delays the request. Local git errors are thrown. */
async function checkOutdatedOrOutage(ports: Ports, run: Run): Promise<OutdatedVerdict | 'away' | undefined> {
  const watched = watchCodeHost(ports);
  try {
    return await checkOutdated(watched.world, run);
  } catch (error) {
    if (ports.stack === 'embedded' || !watched.isOutage(error)) throw error;
    ports.log.warn('approval request delayed because GitHub is unavailable', { run: run.id, code: problemOf(error).code });
    return 'away';
  }
}

async function retryAfterOutage(ports: Ports, run: Run): Promise<false> {
  limitHostWait(run.id, approvalRequestOf(run).expiresAt, ports.clock.now());
  await freeStep(ports, run);
  await queueStep(ports, run, outageProbeSeconds);
  return false;
}

/** The commit may have been superseded during planning, and events can arrive out of order. */
async function checkOutdated(ports: Ports, run: Run): Promise<OutdatedVerdict | undefined> {
  const outdated = await checkStillCurrent(ports, run, await readHead(ports.table, runScope(run)));
  if (outdated) return outdated;
  const newer = await registerOpenRun(ports, run);
  return newer && { is: 'superseded', why: supersededProblem(newer).message };
}

/** Moves the state machine to RequestApproval, starting an execution if needed. Idempotent. */
export async function enterApprovalState(ports: Ports, run: Run): Promise<void> {
  // The execution waits in Guard after a failed recheck, and in Replan after a replan.
  for (const waiting of [run.replan, run.guard]) {
    if (waiting !== undefined && (await ports.machine.succeed(waiting.token, requestApprovalOutput(ports, run))) === 'done') return;
  }
  await startExecution(ports, run);
}

export function startExecution(ports: Ports, run: Run): Promise<'started' | 'exists'> {
  const { expiresSeconds } = requestApprovalOutput(ports, run);
  return ports.machine.start(run.execution as string, { enter: 'ask', run: run.id, group: run.repository.id, expiresSeconds });
}
