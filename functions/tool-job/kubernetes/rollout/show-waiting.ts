import { addressOf, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import type { Rollout } from './rollout.ts';

/** Reports which of the objects are still awaited. The cluster's reasons are left out, because they can quote values. */
export function showWaiting({ job }: Rollout, objects: readonly KubeObject[], waiting: readonly KubeObject[]): void {
  const { live } = job.log;
  const awaited = new Set(waiting.map(addressOf));
  for (const address of objects.map(addressOf)) {
    const state = awaited.has(address) ? 'waiting' : 'done';
    if (live.resources.observe(address, state)) live.show(`${address}: ${state}`);
  }
}
