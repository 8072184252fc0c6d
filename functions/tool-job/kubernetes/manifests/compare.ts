import { entriesOf } from '../../../../shared/iac/kubernetes/manifests/inventory.ts';
import { inApplyOrder } from '../../../../shared/iac/kubernetes/manifests/order.ts';
import {
  helmReleaseOf,
  isMarked,
  isOurs,
  marked,
  markOf,
  otherLineOf,
  ownerMark,
  reasonNotOurs,
  withoutLiveFields,
} from '../../../../shared/iac/kubernetes/manifests/ownership.ts';
import { manifestsOf } from '../../../../shared/iac/kubernetes/manifests/revisions.ts';
import {
  addressOf,
  byAddress,
  definedKindOf,
  groupKindOf,
  isCrd,
  type KubeObject,
} from '../../../../shared/iac/kubernetes/object.ts';
import { expires } from '../../../../shared/iac/kubernetes/rollout/readiness.ts';
import { claimsOf, isNamespace, isStatefulSet } from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import { withEncodedData } from '../../../../shared/iac/kubernetes/secret-data.ts';
import type { KeptObject } from '../../../../shared/model/iac/cluster-work.ts';
import type { StackChange } from '../../../../shared/model/iac/tool-work.ts';
import { checkObjects } from '../access/open-cluster.ts';
import { type PlannedObjects, planObjects } from '../objects/plan-objects.ts';
import { type LiveObjects, readObjects } from '../objects/read-objects.ts';
import {
  formerOwners,
  isAdoption,
  judgeArrivals,
  mayShareCrd,
  passedOn,
  rejectHeld,
  takenBeforeRemoval,
  wasReceived,
} from '../rollout/hand-over.ts';
import { namespaceMissing } from '../rollout/namespaces.ts';
import { usedSources } from '../rollout/outputs.ts';
import { keptObject, planRemoval, type Removal, warnOfUnserved } from '../rollout/removal.ts';
import { describeNotRun, isRollback, withheldFrom } from '../rollout/rollback.ts';
import { findUnlisted, isRecordLost, keptUncertain, noneUnlisted, type Unlisted } from '../rollout/unlisted.ts';
import { isRecordOf, type Session, stateOf } from './records.ts';

/** What an apply of the manifests would do to the cluster as it is now. */
export interface Compared extends Omit<PlannedObjects, 'objects'> {
  /** Located, marked and in order. */
  readonly declared: readonly KubeObject[];
  /** What to send: `declared` without the fields that controllers have taken over, and without others' CRDs. */
  readonly applied: readonly KubeObject[];
  /** How each object in `applied` differs from the cluster. */
  readonly written: PlannedObjects['objects'];
  /** Without `terminating`. */
  readonly live: ReadonlyMap<string, KubeObject>;
  /** In a rollback: the Jobs that can expire, which its revision must remember as run. */
  readonly carried: readonly KubeObject[];
  /** The former owner of each object that is handed over, by address. */
  readonly handed: ReadonlyMap<string, string>;
  readonly removal: Removal;
  /** Without the completed revision's manifests, an edit cannot be told from a change of the files. */
  readonly seesDrift: boolean;
  /** The credentials may not read some of the objects. */
  readonly isPartial: boolean;
  /** The completed revision's manifests of the declared objects. */
  readonly previous: readonly KubeObject[];
}

/** Each line has its own, so that two which list one namespace do not remove each other's labels. */
export const managerOf = ({ cluster }: Session): string => `lockkeeper-${cluster.name}`;

/**
 * Writes nothing.
 * @param manifests empty for a destroy.
 * @throws ToolFailed `policy-denied`, `owned-by-other`, `plan-failed`
 */
export async function compareManifests(session: Session, manifests: readonly KubeObject[]): Promise<Compared> {
  const { job, kubectl, cluster } = session;
  const { inventory, secrets } = session.records;
  const all = await locate(session, manifests);
  const withheld = await withheldFrom(session, all);
  const located = all.filter((one) => !withheld.includes(one));
  const completed = inventory && manifestsOf(inventory.completed, inventory, secrets);
  const isUnfinished = inventory !== undefined && inventory.revision !== inventory.completed;
  const latest = isUnfinished ? manifestsOf(inventory.revision, inventory, secrets) : completed;
  const unlisted = await searchIfLost(session, latest);
  const { live, forbidden } = await readObjects(kubectl, [...entriesOf(inventory), ...unlisted.objects, ...located]);
  const existing = located.flatMap((one) => live.get(addressOf(one)) ?? []);
  const foreign = existing.filter((one) => !isOurs(one, cluster, inventory));
  const arrivals = await judgeArrivals(session, foreign);
  const handed = formerOwners(arrivals);
  const imports = byAddress(foreign.filter((one) => !handed.has(addressOf(one))));
  const isShared = (one: KubeObject): boolean =>
    mayShareCrd(session, one, arrivals) && otherLineOf(one, cluster) !== undefined;
  const shared = byAddress([...imports.values()].filter(isShared));
  rejectHeld(
    session,
    [...imports.keys()].filter((address) => !shared.has(address)).map((address) => arrivals.get(address)),
  );
  const removal = await removalOf(session, located, { live, forbidden }, unlisted);
  const [wanted, deleted] = [byAddress(located), byAddress(removal.deleted)];

  const previous = (completed ?? []).filter((one) => wanted.has(addressOf(one)));
  const sight = { seesDrift: completed !== undefined || !inventory?.completed, isPartial: forbidden.size > 0 };
  const unread = removal.deleted
    .filter((one) => forbidden.has(addressOf(one)))
    .map((one): StackChange => ({ address: addressOf(one), type: one.kind, actions: ['delete'], paths: [] }));

  async function compare(used: ReadonlyMap<string, KubeObject>): Promise<Compared> {
    const declared = located.map((manifest) => {
      const [address, found] = [addressOf(manifest), live.get(addressOf(manifest))];
      const owner = found && used.has(address) ? otherLineOf(found, cluster) : undefined;
      return marked(manifest, found, owner ?? cluster, owner === undefined && isAdoption(arrivals.get(address)));
    });
    const { plan, objects, terminating, finished, claims, takenContent } = await planObjects(job, kubectl, {
      desired: declared,
      previous,
      since: inventory?.removing ? [[]] : latest ? [latest] : [],
      attempted: removal.deleted,
      released: session.neighbours.released,
      handed,
      manager: managerOf(session),
      isOwn: (one) =>
        wanted.has(addressOf(one))
          ? used.has(addressOf(one)) || !imports.has(addressOf(one))
          : deleted.get(addressOf(one))?.metadata.uid === one.metadata.uid,
    });
    const differing = byAddress(plan.changes.flatMap(({ address }) => used.get(address) ?? []));
    if (differing.size > 0) {
      rejectHeld(
        session,
        [...differing.keys()].map((address) => arrivals.get(address)),
      );
      return compare(new Map([...used].filter(([address]) => !differing.has(address))));
    }
    const lost = byAddress(terminating);
    const toSend = new Map(objects.map(({ address, desired }) => [address, desired]));
    const applied = declared.flatMap((one) => (used.has(addressOf(one)) ? [] : (toSend.get(addressOf(one)) ?? [])));
    return {
      plan: { ...plan, changes: [...plan.changes, ...unread], ...describeNotRun(session, withheld) },
      declared,
      applied,
      written: objects.filter(({ address, desired }) => desired && !used.has(address)),
      previous,
      live: new Map([...live].filter(([address]) => !lost.has(address))),
      terminating,
      finished,
      takenContent,
      carried: isRollback(session) ? (completed ?? []).filter(expires) : [],
      handed,
      claims: new Map([...claims].filter(([address]) => !used.has(address))),
      removal,
      ...sight,
    };
  }
  return compare(shared);
}

async function locate(session: Session, manifests: readonly KubeObject[]): Promise<KubeObject[]> {
  const { job, kubectl, cluster, records } = session;
  if (job.work.destroys) return [];
  const plain = manifests.map(withoutLiveFields).map(withEncodedData);
  kubectl.hideSecrets(plain);
  const located = inApplyOrder(await kubectl.locate(plain, cluster.namespace));
  await checkObjects(session.access, located);
  const isListed = located.some((one) => isNamespace(one) && one.metadata.name === cluster.namespace);
  if (records.namespace === 'missing' && !cluster.createsNamespace && !isListed) throw namespaceMissing(session);
  usedSources(session, located);
  return located;
}

/** Whether the line has left the object in place, and another has taken it since. */
export const wasHandedOver = ({ cluster, records }: Session, live: KubeObject): boolean =>
  (otherLineOf(live, cluster) ?? helmReleaseOf(live)) !== undefined &&
  (records.inventory?.kept ?? []).some(({ metadata }) => metadata.uid === live.metadata.uid);

/** @param latest the manifests of the inventory's revision, all of which an intact inventory lists. */
async function searchIfLost(session: Session, latest: readonly KubeObject[] | undefined): Promise<Unlisted> {
  const { cluster, records } = session;
  const entries = byAddress(entriesOf(records.inventory));
  const isEdited =
    latest?.some((one) => !isCrd(one) && !expires(one) && !entries.has(addressOf(one))) ?? entries.size === 0;
  if (!isRecordLost(session, stateOf(records).state) && !(records.inventory && isEdited)) return noneUnlisted;
  const marks = { annotation: ownerMark, value: markOf(cluster), manager: managerOf(session) };
  return findUnlisted(session, { ...marks, isMarked: (one) => isMarked(one, cluster) });
}

/** Only what the inventory holds or has lost can be deleted, and only while it is the same object and still ours. */
async function removalOf(
  session: Session,
  declared: readonly KubeObject[],
  { live, forbidden }: Pick<LiveObjects, 'live' | 'forbidden'>,
  unlisted: Unlisted,
): Promise<Removal> {
  const { cluster, records } = session;
  const wanted = byAddress(declared);
  const [kinds, sets] = [new Set(declared.map(groupKindOf)), declared.filter(isStatefulSet)];
  const [leaving, staying, kept]: [KubeObject[], KubeObject[], KeptObject[]] = [[], [], []];
  const entries = byAddress([...unlisted.objects, ...entriesOf(records.inventory)]);
  const uncertain = unlisted.uncertain.filter((one) => !wanted.has(addressOf(one)) && !entries.has(addressOf(one)));
  kept.push(...uncertain.map((one) => keptUncertain(session, one)), ...unlisted.unseen);
  const served = await session.kubectl.kinds();
  const unserved = [...entries.values()].filter((one) => !wanted.has(addressOf(one)) && !served.has(groupKindOf(one)));
  warnOfUnserved(
    session,
    unserved.filter((one) => records.inventory?.objects.includes(one)),
  );
  const taken = await takenBeforeRemoval(session, live.values());
  for (const entry of [...entries.values()].filter((one) => !wanted.has(addressOf(one)))) {
    const object = live.get(addressOf(entry));

    // A plan's role may be unable to read Secrets. The apply then decides whether the object is still ours.
    if (forbidden.has(addressOf(entry))) leaving.push(entry);
    // The claim of a StatefulSet that has come back is in use again.
    if (object === undefined || sets.some((set) => claimsOf(set, [object]).length > 0)) continue;
    if (wasHandedOver(session, object) || taken.has(addressOf(object))) continue;
    // mutation-point: manifests.deletes-only-own
    const notOurs = reasonNotOurs(object, cluster, records.inventory);
    if (notOurs !== undefined) kept.push(keptObject(session, object, notOurs));
    else if (isCrd(object) && kinds.has(definedKindOf(object)) && !isRollback(session)) staying.push(object);
    else leaving.push(object);
  }
  kept.push(...staying.map((crd) => keptObject(session, crd, 'the line still declares objects of its kind')));
  const passed = await passedOn(session, leaving);
  const received = new Set((session.job.work.restores ?? cluster.undoes) && records.inventory?.received);
  const spared = leaving.filter((one) => passed.has(one) || received.has(addressOf(one)));
  for (const object of spared) {
    kept.push(keptObject(session, object, passed.get(object) ?? wasReceived));
    staying.push(object);
  }
  const removable = leaving.filter((one) => !spared.includes(one));
  // Whoever can write to the namespace can edit the inventory.
  await checkObjects(session.access, removable.filter(isNamespace));
  const removal = await planRemoval(session, removable, wanted, isRecordOf(session));
  await checkObjects(session.access, removal.deleted);
  return { ...removal, kept: [...kept, ...removal.kept], staying: [...staying, ...unserved, ...removal.staying] };
}
