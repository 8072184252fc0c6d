import { type Counts, countsOf } from './document.ts';
import type { DriftRecord, Status } from './record.ts';

/** A block takes the first of these statuses that any of its instances has. */
export const rollUpOrder: readonly Status[] = [
  'not-observed',
  'drifted',
  'missing',
  'unclaimed',
  'undeclared',
  'pending',
  'in-sync',
  'recorded',
  'runtime',
];

/** One block of the graph, or one resource that has no instances. */
export interface Block {
  /** Null for the group of records without a node. */
  readonly node: string | null;
  readonly status: Status;
  readonly counts: Counts;
  readonly records: readonly DriftRecord[];
}

/** Groups records by the block they are instances of, in the order of their first records. */
export function rollUpByBlock(records: Iterable<DriftRecord>): Block[] {
  const groups = Map.groupBy(records, ({ instanceOf, node }) => instanceOf ?? node);
  return [...groups].map(([node, group]) => ({
    node,
    status: rollUpStatus(group.map(({ status }) => status)),
    counts: countsOf(group),
    records: group,
  }));
}

/** A block without instances is in sync. */
export const rollUpStatus = (found: readonly Status[]): Status =>
  rollUpOrder.find((status) => found.includes(status)) ?? 'in-sync';
