/** What it takes for an object to move between a chart and manifests, or between two of either. */
import { managerNames } from '../../../../shared/iac/kubernetes/managed-fields.ts';
import { helmName, helmNamespace, markOf, ownerMark } from '../../../../shared/iac/kubernetes/manifests/ownership.ts';
import {
  addressOf,
  groupKindOf,
  isCrd,
  type KubeObject,
  refOf,
  serializeObjects,
} from '../../../../shared/iac/kubernetes/object.ts';
import { isNamespace } from '../../../../shared/iac/kubernetes/rollout/retention.ts';
import type { ClusterWork } from '../../../../shared/model/iac/cluster-work.ts';
import { shellQuote } from '../../../../shared/text/shell-quote.ts';
import { serverSideApplyArgs } from '../objects/dry-run.ts';
import type { Rollout } from './rollout.ts';

/** Names the command that gives a live object this line's marks. Its former owner then leaves it in place. */
export function moveAdvice(cluster: ClusterWork, object: KubeObject): string {
  const { name, namespace } = object.metadata;
  const target = `${shellQuote(`${groupKindOf(object)}/${name}`)}${namespace ? ` -n ${namespace}` : ''}`;
  const metadata = cluster.chart
    ? {
        annotations: { [helmName]: cluster.name, [helmNamespace]: cluster.namespace, [ownerMark]: null },
        labels: { 'app.kubernetes.io/managed-by': 'Helm' },
      }
    : { annotations: { [helmName]: null, [helmNamespace]: null, [ownerMark]: markOf(cluster) } };
  const command = `kubectl patch ${target} --type=merge -p '${JSON.stringify({ metadata })}'`;
  return `If it has moved to this line and still exists, hand it over with \`${command}\`.`;
}

/**
 * Ends a former owner's hold on the fields of objects that the line has just applied. Otherwise a field that the line
 * drops would stay for ever.
 * @param objects as they were before the apply.
 */
export async function dropFormerOwners(
  { kubectl, job }: Rollout,
  objects: readonly KubeObject[],
  isFormer: (manager: string) => boolean,
): Promise<void> {
  const held = objects.filter((one) => !isNamespace(one) && !isCrd(one));
  for (const manager of new Set(held.flatMap(managerNames).filter(isFormer))) {
    const refs = held.filter((one) => managerNames(one).includes(manager)).map(refOf);
    const output = await kubectl.call(serverSideApplyArgs(manager), { input: serializeObjects(refs) });
    if (output.exit === 0) continue;
    job.log.append(output.stderr);
    const message = `Fields that only ${manager} has set may remain in ${refs.map(addressOf).slice(0, 5).join(', ')}.`;
    job.warn({ code: 'TOOL_WARNING', message: job.log.mask(message) });
  }
}
