/** Helm compares an upgrade with the stored manifest. This corrects that manifest where the cluster has moved on. */

import {
  addressOf,
  byAddress,
  groupKindOf,
  type KubeObject,
  serializeObjects,
} from '../../../../../shared/iac/kubernetes/object.ts';
import { readObjects } from '../../objects/read-objects.ts';
import { jsonAsYaml } from '../client/inputs.ts';
import { inEffect, installation } from '../release/history.ts';
import { locatorOf, type Release } from '../release/release.ts';
import { type Document, joinManifest, objectsIn, splitManifest, withHidden } from '../release/rendering.ts';
import { type Revision, rewriteRevision } from '../release/revisions.ts';

/** Those of the located objects whose kind or version the cluster no longer serves. Helm stops at the first. */
export async function unservedAmong({ kubectl }: Release, objects: readonly KubeObject[]): Promise<KubeObject[]> {
  const kinds = await kubectl.kinds();
  const unusual = objects.filter((object) => kinds.get(groupKindOf(object))?.apiVersion !== object.apiVersion);
  const { unserved } = await readObjects(kubectl, unusual);
  return unusual.filter((object) => !kinds.has(groupKindOf(object)) || unserved.has(addressOf(object)));
}

/**
 * Hides from Helm what it must not delete or cannot read, in the revisions that it may compare with.
 * @param spared addresses of objects that another line may be writing at this moment.
 */
export async function hideFromHelm(release: Release, spared: ReadonlySet<string>): Promise<void> {
  const locate = await locatorOf(release);
  for (const revision of inEffect(installation(await release.revisions()))) {
    const documents = splitManifest(revision.record.manifest);
    const objects = documents.flatMap(objectsIn).map(locate);
    const hidden = byAddress([
      ...(await unservedAmong(release, objects)),
      ...objects.filter((object) => spared.has(addressOf(object))),
    ]);
    if (hidden.size > 0)
      await storeManifest(
        release,
        revision,
        withHidden(documents, (object) => hidden.has(addressOf(locate(object)))),
      );
  }
}

/** `helm rollback` refuses an existing object that the last revision lacks. */
export async function showToHelm(release: Release, existing: readonly KubeObject[]): Promise<void> {
  const latest = (await release.revisions()).at(-1);
  if (!latest) return;
  const documents = splitManifest(latest.record.manifest);
  const listed = byAddress(documents.flatMap(objectsIn).map(await locatorOf(release)));
  const added = existing
    .filter((object) => !listed.has(addressOf(object)))
    .map((object) => ({
      source: 'chart/templates/lockkeeper-restore.yaml',
      text: jsonAsYaml(serializeObjects([object])),
    }));
  if (added.length > 0) await storeManifest(release, latest, [...documents, ...added]);
}

async function storeManifest(release: Release, revision: Revision, documents: readonly Document[]): Promise<void> {
  release.forgetRevisions();
  await rewriteRevision(
    release,
    { ...revision, record: { ...revision.record, manifest: joinManifest(documents) } },
    {},
  );
}
