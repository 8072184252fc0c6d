/**
 * Finds what in a plan blocks a line in a cluster. The engine checks a plan job's result, and a job that applies its
 * own plan checks it itself.
 */
import type { ClusterWork } from '../../model/iac/cluster-work.ts';
import type { StackPlan, StateLimits } from '../../model/iac/tool-work.ts';
import { withoutIgnored } from '../../model/scan/ignored.ts';

export type Permissions = Pick<ClusterWork, 'adopts' | 'reconciles' | 'ignores' | 'mustAdopt'> &
  Pick<StateLimits, 'takesOver'>;

export interface ObjectEdit {
  readonly address: string;
  readonly paths: readonly string[];
}

export const importedAddresses = ({ changes }: Pick<StackPlan, 'changes'>): string[] =>
  changes.filter(({ actions }) => actions.includes('import')).map(({ address }) => address);

export const editOf = ({ address, attributes = [] }: StackPlan['drift'][number]): ObjectEdit => ({
  address,
  paths: attributes.map(({ path }) => path),
});

/** The edits to fields that the line sets, except those that the policy ignores. @param stack the stack's key. */
export function outsideEdits(stack: string, { drift }: StackPlan, { ignores = [] }: Permissions): ObjectEdit[] {
  return drift.flatMap((found) => {
    const { record } = withoutIgnored(found, stack, ignores);
    return record.status === 'drifted' ? [editOf(record)] : [];
  });
}

/** The adoption of a release covers any edits that were made to it before. */
export function blockingCause(
  stack: string,
  plan: StackPlan,
  may: Permissions,
): 'adopt-required' | 'nothing-to-adopt' | 'drift-changed' | undefined {
  const { takesOver } = may;
  const adopts = takesOver || importedAddresses(plan).length > 0;
  // mutation-point: cluster.needs-adopt
  if (adopts && !may.adopts) return 'adopt-required';
  if (!adopts && may.mustAdopt) return 'nothing-to-adopt';
  // mutation-point: cluster.needs-reconcile
  return takesOver || may.reconciles || outsideEdits(stack, plan, may).length === 0 ? undefined : 'drift-changed';
}
