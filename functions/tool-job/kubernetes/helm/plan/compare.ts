import { importedAddresses } from '../../../../../shared/iac/kubernetes/blocking.ts';
import { markedOwner } from '../../../../../shared/iac/kubernetes/manifests/object-owner.ts';
import { helmName } from '../../../../../shared/iac/kubernetes/manifests/ownership.ts';
import { addressOf, byAddress, type KubeObject, refOf, textAt } from '../../../../../shared/iac/kubernetes/object.ts';
import { hasGeneratedName } from '../../../../../shared/iac/kubernetes/parse-objects.ts';
import { isTerminating } from '../../../../../shared/iac/kubernetes/terminating.ts';
import { isList, isMap, type Json, jsonEquals, memberOf } from '../../../../../shared/json/json-value.ts';
import type { Hook } from '../../../../../shared/model/iac/cluster-work.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import { checkObjects } from '../../access/open-cluster.ts';
import { type PlannedObjects, planObjects } from '../../objects/plan-objects.ts';
import type { Removal } from '../../rollout/removal.ts';
import { describeNotRun, isRollback, reasonToLeave, withheldFrom } from '../../rollout/rollback.ts';
import { findUnlisted, isRecordLost, keptUncertain, noneUnlisted, type Unlisted } from '../../rollout/unlisted.ts';
import { hasSucceeded, inEffect, installation, isOurRevision, isOurUninstall } from '../release/history.ts';
import { type Moves, movesOf } from '../release/moves-note.ts';
import {
  type Contents,
  contentsOf,
  isMarkedOurs,
  isOfRelease,
  otherOwnerOf,
  type Release,
  stateOf,
} from '../release/release.ts';
import { hooksOf, isHook, type Rendering, renderingOf } from '../release/rendering.ts';
import type { Revision } from '../release/revisions.ts';
import { rollbackNoteOf } from '../release/rollback-note.ts';
import { judgeExisting, missingCrds } from './existing-objects.ts';
import { compareLeaving } from './undeclared-objects.ts';

/** What it takes to bring the cluster to a rendering. */
export interface Compared extends PlannedObjects {
  /** Its `crds` lists only the CRDs that the cluster does not have yet. */
  readonly contents: Contents;
  readonly removal: Removal;
  /** Rendered, but left out of `contents` by a rollback. */
  readonly withheld: readonly KubeObject[];
  /** Rendered, but left out of `contents`: the CRDs of other owners, and Jobs that have run and expired. */
  readonly skipped: readonly KubeObject[];
  readonly moves: Moves;
  /** The addresses of the leaving objects that another line has, or is about to take. */
  readonly spared: ReadonlySet<string>;
  readonly operation: 'install' | 'upgrade' | 'delete';
  /** The hooks that `operation` would run. */
  readonly hooks: readonly Hook[];
  /** The hooks of the last revision that succeeded, for any event. */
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
  const effective = inEffect(installed);
  const attempts = (await Promise.all(effective.map(stored))).map(({ objects }) => objects);
  const recorded = attempts.flat();
  const { objects, shared, handed } = await judgeExisting(
    release,
    next.objects.filter((object) => !withheld.includes(object)),
    byAddress(recorded),
  );
  const contents = { ...next, objects, crds: await missingCrds(release, next.crds) };
  const desired = [...contents.crds, ...contents.objects];
  await checkObjects(release, [...desired, ...contents.hooks]);

  const isManual = latest !== undefined && !isOurRevision(latest) && installed.some(isOurRevision);
  const baseline = isManual ? installed.findLast(isOurRevision) : effective.find(hasSucceeded);
  const released = await stored(baseline);
  const previous = (isManual ? [] : attempts).reduce(stillDeclared, released.objects);
  const [wanted, declared] = [byAddress([...desired, ...shared]), byAddress(previous)];
  const unlisted = await searchIfLost(release, installed);
  const left = [baseline, ...effective].flatMap((revision) => (revision && rollbackNoteOf(revision)?.left) ?? []);
  const passedBefore = [baseline, ...effective].flatMap((revision) => (revision ? movesOf(revision).passed : []));
  const known = byAddress([...unlisted.objects, ...left, ...passedBefore, ...previous, ...recorded]);
  const leaving = [...known.values()].filter((object) => !wanted.has(addressOf(object)));
  const uncertain = unlisted.uncertain.filter(
    (object) => !wanted.has(addressOf(object)) && !known.has(addressOf(object)),
  );
  const { passed, spared, ...found } = await compareLeaving(release, leaving, wanted, byAddress(passedBefore));
  const kept = [...found.kept, ...uncertain.map((object) => keptUncertain(release, object)), ...unlisted.unseen];
  const removal = { ...found, kept };
  const operation = rendering ? (latest ? 'upgrade' : 'install') : 'delete';
  const [enabled, notRun] = isRollback(release) ? [[], hooksOf(contents.hooks, operation)] : [contents.hooks, []];
  const running = enabled.filter((hook) => !hasGeneratedName(hook) && hooksOf([hook], operation).length > 0);
  const [deleted, hooks] = [byAddress(removal.deleted), byAddress(running)];
  // A rollback's revision has no Jobs.
  const beforeRollback =
    baseline &&
    rollbackNoteOf(baseline) &&
    installed.findLast((revision) => hasSucceeded(revision) && !rollbackNoteOf(revision));
  const planned = await planObjects(job, kubectl, {
    desired,
    previous: previous.filter((object) => wanted.has(addressOf(object)) || !reasonToLeave(release, object)),
    since: isManual ? [] : effective.some(isOurUninstall) ? [[]] : attempts,
    attempted: [...recorded, ...removal.deleted, ...running],
    manager: 'helm',
    released: async () => [...(await release.neighbours.released()), ...(await stored(beforeRollback)).objects],
    handed,
    sharesManager: isManual,
    isOwn(live) {
      const address = addressOf(live);
      if (isTerminating(live) && byAddress(contents.crds).has(address)) return true;
      if (hooks.has(address)) rejectReplacement(release, live);
      if (otherOwnerOf(release, live) && !deleted.has(address)) return handed.has(address);
      return wanted.has(address) ? isOfRelease(release, live) || declared.has(address) : deleted.has(address);
    },
  });
  const plan = { ...planned.plan, ...describeNotRun(release, withheld, notRun) };
  return {
    ...planned,
    plan,
    contents: { ...contents, objects: objects.filter((object) => !planned.finished.includes(object)) },
    skipped: [...shared, ...planned.finished],
    moves: { passed: passed.map(refOf), received: [...handed.keys(), ...importedAddresses(plan)] },
    spared: new Set([...spared, ...shared.map(addressOf)]),
    withheld,
    removal,
    operation,
    hooks: hooksOf(enabled, operation),
    releasedHooks: released.hooks,
  };
}

/** Finds the release's objects by their marks if its history was deleted, until a new revision has succeeded. */
async function searchIfLost(release: Release, installed: readonly Revision[]): Promise<Unlisted> {
  const { name, recorded } = release.cluster;
  const isLost = isRecordLost(release, stateOf(installed).state);
  if (!isLost && (!recorded || installed.some(hasSucceeded))) return noneUnlisted;
  const isMarked = (object: KubeObject): boolean => isMarkedOurs(release, object) && !isHook(object);
  const found = await findUnlisted(release, { annotation: helmName, value: name, manager: 'helm', isMarked });
  return isLost ? found : { ...found, unseen: [] };
}

/** Before Helm runs a hook, it deletes whatever has that name. @throws ToolFailed `owned-by-other` */
function rejectReplacement(release: Release, live: KubeObject): void {
  if ((isHook(live) && !markedOwner(live)) || isMarkedOurs(release, live)) return;
  const message = `A hook would replace ${addressOf(live)}, which the release did not create. Rename one of them.`;
  throw new ToolFailed({ cause: 'owned-by-other', message: release.log.mask(message) });
}

/**
 * The objects of the last successful revision, without the fields that a later, failed one may have removed. Their
 * absence is not drift, and must not block the commit that brings them back.
 */
export function stillDeclared(succeeded: readonly KubeObject[], failed: readonly KubeObject[]): KubeObject[] {
  const later = byAddress(failed);
  return succeeded.map((object) => common(object, later.get(addressOf(object)) ?? object) as KubeObject);
}

function common(value: Json, later: Json): Json {
  if (isMap(value) && isMap(later))
    return Object.fromEntries(
      Object.entries(value).flatMap(([key, member]) => {
        const other = memberOf(later, key);
        return other === undefined || other === null ? [] : [[key, common(member, other)]];
      }),
    );
  if (!isList(value) || !isList(later)) return value;
  return value.flatMap((item) => {
    const name = textAt(item, 'name');
    const other = later.find((candidate) =>
      name === undefined ? jsonEquals(candidate, item) : textAt(candidate, 'name') === name,
    );
    return other === undefined ? [] : [common(item, other)];
  });
}
