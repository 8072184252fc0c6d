/** Asks an owner's own records in the cluster which objects it still has. */

import { orUndefined } from '../../../../shared/errors/error.ts';
import { isNamespaceName } from '../../../../shared/iac/kubernetes/limits.ts';
import { inventoryRef, parseInventory } from '../../../../shared/iac/kubernetes/manifests/inventory.ts';
import { completedManifests, revisionRefs } from '../../../../shared/iac/kubernetes/manifests/revisions.ts';
import { addressOf, isSecret, type KubeObject, textAt } from '../../../../shared/iac/kubernetes/object.ts';
import type { ObjectOwner } from '../../../../shared/model/iac/scope-releases.ts';
import { hasSucceeded, inEffect, installation } from '../helm/release/history.ts';
import { objectsIn } from '../helm/release/rendering.ts';
import { parseRevisions, type Revision } from '../helm/release/revisions.ts';
import { wholeRendering } from '../helm/release/rollback-note.ts';
import { objectsOf } from '../objects/client.ts';
import { readObjects } from '../objects/read-objects.ts';
import type { Holding } from '../rollout/neighbours.ts';
import type { Rollout } from '../rollout/rollout.ts';

/** @param object one that has the owner's marks. */
export async function readHolding(rollout: Rollout, owner: ObjectOwner, object: KubeObject): Promise<Holding> {
  if (owner.tool === 'kubectl') return readInventory(rollout, owner);
  // By default, Flux keeps the history beside its HelmRelease.
  const places = new Set([
    owner.namespace,
    object.metadata.labels?.['helm.toolkit.fluxcd.io/namespace'] ?? owner.namespace,
  ]);
  if (![...places].every(isNamespaceName) || !/^[a-z0-9][a-z0-9.-]*$/.test(owner.name)) return 'unreadable';
  for (const namespace of places) {
    const objects = await readHistory(rollout, owner, namespace, inEffect);
    if (!objects) return 'unreadable';
    if (objects.length > 0) return new Set(objects.map(addressOf));
  }
  return new Set();
}

async function readInventory({ kubectl }: Rollout, owner: ObjectOwner): Promise<Holding> {
  const { live, forbidden } = await readObjects(kubectl, [inventoryRef(owner)]);
  const [stored] = live.values();
  const inventory = stored && parseInventory(stored);
  return forbidden.size > 0 || (stored && !inventory) ? 'unreadable' : new Set(inventory?.objects.map(addressOf));
}

/** What the owner declared in its last two successful revisions, oldest first. Empty if that cannot be read. */
export async function readReleased(rollout: Rollout, owner: ObjectOwner): Promise<KubeObject[]> {
  if (owner.tool === 'helm')
    return (await readHistory(rollout, owner, owner.namespace, (all) => all.filter(hasSucceeded).slice(-2))) ?? [];
  const { live } = await readObjects(rollout.kubectl, [inventoryRef(owner), ...revisionRefs(owner)]);
  const stored = live.get(addressOf(inventoryRef(owner)));
  const inventory = stored && parseInventory(stored);
  return inventory ? completedManifests(inventory, [...live.values()].filter(isSecret)) : [];
}

/** The objects of some revisions, or undefined if they cannot be read. Helm keeps them in Secrets or ConfigMaps. */
async function readHistory(
  { kubectl }: Rollout,
  owner: ObjectOwner,
  namespace: string,
  pick: (installed: readonly Revision[]) => Revision[],
): Promise<KubeObject[] | undefined> {
  const where = [`--namespace=${namespace}`, `--selector=owner=helm,name=${owner.name}`];
  const output = await kubectl.call(['get', 'secrets,configmaps', ...where, '--output=json']);
  if (output.exit !== 0) return undefined;
  const items = objectsOf(output).map((one) =>
    isSecret(one)
      ? one
      : { ...one, data: { release: Buffer.from(textAt(one, 'data', 'release') ?? '').toString('base64') } },
  );
  const objects = orUndefined(() =>
    pick(installation(parseRevisions(JSON.stringify({ items }), owner.name))).flatMap((one) =>
      wholeRendering(one).documents.flatMap(objectsIn),
    ),
  );
  return objects && kubectl.locate(objects, owner.namespace);
}
