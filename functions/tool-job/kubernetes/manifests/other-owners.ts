import { inventoryRef, type Line, parseInventory } from '../../../../shared/iac/kubernetes/manifests/inventory.ts';
import { helmReleaseOf, markOf, otherLineOf } from '../../../../shared/iac/kubernetes/manifests/ownership.ts';
import { addressOf, byAddress, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { readObjects } from '../objects/read-objects.ts';
import { moveAdvice } from '../rollout/change-owner.ts';
import type { Rollout } from '../rollout/rollout.ts';

/**
 * Refuses to take an object from a Helm release, or from a line whose inventory still lists it.
 * @param objects live objects that the line would import.
 * @throws ToolFailed `owned-by-other`
 */
export async function rejectOwnedByOthers(
  { job, kubectl, cluster }: Rollout,
  objects: readonly KubeObject[],
): Promise<void> {
  const owners = objects.flatMap((object) => otherLineOf(object, cluster) ?? []);
  const { live, forbidden } = await readObjects(kubectl, owners.map(inventoryRef));
  function holds(owner: Line, object: KubeObject): boolean {
    const address = addressOf(inventoryRef(owner));
    const stored = live.get(address);
    const inventory = stored && parseInventory(stored);
    return inventory
      ? byAddress(inventory.objects).has(addressOf(object))
      : stored !== undefined || forbidden.has(address);
  }
  const refusals = objects.flatMap((object) => {
    const [release, owner] = [helmReleaseOf(object), otherLineOf(object, cluster)];
    const advice = `If both declare it, remove it from one. ${moveAdvice(cluster, object)}`;
    if (release !== undefined) return [`${addressOf(object)} belongs to the Helm release ${release}. ${advice}`];
    if (owner === undefined || !holds(owner, object)) return [];
    const moved = owner.namespace === cluster.namespace ? ` If the folder moved, set \`name: ${owner.name}\`.` : '';
    return [`${addressOf(object)} belongs to the manifests ${markOf(owner)}. ${advice}${moved}`];
  });
  // mutation-point: manifests.other-owner
  if (refusals.length === 0) return;
  const more = refusals.length > 1 ? ` Objects of others in all: ${refusals.length}.` : '';
  throw new ToolFailed({ cause: 'owned-by-other', message: job.log.mask(`${refusals[0]}${more}`) });
}
