/** What becomes of the objects that a release no longer declares. */

import { addressOf, groupKindOf, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import { parseObjects } from '../../../../shared/iac/kubernetes/parse-objects.ts';
import { reasonToKeep } from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import { readObjects } from '../objects/read-objects.ts';
import { passedOn, takenBeforeRemoval, wasReceived } from '../rollout/hand-over.ts';
import { keptObject, planRemoval, type Removal, warnOfUnserved } from '../rollout/removal.ts';
import { countsAsAdopted } from './existing-objects.ts';
import { installation, isOurUninstall } from './history.ts';
import { movesOf } from './moves-note.ts';
import { checkObjects, isOfRelease, otherOwnerOf, type Release } from './release.ts';
import { isHook } from './rendering.ts';
import type { Revision } from './revisions.ts';

interface Leaving extends Removal {
  /** Still the release's, and left for another line or until their kind is served. */
  readonly passed: readonly KubeObject[];
  /** The addresses of those, and of the objects that are others' by now. */
  readonly spared: ReadonlySet<string>;
}

/** Writes nothing. @param passedBefore what earlier revisions have left for another line, by address. */
export async function compareLeaving(
  release: Release,
  leaving: readonly KubeObject[],
  wanted: ReadonlyMap<string, unknown>,
  passedBefore: ReadonlyMap<string, unknown>,
): Promise<Leaving> {
  const begun = release.job.work.destroys ? deletionsBegun(await release.revisions()) : [];
  const uids = new Set(begun.map(({ metadata }) => metadata.uid));
  const { live } = await readObjects(release.kubectl, [...leaving, ...begun]);
  const isOurs = (one: KubeObject): boolean =>
    !otherOwnerOf(release, one) && (isOfRelease(release, one) || uids.has(one.metadata.uid));
  const { ours = [], others = [] } = Object.groupBy(live.values(), (one) => (isOurs(one) ? 'ours' : 'others'));
  const passed = new Map([...(await receivedByUndoneRun(release, ours)), ...(await passedOn(release, ours))]);
  const installed = installation(await release.revisions());
  const taken = await takenBeforeRemoval(release, others);
  const reasons = new Map([
    ...others
      .filter((one) => !passedBefore.has(addressOf(one)) && !taken.has(addressOf(one)))
      .map((one) => [one, `it belongs to ${otherOwnerOf(release, one) ?? 'somebody else'}`] as const),
    ...ours.filter((one) => countsAsAdopted(installed, one)).map((one) => [one, 'it was adopted'] as const),
    ...passed,
  ]);
  const removal = await planRemoval(
    release,
    ours.filter((one) => !reasons.has(one)),
    wanted,
    isRecordOf(release),
  );
  await checkObjects(
    release,
    removal.deleted.filter((one) => addressOf(one) !== `Namespace/${release.cluster.namespace}`),
  );
  const kinds = await release.kubectl.kinds();
  const unserved = leaving.filter((one) => !kinds.has(groupKindOf(one)));
  warnOfUnserved(
    release,
    unserved.filter((one) => !passedBefore.has(addressOf(one))),
  );
  return {
    ...removal,
    kept: [...removal.kept, ...[...reasons].map(([one, reason]) => keptObject(release, one, reason))],
    passed: [...passed.keys(), ...unserved],
    spared: new Set([...others, ...reasons.keys()].map(addressOf)),
  };
}

async function receivedByUndoneRun(release: Release, objects: readonly KubeObject[]): Promise<[KubeObject, string][]> {
  const { restores } = release.job.work;
  const undone = (await release.revisions()).filter(
    ({ record }) => release.cluster.undoes || (restores && record.version > restores.to.serial),
  );
  const received = new Set(undone.flatMap((one) => movesOf(one).received));
  return objects.filter((one) => received.has(addressOf(one))).map((one) => [one, wasReceived]);
}

/** An uninstall notes what it deletes, because a StatefulSet's claims cannot be found once the set is gone. */
function deletionsBegun(revisions: readonly Revision[]): KubeObject[] {
  const latest = revisions.at(-1);
  return latest && isOurUninstall(latest) ? parseObjects(latest.record.info.notes ?? '', "the release's notes") : [];
}

/** The history, and what hooks have left. Helm never deletes the latter, and they go only with the namespace. */
export const isRecordOf =
  ({ cluster }: Release) =>
  (live: KubeObject): boolean =>
    isHook(live)
      ? reasonToKeep(live, cluster) === undefined
      : live['type'] === 'helm.sh/release.v1' && live.metadata.labels?.['name'] === cluster.name;
