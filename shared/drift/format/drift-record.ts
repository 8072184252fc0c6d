import { LockkeeperError } from '../../errors/error.ts';
import { holdsSensitive, isSensitiveKey, isSensitivePath, sensitivePlaceholder, withoutSensitive } from './masking.ts';
import type { Attribute, DriftFields, DriftRecord } from './record.ts';
import { type BrokenRule, fieldOrder, findBrokenRule } from './validate-record.ts';

/** An invalid drift record. The message identifies the record and the rule but includes no attribute values. */
export class DriftRecordError extends LockkeeperError {
  readonly rule: string;
  readonly says: string;

  constructor(fields: unknown, { rule, says }: BrokenRule) {
    const of = identifyRecord(fields);
    const identity = `of member ${of.member}, address ${of.address}, read ${of.read}, status ${of.status}`;
    super({
      code: 'DRIFT_RECORD_INVALID',
      message: `The drift record ${identity} breaks the rule ${rule}: ${says}.`,
      details: { ...of, rule },
    });
    this.rule = rule;
    this.says = says;
  }
}

/**
 * The only constructor of `DriftRecord`. Orders fields, sorts attributes by path and removes values with sensitive names. Fields unknown to
 * `v1` are preserved, also without sensitive values.
 * @param fields untrusted input.
 * @throws DriftRecordError if validation fails.
 */
export function driftRecord(fields: DriftFields): DriftRecord {
  const broken = findBrokenRule(fields);
  if (broken !== undefined) throw new DriftRecordError(fields, broken);
  const input: Readonly<Record<string, unknown>> = { ...fields };
  const attributes = fields.attributes?.map(redactAttribute).sort((a, b) => (a.path < b.path ? -1 : 1));
  const known = fieldOrder.map((name) => [name, name === 'attributes' ? attributes : input[name]] as const);
  const unknownFields = Object.entries(input).filter(([name]) => !fieldOrder.includes(name));
  unknownFields.sort(([a], [b]) => (a < b ? -1 : 1));
  const kept = unknownFields.map(
    ([name, value]) => [name, isSensitiveKey(name) ? sensitivePlaceholder : withoutSensitive(value)] as const,
  );
  const record: unknown = Object.fromEntries([...known, ...kept].filter(([, value]) => value !== undefined));
  // The brand marks the record as validated.
  return record as DriftRecord;
}

function redactAttribute(attribute: Attribute): Attribute {
  const { before, after, sensitive, ...rest } = attribute;
  if (sensitive === true || isSensitivePath(attribute.path) || holdsSensitive(before) || holdsSensitive(after))
    return { ...rest, sensitive: true };
  return attribute;
}

const nameless = '(none)';

/** Extracts the four identifying fields from untrusted input, for error messages. */
function identifyRecord(fields: unknown): Record<'member' | 'address' | 'read' | 'status', string> {
  const input = (typeof fields === 'object' && fields !== null ? fields : {}) as Readonly<Record<string, unknown>>;
  const text = (name: string): string => (typeof input[name] === 'string' ? input[name] : nameless);
  return { member: text('member'), address: text('address'), read: text('read'), status: text('status') };
}
