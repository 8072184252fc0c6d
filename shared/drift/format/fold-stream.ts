import { sortUniqueRecords } from './document.ts';
import { driftRecord } from './drift-record.ts';
import { type DriftRecord, statuses } from './record.ts';
import { type DriftSettle, type DriftStart, type ExpectedAddress, invalidLine, type NumberedLine, type ReadIdentity } from './stream.ts';

/**
 * A sign that a stream is incomplete. `cut`: it ended mid-line or before a `drift-settle`. `miscounted`: the final counts do not match the
 * records. `unknown-type`: a line of an unknown type was skipped.
 */
export interface StreamDefect {
  readonly what: 'cut' | 'miscounted' | 'unknown-type';
  /** 1-based line number. */
  readonly line: number;
}

export interface FoldedStream {
  /** Sorted, one per member, address and read. */
  readonly records: readonly DriftRecord[];
  /** Empty if the stream is complete. */
  readonly doubts: readonly StreamDefect[];
}

interface OpenRead {
  readonly start: DriftStart;
  /** By address and read: a later line replaces an earlier one. */
  readonly records: Map<string, DriftRecord>;
}

/**
 * Reduces a stream to its records. An expected address without a record from any read becomes `not-observed` with reason `not-reached`. A
 * later record replaces an earlier one with the same member, address and read.
 * @param at fallback timestamp (RFC 3339) for unreached addresses.
 * @throws LockkeeperError DRIFT_INPUT_INVALID for an empty stream, a duplicate start, or a record or settle line outside an open read.
 */
export function foldDriftLines(lines: Iterable<NumberedLine>, at: string): FoldedStream {
  const open = new Map<string, OpenRead>();
  const records: DriftRecord[] = [];
  const doubts: StreamDefect[] = [];
  let last = 0;
  const close = (key: string, read: OpenRead, end: string): void => {
    const concurrent = [...open.values()].flatMap((other) => [...other.records.values()]);
    records.push(...read.records.values(), ...notReached(read, [...records, ...concurrent], end));
    open.delete(key);
  };
  for (const line of lines) {
    last = line.number;
    if (line.type === 'cut') break;
    if (line.type === 'unknown') doubts.push({ what: 'unknown-type', line: line.number });
    else if (line.type === 'drift-start') begin(open, line);
    else if (line.type === 'drift-record') addRecord(open, line.record, line.number);
    else {
      const read = open.get(readKey(line));
      if (read === undefined) throw invalidLine(line.number, '`drift-settle` has no matching `drift-start`');
      if (!countsMatch(line, read)) doubts.push({ what: 'miscounted', line: line.number });
      close(readKey(line), read, line.at ?? read.start.at ?? at);
    }
  }
  if (last === 0) throw invalidLine(1, 'the stream is empty');
  if (open.size > 0) doubts.push({ what: 'cut', line: last });
  for (const [key, read] of [...open]) close(key, read, read.start.at ?? at);
  return { records: sortUniqueRecords(records), doubts };
}

const readKey = ({ member, engine, read }: ReadIdentity): string => JSON.stringify([member, engine, read]);

function begin(open: Map<string, OpenRead>, start: DriftStart & { readonly number: number }): void {
  if (open.has(readKey(start))) throw invalidLine(start.number, '`drift-start` repeats a read that is still open');
  open.set(readKey(start), { start, records: new Map() });
}

/** Adds a record to the open read with the same member, engine and read type, or else to the member's latest open read. */
function addRecord(open: Map<string, OpenRead>, record: DriftRecord, number: number): void {
  const ofMember = [...open.values()].filter(({ start }) => start.member === record.member);
  const read = ofMember.find(({ start }) => start.read === record.read && start.engine === record.engine) ?? ofMember.at(-1);
  if (read === undefined) throw invalidLine(number, 'the record is not between `drift-start` and `drift-settle`');
  read.records.set(JSON.stringify([record.address, record.read]), record);
}

/** Creates records for expected addresses that no earlier or concurrent read of the member has reported. */
function notReached({ start, records }: OpenRead, others: Iterable<DriftRecord>, observedAt: string): DriftRecord[] {
  const reported = new Set([...records.values()].map(({ address }) => address));
  for (const { member, read, address } of others) if (member === start.member && read !== start.read) reported.add(address);
  return start.expected.filter(({ address }) => !reported.has(address)).map((expected) => notReachedRecord(start, expected, observedAt));
}

function notReachedRecord({ member, engine, read, fellBackFrom, evidence }: DriftStart, expected: ExpectedAddress, observedAt: string): DriftRecord {
  const { address, node = null, instanceOf, resourceType } = expected;
  return driftRecord({
    member,
    engine,
    address,
    ...(resourceType === undefined ? {} : { resourceType }),
    node,
    ...(instanceOf === undefined || node === null ? {} : { instanceOf }),
    observedAt,
    read,
    ...(fellBackFrom === undefined ? {} : { fellBackFrom }),
    status: 'not-observed',
    unobserved: { reason: 'not-reached' },
    ...(evidence === undefined ? {} : { evidence }),
  });
}

/** Checks the final counts against the records. Producers may or may not count unreached addresses. */
function countsMatch({ counts }: DriftSettle, { start, records }: OpenRead): boolean {
  const received = [...records.values()];
  const missed = new Set(start.expected.map(({ address }) => address));
  for (const { address } of received) missed.delete(address);
  return statuses.every((status) => {
    const count = received.filter((record) => record.status === status).length;
    const claimed = counts[status] ?? 0;
    return claimed === count || (status === 'not-observed' && claimed === count + missed.size);
  });
}
