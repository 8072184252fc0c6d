import { driftRecord } from '../drift/drift-record.ts';
import { anyGraph, nodeOf } from '../drift/placement.ts';
import type { DriftFields, DriftRecord, Read } from '../drift/record.ts';

export type RecordFields = Pick<DriftFields, 'status'> & Partial<DriftFields>;

/** Returns a builder of drift records for Lockkeeper's own lines. `member` is the plan name. */
export const createRecordBuilder =
  (member: string, read: Read, observedAt: string) =>
  (address: string, resourceType: string, fields: RecordFields): DriftRecord =>
    driftRecord({ member, engine: 'lockkeeper', address, resourceType, ...nodeOf({ member, address }, anyGraph), observedAt, read, ...fields });
