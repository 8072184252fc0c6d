import { LockkeeperError } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { isPlainMap } from '../../json/json-value.ts';
import { sha256 } from '../../json/sha256.ts';
import { compareTexts } from '../../text/compare.ts';
import { DriftRecordError, driftRecord } from './drift-record.ts';
import { normalizedFields, parseJsonText } from './other-writers.ts';
import { type DriftFields, type DriftRecord, type Status, statuses } from './record.ts';
import { isJson } from './validate-record.ts';

/** A drift document or stream that cannot be read. It gives a position and never the content, which may include secrets. */
export class DriftInputError extends LockkeeperError {
  readonly why: string;
  readonly at: { readonly line: number } | { readonly pointer: string };

  constructor(subject: string, why: string, at: DriftInputError['at']) {
    super({ code: 'DRIFT_INPUT_INVALID', message: `${subject}: ${why}.`, details: { ...at } });
    this.why = why;
    this.at = at;
  }
}

/** Names the JSON Schema of the document; the package ships it as `docs/drift.v1.schema.json`. */
export const driftSchemaId = 'urn:lockkeeper:schema:drift:v1';

export type Counts = Readonly<Record<Status, number>>;

/** The result of a drift check. Within version `v1`, fields may only be added. */
export interface DriftDocument {
  readonly $schema: string;
  readonly drift: 'v1';
  /** Version of Lockkeeper that wrote the document, if known. */
  readonly lockkeeper?: string;
  /** Sorted by member, address and read in code units; one per (member, address, read). */
  readonly records: readonly DriftRecord[];
  /** Records per status, every status present. */
  readonly counts: Counts;
}

/** Builds a document from records in any order. Among records with the same member, address and read, the last wins. */
export function driftDocument(records: Iterable<DriftRecord>, lockkeeper?: string): DriftDocument {
  const sorted = sortUniqueRecords(records);
  const writer = lockkeeper === undefined ? {} : { lockkeeper };
  return { $schema: driftSchemaId, drift: 'v1', ...writer, records: sorted, counts: countsOf(sorted) };
}

export function countsOf(records: Iterable<DriftRecord>): Counts {
  const counts = Object.fromEntries(statuses.map((status) => [status, 0])) as Record<Status, number>;
  for (const { status } of records) counts[status] += 1;
  return counts;
}

const recordKey = ({ member, address, read }: Pick<DriftFields, 'member' | 'address' | 'read'>): string =>
  JSON.stringify([member, address, read]);

/** Keeps the last record per key and sorts by member, address and read. */
export function sortUniqueRecords(records: Iterable<DriftRecord>): DriftRecord[] {
  const last = new Map<string, DriftRecord>();
  for (const record of records) last.set(recordKey(record), record);
  return [...last.values()].sort(
    (a, b) => compareTexts(a.member, b.member) || compareTexts(a.address, b.address) || compareTexts(a.read, b.read),
  );
}

/** Hex SHA-256 of the records without `observedAt` and `evidence`. It is for auditing only; approvals do not depend on it. */
export function driftDocumentDigest({ records }: Pick<DriftDocument, 'records'>): string {
  const found = sortUniqueRecords(records).map(({ observedAt: _, evidence: __, ...rest }) => rest);
  return sha256(canonicalJson(found));
}

/**
 * Parses any `v1` document and validates every record. Unknown fields are preserved at all levels.
 * @param onMiscount called if the counts do not match the records, which the schema cannot forbid. By default that is an error.
 * @throws LockkeeperError DRIFT_INPUT_INVALID with a JSON pointer, never the value.
 */
export function parseDriftDocument(text: string, onMiscount?: () => void): DriftDocument {
  const input = jsonOf(text);
  if (!isPlainMap(input)) throw invalid('', 'expected a JSON object');
  const fields = input as Readonly<Record<string, unknown>>;
  if (fields['drift'] !== 'v1') throw invalid('/drift', 'only version `v1` is supported');
  if (!Array.isArray(fields['records'])) throw invalid('/records', 'expected a list');
  if (!isJson(Object.fromEntries(Object.entries(fields).filter(([name]) => name !== 'records'))))
    throw invalid('', 'a value is nested too deeply');
  const records = fields['records'].map(readRecord);
  const document = driftDocument(records);
  if (!isCountOf(fields['counts'], document.counts)) {
    if (!onMiscount || !isPlainMap(fields['counts'])) throw invalid('/counts', 'the counts do not match the records');
    onMiscount();
  }
  return { ...fields, ...document };
}

function jsonOf(text: string): unknown {
  try {
    return parseJsonText(text);
  } catch {
    throw invalid('', 'the JSON is invalid or truncated');
  }
}

function readRecord(input: unknown, index: number): DriftRecord {
  try {
    // The cast is safe because `driftRecord` validates its input.
    return driftRecord(normalizedFields(input) as DriftFields);
  } catch (thrown) {
    if (thrown instanceof DriftRecordError)
      throw invalid(`/records/${index}`, `the record breaks the rule ${thrown.rule}: ${thrown.says}`);
    throw thrown;
  }
}

const isCountOf = (input: unknown, counts: Counts): boolean =>
  typeof input === 'object' &&
  input !== null &&
  statuses.every((status) => (input as Readonly<Record<string, unknown>>)[status] === counts[status]);

function invalid(pointer: string, why: string): DriftInputError {
  const at = pointer === '' ? 'the top level' : pointer;
  return new DriftInputError(`The drift document cannot be read at ${at}`, why, { pointer });
}
