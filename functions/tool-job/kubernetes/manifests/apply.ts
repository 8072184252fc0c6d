import type { Inventory } from '../../../../shared/iac/kubernetes/manifests/inventory.ts';
import { isOurs } from '../../../../shared/iac/kubernetes/manifests/ownership.ts';
import { revisionObject } from '../../../../shared/iac/kubernetes/manifests/revisions.ts';
import {
  addressOf,
  byAddress,
  isCrd,
  type KubeObject,
  refOf,
  serializeObjects,
} from '../../../../shared/iac/kubernetes/object.ts';
import { isNamespace } from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import { rejectionOf, splitErrors } from '../../../../shared/iac/kubernetes/server-errors.ts';
import { withShownValues } from '../../../../shared/iac/values/compare-changes.ts';
import type { StackChange } from '../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { ApplyResult } from '../../stack/driver.ts';
import { checkObjects } from '../access/open-cluster.ts';
import { makeClaims } from '../objects/claim-fields.ts';
import { undoConflictingEdits } from '../objects/conflicting-edits.ts';
import { serverSideApplyArgs } from '../objects/dry-run.ts';
import { printedName, readObjects } from '../objects/read-objects.ts';
import { ensureNamespace } from '../rollout/namespaces.ts';
import { deleteObjects, protectKept, removeNamespaces } from '../rollout/removal.ts';
import { rejectOverwritten } from '../rollout/still-applied.ts';
import { waitToRecreate, waitUntilGone, waitUntilReady, waitUntilServed } from '../rollout/wait.ts';
import { type Compared, managerOf } from './compare.ts';
import { withRevision } from './plan.ts';
import { isRecordOf, type Session, stateOf, writeInventory } from './records.ts';

/** @param changes the plan's. @throws ToolFailed with the changes that were and were not made. */
export async function applyCompared(
  session: Session,
  compared: Compared,
  changes: readonly StackChange[],
): Promise<ApplyResult> {
  const done = new Set<string>();
  try {
    const result = await (session.job.work.destroys ? destroy : release)(session, compared, done);
    const kept = new Set(result.kept?.map(({ address }) => address));
    const made = changes.filter(({ address }) => !kept.has(session.job.log.mask(address)));
    return {
      ...result,
      changes: withShownValues(made, compared.plan.changes),
      differs: [],
      ...stateOf(session.records),
    };
  } catch (error) {
    if (!(error instanceof ToolFailed) || error.failure.cause === 'state-moved') throw error;
    const addresses = changes.map(({ address }) => address);
    const progress = {
      done: addresses.filter((one) => done.has(one)),
      notDone: addresses.filter((one) => !done.has(one)),
    };
    throw new ToolFailed({ ...error.failure, ...progress, ...stateOf(session.records) });
  } finally {
    await session.access.labelNamespaces();
  }
}

type Outcome = Pick<ApplyResult, 'outputs' | 'resources' | 'kept'>;

async function release(session: Session, compared: Compared, done: Set<string>): Promise<Outcome> {
  const { job, kubectl, cluster } = session;
  const { applied, declared, previous, removal } = compared;
  await waitToRecreate(session, compared.terminating, session.records.inventory !== undefined);
  const home = await prepareNamespace(session, compared, done);
  const inventory = await beginRevision(session, compared);
  await makeClaims(session, compared.claims);
  const objects = applied.filter((one) => one !== home);
  const crds = objects.filter(isCrd);
  const first = crds.length === 0 ? [] : objects.filter((one) => isNamespace(one) || isCrd(one));
  await send(session, first, done);
  if (crds.length > 0) await waitUntilServed(session, crds);
  const rest = objects.slice(first.length);
  // A kind that nobody knew at the plan was taken to be namespaced.
  await checkObjects(session.access, await kubectl.locate(rest, cluster.namespace));
  if (cluster.reconciles)
    await undoConflictingEdits(job, kubectl, { desired: rest, previous, manager: managerOf(session) });
  await send(session, [...revisionSecret(session, inventory, [...declared, ...compared.carried]), ...rest], done);
  const seen = await readObjects(kubectl, declared);
  const recorded = applied.map((one) => seen.live.get(addressOf(one)) ?? refOf(one));
  async function settle(): Promise<Outcome['outputs']> {
    const ready = await waitUntilReady(
      session,
      declared.filter((one) => !compared.finished.includes(one)),
      seen,
    );
    await rejectOverwritten(session, compared.written, managerOf(session), seen);
    return ready;
  }
  const outputs = await settle().catch(async (error: unknown) => {
    // A failed revision can stay for long, and only its UIDs tell its objects from copies of them.
    await writeInventory(session, { ...inventory, objects: [...recorded, ...removal.deleted] }).catch(() => undefined);
    throw error;
  });
  await protectKept(session, removal);
  await deleteObjects(session, removal.deleted);
  for (const one of removal.deleted) if (!isNamespace(one)) done.add(addressOf(one));
  const kept = await removeNamespaces(session, removal);
  const spared = removal.deleted.filter((one) => kept.some(({ address }) => address === addressOf(one)));
  await writeInventory(session, {
    ...inventory,
    completed: inventory.revision,
    objects: recorded,
    kept: [...removal.staying, ...spared],
  });
  return {
    outputs: withRevision(session, outputs),
    resources: applied.map(addressOf),
    ...(kept.length > 0 && { kept }),
  };
}

/** Returns the line's namespace among the manifests, if applying it was what created it. */
async function prepareNamespace(
  session: Session,
  { applied }: Compared,
  done: Set<string>,
): Promise<KubeObject | undefined> {
  const { namespace } = session.records;
  const listed = applied.find((one) => isNamespace(one) && one.metadata.name === session.cluster.namespace);
  if (listed === undefined) return void (await ensureNamespace(session, namespace));
  const isTerminating = typeof namespace !== 'string' && namespace.metadata.deletionTimestamp !== undefined;
  if (isTerminating) await waitUntilGone(session, [namespace]);
  else if (namespace !== 'missing') return undefined;
  await send(session, [listed], done);
  return listed;
}

/** An object that is yet to be adopted gets no UID, which would make it ours. */
function beginRevision(session: Session, { applied, live, removal, handed }: Compared): Promise<Inventory> {
  const { inventory } = session.records;
  const entries = applied.map((one) => {
    const found = live.get(addressOf(one));
    return found && (handed.has(addressOf(one)) || isOurs(found, session.cluster, inventory)) ? found : refOf(one);
  });
  const listed = byAddress(inventory?.objects ?? []);
  const earlier = inventory?.received ?? [];
  const isReceived = (address: string): boolean =>
    handed.has(address) || earlier.includes(address) || (live.has(address) && !listed.has(address));
  const received = applied.map(addressOf).filter(isReceived);
  return writeInventory(session, {
    received,
    ...(!session.cluster.waits && { unwaited: true }),
    revision: (inventory?.revision ?? 0) + 1,
    completed: inventory?.completed ?? 0,
    objects: [...entries, ...removal.deleted],
    kept: removal.staying,
  });
}

function revisionSecret(
  { job, cluster, records }: Session,
  inventory: Inventory,
  declared: readonly KubeObject[],
): KubeObject[] {
  const secret = revisionObject(cluster, inventory, records.secrets, declared);
  const message =
    'The manifests are too large for a Secret, so this revision cannot be restored or checked for drift. Split the line.';
  if (secret === undefined) job.warn({ code: 'TOOL_WARNING', message });
  return secret ? [secret] : [];
}

/** kubectl applies the objects in order, and goes on after one fails. */
async function send(session: Session, objects: readonly KubeObject[], done: Set<string>): Promise<void> {
  const { kubectl, job } = session;
  if (objects.length === 0) return;
  kubectl.hideSecrets(objects);
  const args = [...serverSideApplyArgs(managerOf(session)), '--output=name'];
  const output = await kubectl.call(args, { input: serializeObjects(objects) });
  const printed = output.stdout.toString().split('\n');
  const failed: KubeObject[] = [];
  let next = 0;
  for (const object of objects) {
    if (printed[next] !== printedName(object)) failed.push(object);
    else {
      next += 1;
      done.add(addressOf(object));
      job.log.append(`Applied ${addressOf(object)}.`);
    }
  }
  if (output.exit === 0) return;
  const errors = splitErrors(output.stderr);
  const diagnostics = failed.map((one, at) =>
    errors.length === failed.length
      ? rejectionOf(addressOf(one), job.log.mask(errors[at] ?? ''))
      : ({ severity: 'error', kind: 'failed', address: addressOf(one) } as const),
  );
  throw new ToolFailed({
    ...kubectl.failure('apply all objects', output).failure,
    diagnostics: diagnostics.slice(0, 50),
  });
}

/**
 * The inventory goes after its objects, and before the look into the namespace: of two lines, the later one sees it
 * empty.
 */
async function destroy(session: Session, { removal }: Compared, done: Set<string>): Promise<Outcome> {
  const { inventory, secrets } = session.records;
  // The note only explains missing objects to a later plan, so a removal goes on without it.
  if (inventory && !inventory.removing && removal.deleted.length > 0)
    await writeInventory(session, { ...inventory, removing: true }).catch(() => undefined);
  await protectKept(session, removal);
  await deleteObjects(session, removal.deleted);
  for (const one of removal.deleted) if (!isNamespace(one)) done.add(addressOf(one));
  // Only the inventory knows the line's other namespaces.
  const isHome = (one: KubeObject): boolean => isNamespace(one) && one.metadata.name === session.cluster.namespace;
  const others = removal.deleted.filter((one) => isNamespace(one) && !isHome(one));
  const earlier =
    others.length === 0
      ? removal.kept
      : await removeNamespaces(session, { ...removal, deleted: removal.deleted.filter((one) => !isHome(one)) });
  session.isUnsure = true;
  await deleteObjects(session, [...secrets, ...(inventory ? [inventory.stored] : [])]);
  session.records = { ...session.records, inventory: undefined, secrets: [] };
  session.isUnsure = false;
  const kept = await removeNamespaces(session, { ...removal, kept: earlier }, isRecordOf(session));
  return { outputs: {}, resources: [], ...(kept.length > 0 && { kept }) };
}
