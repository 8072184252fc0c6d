import { together } from '../../../../shared/async/together.ts';
import { type Comparison, compareObject } from '../../../../shared/iac/kubernetes/compare-object.ts';
import { withoutDelegatedFields } from '../../../../shared/iac/kubernetes/delegated-fields.ts';
import { addressOf, byAddress, type KubeObject, type ObjectRef } from '../../../../shared/iac/kubernetes/object.ts';
import type { StackPlan } from '../../../../shared/model/iac/tool-work.ts';
import { compareTexts } from '../../../../shared/text/compare.ts';
import type { StackContext } from '../../stack/driver.ts';
import type { Kubectl } from './client.ts';
import { describeObjects } from './describe-objects.ts';
import { readObjects } from './read-objects.ts';
import { readSurroundings } from './surroundings.ts';
import { rejectAmbiguousObjects, validateObjects } from './validate-objects.ts';

/** All objects are located, and carry the labels and annotations that the apply adds. */
export interface ObjectsToPlan {
  /** Empty for a destroy. */
  readonly desired: readonly KubeObject[];
  /** What the last successful apply declared. Drift is measured against it, and what is not desired is deleted. */
  readonly previous: readonly KubeObject[];
  /** Other objects that are ours if they exist, such as those of an interrupted apply. */
  readonly attempted?: readonly ObjectRef[];
  /** What each apply since then declared. It may have deleted the rest of `previous`, so their absence is not drift. */
  readonly since?: readonly (readonly ObjectRef[])[];
  /** The field manager of the apply. */
  readonly manager: string;
  /** Someone else has written under that name since, as a manual `helm upgrade` does. */
  readonly sharesManager?: boolean;
  /**
   * Whether an existing object is ours. If not, it is imported or left alone.
   * @param isRecorded it is in `previous` or `attempted`, which is the default answer.
   */
  readonly isOwn?: (live: KubeObject, isRecorded: boolean) => boolean;
}

export interface PlannedObjects {
  /** Spread this into the driver's plan. */
  readonly plan: Pick<StackPlan, 'changes' | 'drift' | 'diff' | 'unvalidated'>;
  /** Every object, sorted by address, unmasked. */
  readonly objects: readonly Comparison[];
}

/** Plans an apply of the objects without writing anything. @throws ToolFailed `plan-failed` naming rejected objects. */
export async function planObjects(job: StackContext, kubectl: Kubectl, input: ObjectsToPlan): Promise<PlannedObjects> {
  const { manager, sharesManager = false, attempted = [], isOwn = (_, isRecorded) => isRecorded } = input;
  kubectl.hideSecrets([...input.desired, ...input.previous]);
  rejectAmbiguousObjects(input.desired);
  const recorded = byAddress<ObjectRef>([...attempted, ...input.previous]);
  const refs = byAddress<ObjectRef>([...recorded.values(), ...input.desired]);
  const [found, { dependents, autoscalers }] = await together([
    readObjects(kubectl, [...refs.values()]),
    readSurroundings(kubectl, input.previous.length + attempted.length > 0 ? input.desired : []),
  ]);
  const since = (input.since ?? []).map((objects) => byAddress(objects));
  const isPruned = (address: string): boolean =>
    !found.live.has(address) && !found.forbidden.has(address) && since.some((declared) => !declared.has(address));
  const expected = { desired: input.desired, previous: input.previous.filter((one) => !isPruned(addressOf(one))) };
  const { desired, previous } = withoutDelegatedFields(expected, found.live, autoscalers);
  const declarations = { desired: [...desired.values()], previous: [...previous.values()], manager };
  const { accepted, obstacles } = await validateObjects(job, kubectl, declarations, found);
  const objects = [...refs]
    .sort(([one], [other]) => compareTexts(one, other))
    .map(([address, { kind }]) => {
      const [live, isRecorded] = [found.live.get(address), recorded.has(address)];
      const declared = { desired: desired.get(address), previous: previous.get(address) };
      const observed = { live, isUnreadable: found.forbidden.has(address), validated: accepted.get(address) };
      const facts = { address, kind, ...declared, ...observed, isOwn: live ? isOwn(live, isRecorded) : isRecorded };
      return compareObject({ ...facts, sharesManager }, manager);
    });
  const described = describeObjects(job, objects, dependents);
  const reasons = new Set(described.changes.flatMap(({ address }) => obstacles.get(address) ?? []));
  return { objects, plan: { ...described, ...(reasons.size > 0 && { unvalidated: [...reasons].join('; ') }) } };
}
