import { orUndefined } from '../../../../shared/errors/or-undefined.ts';
import { type KubeObject, listAt } from '../../../../shared/iac/kubernetes/object.ts';
import { parseJson } from '../../../../shared/json/parse-json.ts';
import type { ClusterWork } from '../../../../shared/model/iac/cluster-work.ts';
import type { ToolCall } from '../../process/run-tool.ts';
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
  for (let waited = 0; !(await isOver()); ) {
    if (hasWaited || waited >= cluster.timeoutMs) return false;
    const pause = Math.min(firstPauseMs + waited / 2, longestPauseMs);
    await job.sleep(pause);
    waited += pause;
  }
  return true;
}

export interface Listing {
  /** Unmasked. */
  readonly objects: readonly KubeObject[];
  /** kubectl's errors, if some kinds could not be listed. */
  readonly errors?: string;
}

/**
 * Lists several kinds in one process.
 * @param resources such as `replicasets.apps`.
 * @param namespace undefined for the whole cluster.
 */
export async function listObjects(
  kubectl: Kubectl,
  resources: readonly string[],
  namespace: string | undefined,
  options: Pick<ToolCall, 'readsBack'> = {},
): Promise<Listing> {
  const where = namespace === undefined ? '--all-namespaces' : `--namespace=${namespace}`;
  const args = ['get', resources.join(), where, '--output=json'];
  const { exit, stdout, stderr } = await kubectl.call(args, options);
  const list = orUndefined(() => parseJson(stdout));
  const objects = listAt(list, 'items') as readonly KubeObject[];
  return exit === 0 && list !== undefined ? { objects } : { objects, errors: stderr };
}

export const namespacesOf = (objects: readonly KubeObject[]): string[] => [
  ...new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? [])),
];
