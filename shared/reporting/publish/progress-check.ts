import { checkPauseMs, firstCheckUpdateMs } from '../../model/iac/job-progress.ts';
import { type RunLine, runningLine } from '../../model/run/lines/run-line.ts';
import { isCancelled, type Run } from '../../model/run/run.ts';
import { progressHeading, renderProgress } from '../../render/github/progress.ts';
import { hasOwnCheck, isPublished } from './github/run-check.ts';
import type { OutboxPorts } from './outbox/outbox.ts';
import { readChecksOf } from './outbox/outbox-check.ts';
import { publishLockWaits } from './publish.ts';

/** A wake comes with a line's poll, so it can be a little early. */
const leastPause = 0.75;

/**
 * Shows on the check what the run's lines wait for and how far they are. Call it under the step claim of a phase with open work, so that no
 * result of the run can come between.
 */
export async function publishProgress(ports: OutboxPorts, run: Run, lines: readonly RunLine[]): Promise<void> {
  const now = ports.clock.now();
  const running = lines.flatMap((line) => (line.lockWait?.holder === undefined && runningLine(line)) || []);
  const age = Math.max(0, ...running.map(({ since }) => now - since));
  // The check of a cancelled run says so.
  if (age < firstCheckUpdateMs || isCancelled(run) || !isPublished(ports, run) || hasOwnCheck(run))
    return publishLockWaits(ports, run, lines);
  // Progress opens no check, and takes none back from another run.
  const [own] = await readChecksOf(ports, run.repository.id, run.commit, run.id);
  if (!own) return publishLockWaits(ports, run, lines);
  const isRecent = own.check.summary.includes(progressHeading) && now - own.changedAt < leastPause * checkPauseMs(age);
  if (!isRecent || lines.some(({ lockWait }) => lockWait))
    await publishLockWaits(ports, run, lines, renderProgress(running, now));
}
