/**
 * A rollback leaves Jobs and CRDs as they are. A Job may be a migration, and an earlier CRD may drop fields from
 * stored objects. They leave the declaration and are kept, so the next release updates or deletes them.
 */
import { addressOf, groupKindOf, isCrd, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import { isTerminating } from '../../../../shared/iac/kubernetes/terminating.ts';
import type { Hook } from '../../../../shared/model/iac/cluster-work.ts';
import type { StackPlan } from '../../../../shared/model/iac/tool-work.ts';
import { readObjects } from '../objects/read-objects.ts';
import type { Rollout } from './rollout.ts';

export const isRollback = ({ cluster, job }: Rollout): boolean => cluster.rollsBack === true && !job.work.destroys;

const isJob = (object: KubeObject): boolean => groupKindOf(object) === 'Job.batch';

/** Completes "kept because …". Undefined outside a rollback, and for other kinds. */
export function reasonToLeave(rollout: Rollout, object: KubeObject): string | undefined {
  if (!isRollback(rollout)) return undefined;
  if (isJob(object)) return 'a rollback leaves Jobs as they are';
  return isCrd(object) ? 'a rollback does not downgrade or delete a CRD' : undefined;
}

/** The declared objects that a rollback does not apply: every Job, and each CRD that exists. */
export async function withheldFrom(rollout: Rollout, declared: readonly KubeObject[]): Promise<KubeObject[]> {
  if (!isRollback(rollout)) return [];
  const { live, forbidden } = await readObjects(rollout.kubectl, declared.filter(isCrd));
  const exists = (address: string): boolean =>
    forbidden.has(address) || (live.has(address) && !isTerminating(live.get(address)));
  return declared.filter((one) => isJob(one) || exists(addressOf(one)));
}

/** @param hooks those that a release would run. */
export function describeNotRun(
  { job }: Rollout,
  withheld: readonly KubeObject[],
  hooks: readonly Hook[] = [],
): Pick<StackPlan, 'notRun'> {
  const addresses = [...hooks.map(({ address }) => address), ...withheld.filter(isJob).map(addressOf)];
  return addresses.length > 0 ? { notRun: addresses.map((address) => job.log.mask(address)) } : {};
}
