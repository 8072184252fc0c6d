import { addressOf, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import type { ClusterWork } from '../../../../shared/model/iac/cluster-work.ts';
import type { StackContext } from '../../stack/driver.ts';
import type { Kubectl } from '../objects/client.ts';

/** What the steps that Helm's and the manifests' drivers share work with. */
export interface Rollout {
  readonly job: StackContext;
  readonly kubectl: Kubectl;
  readonly cluster: ClusterWork;
  /** The tool has used up the line's `timeout`, so one look decides. */
  readonly hasWaited?: true;
}

const [firstPauseMs, longestPauseMs] = [100, 3000];

/** Looks until `isOver`, or until the pauses add up to the line's `timeout`. Returns whether it is over. */
export async function pollUntil(
  { job, cluster, hasWaited }: Rollout,
  isOver: () => Promise<boolean>,
): Promise<boolean> {
  for (let waited = 0; !(await isOver());) {
    if (hasWaited || waited >= cluster.timeoutMs) return false;
    const pause = Math.min(firstPauseMs + waited / 2, longestPauseMs);
    await job.sleep(pause);
    waited += pause;
  }
  return true;
}

export const namespacesOf = (objects: readonly KubeObject[]): string[] => [
  ...new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? [])),
];

/** Reports which of the objects are still awaited. The cluster's reasons are left out, because they can quote values. */
export function showWaiting({ job }: Rollout, objects: readonly KubeObject[], waiting: readonly KubeObject[]): void {
  const { live } = job.log;
  const awaited = new Set(waiting.map(addressOf));
  for (const address of objects.map(addressOf)) {
    const state = awaited.has(address) ? 'waiting' : 'done';
    if (live.resources.observe(address, state)) live.show(`${address}: ${state}`);
  }
}
