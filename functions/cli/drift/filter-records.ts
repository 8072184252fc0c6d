import { graphPositionOf } from '../../../shared/drift/format/address.ts';
import { driftRecord } from '../../../shared/drift/format/drift-record.ts';
import { anyGraph, type MemberGraph, nodeOf } from '../../../shared/drift/format/placement.ts';
import type { DriftRecord, Engine, Read } from '../../../shared/drift/format/record.ts';
import { isUnknownSection } from '../../../shared/drift/readers/parsing/unknown-sections.ts';

/**
 * Keeps the records that match `--resource`; a line or block matches all its resources. If none match, returns a not-observed record, so that
 * absence cannot pass for "in sync".
 */
export function filterRecords(
  records: readonly DriftRecord[],
  { read, resource: address }: { readonly read: Read; readonly resource?: string },
  { engine = 'lockkeeper', ...of }: { readonly member: string; readonly observedAt: string; readonly engine?: Engine },
  graph: MemberGraph = anyGraph,
): readonly DriftRecord[] {
  if (address === undefined) return records;
  const block = graphPositionOf(address)?.node;
  // A stack's records have its line as their member.
  const isMember = (record: DriftRecord): boolean => record.member === address && record.member !== of.member;
  const found = records.filter(
    (record) =>
      isMember(record) ||
      record.address === address ||
      (block !== undefined && graphPositionOf(record.address)?.instanceOf === block),
  );
  // An unknown section can be about any resource of its member.
  const unknown = records.filter((record) => record.member === of.member && isUnknownSection(record));
  if (found.length > 0) return [...found, ...unknown];
  const place = nodeOf({ member: of.member, address }, graph);
  const unobserved = { reason: 'not-reached' } as const;
  return [driftRecord({ ...of, engine, address, ...place, read, status: 'not-observed', unobserved }), ...unknown];
}
