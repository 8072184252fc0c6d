/**
 * Moves an object between two lines of a scope, whichever runs first. Each line renders the other in the same commit:
 * the old one leaves the object, and the new one takes it.
 */

import { isLineManager } from '../../../../shared/iac/kubernetes/fields/managers.ts';
import { managerNames } from '../../../../shared/iac/kubernetes/managed-fields.ts';
import {
  markedOwner,
  mayBeOwner,
  mayRead,
  ownerOfLine,
  ownerText,
} from '../../../../shared/iac/kubernetes/manifests/object-owner.ts';
import {
  adoptedMark,
  helmName,
  helmNamespace,
  helmReleaseOf,
  markOf,
  ownerMark,
  wasAdopted,
} from '../../../../shared/iac/kubernetes/manifests/ownership.ts';
import { addressOf, isCrd, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import { kubectlTarget } from '../../../../shared/iac/kubernetes/rollout/rejection-advice.ts';
import { isNamespace } from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import type { ClusterWork } from '../../../../shared/model/iac/cluster-work.ts';
import { type DeclaredRelease, isSameOwner, type ObjectOwner } from '../../../../shared/model/iac/scope-releases.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { Holding, Neighbours } from './neighbours.ts';
import type { Rollout } from './rollout.ts';

export interface Mover extends Rollout {
  readonly neighbours: Neighbours;
}

/**
 * Those of the leaving objects that another line declares, or may declare. Each text completes "kept because …".
 * @throws ToolFailed `owned-by-other` in a prune.
 */
export async function passedOn(
  { job, neighbours }: Mover,
  leaving: readonly KubeObject[],
): Promise<Map<KubeObject, string>> {
  if (leaving.length === 0) return new Map();
  const { declared, unreadable } = await neighbours.list();
  const [certain, uncertain] = [new Map<KubeObject, string>(), new Map<KubeObject, string>()];
  const byHand = 'delete it by hand if it is unused';
  const markUncertain = (objects: readonly KubeObject[], why: string): void => {
    for (const object of objects)
      uncertain.set(object, `${why}; ${job.work.destroys ? byHand : 'a later run deletes it if no line declares it'}`);
  };
  for (const path of unreadable) markUncertain(leaving, `${path} is invalid, and may declare it`);
  for (const line of declared) {
    const rendered = await neighbours.render(line);
    for (const object of leaving) {
      if (!rendered) markUncertain([object], `line ${line.line} cannot be rendered, and may declare it`);
      else if (!rendered.addresses.includes(addressOf(object))) {
        if (mayDeclare(rendered.addresses, object) || rendered.mayHide(object))
          uncertain.set(
            object,
            `line ${line.line} may declare it, depending on a secret, an output or the cluster; ${byHand}`,
          );
      } else if (!neighbours.isHere(line))
        markUncertain([object], `line ${line.line} declares it, and may use this cluster`);
      else if (job.work.destroys && !isCrd(object) && !isNamespace(object)) throw notTakenYet(job, object, line);
      else certain.set(object, `it moves to ${ownerText(line)}`);
    }
  }
  return new Map([...uncertain, ...certain]);
}

/** The addresses that other lines of the scope have taken. A removal does not list them as kept: they are still managed, or go with those lines. */
export async function takenBeforeRemoval(
  { job, cluster, neighbours }: Mover,
  live: Iterable<KubeObject>,
): Promise<ReadonlySet<string>> {
  const taken = new Set<string>();
  for (const object of job.work.destroys ? live : []) {
    const owner = markedOwner(object);
    if (!owner || isSameOwner(owner, ownerOfLine(cluster))) continue;
    if ((await neighbours.list()).recorded.some((one) => isSameOwner(one, owner))) taken.add(addressOf(object));
  }
  return taken;
}

/** After the prune, the object would have no owner to hand it over. */
const notTakenYet = ({ log }: Rollout['job'], object: KubeObject, { line }: DeclaredRelease): ToolFailed =>
  new ToolFailed({
    cause: 'owned-by-other',
    message: log.mask(
      `Line ${line} declares ${addressOf(object)}, and has not taken it over yet. Apply its plan first. Nothing was deleted.`,
    ),
  });

const mayDeclare = (addresses: readonly string[], object: KubeObject): boolean =>
  addresses.some((address) => mayRead(address, addressOf(object)));

/** What a line may do with an existing object that it declares and does not own. */
export type Arrival =
  /** Its owner is in this scope, and no longer declares it. */
  | { readonly is: 'handed-over'; readonly from: string; readonly isAdopted: boolean }
  /** It has no owner, or one that is gone or has let go of it. */
  | { readonly is: 'adoptable' }
  | { readonly is: 'held'; readonly refusal: string };

/** By address. Writes nothing. @param objects live objects without this line's marks. */
export async function judgeArrivals(mover: Mover, objects: readonly KubeObject[]): Promise<Map<string, Arrival>> {
  const arrivals = new Map<string, Arrival>();
  for (const theirs of Map.groupBy(objects, (one) => JSON.stringify(markedOwner(one))).values()) {
    const owner = theirs[0] && markedOwner(theirs[0]);
    let holding: Holding | undefined;
    for (const object of theirs) {
      const inScope = owner && (await judgeInScope(mover, owner, object));
      if (owner && !inScope) holding ??= await mover.neighbours.holdingOf(owner, object);
      arrivals.set(
        addressOf(object),
        inScope ?? (owner && holding && judgeOutside(mover, owner, object, holding)) ?? { is: 'adoptable' },
      );
    }
  }
  return arrivals;
}

const held = (object: KubeObject, owner: ObjectOwner, rest: string): Arrival => ({
  is: 'held',
  refusal: `${addressOf(object)} belongs to ${ownerText(owner)}, ${rest}`,
});

/** Undefined unless the owner is of this scope. */
async function judgeInScope(
  { job, cluster, neighbours }: Mover,
  owner: ObjectOwner,
  object: KubeObject,
): Promise<Arrival | undefined> {
  const { declared, recorded } = await neighbours.list();
  const lines = declared.filter((one) => mayBeOwner(one, owner));
  const record = recorded.find((one) => isSameOwner(one, owner));
  const isAdopted = wasAdopted(object) || (owner.tool === 'helm' && record?.isAdopted === true);
  const handed = { is: 'handed-over', from: ownerText(owner), isAdopted } as const;
  // A restore undoes the commit that has those lines, so it takes its objects back whatever they declare.
  if (job.work.restores) return lines.length > 0 ? handed : undefined;
  for (const line of record ? lines : lines.filter((one) => isSameOwner(one, owner))) {
    const { addresses } = (await neighbours.render(line)) ?? {};
    if (addresses?.includes(addressOf(object)))
      return held(object, owner, `and line ${line.line} still declares it. Remove it from one of the two lines.`);
    if (addresses && !mayDeclare(addresses, object)) continue;
    const why = addresses ? 'takes a name from a secret or an output' : 'cannot be rendered';
    return held(
      object,
      owner,
      `and line ${line.line} may still declare it: that line ${why}. ${moveAdvice(cluster, object)}`,
    );
  }
  for (const line of record && !isNamespace(object) ? declared.filter(neighbours.isHere) : [])
    if ((await neighbours.render(line))?.addresses.includes(addressOf(object)))
      return held(object, owner, `and line ${line.line} would take it too. Remove it from one of the two lines.`);
  // A copy of an object has its marks, but was not written by its owner.
  // mutation-point: ownership.own-scope
  return record && managerNames(object).some(isLineManager) ? handed : undefined;
}

function judgeOutside(
  { cluster }: Mover,
  owner: ObjectOwner,
  object: KubeObject,
  holding: Holding,
): Arrival | undefined {
  const advice = moveAdvice(cluster, object, { [adoptedMark]: 'true' });
  // mutation-point: ownership.unreadable-owner
  if (holding === 'unreadable')
    return held(
      object,
      owner,
      `whose records cannot be read. Let the credentials read Secrets and ConfigMaps in ${owner.namespace}. ${advice}`,
    );
  if (!holding.has(addressOf(object))) return undefined;
  const wayOut = isCrd(object)
    ? 'Declare the CRD as its owner does, or leave it out of this line.'
    : 'Give this line’s object another name.';
  return held(object, owner, `which is not of this scope and environment. ${wayOut} ${advice}`);
}

/** @throws ToolFailed `owned-by-other` */
export function rejectHeld({ job }: Rollout, arrivals: Iterable<Arrival | undefined>): void {
  const refusals = [...arrivals].flatMap((one) => (one?.is === 'held' ? [one.refusal] : []));
  // mutation-point: manifests.other-owner
  if (refusals.length === 0) return;
  const more = refusals.length > 1 ? ` Objects of others in all: ${refusals.length}.` : '';
  throw new ToolFailed({ cause: 'owned-by-other', message: job.log.mask(`${refusals[0]}${more}`) });
}

/** Why a restore or an undo keeps an object that the run took over. */
export const wasReceived = 'it existed before this line took it over';

/** Whether Lockkeeper did not create the object, and so must never delete it. */
export const isAdoption = (arrival: Arrival | undefined): boolean =>
  arrival?.is === 'adoptable' || (arrival?.is === 'handed-over' && arrival.isAdopted);

/** Every preview declares the same CRDs. A line only uses that of another owner, unless it is told to adopt it. */
export function mayShareCrd({ cluster }: Rollout, live: KubeObject, arrivals: ReadonlyMap<string, Arrival>): boolean {
  const { is } = arrivals.get(addressOf(live)) ?? {};
  return isCrd(live) && markedOwner(live) !== undefined && (is === 'held' || (is === 'adoptable' && !cluster.adopts));
}

/** The former owner of each object that is handed over, by address. */
export const formerOwners = (arrivals: ReadonlyMap<string, Arrival>): Map<string, string> =>
  new Map([...arrivals].flatMap(([address, one]) => (one.is === 'handed-over' ? [[address, one.from] as const] : [])));

/** Names the command that gives a live object this line's marks. Its former owner then leaves it in place. */
function moveAdvice(cluster: ClusterWork, object: KubeObject, more: Readonly<Record<string, string>> = {}): string {
  const metadata = cluster.chart
    ? {
        annotations: { [helmName]: cluster.name, [helmNamespace]: cluster.namespace, [ownerMark]: null, ...more },
        labels: { 'app.kubernetes.io/managed-by': 'Helm' },
      }
    : { annotations: { [helmName]: null, [helmNamespace]: null, [ownerMark]: markOf(cluster), ...more } };
  const command = `kubectl patch ${kubectlTarget(object)} --type=merge -p '${JSON.stringify({ metadata })}'`;
  const byHand = helmReleaseOf(object)
    ? ' If Lockkeeper does not manage that release, first give the object `helm.sh/resource-policy: keep` there, or Helm deletes it later.'
    : '';
  return `If the object has moved to this line, hand it over with \`${command}\`.${byHand}`;
}
