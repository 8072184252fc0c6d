import { attributeDigests } from '../../../shared/iac/diff/attribute-digests.ts';
import type { Mask, ResourceValues } from '../../../shared/iac/diff/attributes.ts';
import { fullDiff } from '../../../shared/iac/diff/full-diff.ts';
import type { StackChange, StackPlan } from '../../../shared/model/iac/tool-work.ts';
import { readerContext, type StackContext } from './driver.ts';

export type DescribedValues = Pick<StackPlan, 'diff' | 'attributes'>;

/** The complete diff and the digests of its values. @param values by address. */
export const describeValues = (
  job: StackContext,
  changes: readonly StackChange[],
  values: ReadonlyMap<string, ResourceValues>,
  mask: Mask = job.log.maskValue,
): DescribedValues => ({
  diff: fullDiff(changes, values, mask),
  attributes: attributeDigests(changes, values, readerContext(job).key),
});
