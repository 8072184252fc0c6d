import type { Run } from '../../model/run/run.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { listPendingApprovals } from '../../store/approvals/find-request.ts';
import { markDirtyIfExists } from '../../store/dashboard/mark-dirty.ts';
import { queueStep } from '../../store/runs/phase.ts';

/**
 * Has the waiting runs and the dashboard show the change. After a crash, the repeated command or the sweep does.
 * @param cause the run that sets the hold, which needs no message.
 */
export async function wakeAfterHold(
  ports: BasePorts,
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
