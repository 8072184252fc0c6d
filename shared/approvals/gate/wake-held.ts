import type { Run } from '../../model/run/run.ts';
import { listPendingApprovals } from '../../store/approvals/find-request.ts';
import { type DashboardPorts, markDirtyIfExists } from '../../store/dashboard/issue-item.ts';
import { queueStep } from '../../store/runs/phase.ts';

/**
 * Updates the dashboard and wakes the waiting runs after a hold or a freeze has changed. After a crash, the repeated
 * command or the sweep does so.
 * @param cause the run that sets the hold, which needs no message.
 */
export async function wakeAfterHold(
  ports: DashboardPorts,
  repository: string,
  environments: readonly string[],
  cause?: Pick<Run, 'id'>,
): Promise<void> {
  await markDirtyIfExists(ports, repository);
  for (const { run } of await listPendingApprovals(ports, repository))
    if (run.id !== cause?.id && isWokenBy(run, environments)) await queueStep(ports, run);
}

export const isWokenBy = ({ environment, settings }: Run, environments: readonly string[]): boolean =>
  [environment, ...(settings.protects ?? [])].some((one) => environments.includes(one));
