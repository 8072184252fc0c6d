import {
  addressOf,
  byAddress,
  type KubeObject,
  refOf,
  serializeObjects,
} from '../../../../../shared/iac/kubernetes/object.ts';
import { isNamespace } from '../../../../../shared/iac/kubernetes/rollout/retention.ts';
import type { StackChange } from '../../../../../shared/model/iac/tool-work.ts';
import type { ApplyResult } from '../../../stack/driver.ts';
import { deleteObjects, protectKept, removeNamespaces } from '../../rollout/removal.ts';
import { showWaiting } from '../../rollout/rollout.ts';
import { helmOutput } from '../client/call.ts';
import type { Compared } from '../plan/compare.ts';
import { isRecordOf } from '../plan/undeclared-objects.ts';
import { installation, operationLabels, uninstallOf } from '../release/history.ts';
import { locatorOf, type Release } from '../release/release.ts';
import { declaredDocuments, joinManifest, objectsIn, withObjects } from '../release/rendering.ts';
import { type Revision, rewriteRevision } from '../release/revisions.ts';
import { keepPolicy, reporting, timeoutArg } from './operation.ts';
import { unservedAmong } from './upgrade.ts';

/** The history goes only after the objects, so that the next job can finish an interrupted uninstall. */
export function uninstallRelease(
  release: Release,
  compared: Compared,
  changes: readonly StackChange[],
): Promise<ApplyResult> {
  const { cluster, kubectl } = release;
  const { removal } = compared;
  const objects = removal.deleted.filter((object) => !isNamespace(object));
  return reporting(release, compared, async () => {
    const revisions = await release.revisions();
    const latest = installation(revisions).at(-1);
    await protectKept(release, removal);
    if (latest && latest.record.info.status !== 'uninstalled') {
      await announce(release, latest, objects);
      showWaiting(release, objects, objects);
      await helmOutput(release, ['uninstall', cluster.name, '--keep-history', timeoutArg(release)], 'apply-failed');
    }
    await deleteObjects(release, objects);
    if (latest) {
      const names = revisions.map(({ record }) => `sh.helm.release.v1.${cluster.name}.v${record.version}`);
      const purged = await kubectl.call(['delete', 'secrets', ...names, '--ignore-not-found', '--wait=false']);
      if (purged.exit !== 0) throw kubectl.failure("delete the release's history", purged);
    }
    release.forgetRevisions();
    const kept = await removeNamespaces(release, removal, isRecordOf(release));
    return { changes, differs: [], outputs: {}, resources: [], ...(kept.length > 0 && { kept }) };
  });
}

/**
 * Labels the revision as being uninstalled by us. Helm deletes everything in its stored manifest that lacks the keep
 * policy, whoever owns it now, so every object gets that policy unless the plan deletes it.
 */
async function announce(release: Release, latest: Revision, deleted: readonly KubeObject[]): Promise<void> {
  const { record } = latest;
  const locate = await locatorOf(release);
  const stored = declaredDocuments(record.manifest);
  const unserved = byAddress(await unservedAmong(release, stored.flatMap(objectsIn).map(locate)));
  const removed = new Set(deleted.map(addressOf).filter((address) => !unserved.has(address)));
  const documents = withObjects(stored, (object) => {
    if (removed.has(addressOf(locate(object)))) return object;
    const annotations = { ...object.metadata.annotations, [keepPolicy]: 'keep' };
    return { ...object, metadata: { ...object.metadata, annotations } };
  });
  const notes = serializeObjects(
    deleted.map((object) => ({ ...refOf(object), metadata: { ...refOf(object).metadata, uid: object.metadata.uid } })),
  );
  // An interrupted upgrade's status would no longer match the labels, and so look like someone else's.
  const status = record.info.status.startsWith('pending-') ? 'failed' : record.info.status;
  const announced = { ...record, manifest: joinManifest(documents), info: { ...record.info, status, notes } };
  await rewriteRevision(
    release,
    { ...latest, record: announced },
    operationLabels(release.operator, uninstallOf(latest), ''),
  );
}
