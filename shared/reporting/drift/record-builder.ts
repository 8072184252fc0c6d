import { driftRecord } from '../../drift/format/drift-record.ts';
import { anyGraph, nodeOf } from '../../drift/format/placement.ts';
import type { DriftFields, DriftRecord, Read } from '../../drift/format/record.ts';

export type RecordFields = Pick<DriftFields, 'status'> & Partial<DriftFields>;

/** Returns a builder of drift records for Lockkeeper's own lines. `member` is the plan name. */
export const createRecordBuilder =
  (member: string, read: Read, observedAt: string) =>
  (address: string, resourceType: string, fields: RecordFields): DriftRecord =>
    driftRecord({
      member,
      engine: 'lockkeeper',
      address,
      resourceType,
      ...nodeOf({ member, address }, anyGraph),
      observedAt,
      read,
      ...fields,
    });
