import {
  addressOf,
  byAddress,
  definedKindOf,
  groupKindOf,
  type KubeObject,
  listAt,
  mapAt,
} from '../../../../shared/iac/kubernetes/object.ts';
import { hasAddress } from '../../../../shared/iac/kubernetes/rollout/addresses.ts';
import { whyStuck } from '../../../../shared/iac/kubernetes/rollout/explanation.ts';
import { hasReadiness } from '../../../../shared/iac/kubernetes/rollout/readiness.ts';
import { isNamespace } from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { type LiveObjects, readObjects } from '../objects/read-objects.ts';
import { type Outputs, readOutputs, usedSources } from './outputs.ts';
import { pollUntil, type Rollout, showWaiting } from './rollout.ts';
import { notReady, type SeenJobs, timeoutText, unreadyAmong, type Waiting } from './unready.ts';

/**
 * Waits until the applied objects are ready, and returns their outputs. With `wait: false` it waits only for the
 * addresses that other lines use.
 * @param seen the objects as they were just read, which saves the first look.
 * @throws ToolFailed `not-ready`, `output-missing`, `timed-out`, `stopped`
 */
export async function waitUntilReady(
  rollout: Rollout,
  objects: readonly KubeObject[],
  seen?: LiveObjects,
): Promise<Outputs> {
  const used = usedSources(rollout, objects);
  const watched = objects.filter(rollout.cluster.waits ? hasReadiness : hasAddress);
  let outputs = readOutputs(rollout, []);
  const jobs: SeenJobs = new Map();
  await watch(rollout, watched, seen, async (found) => {
    outputs = readOutputs(
      rollout,
      watched.flatMap((one) => found.live.get(addressOf(one)) ?? []),
    );
    const unready = rollout.cluster.waits ? await unreadyAmong(rollout, watched, found, jobs) : [];
    const unaddressed = [...used]
      .filter(([name]) => !(name in outputs))
      .map(([, one]) => ({ object: found.live.get(addressOf(one)) ?? one, reason: 'it has no address yet' }));
    const waiting = [...new Map([...unaddressed, ...unready].map((one) => [addressOf(one.object), one])).values()];
    showWaiting(
      rollout,
      objects,
      waiting.map(({ object }) => object),
    );
    return waiting;
  });
  return outputs;
}

/** Whether an apply would have to wait for one of these live objects. */
export async function wouldWait(rollout: Rollout, live: readonly KubeObject[]): Promise<boolean> {
  const found = { live: byAddress(live), forbidden: new Set<string>(), unserved: new Set<string>() };
  return rollout.cluster.waits && (await unreadyAmong(rollout, live.filter(hasReadiness), found)).length > 0;
}

/** Waits until the cluster serves the kinds of these CRDs, whatever the line's `wait` is. */
export async function waitUntilServed(rollout: Rollout, crds: readonly KubeObject[]): Promise<void> {
  const { kubectl } = rollout;
  await watch(rollout, crds, undefined, async (found) => {
    const unready = await unreadyAmong(rollout, crds, found);
    if (unready.length > 0) return unready;
    // Discovery learns of a kind a moment after its CRD is established.
    kubectl.forgetKinds();
    const kinds = await kubectl.kinds();
    const isServed = (crd: KubeObject): boolean =>
      kinds.has(definedKindOf(crd)) || !listAt(crd, 'spec', 'versions').some((one) => mapAt(one).served === true);
    return crds.filter((crd) => !isServed(crd)).map((object) => ({ object, reason: 'its kind is not served yet' }));
  });
}

async function watch(
  rollout: Rollout,
  objects: readonly KubeObject[],
  seen: LiveObjects | undefined,
  judge: (found: LiveObjects) => Promise<Waiting[]>,
): Promise<void> {
  const { kubectl } = rollout;
  const kinds = await kubectl.kinds();
  if (objects.some((one) => !kinds.has(groupKindOf(one)))) kubectl.forgetKinds();
  let [first, waiting]: [LiveObjects | undefined, Waiting[]] = [seen, []];
  let failedReads = 0;
  /** What had stalled before this apply gets the whole time, since the apply may have brought what it lacked. */
  let stalledBefore: ReadonlySet<string> | undefined;
  async function isOver(): Promise<boolean> {
    try {
      waiting = await judge(first ?? (await readObjects(kubectl, objects)));
      [first, failedReads] = [undefined, 0];
      const stalled = waiting.flatMap(({ object, isStalled }) => (isStalled ? [addressOf(object)] : []));
      stalledBefore ??= new Set(stalled);
      return (
        waiting.length === 0 ||
        waiting.some(({ isFinal }) => isFinal) ||
        stalled.some((one) => !stalledBefore?.has(one))
      );
    } catch (error) {
      const cause = error instanceof ToolFailed ? error.failure.cause : undefined;
      if (cause === 'timed-out' && waiting.length > 0)
        throw await notReady(rollout, 'The job reached its time limit before all was ready.', waiting, cause);
      if (!transient.has(cause) || ++failedReads === mostFailedReads) throw error;
      return false;
    }
  }
  const isEnded = await pollUntil(rollout, isOver);
  if (waiting.length > 0)
    throw await notReady(
      rollout,
      isEnded ? 'The rollout failed.' : `Not ready within ${timeoutText(rollout)}.`,
      waiting,
    );
  if (!isEnded) throw new ToolFailed({ cause: 'not-ready', message: 'The objects were applied, but cannot be read.' });
}

/** An API server that restarts must not fail a rollout. */
const transient: ReadonlySet<string | undefined> = new Set(['apply-failed', 'plan-failed', 'unreachable']);
const mostFailedReads = 20;

/** Those of the live objects that still exist, as they are now. Another object of the same name does not count. */
export async function stillThere({ kubectl }: Rollout, objects: readonly KubeObject[]): Promise<KubeObject[]> {
  const { live, forbidden } = await readObjects(kubectl, objects);
  return objects.flatMap((object) => {
    const now = forbidden.has(addressOf(object)) ? object : live.get(addressOf(object));
    // mutation-point: rollout.same-uid
    return now !== undefined && now.metadata.uid === object.metadata.uid ? [now] : [];
  });
}

/**
 * Waits for what an apply has to create again.
 * @param hasRecord the plan is based on an inventory or a history, which goes with the line's namespace.
 * @throws ToolFailed `not-ready`, `state-moved`
 */
export async function waitToRecreate(
  rollout: Rollout,
  terminating: readonly KubeObject[],
  hasRecord: boolean,
): Promise<void> {
  if (terminating.length === 0) return;
  await waitUntilGone(rollout, terminating);
  const { namespace } = rollout.cluster;
  const message = `The namespace ${namespace} was deleted with the line’s revisions. Nothing was applied.`;
  if (hasRecord && terminating.some((object) => isNamespace(object) && object.metadata.name === namespace))
    throw new ToolFailed({ cause: 'state-moved', message });
}

/** @throws ToolFailed `not-ready`, naming the finalizers. We never remove one: it stands for work that is not done. */
export async function waitUntilGone(rollout: Rollout, deleted: readonly KubeObject[]): Promise<void> {
  let left = deleted;
  const isGone = await pollUntil(rollout, async () => {
    left = await stillThere(rollout, left);
    showWaiting(rollout, deleted, left);
    return left.length === 0;
  });
  if (isGone) return;
  const advice = 'Repair the controller of each finalizer, or remove the finalizer by hand, and run again.';
  const laggards = left.map((object) => ({ object, reason: whyStuck(object) }));
  throw await notReady(rollout, `Deleted, but not gone within ${timeoutText(rollout)}. ${advice}`, laggards);
}
