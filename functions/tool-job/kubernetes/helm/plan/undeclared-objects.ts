/** What becomes of the objects that a release no longer declares. */

import { addressOf, groupKindOf, type KubeObject } from '../../../../../shared/iac/kubernetes/object.ts';
import { parseObjects } from '../../../../../shared/iac/kubernetes/parse-objects.ts';
import { reasonToKeep } from '../../../../../shared/iac/kubernetes/rollout/retention.ts';
import { checkObjects } from '../../access/open-cluster.ts';
import { readObjects } from '../../objects/read-objects.ts';
import { passedOn, takenBeforeRemoval, wasReceived } from '../../rollout/hand-over.ts';
import { keptObject, planRemoval, type Removal, warnOfUnserved } from '../../rollout/removal.ts';
import { installation, isOurUninstall } from '../release/history.ts';
import { movesOf } from '../release/moves-note.ts';
import { isOfRelease, otherOwnerOf, type Release } from '../release/release.ts';
import { isHook } from '../release/rendering.ts';
import type { Revision } from '../release/revisions.ts';
import { countsAsAdopted } from './existing-objects.ts';

interface Leaving extends Removal {
  /** Objects that are not deleted yet: another line is about to take them, or the cluster does not serve their kind. */
  readonly passed: readonly KubeObject[];
  /** The addresses that Helm must not delete: adopted objects, those left for another line, and those of another owner. */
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
  const isOurs = (object: KubeObject): boolean =>
    !otherOwnerOf(release, object) && (isOfRelease(release, object) || uids.has(object.metadata.uid));
  const { ours = [], others = [] } = Object.groupBy(live.values(), (object) => (isOurs(object) ? 'ours' : 'others'));
  const passed = new Map([...(await receivedByUndoneRun(release, ours)), ...(await passedOn(release, ours))]);
  const installed = installation(await release.revisions());
  const taken = await takenBeforeRemoval(release, others);
  const reasons = new Map([
    ...others
      .filter((object) => !passedBefore.has(addressOf(object)) && !taken.has(addressOf(object)))
      .map((object) => [object, `it belongs to ${otherOwnerOf(release, object) ?? 'somebody else'}`] as const),
    ...ours.filter((object) => countsAsAdopted(installed, object)).map((object) => [object, 'it was adopted'] as const),
    ...passed,
  ]);
  const removal = await planRemoval(
    release,
    ours.filter((object) => !reasons.has(object)),
    wanted,
    isRecordOf(release),
  );
  await checkObjects(
    release,
    removal.deleted.filter((object) => addressOf(object) !== `Namespace/${release.cluster.namespace}`),
  );
  const kinds = await release.kubectl.kinds();
  const unserved = leaving.filter((object) => !kinds.has(groupKindOf(object)));
  warnOfUnserved(
    release,
    unserved.filter((object) => !passedBefore.has(addressOf(object))),
  );
  return {
    ...removal,
    kept: [...removal.kept, ...[...reasons].map(([object, reason]) => keptObject(release, object, reason))],
    passed: [...passed.keys(), ...unserved],
    spared: new Set([...others, ...reasons.keys()].map(addressOf)),
  };
}

async function receivedByUndoneRun(release: Release, objects: readonly KubeObject[]): Promise<[KubeObject, string][]> {
  const { restores } = release.job.work;
  const undone = (await release.revisions()).filter(
    ({ record }) => release.cluster.undoes || (restores && record.version > restores.to.serial),
  );
  const received = new Set(undone.flatMap((revision) => movesOf(revision).received));
  return objects.filter((object) => received.has(addressOf(object))).map((object) => [object, wasReceived]);
}

/** An uninstall notes what it deletes, because a StatefulSet's claims cannot be found once the set is gone. */
function deletionsBegun(revisions: readonly Revision[]): KubeObject[] {
  const latest = revisions.at(-1);
  return latest && isOurUninstall(latest) ? parseObjects(latest.record.info.notes ?? '', "the release's notes") : [];
}

/** Whether an object is a revision's Secret or a leftover hook. Neither keeps its namespace from being deleted. */
export const isRecordOf =
  ({ cluster }: Release) =>
  (live: KubeObject): boolean =>
    isHook(live)
      ? reasonToKeep(live, cluster) === undefined
      : live['type'] === 'helm.sh/release.v1' && live.metadata.labels?.['name'] === cluster.name;
