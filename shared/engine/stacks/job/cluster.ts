/** What the engine adds for stacks that live in a Kubernetes cluster. */

import type { Permissions } from '../../../iac/kubernetes/blocking.ts';
import { endpointId } from '../../../iac/kubernetes/endpoint-id.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { ClusterLine, ClusterWork } from '../../../model/iac/cluster-work.ts';
import { shortDigest } from '../../../model/iac/state-facts.ts';
import type { ToolWork } from '../../../model/iac/tool-work.ts';
import type { StackEntry } from '../../../model/ledger/stack-entry.ts';
import type { StackLine } from '../../../model/op/kinds.ts';
import type { StackSettings } from '../../../model/run/lines/stack-job.ts';
import type { RunSecrets } from '../../values/run-secrets.ts';

export function clusterWork(
  line: ClusterLine | undefined,
  given: StackSettings,
  may?: Partial<Permissions> & Pick<ClusterWork, 'recorded' | 'undoes'>,
): Pick<ToolWork, 'cluster'> {
  if (!line?.access) return {};
  const isProtected = given.isProtected === true;
  const { access, deletesVolumes = !isProtected } = line;
  const added = definedFields({
    limits: given.limits,
    rollsBack: given.rollsBack,
    showsWorkloads: given.showsWorkloads,
  });
  return { cluster: { ...line, ...added, access, deletesVolumes, isProtected, reconciles: false, ...may } };
}

/** An adopted chart keeps its volumes by default, because 0.2.0 did not record which of them it adopted. */
export const keepingVolumes = (line: ClusterLine | undefined): ClusterLine | undefined =>
  line?.chart ? { deletesVolumes: false, ...line } : line;

/** Lets a job notice that the line's inventory or history is gone. */
export const recordedRevision = (entry: StackEntry | undefined): Pick<ClusterWork, 'recorded'> =>
  entry?.record.state || entry?.updatedBy ? { recorded: entry.record.state ?? {} } : {};

/** EKS clusters in different accounts may have one name. The policy's role selects the account. */
export function withRoleAccount(stack: StackLine, { applyRole }: StackSettings): StackLine {
  const access = stack.cluster?.access;
  if (!access || !('eks' in access) || applyRole === undefined) return stack;
  return { ...stack, root: { ...stack.root, backend: shortDigest([stack.root.backend, applyRole.split(':')[4]]) } };
}

/** For a removal: takes the kubeconfig from its secret again, unless that is gone or now leads to another cluster. */
export function withCurrentCredential<T extends StackLine>(stack: T, { references }: RunSecrets): T {
  const { cluster, root } = stack;
  const kubeconfig = cluster?.secret === undefined ? undefined : references[cluster.secret];
  // mutation-point: cluster.removal-same-endpoint
  if (kubeconfig === undefined || endpointId({ kubeconfig }) !== root.backend) return stack;
  return { ...stack, cluster: { ...cluster, access: { kubeconfig } } };
}
