import { readFileSync } from 'node:fs';
import { importedAddresses, outsideEdits } from '../../../../shared/iac/kubernetes/blocking.ts';
import { inventoryRef } from '../../../../shared/iac/kubernetes/manifests/inventory.ts';
import { addressOf, byAddress, type KubeObject, serializeObjects } from '../../../../shared/iac/kubernetes/object.ts';
import { parseObjects } from '../../../../shared/iac/kubernetes/parse-objects.ts';
import { differences } from '../../../../shared/json/attribute-path.ts';
import { sha256 } from '../../../../shared/json/sha256.ts';
import { type StackChange, type StackPlan, stackKey } from '../../../../shared/model/iac/tool-work.ts';
import type { PlanToApply } from '../../stack/driver.ts';
import { rejectBlockedPlan } from '../../stack/in-cluster.ts';
import { listStateOnly } from '../../stack/list-state-only.ts';
import { changedSincePlan, type TakenContent } from '../objects/taken-content.ts';
import { type Outputs, readOutputs } from '../rollout/outputs.ts';
import { keptObject } from '../rollout/removal.ts';
import { isRollback, reasonToLeave } from '../rollout/rollback.ts';
import { type Compared, compareManifests, wasHandedOver } from './compare.ts';
import { type Session, stateMoved, stateOf } from './records.ts';

/** What an approval binds, besides the revision. */
interface SavedPlan {
  /** Stands for the cluster, the namespace and the name. */
  readonly location: string;
  readonly manifests: string;
  readonly rollsBack?: true;
  /** The edits that the approver saw. */
  readonly edits: readonly string[];
  readonly taken?: TakenContent;
  /** The plan's credentials could not see all objects or edits. */
  readonly isBlind: boolean;
}

const editsIn = ({ job, cluster }: Session, { plan }: Compared): string[] =>
  outsideEdits(stackKey(job.work.root), { ...plan, outputs: {}, version: '' }, cluster).flatMap(({ address, paths }) =>
    paths.map((path) => `${address} ${path}`),
  );

export const withRevision = ({ records: { inventory } }: Session, outputs: Outputs): Outputs => ({
  ...outputs,
  ...(inventory && { revision: { value: inventory.revision, sensitive: false } }),
});

export function planOf(session: Session, compared: Compared, version: string): StackPlan {
  const { job, access, records } = session;
  const { plan, declared, live, removal, seesDrift } = compared;
  if (!seesDrift && !job.work.destroys) job.warn({ code: 'TOOL_WARNING', message: blindMessage(session) });
  const shown = plan.changes.length > 0 ? plan.changes : inventoryChange(session, compared);
  const listed = listStateOnly(job, shown, ownershipChanges(compared));
  const { changes } = listed;
  const saved: SavedPlan = {
    location: access.location,
    manifests: serializeObjects(declared),
    ...(isRollback(session) && { rollsBack: true }),
    edits: editsIn(session, compared),
    taken: compared.takenContent,
    isBlind: !seesDrift || compared.isPartial,
  };
  const text = JSON.stringify(saved);
  const existing = declared.flatMap((one) => live.get(addressOf(one)) ?? []);
  const released = [...compared.previous, ...removal.deleted].map((one) => live.get(addressOf(one)) ?? one);
  return {
    ...plan,
    ...listed,
    ...stateOf(records),
    saved: { bytes: Buffer.from(text).toString('base64'), sha256: sha256(text) },
    outputs: changes.length === 0 ? withRevision(session, readOutputs(session, existing)) : readOutputs(session, []),
    current: withRevision(session, readOutputs(session, released)),
    version,
    ...(removal.kept.length > 0 && { kept: removal.kept }),
  };
}

const blindMessage = ({ records }: Session): string =>
  records.areSecretsForbidden
    ? 'This plan cannot see drift, because the Secret with the last revision cannot be read. Allow the credentials `get` on `secrets`.'
    : 'This plan cannot see drift or restore the last revision, because its Secret is missing or damaged. The next change that is applied writes a new one.';

/** An object that stays as it is, although the files add or drop a field, changes its field managers. */
function ownershipChanges({ written, declared, previous }: Compared): StackChange[] {
  // `written` has the manifests without the fields that are left to controllers.
  const [last, next] = [byAddress(previous), byAddress(declared)];
  return written.flatMap(({ address, actions, live }): StackChange[] => {
    if (actions.length > 0 || !last.has(address) || !live) return [];
    const moved = differences(last.get(address), next.get(address)).some(
      ({ before, after }) => before === undefined || after === undefined,
    );
    return moved ? [{ address, type: live.kind, actions: ['update'], paths: ['metadata.managedFields'] }] : [];
  });
}

/**
 * A plan without changes is not applied. So the inventory is shown as the change when only it has to be written, as
 * after an apply that was killed or did not become ready.
 */
function inventoryChange(
  session: Session,
  { applied, declared, live, removal, finished, previous }: Compared,
): StackChange[] {
  const { job, cluster, records } = session;
  const { inventory } = records;
  const change = { address: addressOf(inventoryRef(cluster)), type: 'ConfigMap', paths: [] };
  if (job.work.destroys) return inventory ? [{ ...change, actions: ['delete'] }] : [];
  if (inventory === undefined) return [{ ...change, actions: ['create'] }];
  const summary = (objects: readonly KubeObject[]): string =>
    objects
      .filter((one) => !reasonToLeave(session, one) && !byAddress(finished).has(addressOf(one)))
      .map((one) => `${addressOf(one)} ${one.metadata.uid}`)
      .sort()
      .join();
  const now = (objects: readonly KubeObject[]): KubeObject[] => objects.map((one) => live.get(addressOf(one)) ?? one);
  const outputs = withRevision(session, readOutputs(session, now(declared)));
  const isSettled =
    inventory.completed === inventory.revision &&
    finished.every((one) => byAddress(previous).has(addressOf(one))) &&
    !inventory.removing &&
    !(inventory.unwaited && cluster.waits) &&
    summary(inventory.objects) === summary(now(applied)) &&
    summary(inventory.kept.filter((one) => !wasHandedOver(session, live.get(addressOf(one)) ?? one))) ===
      summary(removal.staying) &&
    (job.work.outputs?.used ?? []).every((name) => name in outputs);
  return isSettled ? [] : [{ ...change, actions: ['update'], paths: ['data.inventory'] }];
}

/**
 * Compares the approved manifests with the cluster again.
 * @throws ToolFailed `state-moved` if applying them would now do something that the approver did not see.
 */
export async function compareApproved(session: Session, { file = '', state, changes }: PlanToApply): Promise<Compared> {
  const saved: SavedPlan = JSON.parse(readFileSync(file, 'utf8'));
  const found = stateOf(session.records).state;
  // mutation-point: manifests.same-cluster
  if (saved.location !== session.access.location) throw stateMoved('The line was pointed at another cluster');
  if ((saved.rollsBack ?? false) !== isRollback(session))
    throw stateMoved(`The run became a ${saved.rollsBack ? 'release' : 'rollback'}`);
  // mutation-point: manifests.same-revision
  if (found?.lineage !== state?.lineage || found?.serial !== state?.serial)
    throw stateMoved('Another revision was applied');
  const compared = await compareManifests(session, parseObjects(saved.manifests, 'the saved plan'));
  const approved = new Set(changes.flatMap(({ address, actions }) => actions.map((action) => `${action} ${address}`)));
  if (!session.job.work.destroys) rejectNews(session, compared, saved, approved);
  const { deleted, kept, staying } = compared.removal;
  const unapproved = deleted.filter((one) => !approved.has(`delete ${addressOf(one)}`));
  const removal = {
    ...compared.removal,
    // mutation-point: manifests.approved-deletions
    deleted: deleted.filter((one) => !unapproved.includes(one)),
    kept: [...kept, ...unapproved.map((one) => keptObject(session, one, 'the approved plan did not delete it'))],
    staying: [...staying, ...unapproved],
  };
  return { ...compared, removal };
}

/** Refuses to overwrite an object or an edit that the plan did not show. */
function rejectNews(session: Session, compared: Compared, saved: SavedPlan, approved: ReadonlySet<string>): void {
  const { job } = session;
  const [changed] = changedSincePlan(saved.taken, compared.takenContent);
  if (changed !== undefined) throw stateMoved(job.log.mask(`Somebody edited ${changed}`));
  const imported = importedAddresses(compared.plan).find((address) => !approved.has(`import ${address}`));
  const edit = editsIn(session, compared).find((one) => !saved.edits.includes(one));
  if (imported === undefined && edit === undefined) return;
  if (!saved.isBlind)
    throw stateMoved(job.log.mask(imported ? `Somebody else created ${imported}` : `Somebody edited ${edit}`));
  // Another plan would be as blind, so this job blocks the line itself.
  rejectBlockedPlan(job.work, {}, { ...compared.plan, outputs: {}, version: '' });
}
