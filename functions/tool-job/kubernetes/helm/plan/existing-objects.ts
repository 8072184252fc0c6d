/** What a release does about rendered objects that exist and are not its own. */

import { compareObject } from '../../../../../shared/iac/kubernetes/compare-object.ts';
import { asAdopted, wasAdopted } from '../../../../../shared/iac/kubernetes/manifests/ownership.ts';
import { addressOf, byAddress, type KubeObject } from '../../../../../shared/iac/kubernetes/object.ts';
import { hasGeneratedName } from '../../../../../shared/iac/kubernetes/parse-objects.ts';
import { isStatefulSet, isVolume } from '../../../../../shared/iac/kubernetes/rollout/retention.ts';
import { isTerminating } from '../../../../../shared/iac/kubernetes/terminating.ts';
import { listed } from '../../../../../shared/text/quoted.ts';
import { dryRun } from '../../objects/dry-run.ts';
import { readObjects } from '../../objects/read-objects.ts';
import { formerOwners, isAdoption, judgeArrivals, mayShareCrd, rejectHeld } from '../../rollout/hand-over.ts';
import { hasSucceeded, installation, isOurRevision } from '../release/history.ts';
import { isOfRelease, otherOwnerOf, type Release } from '../release/release.ts';
import type { Revision } from '../release/revisions.ts';

export interface Existing {
  /** What to apply, with the mark of an adoption where it needs one. */
  readonly objects: readonly KubeObject[];
  /** The CRDs of other owners, which it only uses. */
  readonly shared: readonly KubeObject[];
  /** The former owner of each object that is handed over, by address. */
  readonly handed: ReadonlyMap<string, string>;
}

/** @param recorded the objects of its revisions, by address. @throws ToolFailed `owned-by-other` */
export async function judgeExisting(
  release: Release,
  rendered: readonly KubeObject[],
  recorded: ReadonlyMap<string, unknown>,
): Promise<Existing> {
  const { live } = await readObjects(
    release.kubectl,
    rendered.filter((object) => !hasGeneratedName(object)),
  );
  const installed = installation(await release.revisions());
  const isUnmarked = (object: KubeObject): boolean => !isOfRelease(release, object) && !recorded.has(addressOf(object));
  const foreign = [...live.values()].filter((object) => otherOwnerOf(release, object) || isUnmarked(object));
  const arrivals = await judgeArrivals(release, foreign);
  const candidates = byAddress(foreign.filter((object) => mayShareCrd(release, object, arrivals)));
  const crds = rendered.filter((object) => candidates.has(addressOf(object)));
  const { accepted } = await dryRun(release.kubectl, crds, 'helm');
  const shared = crds.filter((crd) => hasSameSpec(crd, live.get(addressOf(crd)), accepted.get(addressOf(crd))));
  for (const crd of shared) arrivals.delete(addressOf(crd));
  rejectHeld(release, arrivals.values());
  const objects = rendered
    .filter((object) => !shared.includes(object))
    .map((object) => {
      const found = live.get(addressOf(object));
      return found && (isAdoption(arrivals.get(addressOf(object))) || countsAsAdopted(installed, found))
        ? asAdopted(object)
        : object;
    });
  return { objects, shared, handed: formerOwners(arrivals) };
}

/** Adopted objects are never deleted. In a release that somebody else installed, only volumes and StatefulSets count as such. */
export const countsAsAdopted = (installed: readonly Revision[], live: KubeObject): boolean =>
  wasAdopted(live) ||
  ((isVolume(live) || isStatefulSet(live)) &&
    installed.some((revision) => !isOurRevision(revision)) &&
    !installed.filter(hasSucceeded).some(isOurRevision));

function hasSameSpec(desired: KubeObject, live: KubeObject | undefined, validated?: KubeObject): boolean {
  const { changed } = compareObject(
    { address: addressOf(desired), kind: desired.kind, desired, live, validated, isOwn: true },
    'helm',
  );
  return !changed.some(({ segments }) => segments[0] === 'spec');
}

/** Like Helm, never changes a CRD from `crds/` that exists. */
export async function missingCrds({ kubectl, job, log }: Release, crds: readonly KubeObject[]): Promise<KubeObject[]> {
  if (crds.length === 0) return [];
  const { live, forbidden } = await readObjects(kubectl, crds);
  const stays = (address: string): boolean => live.has(address) && !isTerminating(live.get(address));
  const differing = crds
    .filter((crd) => !hasSameSpec(crd, live.get(addressOf(crd))))
    .map(({ metadata }) => metadata.name);
  const message = `The chart’s \`crds/\` differs from the cluster in ${listed(differing, 'and', 3)}, and Helm never updates those. Apply them with a \`kubernetes.manifests\` line that has \`adopt: true\`.`;
  if (differing.length > 0) job.warn({ code: 'TOOL_WARNING', message: log.mask(message) });
  return [...byAddress(crds)].flatMap(([address, crd]) => (stays(address) || forbidden.has(address) ? [] : [crd]));
}
