import type { Comparison } from '../../../../shared/iac/kubernetes/compare-object.ts';
import { type Written, whyOverwritten } from '../../../../shared/iac/kubernetes/rollout/overwritten.ts';
import { valueAt } from '../../../../shared/json/attribute-path.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { dryRun } from '../objects/dry-run.ts';
import { type LiveObjects, readObjects } from '../objects/read-objects.ts';
import type { Rollout } from './rollout.ts';

export const overtaken = (what: string): ToolFailed =>
  new ToolFailed({
    cause: 'apply-failed',
    message: `Somebody changed the release while the line waited for it. ${what}.`,
  });

/**
 * Checks after a wait that what became ready is what was applied.
 * @param seen the objects as they were read after the apply.
 * @throws ToolFailed `apply-failed`
 */
export async function rejectOverwritten(
  { job, kubectl, cluster }: Rollout,
  planned: readonly Comparison[],
  manager: string,
  seen?: LiveObjects,
): Promise<void> {
  if (!cluster.waits) return;
  const written = planned.filter((one): one is Written => one.desired !== undefined);
  const declarations = (objects: readonly Written[]): Written['desired'][] => objects.map((one) => one.desired);
  const found = await readObjects(kubectl, declarations(written));
  const why = (one: Written, validated?: Comparison['validated']): string | undefined => {
    const uid = seen?.live.get(one.address)?.metadata.uid;
    return whyOverwritten(one, { live: found.live.get(one.address), uid, validated }, manager);
  };
  for (const { address, desired } of written) {
    const [isPaused, isMeant] = [found.live.get(address), desired].map((one) => valueAt(one, ['spec', 'paused']));
    const message = `Somebody has paused ${address}, so it may still run an earlier version until it is resumed.`;
    if (isPaused === true && isMeant !== true) job.warn({ code: 'TOOL_WARNING', message: job.log.mask(message) });
  }
  const suspects = written.filter((one) => !found.forbidden.has(one.address) && why(one));
  if (suspects.length === 0) return;
  const { accepted } = await dryRun(kubectl, declarations(suspects), manager);
  const reasons = suspects.flatMap((one) => {
    const reason = why(one, accepted.get(one.address));
    return reason ? [`${one.address}: ${reason}`] : [];
  });
  if (reasons.length > 0) throw overtaken(job.log.mask(reasons.slice(0, 5).join('. ')));
}
