import {
  addressOf,
  byAddress,
  groupKindOf,
  type KubeObject,
  serializeObjects,
} from '../../../../../shared/iac/kubernetes/object.ts';
import { jsonEquals } from '../../../../../shared/json/json-value.ts';
import type { StackChange, StackOutput, StateVersion } from '../../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import type { ApplyResult } from '../../../stack/driver.ts';
import { serverSideApplyArgs } from '../../objects/dry-run.ts';
import { readObjects } from '../../objects/read-objects.ts';
import { ensureNamespace } from '../../rollout/namespaces.ts';
import { deleteObjects, removeNamespaces } from '../../rollout/removal.ts';
import { isRollback, reasonToLeave } from '../../rollout/rollback.ts';
import { waitToRecreate, waitUntilServed } from '../../rollout/wait.ts';
import { jsonAsYaml } from '../client/inputs.ts';
import { type Compared, compare } from '../plan/compare.ts';
import { inputsLabel, type SavedRelease } from '../plan/plan.ts';
import { releaseArgs, render, upgrade } from '../plan/render.ts';
import { inEffect, inputsOf, installation, isOurRevision, operationLabels, waitsLabel } from '../release/history.ts';
import { withMovesNote } from '../release/moves-note.ts';
import { locatorOf, type Release, resultOf } from '../release/release.ts';
import {
  type Document,
  declaredDocuments,
  isHook,
  joinManifest,
  objectsIn,
  splitManifest,
  withHelmMarks,
  withHidden,
  withObjects,
} from '../release/rendering.ts';
import { type Revision, rewriteRevision } from '../release/revisions.ts';
import { rollbackNoteOf, wholeRendering, withoutRollbackNote, withRollbackNote } from '../release/rollback-note.ts';
import { frozenChart } from './frozen-chart.ts';
import { failRevision, idleRevision, recover, reporting, rollOut } from './operation.ts';

/** Installs or upgrades the release to a planned rendering. @param compared with that rendering, by this job. */
export async function upgradeRelease(
  release: Release,
  { inputs, rendering: planned }: NonNullable<SavedRelease['next']>,
  compared: Compared,
  changes: readonly StackChange[],
): Promise<ApplyResult> {
  await waitToRecreate(release, compared.terminating, (await release.revisions()).length > 0);
  return reporting(release, compared, async () => {
    await recover(release);
    const revision = ((await release.revisions()).at(-1)?.record.version ?? 0) + 1;
    const { crds } = compared.contents;
    await createCrds(release, crds);
    await hideFromHelm(release, compared.spared);
    // New CRDs change `.Capabilities`, and the scope of their kinds is only now certain.
    const isExact = !planned.isProvisional && crds.length === 0;
    const rendering = isExact ? planned : await render(release, inputs);
    const exact = isExact ? compared : await compare(release, rendering);
    if (!isExact) rejectUnplanned(changes, exact.plan.changes);
    if (!isExact) await hideFromHelm(release, exact.spared);
    if (revision === 1) await ensureNamespace(release);
    const documents = await asPlanned(release, rendering.documents, exact);
    const chart = frozenChart(Buffer.from(inputs.chart, 'base64'), { ...rendering, documents }, release.helmVersion);
    const labels = {
      ...operationLabels(release.operator, `${revision}`, inputsLabel(release, inputs)),
      ...waitsLabel(release.cluster.waits),
    };
    const labelArgs = Object.entries(labels).map(([name, value]) => `--labels=${name}=${value}`);
    const outputs = await rollOut(
      release,
      [...upgrade, ...releaseArgs(release, chart, inputs.values), ...labelArgs],
      exact,
    );
    const others = changes.filter(({ address }) => address === release.address || byAddress(crds).has(address));
    return finish(release, exact, isExact ? changes : [...others, ...exact.plan.changes], outputs);
  });
}

/** Returns to an earlier revision with `helm rollback`. @throws ToolFailed `state-moved` */
export async function restoreRelease(release: Release, to: StateVersion): Promise<ApplyResult> {
  const latest = await idleRevision(release);
  const target = installation(await release.revisions()).find(({ record }) => record.version === to.serial);
  if (!latest || target?.record.info.first_deployed !== to.lineage)
    throw new ToolFailed({ cause: 'state-moved', message: `Revision ${to.serial} is no longer in the history.` });
  if (!isOurRevision(latest))
    throw new ToolFailed({ cause: 'state-moved', message: 'Somebody else made the last revision.' });
  // Returning to a rollback's revision must not run what the rollback skipped.
  if (rollbackNoteOf(target) && !release.cluster.rollsBack)
    return restoreRelease({ ...release, cluster: { ...release.cluster, rollsBack: true } }, to);
  const compared = await compare(release, wholeRendering(target));
  await waitToRecreate(release, compared.terminating, true);
  return reporting(release, compared, async () => {
    await recover(release);
    const documents = await asPlanned(
      release,
      withoutRollbackNote(declaredDocuments(target.record.manifest)),
      compared,
    );
    const record = { ...target.record, manifest: joinManifest(documents) };
    // `helm rollback` takes no labels, but copies those of the revision that it returns to.
    const inputs = (isOurRevision(target) && inputsOf(target)) || '';
    const labels = operationLabels(release.operator, `${latest.record.version + 1}`, inputs);
    await hideFromHelm(release, compared.spared);
    await showToHelm(
      release,
      compared.objects.flatMap(({ desired, live }) => (live && desired) ?? []),
    );
    const { secret } = (await release.revisions()).find((revision) => revision.record.version === to.serial) ?? target;
    await rewriteRevision(release, { secret, record }, labels);
    const outputs = await rollOut(release, ['rollback', release.cluster.name, `${to.serial}`], compared);
    return finish(release, compared, compared.plan.changes, outputs);
  });
}

/** Helm overlooks what a failed revision created, and does not wait for the objects that it deletes. */
async function finish(
  release: Release,
  compared: Compared,
  changes: readonly StackChange[],
  outputs: Record<string, StackOutput>,
): Promise<ApplyResult> {
  await deleteObjects(release, compared.removal.deleted).catch((error) =>
    failRevision(release, error, 'The objects that left the chart were not deleted'),
  );
  const kept = await removeNamespaces(release, compared.removal);
  return {
    ...(await resultOf(release, compared.contents.objects, outputs)),
    changes: changes.filter(({ address }) => !kept.some((object) => object.address === release.log.mask(address))),
    ...(kept.length > 0 && { kept }),
  };
}

async function createCrds(release: Release, crds: readonly KubeObject[]): Promise<void> {
  const { kubectl } = release;
  if (crds.length === 0) return;
  const applied = await kubectl.call(serverSideApplyArgs('helm'), { input: serializeObjects(crds) });
  if (applied.exit !== 0) throw kubectl.failure("create the chart's CRDs", applied);
  await waitUntilServed(release, crds);
}

/** A new object may differ from a planned one in its name, which can be random. @throws ToolFailed `state-moved` */
export function rejectUnplanned(approved: readonly StackChange[], fresh: readonly StackChange[]): void {
  const keyOf = ({ address, actions }: StackChange): string =>
    `${actions} ${actions.join() === 'create' ? address.replace(/[^/]*$/, '') : address}`;
  const planned = Map.groupBy(approved, keyOf);
  // mutation-point: helm.unplanned
  if ([...Map.groupBy(fresh, keyOf)].some(([key, all]) => all.length > (planned.get(key)?.length ?? 0)))
    throw new ToolFailed({
      cause: 'state-moved',
      message: 'The chart now renders changes that the plan did not show. The release was not changed.',
    });
}

/** Leaves out what a rollback withholds or the plan left to a controller, such as an autoscaler's replicas, and encodes `stringData`. */
async function asPlanned(
  release: Release,
  documents: readonly Document[],
  { objects, withheld, removal, skipped, moves }: Compared,
): Promise<Document[]> {
  const { cluster } = release;
  const planned = new Map(objects.map(({ address, desired }) => [address, desired]));
  const locate = await locatorOf(release);
  const omitted = byAddress(withheld);
  const left = removal.staying.filter((object) => reasonToLeave(release, object));
  const applied = isRollback(release)
    ? withRollbackNote(documents, (object) => !isHook(object) && omitted.has(addressOf(locate(object))), left)
    : documents;
  const hidden = byAddress(skipped);
  const shown = withHidden(applied, (object) => !isHook(object) && hidden.has(addressOf(locate(object))));
  return withObjects(withMovesNote(shown, moves), (object) => {
    const located = locate(object);
    const desired = isHook(object) ? undefined : planned.get(addressOf(located));
    return desired === undefined || jsonEquals(desired, withHelmMarks(located, cluster)) ? object : desired;
  });
}

/** The stored manifest's objects whose kind or version the cluster no longer serves. Helm compares an upgrade with them, and stops at the first. */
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
async function hideFromHelm(release: Release, spared: ReadonlySet<string>): Promise<void> {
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
async function showToHelm(release: Release, existing: readonly KubeObject[]): Promise<void> {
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
