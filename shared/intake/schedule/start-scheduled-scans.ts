import type { ScanMessage } from '../../../events/control/control-message.ts';
import type { Problem } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Policy } from '../../model/config/policy.ts';
import { planFileAt } from '../../plan/plan-path.ts';
import { mainScope } from '../../plan/scope.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import { countScan } from '../../reporting/drift/notify-failing-scans.ts';
import type { Ports } from '../../runtime/ports.ts';
import { hasHead } from '../../store/ledger/head.ts';
import { forgetHandledRef } from '../../store/repositories/handled-refs.ts';
import { type ScanSchedule, slotAt } from '../../store/scans/schedule.ts';
import { startScan } from '../../store/scans/start-scan.ts';
import { advanceScanSchedule, deleteScanSchedule, readScanSchedule } from '../../store/scans/update-schedule.ts';
import { scopeKey } from '../../table/keys.ts';
import { isoTime } from '../../time/timestamps.ts';
import { findOnCodeHost } from '../requests/find-repository.ts';
import { isServed } from '../requests/is-served.ts';
import { findPolicy } from '../requests/policy.ts';

/**
 * Starts an environment's scans for one time slot under the current policy, then advances the schedule. Safe to repeat after a crash, because
 * run ids are derived from the slot. Skips slots that were already handled or are more than one interval old.
 */
export async function startScheduledScans(ports: Ports, { group, environment, slot }: ScanMessage): Promise<void> {
  const item = await readScanSchedule(ports, group, environment);
  if (!item || item.next > slot) return;
  const logFields = { repository: group, environment, slot };
  if (ports.clock.now() - Date.parse(slot) > item.scheduleMs) {
    ports.log.warn('skipped a scan that is more than one interval late', logFields);
    return void (await advanceScanSchedule(ports, item, nextSlot(slotAt(item, ports.clock.now()), item.scheduleMs)));
  }
  const repository = await findOnCodeHost(ports, item.repository);
  if (!repository && !hasLapsed(item, ports.clock.now())) {
    ports.log.warn('delayed a scan: the GitHub App cannot read the repository', logFields);
    return countScanStart(ports, item, slot, unreadableRepository);
  }
  if (!repository || !(await isServed(ports, repository))) {
    ports.log.warn('disabled scans: the repository is missing, inaccessible or not on the allow-list', logFields);
    // If the repository returns, the sweep handles its default branch again, which restores the schedule.
    await forgetHandledRef(ports, group, mainScope);
    return deleteScanSchedule(ports, item);
  }
  const { policy, broken } = await findPolicy(ports, repository);
  if (broken) {
    ports.log.warn('skipped a scan: the policy is invalid', { ...logFields, code: broken.code });
    await countScanStart(ports, item, slot, broken);
    return void (await advanceScanSchedule(ports, item, nextSlot(slot, item.scheduleMs)));
  }
  const { drift } = environmentPolicy(policy, environment);
  if (!drift.enabled) return deleteScanSchedule(ports, item);
  await countScanStart(ports, item, slot);
  const plans = await start(ports, repository, policy, item, slot);
  await advanceScanSchedule(ports, item, nextSlot(slot, drift.scheduleMs), { plans, scheduleMs: drift.scheduleMs });
}

const nextSlot = (slot: string, scheduleMs: number): string => isoTime(Date.parse(slot) + scheduleMs);

/** Until then, every sweep tries the scan again and it counts as overdue. GitHub does not say whether a repository was deleted. */
const maxDelayMs = 7 * 24 * 3_600_000;
const hasLapsed = ({ next }: ScanSchedule, now: number): boolean => now - Date.parse(next) > maxDelayMs;

/** Starts one scan per plan and returns the plan names. */
async function start(
  ports: Ports,
  repository: Repository,
  policy: Policy,
  schedule: ScanSchedule,
  slot: string,
): Promise<string[]> {
  const { environment } = schedule;
  const commit = await ports.codeHost.defaultTip(repository);
  if (commit === undefined) return [];
  const started: string[] = [];
  for (const { name, path } of await plansReleasedIn(ports, repository, policy, environment)) {
    if (!(await planFileAt(ports.codeHost, repository, path, commit))) {
      await countScanStart(ports, schedule, slot, missingPlanFile(path, repository.defaultBranch), name);
      continue;
    }
    await startScan(ports, { repository, plan: { name, path }, environment, commit, scan: { by: 'schedule', slot } });
    started.push(name);
  }
  return started;
}

/** Plans that a push applies to this environment, or that were applied there before. */
export async function plansReleasedIn(
  { table }: Pick<Ports, 'table'>,
  repository: Pick<Repository, 'id'>,
  policy: Policy,
  environment: string,
): Promise<Policy['plans']> {
  const isReleased = async ({ name: plan, events }: Policy['plans'][number]): Promise<boolean> =>
    events.push.includes(environment) ||
    (await hasHead(table, scopeKey({ repository: repository.id, plan, environment, scope: mainScope })));
  const has = await Promise.all(policy.plans.map(isReleased));
  return policy.plans.filter((_, at) => has[at]);
}

/**
 * Counts a time slot once. A scan for which no run could be created counts towards `drift.notify_after_failures` like a failed one.
 * @param problem why nothing started, or undefined if the environment's scans could start.
 * @param plan the only plan that the problem concerns.
 */
async function countScanStart(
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

const unreadableRepository: Problem = {
  code: 'CODE_HOST',
  message: 'The GitHub App cannot read the repository.',
  hint: 'Check the GitHub App’s installation and permissions.',
};

const missingPlanFile = (path: string, branch: string): Problem => ({
  code: 'PLAN_MISSING',
  message: `The plan file ${path} is not on ${branch}.`,
  hint: 'Restore the file, or correct `plans` in `lockkeeper.yaml`.',
});
