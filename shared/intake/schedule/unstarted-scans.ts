/** Scheduled scans for which no run could be created. They count towards `drift.notify_after_failures` like failed ones. */
import type { Problem } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import { countScan } from '../../reporting/drift/notify-failing-scans.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { ScanSchedule } from '../../store/scans/schedule.ts';

/**
 * Counts a time slot once.
 * @param problem why nothing started, or undefined if the environment's scans could start.
 * @param plan the only plan that the problem concerns.
 */
export async function countScanStart(
  ports: Ports,
  { repository, environment, failureNotice }: ScanSchedule,
  slot: string,
  problem?: Problem,
  plan?: string,
): Promise<void> {
  if (!failureNotice) return;
  const id = sha256(JSON.stringify(['scan start', repository.id, environment, plan, slot, problem?.code])).slice(0, 32);
  const scan = { id, startedAt: slot, repository, environment, ...(plan !== undefined && { plan }), commands: {} };
  await countScan(ports, scan, { failures: problem ? [{ problem }] : [], skipped: () => true }, failureNotice);
}

export const unreadableRepository: Problem = {
  code: 'CODE_HOST',
  message: 'The GitHub App cannot read the repository.',
  hint: 'Check the GitHub App’s installation and permissions.',
};

export const missingPlanFile = (path: string, branch: string): Problem => ({
  code: 'PLAN_MISSING',
  message: `The plan file ${path} is not on ${branch}.`,
  hint: 'Restore the file, or correct `plans` in `lockkeeper.yaml`.',
});
