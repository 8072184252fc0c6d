/** The claims that a removal affects without listing them. */

import { markedOwner, ownerOfLine, ownerText } from '../../../../shared/iac/kubernetes/manifests/object-owner.ts';
import { type KubeObject, listAt, textAt } from '../../../../shared/iac/kubernetes/object.ts';
import {
  claimsOf,
  isCustom,
  isStatefulSet,
  predates,
  reasonToKeep,
} from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import { isSameOwner } from '../../../../shared/model/iac/scope-releases.ts';
import { listObjects } from '../objects/read-objects.ts';
import { namespacesOf, type Rollout } from './rollout.ts';

export interface DependentClaim {
  readonly claim: KubeObject;
  /** Why it is kept, if it is. */
  readonly reason: string | undefined;
  /** The deleted objects that would take it along. */
  readonly owners: readonly KubeObject[];
}

const hasTemplates = (object: KubeObject): boolean =>
  isStatefulSet(object) && listAt(object, 'spec', 'volumeClaimTemplates').length > 0;

/** @param deleted live objects. @throws ToolFailed if the claims that must stay cannot be listed. */
export async function dependentClaims(
  { kubectl, cluster }: Rollout,
  deleted: readonly KubeObject[],
): Promise<DependentClaim[]> {
  // An operator's resource, such as a database, may own claims too.
  const parents = deleted.filter((one) => hasTemplates(one) || isCustom(one));
  const found: DependentClaim[] = [];
  for (const namespace of namespacesOf(parents)) {
    const { objects, errors } = await listObjects(kubectl, ['persistentvolumeclaims'], namespace);
    if (errors !== undefined && !cluster.deletesVolumes)
      throw kubectl.failure(`list the claims in ${namespace}, which must be kept`, { stderr: errors });
    for (const claim of objects) {
      const uids = listAt(claim, 'metadata', 'ownerReferences').map((owner) => textAt(owner, 'uid'));
      const set = parents.find((one) => hasTemplates(one) && claimsOf(one, [claim]).length > 0);
      const owners = parents.filter((one) => uids.includes(one.metadata.uid) || (one === set && deletesClaims(set)));
      const older = set && predates(claim, set) ? 'it is older than its StatefulSet' : undefined;
      const owner = markedOwner(claim);
      const declared =
        owner && !isSameOwner(owner, ownerOfLine(cluster)) ? `it belongs to ${ownerText(owner)}` : undefined;
      if (set || owners.length > 0)
        found.push({ claim, owners, reason: reasonToKeep(claim, cluster) ?? older ?? declared });
    }
  }
  return found;
}

const deletesClaims = (object: KubeObject): boolean =>
  isStatefulSet(object) && textAt(object, 'spec', 'persistentVolumeClaimRetentionPolicy', 'whenDeleted') === 'Delete';

/**
 * Removes the owners from the claims. A StatefulSet's controller would put its own back, so its policy changes first.
 */
export async function detachClaims({ kubectl }: Rollout, claims: readonly DependentClaim[]): Promise<void> {
  async function patch({ metadata: { name, namespace } }: KubeObject, resource: string, change: object): Promise<void> {
    const args = ['patch', resource, `--namespace=${namespace}`, `--patch=${JSON.stringify(change)}`, '--', name];
    const output = await kubectl.call(args);
    if (output.exit !== 0) throw kubectl.failure('detach a claim that must be kept from its owner', output);
  }
  for (const set of new Set(claims.flatMap(({ owners }) => owners.filter(deletesClaims))))
    await patch(set, 'statefulsets.apps', {
      spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain' } },
    });
  for (const { claim, owners } of claims) {
    const ownerReferences = owners.map(({ metadata: { uid } }) => ({ $patch: 'delete', uid }));
    await patch(claim, 'persistentvolumeclaims', { metadata: { ownerReferences } });
  }
}
