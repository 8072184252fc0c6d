import { helmName } from '../../../../shared/iac/kubernetes/manifests/ownership.ts';
import { addressOf, byAddress, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import { hasGeneratedName, parseObjects } from '../../../../shared/iac/kubernetes/parse-objects.ts';
import { isOurNamespace } from '../../../../shared/iac/kubernetes/rollout/namespace-content.ts';
import { reasonToKeep } from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import { isTerminating } from '../../../../shared/iac/kubernetes/terminating.ts';
import type { Hook } from '../../../../shared/model/iac/cluster-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { type PlannedObjects, planObjects } from '../objects/plan-objects.ts';
import { readObjects } from '../objects/read-objects.ts';
import { keptObject, planRemoval, type Removal } from '../rollout/removal.ts';
import { describeNotRun, isRollback, reasonToLeave, withheldFrom } from '../rollout/rollback.ts';
import { findUnlisted, isRecordLost, keptDoubtful, noneUnlisted, type Unlisted } from '../rollout/unlisted.ts';
import { stillDeclared } from './baseline.ts';
import { hasSucceeded, inEffect, installation, isOurRevision, isOurUninstall } from './history.ts';
import {
  type Contents,
  checkObjects,
  contentsOf,
  isMarkedOurs,
  otherOwnerOf,
  type Release,
  rejectOthersObject,
  stateOf,
} from './release.ts';
import { hooksOf, isHook, type Rendering, renderingOf } from './rendering.ts';
import type { Revision } from './revisions.ts';
import { rollbackNoteOf } from './rollback-note.ts';

/** What it takes to bring the cluster to a rendering. */
export interface Compared extends PlannedObjects {
  /** Its `crds` lists only the CRDs that the cluster does not have yet. */
  readonly contents: Contents;
  readonly removal: Removal;
  /** Rendered, but left out of `contents` by a rollback. */
  readonly withheld: readonly KubeObject[];
  /** Those that an install, upgrade or uninstall would run. */
  readonly hooks: readonly Hook[];
  /** Those of the last revision that succeeded, for any event. */
  readonly releasedHooks: readonly KubeObject[];
}

const noContents: Contents = { objects: [], hooks: [], crds: [] };

/**
 * Compares a rendering with the cluster, and checks it against the policy. Writes nothing.
 * @param rendering undefined for a destroy.
 * @throws ToolFailed `policy-denied`, `owned-by-other`, `plan-failed`
 */
export async function compare(release: Release, rendering: Rendering | undefined): Promise<Compared> {
  const { job, kubectl } = release;
  const installed = installation(await release.revisions());
  const stored = (revision: Revision | undefined): Promise<Contents> | Contents =>
    revision ? contentsOf(release, renderingOf(revision.record)) : noContents;
  const latest = installed.at(-1);
  const next = rendering ? await contentsOf(release, rendering) : { ...(await stored(latest)), objects: [] };
  const withheld = await withheldFrom(release, next.objects);
  const objects = next.objects.filter((one) => !withheld.includes(one));
  const contents = { ...next, objects, crds: await missingCrds(release, next.crds) };
  const desired = [...contents.crds, ...contents.objects];
  await checkObjects(release, [...desired, ...contents.hooks]);

  const isManual = latest !== undefined && !isOurRevision(latest) && installed.some(isOurRevision);
  const effective = inEffect(installed);
  const baseline = isManual ? installed.findLast(isOurRevision) : effective.find(hasSucceeded);
  const attempts = (await Promise.all(effective.map(stored))).map(({ objects }) => objects);
  const recorded = attempts.flat();
  const released = await stored(baseline);
  const previous = (isManual ? [] : attempts).reduce(stillDeclared, released.objects);
  const [wanted, declared] = [byAddress(desired), byAddress(previous)];
  const unlisted = await searchIfLost(release, installed);
  const left = [baseline, ...effective].flatMap((one) => (one && rollbackNoteOf(one)?.left) ?? []);
  const known = byAddress([...unlisted.objects, ...left, ...previous, ...recorded]);
  const leaving = [...known.values()].filter((one) => !wanted.has(addressOf(one)));
  const doubtful = unlisted.doubtful.filter((one) => !wanted.has(addressOf(one)) && !known.has(addressOf(one)));
  const found = await compareLeaving(release, leaving);
  const kept = [...found.kept, ...doubtful.map((one) => keptDoubtful(release, one)), ...unlisted.unseen];
  const removal = { ...found, kept };
  const operation = rendering ? (latest ? 'upgrade' : 'install') : 'delete';
  const [enabled, skipped] = isRollback(release) ? [[], hooksOf(contents.hooks, operation)] : [contents.hooks, []];
  const running = enabled.filter((one) => !hasGeneratedName(one) && hooksOf([one], operation).length > 0);
  const [deleted, hooks] = [byAddress(removal.deleted), byAddress(running)];
  const planned = await planObjects(job, kubectl, {
    desired,
    previous: previous.filter((one) => wanted.has(addressOf(one)) || !reasonToLeave(release, one)),
    since: isManual ? [] : effective.some(isOurUninstall) ? [[]] : attempts,
    attempted: [...recorded, ...removal.deleted, ...running],
    manager: 'helm',
    sharesManager: isManual,
    isOwn(live) {
      const address = addressOf(live);
      if (isTerminating(live) && byAddress(contents.crds).has(address)) return true;
      if (wanted.has(address) || hooks.has(address)) rejectOthersObject(release, live);
      if (hooks.has(address)) rejectReplacement(release, live);
      return wanted.has(address) ? isOurs(release, live) || declared.has(address) : deleted.has(address);
    },
  });
  const plan = { ...planned.plan, ...describeNotRun(release, withheld, skipped) };
  return {
    ...planned,
    plan,
    contents,
    withheld,
    removal,
    hooks: hooksOf(enabled, operation),
    releasedHooks: released.hooks,
  };
}

/** An install that follows the loss starts a history without the earlier objects, and deletes them only if it succeeds. */
async function searchIfLost(release: Release, installed: readonly Revision[]): Promise<Unlisted> {
  const { name, recorded } = release.cluster;
  const isLost = isRecordLost(release, stateOf(installed).state);
  if (!isLost && (!recorded || installed.some(hasSucceeded))) return noneUnlisted;
  const isMarked = (one: KubeObject): boolean => isMarkedOurs(release, one) && !isHook(one);
  const found = await findUnlisted(release, { annotation: helmName, value: name, manager: 'helm', isMarked });
  return isLost ? found : { ...found, unseen: [] };
}

const isOurs = (release: Release, live: KubeObject): boolean => isMarkedOurs(release, live) || isOurNamespace(live);

/** Before Helm runs a hook, it deletes whatever has that name. @throws ToolFailed `owned-by-other` */
function rejectReplacement(release: Release, live: KubeObject): void {
  if (isHook(live) || isMarkedOurs(release, live)) return;
  const message = `A hook would replace ${addressOf(live)}, which the release did not create. Rename one of them.`;
  throw new ToolFailed({ cause: 'owned-by-other', message: release.log.mask(message) });
}

/** Like Helm, never changes a CRD from `crds/` that exists. */
async function missingCrds({ kubectl }: Release, crds: readonly KubeObject[]): Promise<KubeObject[]> {
  if (crds.length === 0) return [];
  const { live, forbidden } = await readObjects(kubectl, crds);
  const stays = (address: string): boolean => live.has(address) && !isTerminating(live.get(address));
  return [...byAddress(crds)].flatMap(([address, crd]) => (stays(address) || forbidden.has(address) ? [] : [crd]));
}

async function compareLeaving(release: Release, leaving: readonly KubeObject[]): Promise<Removal> {
  const begun = release.job.work.destroys ? deletionsBegun(await release.revisions()) : [];
  const uids = new Set(begun.map(({ metadata }) => metadata.uid));
  const { live } = await readObjects(release.kubectl, [...leaving, ...begun]);
  const { ours = [], others = [] } = Object.groupBy(live.values(), (one) =>
    isOurs(release, one) || uids.has(one.metadata.uid) ? 'ours' : 'others',
  );
  const removal = await planRemoval(release, ours, isRecordOf(release));
  await checkObjects(
    release,
    removal.deleted.filter((one) => addressOf(one) !== `Namespace/${release.cluster.namespace}`),
  );
  const foreign = others.map((one) =>
    keptObject(release, one, `it belongs to ${otherOwnerOf(release, one) ?? 'somebody else'}`),
  );
  return { ...removal, kept: [...removal.kept, ...foreign], staying: [...removal.staying, ...others] };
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
