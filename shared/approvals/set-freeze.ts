import type { Freeze } from '../model/approval/freeze.ts';
import type { Policy } from '../model/config/policy.ts';
import { assertKnownEnvironment, isProtected } from '../policy/policy.ts';
import type { Objects } from '../ports/objects.ts';
import type { DashboardPorts } from '../store/dashboard/issue-item.ts';
import { type FreezeOrigin, freeze, unfreeze } from '../store/freezes/freeze.ts';
import { checkSide } from '../store/sides/environment-side.ts';
import { wakeAfterHold } from './gate/wake-held.ts';

/** A freeze's unparsed end time and reason, or `thaw` to unfreeze. */
export type FreezeChange = { readonly until: string; readonly reason: string } | 'thaw';

/**
 * Freezes or unfreezes an environment, then updates the dashboard and wakes the affected runs that await approval. After a crash, the sweep
 * wakes them.
 * @throws LockkeeperError ENV_UNKNOWN; STATE_ROLE; USAGE for an invalid end or reason.
 */
export async function setFreeze(
  ports: DashboardPorts & { readonly objects: Objects },
  {
    policy,
    repository,
    environment,
  }: { readonly policy: Policy; readonly repository: { readonly id: string }; readonly environment: string },
  change: FreezeChange,
  origin: FreezeOrigin,
): Promise<Freeze | undefined> {
  assertKnownEnvironment(policy, environment);
  const use = { repository: repository.id, environment, isProtected: isProtected(policy, environment) };
  await checkSide(ports, { ...use, access: 'write' });
  const created =
    change === 'thaw'
      ? undefined
      : await freeze(ports, repository.id, environment, origin, change.until, change.reason);
  if (change === 'thaw') await unfreeze(ports, repository.id, environment, origin);
  await wakeAfterHold(ports, repository.id, [environment]);
  return created;
}
