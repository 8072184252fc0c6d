import {
  addressOf,
  byAddress,
  definedKindOf,
  isCrd,
  type KubeObject,
  listAt,
  refOf,
  serializeObjects,
  textAt,
} from '../../../../shared/iac/kubernetes/object.ts';
import { isOurNamespace } from '../../../../shared/iac/kubernetes/rollout/namespace-content.ts';
import { isNamespace, isVolume, reasonToKeep } from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import type { KeptObject } from '../../../../shared/model/iac/cluster-work.ts';
import { foreignText, listed } from '../../../../shared/text/quoted.ts';
import { listObjects } from '../objects/read-objects.ts';
import { type DependentClaim, dependentClaims, detachClaims } from './claims.ts';
import { type Mover, passedOn } from './hand-over.ts';
import { holdsText, type IsRecord, readNamespace, reasonToKeepNamespace } from './namespaces.ts';
import { reasonToLeave } from './rollback.ts';
import { type Rollout, showWaiting } from './rollout.ts';
import { stillThere, waitUntilGone } from './wait.ts';

export interface Removal {
  /** Live objects. */
  readonly deleted: readonly KubeObject[];
  readonly kept: readonly KeptObject[];
  /** The live objects of `kept`. */
  readonly staying: readonly KubeObject[];
  /** Kept claims that the cluster would delete with their owners. */
  readonly endangered: readonly DependentClaim[];
}

/**
 * Decides what goes and what stays, and writes nothing. Adds the claims of StatefulSets and, in a destroy, the line's
 * namespace if we created it.
 * @param leaving live objects that the line owns and no longer declares.
 * @param wanted what it declares, by address.
 */
export async function planRemoval(
  rollout: Mover,
  leaving: readonly KubeObject[],
  wanted: ReadonlyMap<string, unknown>,
  isRecord: IsRecord,
): Promise<Removal> {
  const { job, cluster } = rollout;
  const reasons = new Map<KubeObject, string | undefined>();
  const deleted = (): KubeObject[] => [...reasons].flatMap(([object, reason]) => (reason ? [] : [object]));
  const staying = (): KubeObject[] => [...reasons].flatMap(([object, reason]) => (reason ? [object] : []));
  // mutation-point: rollout.keeps
  for (const object of leaving.filter((one) => !isNamespace(one))) reasons.set(object, reasonToKeep(object, cluster));
  for (const object of leaving) {
    const reason = reasonToLeave(rollout, object);
    if (reason) reasons.set(object, reason);
  }
  for (const crd of deleted().filter(isCrd)) reasons.set(crd, await reasonToKeepCrd(rollout, crd, deleted()));
  const claims = await sparingDeclared(rollout, await dependentClaims(rollout, deleted()), wanted);
  const listed = byAddress(leaving);
  for (const { claim, reason } of claims)
    if (!listed.has(addressOf(claim)) && !wanted.has(addressOf(claim))) reasons.set(claim, reason);
  const own = job.work.destroys ? await ownNamespace(rollout) : [];
  for (const namespace of byAddress([...own, ...leaving.filter(isNamespace)]).values()) {
    const { name } = namespace.metadata;
    const inside = staying().filter(({ metadata }) => metadata.namespace === name);
    if (!job.work.destroys && name === cluster.namespace) reasons.set(namespace, 'the line still uses it');
    else if (inside.length > 0) reasons.set(namespace, holdsText(job, inside));
    else reasons.set(namespace, await reasonToKeepNamespace(rollout, namespace, deleted(), isRecord));
  }
  return {
    deleted: deleted(),
    kept: staying().map((object) => keptObject(rollout, object, reasons.get(object) ?? '')),
    staying: staying(),
    endangered: claims.filter(({ reason, owners }) => reason !== undefined && owners.length > 0),
  };
}

/** A commit that replaces a StatefulSet may declare its claim, in this line or another. */
async function sparingDeclared(
  mover: Mover,
  claims: readonly DependentClaim[],
  wanted: ReadonlyMap<string, unknown>,
): Promise<DependentClaim[]> {
  const passed = await passedOn(
    mover,
    claims.flatMap(({ claim, reason }) => (reason ? [] : [claim])),
  );
  return claims.map((one) => ({
    ...one,
    reason: one.reason ?? (wanted.has(addressOf(one.claim)) ? 'the line declares it' : passed.get(one.claim)),
  }));
}

/** The line goes on listing such objects, because their API may only be down. */
export function warnOfUnserved({ job }: Rollout, leaving: readonly KubeObject[]): void {
  const next = job.work.destroys ? 'delete what remains by hand' : 'the next run deletes what remains';
  const message = `The line drops ${listed(leaving.map(addressOf), 'and', 3)} without a deletion, because the cluster does not serve that kind. If it does again, ${next}.`;
  if (leaving.length > 0) job.warn({ code: 'TOOL_WARNING', message: job.log.mask(message) });
}

export const keptObject = ({ job: { log } }: Rollout, object: KubeObject, reason: string): KeptObject => ({
  address: log.mask(addressOf(object)),
  reason: foreignText(log.mask(reason)).slice(0, 1000).toWellFormed(),
});

async function ownNamespace(rollout: Rollout): Promise<KubeObject[]> {
  const found = await readNamespace(rollout);
  return typeof found !== 'string' && isOurNamespace(found) ? [found] : [];
}

/** Makes sure that the kept claims outlive their owners. Call it before anything deletes those. */
export const protectKept = (rollout: Rollout, { endangered }: Removal): Promise<void> =>
  detachClaims(rollout, endangered);

/**
 * Deletes those of the live objects that still have their UID, except namespaces, and waits until they are gone.
 * Objects with finalizers go first, because their controller may be among the others.
 * @throws ToolFailed `not-ready`, `apply-failed`
 */
export async function deleteObjects(rollout: Rollout, objects: readonly KubeObject[]): Promise<void> {
  const all = objects.filter((one) => !isNamespace(one));
  const isFirst = (one: KubeObject): boolean => one.metadata.finalizers !== undefined && !isVolume(one) && !isCrd(one);
  for (const batch of [all.filter(isFirst), all.filter((one) => !isFirst(one))]) await deleteAndWait(rollout, batch);
}

async function deleteAndWait(rollout: Rollout, objects: readonly KubeObject[]): Promise<void> {
  const { kubectl, job } = rollout;
  const present = await stillThere(rollout, objects);
  showWaiting(rollout, objects, present);
  if (present.length === 0) return;
  const args = ['delete', '--filename=-', '--ignore-not-found', '--wait=false', '--cascade=background'];
  const output = await kubectl.call(args, { input: serializeObjects(present.map(refOf)) });
  job.log.append(output.stdout.toString().trimEnd());
  if (output.exit !== 0) throw kubectl.failure('delete the objects', output);
  await waitUntilGone(rollout, present);
}

/**
 * The last step of a removal, after the tool's records are gone. Looks into each namespace again, and returns what
 * the removal has kept in all.
 *
 * Two lines that share a namespace each see the other's objects when they plan. So in an unprotected environment, a
 * destroy also deletes our namespace if it has become empty since.
 */
export async function removeNamespaces(
  rollout: Rollout,
  { deleted, kept }: Pick<Removal, 'deleted' | 'kept'>,
  isRecord: IsRecord = () => false,
): Promise<KeptObject[]> {
  const { job, cluster } = rollout;
  const own = job.work.destroys && !cluster.isProtected ? await ownNamespace(rollout) : [];
  const planned = deleted.filter((one) => isNamespace(one) && !byAddress(own).has(addressOf(one)));
  const result = new Map(kept.map((one) => [one.address, one]));
  for (const namespace of [...(await stillThere(rollout, planned)), ...own]) {
    const reason = await reasonToKeepNamespace(rollout, namespace, deleted, isRecord);
    const verdict = keptObject(rollout, namespace, reason ?? '');
    result.delete(verdict.address);
    if (reason === undefined) await deleteAndWait(rollout, [namespace]);
    else result.set(verdict.address, verdict);
  }
  return [...result.values()];
}

/**
 * Deleting a CRD deletes every object of its kind, in every namespace.
 * Completes "kept because …". Undefined if the CRD takes nothing along that the removal does not delete anyway.
 * @param deleted live objects.
 */
async function reasonToKeepCrd(
  { job, kubectl }: Rollout,
  crd: KubeObject,
  deleted: readonly KubeObject[],
): Promise<string | undefined> {
  const served = (await kubectl.kinds()).get(definedKindOf(crd));
  if (!served) return undefined;
  const { objects, errors } = await listObjects(kubectl, [served.resource], undefined);
  if (errors !== undefined) return 'the objects of its kind cannot be listed';
  const uids = new Set(deleted.map(({ metadata }) => metadata.uid));
  const goesAnyway = (object: KubeObject): boolean => {
    const owners = listAt(object, 'metadata', 'ownerReferences').map((owner) => textAt(owner, 'uid'));
    return uids.has(object.metadata.uid) || (owners.length > 0 && owners.every((uid) => uids.has(uid)));
  };
  const remaining = objects.filter((object) => !goesAnyway(object));
  return remaining.length === 0 ? undefined : holdsText(job, remaining);
}
