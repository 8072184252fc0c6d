import type { ScanMessage } from '../../events/control-message.ts';
import { findPolicy } from '../intake/policy.ts';
import { readHead } from '../ledger/head.ts';
import { planFileAt } from '../plan/plan-path.ts';
import { mainScope } from '../plan/scope.ts';
import { inEnvironment } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import type { Repository } from '../ports/code-host.ts';
import type { ControlWorld } from '../run/world.ts';
import { scopeKey } from '../table/keys.ts';
import { endScans, moveOn, readScan } from './note-scans.ts';
import { type ScanItem, slotAt } from './scan-item.ts';
import { startScan } from './start-scan.ts';

/**
 * Starts an environment's scans for one time slot under the current policy, then advances the schedule. Safe to repeat after a crash, because
 * run ids are derived from the slot. Skips slots that were already handled or are more than one interval old.
 */
export async function beginScans(world: ControlWorld, { group, environment, slot }: ScanMessage): Promise<void> {
  const item = await readScan(world, group, environment);
  if (!item || item.next > slot) return;
  const about = { repository: group, environment, slot };
  if (world.clock.now() - Date.parse(slot) > item.scheduleMs) {
    world.log.warn('skipped a scan that is more than one interval late', about);
    return void (await moveOn(world, item, after(slotAt(item, world.clock.now()), item.scheduleMs)));
  }
  const repository = await served(world, item);
  if (!repository) {
    world.log.warn('disabled scans: the repository is missing, inaccessible or not on the allow-list', about);
    return endScans(world, item);
  }
  const { policy, broken } = await findPolicy(world, repository);
  if (broken) {
    world.log.warn('skipped a scan: the policy is invalid', { ...about, code: broken.code });
    return void (await moveOn(world, item, after(slot, item.scheduleMs)));
  }
  const { drift } = inEnvironment(policy, environment);
  if (!drift.enabled) return endScans(world, item);
  const plans = await start(world, repository, policy, environment, slot);
  await moveOn(world, item, after(slot, drift.scheduleMs), { plans, scheduleMs: drift.scheduleMs });
}

const after = (slot: string, scheduleMs: number): string => new Date(Date.parse(slot) + scheduleMs).toISOString();

async function served(world: ControlWorld, { repository }: ScanItem): Promise<Repository | undefined> {
  const found = await world.codeHost.repository(repository);
  return found?.id === repository.id && world.serves(found) ? found : undefined;
}

/** Starts one scan per plan and returns the plan names. */
async function start(world: ControlWorld, repository: Repository, policy: Policy, environment: string, slot: string): Promise<string[]> {
  const commit = await world.codeHost.defaultTip(repository);
  if (commit === undefined) return [];
  const started: string[] = [];
  for (const { name, path } of await plansReleasedIn(world, repository, policy, environment)) {
    if (!(await planFileAt(world.codeHost, repository, path, commit))) continue;
    await startScan(world, { repository, plan: { name, path }, environment, commit, scan: { by: 'schedule', slot } });
    started.push(name);
  }
  return started;
}

/** Plans that a push applies to this environment, or that were applied there before. */
export async function plansReleasedIn(
  { table }: Pick<ControlWorld, 'table'>,
  repository: Pick<Repository, 'id'>,
  policy: Policy,
  environment: string,
): Promise<Policy['plans']> {
  const has = await Promise.all(
    policy.plans.map(async ({ name, events }) => {
      if (events.push.includes(environment)) return true;
      return (await readHead(table, scopeKey({ repository: repository.id, plan: name, environment, scope: mainScope }))) !== undefined;
    }),
  );
  return policy.plans.filter((_, at) => has[at]);
}
