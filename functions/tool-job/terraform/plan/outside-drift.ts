import { createMasking } from '../../../../shared/drift/format/masking.ts';
import type { DriftFields } from '../../../../shared/drift/format/record.ts';
import { attributesOf } from '../../../../shared/drift/readers/parsing/disclose.ts';
import { buildReading, type Finding } from '../../../../shared/drift/readers/parsing/reading.ts';
import { markPlan } from '../../../../shared/drift/readers/terraform-plan.ts';
import { outsideChanges } from '../../../../shared/iac/terraform/edits/outside-apply.ts';
import { valuesOfPlan } from '../../../../shared/iac/terraform/plan/changes.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import { rootNode } from '../../../../shared/json/json-node.ts';
import type { StackChange } from '../../../../shared/model/iac/tool-work.ts';
import { readerContext, type StackContext } from '../../stack/driver.ts';
import { maskDrift } from '../../stack/mask-drift.ts';
import type { PlanDocument } from '../output/documents.ts';

/** Adds the drift that an apply outside Lockkeeper left. @param pulled the state that the plan was made from. */
export function withOutsideDrift(job: StackContext, plan: PlanDocument, pulled: string | undefined): PlanDocument {
  const found = outsideChanges(job.work, pulled, plan.changes, () => valuesOfPlan(plan.json));
  const [first] = plan.drift;
  if (found.length === 0 || !first) return plan;
  const context = readerContext(job);
  const drifted = found.filter(({ cause }) => cause);
  const findings = drifted.map(
    ({ change: { address, type, actions }, edits }): Finding => ({
      address,
      resourceType: type,
      status: actions.join() === 'create' ? 'missing' : 'drifted',
      ...(edits.length > 0 && { attributes: attributesOf(edits, type, context) }),
    }),
  );
  const masking = createMasking();
  markPlan(rootNode(plan.json), masking);
  const { records } = buildReading(
    findings,
    { engine: first.engine, read: first.read, evidence: {}, masking },
    context,
  );
  const outside = new Map(
    maskDrift(records, job.log.maskValue).map((record, at) => [
      record.address,
      { ...record, ...definedFields({ cause: drifted[at]?.cause }) },
    ]),
  );
  const reverting = new Set(found.flatMap(({ change, putsBack }) => (putsBack ? change : [])));
  return {
    ...plan,
    changes: plan.changes.map(
      (change): StackChange => (reverting.has(change) ? { ...change, putsBack: true } : change),
    ),
    drift: plan.drift.map((record) => merged(record, outside.get(record.address))),
  };
}

/** Adds what an outside apply changed to the attributes that the refresh found edited. */
function merged(record: DriftFields, outside: DriftFields | undefined): DriftFields {
  if (!outside?.cause || record.status === 'missing') return record;
  const { attributes: edited = [], ...rest } = record;
  const all = outside.cause === 'added-by-outside-apply' ? [] : [...(outside.attributes ?? []), ...edited];
  const attributes = [...new Map(all.map((attribute) => [attribute.path, attribute])).values()];
  return { ...rest, status: outside.status, cause: outside.cause, ...(attributes.length > 0 && { attributes }) };
}
