import { sortUniqueRecords } from './document.ts';
import { driftRecord } from './drift-record.ts';
import { type DriftRecord, statuses } from './record.ts';
import {
  type DriftSettle,
  type DriftStart,
  driftStart,
  type ExpectedAddress,
  invalidLine,
  type NumberedLine,
  type ReadIdentity,
} from './stream.ts';

/** The signs that a stream is incomplete. */
export const streamDefects = {
  cut: 'the stream ends before its read has finished',
  miscounted: 'the counts do not match the records',
  'unknown-type': 'skipped a line of an unknown type',
  unstarted: 'this read has no `drift-start`, so earlier records may be missing',
  restarted: 'a read starts again before it has finished',
} as const;

interface StreamDefect {
  readonly what: keyof typeof streamDefects;
  /** 1-based line number. */
  readonly line: number;
}

export interface FoldedStream {
  /** Sorted, one per member, address and read. */
  readonly records: readonly DriftRecord[];
  /** Empty if the stream is complete. */
  readonly defects: readonly StreamDefect[];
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
 * @throws LockkeeperError DRIFT_INPUT_INVALID for an empty stream.
 */
export function foldDriftLines(lines: Iterable<NumberedLine>, at: string): FoldedStream {
  const open = new Map<string, OpenRead>();
  const records: DriftRecord[] = [];
  const defects: StreamDefect[] = [];
  let last = 0;
  const close = (key: string, read: OpenRead, end: string): void => {
    const concurrent = [...open.values()].flatMap((other) => [...other.records.values()]);
    records.push(...read.records.values(), ...notReached(read, [...records, ...concurrent], end));
    open.delete(key);
  };
  const openWithoutStart = (of: ReadIdentity, line: number): OpenRead => {
    const read = { start: driftStart(of, []), records: new Map() };
    defects.push({ what: 'unstarted', line });
    open.set(readKey(of), read);
    return read;
  };
  for (const line of lines) {
    last = line.number;
    if (line.type === 'cut') break;
    if (line.type === 'unknown') defects.push({ what: 'unknown-type', line: line.number });
    else if (line.type === 'drift-start') {
      const unfinished = open.get(readKey(line));
      if (unfinished) defects.push({ what: 'restarted', line: line.number });
      const expected = [...(unfinished?.start.expected ?? []), ...line.expected];
      open.set(readKey(line), { start: { ...line, expected }, records: unfinished?.records ?? new Map() });
    } else if (line.type === 'drift-record') {
      const { record } = line;
      (readOf(open, record) ?? openWithoutStart(record, line.number)).records.set(
        JSON.stringify([record.address, record.read]),
        record,
      );
    } else {
      const { start, records: received } = open.get(readKey(line)) ?? openWithoutStart(line, line.number);
      // An address that the start line lists too comes last, so that it keeps its node and type.
      const expected = [...(line.notReached ?? []).map((address) => ({ address })), ...start.expected];
      const read = { start: { ...start, expected }, records: received };
      if (!countsMatch(line, read)) defects.push({ what: 'miscounted', line: line.number });
      close(readKey(line), read, line.at ?? start.at ?? at);
    }
  }
  if (last === 0) throw invalidLine(1, 'the stream is empty');
  if (open.size > 0) defects.push({ what: 'cut', line: last });
  for (const [key, read] of [...open]) close(key, read, read.start.at ?? at);
  return { records: sortUniqueRecords(records), defects };
}

const readKey = ({ member, engine, read }: ReadIdentity): string => JSON.stringify([member, engine, read]);

/** The open read with the record's member, engine and read type, or else the member's latest open read. */
function readOf(open: ReadonlyMap<string, OpenRead>, record: DriftRecord): OpenRead | undefined {
  return open.get(readKey(record)) ?? [...open.values()].findLast(({ start }) => start.member === record.member);
}

/** Creates records for expected addresses that no earlier or concurrent read of the member has reported. */
function notReached({ start, records }: OpenRead, others: Iterable<DriftRecord>, observedAt: string): DriftRecord[] {
  const reported = new Set([...records.values()].map(({ address }) => address));
  for (const { member, read, address } of others)
    if (member === start.member && read !== start.read) reported.add(address);
  return start.expected
    .filter(({ address }) => !reported.has(address))
    .map((expected) => notReachedRecord(start, expected, observedAt));
}

function notReachedRecord(
  { member, engine, read, fellBackFrom, evidence }: DriftStart,
  expected: ExpectedAddress,
  observedAt: string,
): DriftRecord {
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
