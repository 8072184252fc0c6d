import { releaseAndWake } from '../../lifecycle/control/run-lease.ts';
import { modeOf } from '../../model/run/mode.ts';
import { needsNoApprover, type RunWithRequest } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { limitHostWait, longestHostOutage } from '../../runtime/wait-limits.ts';
import {
  allowsBreakGlass,
  clearOutage,
  extendOutage,
  outageProbeSeconds,
  watchCodeHost,
} from '../../store/runs/host-outage.ts';
import { snapshotCodeHost, updateSnapshotPolicy } from '../../store/runs/host-snapshot.ts';
import { queueRepeat } from '../../store/runs/repeat-step.ts';
import { freedStep, readRun, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';
import { checkApproval } from './check-approval.ts';

/**
 * Runs the approval check and handles GitHub outages. During an outage the run releases its lease and polls, so its message is not
 * dead-lettered. After a long outage, break-glass applies: the check uses the snapshot stored with the approval request and counts only
 * approvers mapped to an AWS principal. The receipt then marks the branch head as unverified and an alarm fires.
 * Local runs read from git and report its errors directly.
 */
export async function checkApprovalOrBreakGlass(ports: Ports, run: RunWithRequest): Promise<void> {
  if (modeOf(ports).readsCheckout) return checkApproval(ports, run);
  const watched = watchCodeHost(ports);
  try {
    await checkApproval(watched.ports, run);
  } catch (error) {
    if (watched.isOutage(error))
      return handleOutage(ports, await updateSnapshotPolicy(ports, run, watched.policy()), error);
    if (watched.hasResponded()) await clearOutage(ports, run);
    throw error;
  }
  if (watched.hasResponded()) await clearOutage(ports, run);
}

async function handleOutage(ports: Ports, run: RunWithRequest, error: unknown): Promise<void> {
  const outage = extendOutage(run, ports.clock.now());
  // Only a person may break the glass, and a run that just waited for its window has none.
  const mayBreak = allowsBreakGlass(outage) && !needsNoApprover(run);
  const snapshot = mayBreak ? await snapshotCodeHost(ports, run, error) : undefined;
  if (snapshot && (await checkAgainstSnapshot(ports, run, snapshot, error))) return;
  const now = await readRun(ports.table, run.id);
  // Another step changed the run and will continue it.
  if (now?.phase !== 'guarding' || now.version !== run.version) return;
  limitHostWait(run.id, outage.since + longestHostOutage, ports.clock.now());
  const waiting = await saveRunOrRetry(ports, now, {
    approval: { outage },
    progress: { step: freedStep(now) },
    timers: await queueRepeat(ports, now, outageProbeSeconds),
    status: 'open',
    since: isoNow(ports.clock),
  });
  await releaseAndWake(ports, waiting);
}

/** Returns false if the snapshot lacks something the check needs; the run then waits for GitHub. */
async function checkAgainstSnapshot(
  ports: Ports,
  run: RunWithRequest,
  codeHost: Ports['codeHost'],
  outageError: unknown,
): Promise<boolean> {
  try {
    await checkApproval({ ...ports, codeHost }, run);
  } catch (error) {
    if (error === outageError) return false;
    throw error;
  }
  return true;
}
