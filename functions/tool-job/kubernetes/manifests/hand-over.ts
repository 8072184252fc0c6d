/**
 * Moves an object between two lines of a plan, whichever runs first. Each line reads the other's files in the same
 * commit: the old one leaves the object, and the new one takes it.
 */
import { ManifestError } from '../../../../shared/iac/kubernetes/manifest-yaml.ts';
import { entryFor, inventoryRef, parseInventory } from '../../../../shared/iac/kubernetes/manifests/inventory.ts';
import { helmReleaseOf, markOf, otherLineOf } from '../../../../shared/iac/kubernetes/manifests/ownership.ts';
import { addressOf, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import { isNamespace } from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import type { Neighbour } from '../../../../shared/model/iac/cluster-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { readObjects } from '../objects/read-objects.ts';
import type { Session } from './records.ts';
import { readManifests } from './render.ts';

/** The addresses in a line's files, with their placeholders. Undefined if the files cannot be read. */
async function declaredBy(session: Session, { manifests, namespace }: Neighbour): Promise<string[] | undefined> {
  try {
    const objects = await readManifests(session, session.tree, manifests);
    return (await session.kubectl.locate(objects, namespace)).map(addressOf);
  } catch (error) {
    const isInvalid = error instanceof ToolFailed && ['source-unusable', 'plan-failed'].includes(error.failure.cause);
    if (isInvalid || error instanceof ManifestError) return undefined;
    throw error;
  }
}

/** Those of the live objects that another line now declares, each with that line. */
export async function passedOn(session: Session, leaving: readonly KubeObject[]): Promise<Map<KubeObject, Neighbour>> {
  const objects = leaving.filter((one) => !isNamespace(one));
  const passed = new Map<KubeObject, Neighbour>();
  for (const line of objects.length === 0 || session.job.work.destroys ? [] : (session.cluster.neighbours ?? [])) {
    const declared = new Set(await declaredBy(session, line));
    for (const object of objects) if (declared.has(addressOf(object))) passed.set(object, line);
  }
  return passed;
}

/**
 * Those of the live objects that another line's inventory lists, and that its files no longer declare. A restore undoes
 * the commit that has those files, so it takes its objects back whatever they say.
 */
export async function released(session: Session, objects: readonly KubeObject[]): Promise<KubeObject[]> {
  const { kubectl, cluster } = session;
  const found: KubeObject[] = [];
  for (const line of cluster.neighbours ?? []) {
    const theirs = objects.filter((one) => {
      const owner = otherLineOf(one, cluster);
      return owner && markOf(owner) === markOf(line) && helmReleaseOf(one) === undefined;
    });
    if (theirs.length === 0) continue;
    const declared = session.job.work.restores ? [] : await declaredBy(session, line);
    if (declared === undefined) continue;
    const [stored] = (await readObjects(kubectl, [inventoryRef(line)])).live.values();
    const inventory = stored && parseInventory(stored);
    const isListed = (one: KubeObject): boolean => {
      const entry = entryFor(inventory, one);
      // An apply that failed while it wrote has recorded no UID.
      return entry !== undefined && (entry.metadata.uid ?? one.metadata.uid) === one.metadata.uid;
    };
    found.push(...theirs.filter((one) => isListed(one) && !declared.some((address) => mayName(address, one))));
  }
  return found;
}

/** The other line's `values` are not known here, so a placeholder can stand for anything. */
function mayName(address: string, object: KubeObject): boolean {
  const [start = '', ...rest] = address.split(/\$\{\w+\}/);
  const actual = addressOf(object);
  return rest.length === 0 ? actual === address : actual.startsWith(start) && actual.endsWith(rest.at(-1) ?? '');
}
