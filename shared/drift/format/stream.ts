/** Encodes and decodes the NDJSON drift stream. Each read consists of a `drift-start` line, `drift-record` lines and a `drift-settle` line. */

import { isJsonText, isPlainMap } from '../../json/json-value.ts';
import { type Counts, countsOf, DriftInputError } from './document.ts';
import { DriftRecordError, driftRecord } from './drift-record.ts';
import { normalizedFields, parseJsonText, withoutEmpty, withoutLeapSecond } from './other-writers.ts';
import {
  type DriftFields,
  type DriftRecord,
  type Engine,
  type Evidence,
  engines,
  type Read,
  reads,
  statuses,
} from './record.ts';
import { hasValidSharedFields, isJson, isTime } from './validate-record.ts';

/** An address that a read is going to report. */
export interface ExpectedAddress {
  readonly address: string;
  readonly node?: string | null;
  readonly instanceOf?: string;
  readonly resourceType?: string;
}

export interface ReadIdentity {
  readonly member: string;
  readonly engine: Engine;
  readonly read: Read;
}

export interface DriftStart extends ReadIdentity {
  readonly type: 'drift-start';
  readonly drift: 'v1';
  readonly expected: readonly ExpectedAddress[];
  /** Set if the read was limited to one address. */
  readonly resource?: string;
  readonly fellBackFrom?: string;
  /** RFC 3339. */
  readonly at?: string;
  readonly evidence?: Evidence;
}

export interface DriftSettle extends ReadIdentity {
  readonly type: 'drift-settle';
  readonly drift: 'v1';
  /** Zero counts may be omitted. */
  readonly counts: Partial<Counts>;
  /** The engine's own cost statistics, passed through unchanged. */
  readonly reads?: unknown;
  readonly at?: string;
  /** Addresses that have no record, whether or not the start line listed them. */
  readonly notReached?: readonly string[];
}

export type DriftLine = DriftStart | { readonly type: 'drift-record'; readonly record: DriftRecord } | DriftSettle;

/** A line with its 1-based number. `unknown`: an unrecognized line type. `cut`: a truncated last line. */
export type NumberedLine = { readonly number: number } & (
  | DriftLine
  | { readonly type: 'unknown' }
  | { readonly type: 'cut' }
);

/** The first line of a read. */
export const driftStart = (
  of: ReadIdentity,
  expected: readonly ExpectedAddress[],
  more: Pick<DriftStart, 'resource' | 'fellBackFrom' | 'at' | 'evidence'> = {},
): DriftStart => ({
  type: 'drift-start',
  drift: 'v1',
  member: of.member,
  engine: of.engine,
  read: of.read,
  expected,
  ...more,
});

/** The last line of a read, with record counts per status. */
export const driftSettle = (
  of: ReadIdentity,
  records: Iterable<DriftRecord>,
  more: Pick<DriftSettle, 'reads' | 'at' | 'notReached'> = {},
): DriftSettle => ({
  type: 'drift-settle',
  drift: 'v1',
  member: of.member,
  engine: of.engine,
  read: of.read,
  counts: countsOf(records),
  ...more,
});

export const driftLine = (record: DriftRecord): DriftLine => ({ type: 'drift-record', record });

/** Serializes a line, including the newline. */
export function encodeDriftLine(line: DriftLine): string {
  return `${JSON.stringify(line.type === 'drift-record' ? { type: line.type, ...line.record } : line)}\n`;
}

/** @param number the 1-based line number. Errors give it instead of the content, which may include secrets. @throws LockkeeperError DRIFT_INPUT_INVALID */
export function decodeDriftLine(text: string, number: number): NumberedLine {
  const input = jsonOf(text, number);
  if (!isPlainMap(input)) throw invalidLine(number, 'expected a JSON object');
  const { type, ...fields } = input as Readonly<Record<string, unknown>>;
  if (typeof type !== 'string') throw invalidLine(number, '`type` is missing');
  if (type === 'drift-record') return { number, type, record: readRecord(fields, number) };
  if (type !== 'drift-start' && type !== 'drift-settle') return { number, type: 'unknown' };
  const given = {
    ...withoutEmpty(fields, 'fellBackFrom'),
    ...('at' in fields && { at: withoutLeapSecond(fields['at']) }),
  };
  return { ...(type === 'drift-start' ? readStart(given, number) : readSettle(given, number)), number };
}

/** Decodes a stream, skipping blank lines. An unterminated last line with invalid JSON is reported as `cut`. */
export function* decodeDriftLines(text: string): Generator<NumberedLine, void> {
  let number = 0;
  for (let from = text.startsWith('\ufeff') ? 1 : 0; from < text.length;) {
    number += 1;
    const end = text.indexOf('\n', from);
    const line = text.slice(from, end < 0 ? text.length : end).trim();
    from = end < 0 ? text.length : end + 1;
    if (line === '') continue;
    if (end < 0 && !isJsonText(line)) yield { number, type: 'cut' };
    else yield decodeDriftLine(line, number);
  }
}

function jsonOf(text: string, number: number): unknown {
  try {
    return parseJsonText(text);
  } catch {
    throw invalidLine(number, 'invalid JSON');
  }
}

function readRecord(fields: unknown, number: number): DriftRecord {
  try {
    // The cast is safe because `driftRecord` validates its input.
    return driftRecord(normalizedFields(fields) as DriftFields);
  } catch (thrown) {
    if (thrown instanceof DriftRecordError)
      throw invalidLine(number, `its record breaks the rule ${thrown.rule}: ${thrown.says}`);
    throw thrown;
  }
}

type Fields = Readonly<Record<string, unknown>>;

function readStart(fields: Fields, number: number): DriftStart {
  const listed = fields['expected'];
  const expected = Array.isArray(listed)
    ? listed.map((one) => (isPlainMap(one) ? withoutEmpty(one, 'instanceOf', 'resourceType') : one))
    : undefined;
  if (!expected?.every(isExpected)) throw invalidLine(number, '`expected` must be a list of addresses');
  if (!hasValidSharedFields(fields)) throw invalidLine(number, '`fellBackFrom` or `evidence` is invalid');
  const addresses = expected.map((one: string | ExpectedAddress) =>
    typeof one === 'string' ? { address: one } : { ...one, ...(one.node === '' && { node: null }) },
  );
  return { ...fields, ...readHead(fields, number), type: 'drift-start', drift: 'v1', expected: addresses };
}

function isExpected(one: unknown): boolean {
  if (typeof one === 'string') return one !== '' && one.isWellFormed();
  if (typeof one !== 'object' || one === null) return false;
  const { address, node, instanceOf, resourceType } = one as Fields;
  return (
    isExpected(address) &&
    typeof address === 'string' &&
    [node, instanceOf, resourceType].every((part) => part === undefined || part === null || typeof part === 'string')
  );
}

function readSettle(fields: Fields, number: number): DriftSettle {
  const { counts, notReached: listed } = fields;
  const notReached =
    listed === undefined
      ? undefined
      : [listed].flat().filter((one): one is string => typeof one === 'string' && one !== '');
  if (typeof counts !== 'object' || counts === null) throw invalidLine(number, '`counts` is missing');
  const input = counts as Fields;
  const numbers = statuses.flatMap((status) => (input[status] === undefined ? [] : [[status, input[status]] as const]));
  if (!numbers.every(([, count]) => Number.isInteger(count) && Number(count) >= 0))
    throw invalidLine(number, '`counts` must contain non-negative integers');
  return {
    ...fields,
    ...readHead(fields, number),
    type: 'drift-settle',
    drift: 'v1',
    counts: Object.fromEntries(numbers),
    ...(notReached !== undefined && { notReached }),
  };
}

function readHead(fields: Fields, number: number): ReadIdentity & { readonly at?: string } {
  const { drift, member, engine, read, at } = fields;
  if (drift !== 'v1') throw invalidLine(number, 'only version `v1` is supported');
  if (!isJson(fields)) throw invalidLine(number, 'a value is nested too deeply');
  if (typeof member !== 'string' || member === '') throw invalidLine(number, '`member` is missing');
  if (at !== undefined && !isTime(at)) throw invalidLine(number, '`at` must be an RFC 3339 timestamp');
  const [known, readType] = [engines.find((one) => one === engine), reads.find((one) => one === read)];
  if (known === undefined || readType === undefined) throw invalidLine(number, 'unknown `engine` or `read`');
  return { member, engine: known, read: readType };
}

export const invalidLine = (line: number, why: string): DriftInputError =>
  new DriftInputError(`Line ${line} of the drift stream cannot be read`, why, { line });
