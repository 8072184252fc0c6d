import type { Attribute, DriftFields } from '../../../shared/drift/format/record.ts';
import { type Mask, maskValue } from '../../../shared/iac/diff/attributes.ts';
import type { Json } from '../../../shared/json/json-value.ts';

/** Drift readers know only what the tool marks as sensitive. An attribute that holds one of the job's secrets before or after loses both values. */
export const maskDrift = <T extends DriftFields>(records: readonly T[], mask: Mask): T[] =>
  records.map((record) =>
    record.attributes ? { ...record, attributes: record.attributes.map((one) => maskAttribute(one, mask)) } : record,
  );

function maskAttribute(attribute: Attribute, mask: Mask): Attribute {
  const { before = null, after = null, ...rest } = attribute;
  const values = [before, after] as Json;
  return JSON.stringify(maskValue(values, mask)) === JSON.stringify(values) ? attribute : { ...rest, sensitive: true };
}
