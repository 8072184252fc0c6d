import { addressOf, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import { whyStuck } from '../../../../shared/iac/kubernetes/rollout/explanation.ts';
import { isNamespace } from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { readObjects } from '../objects/read-objects.ts';
import { notReady, timeoutText } from './not-ready.ts';
import { pollUntil, type Rollout, showWaiting } from './rollout.ts';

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
  if (hasRecord && terminating.some((one) => isNamespace(one) && one.metadata.name === namespace))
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
