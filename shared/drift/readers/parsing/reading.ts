import { driftRecord } from '../../format/drift-record.ts';
import { createMasking, type Masking } from '../../format/masking.ts';
import { type MemberGraph, nodeOf } from '../../format/placement.ts';
import type { ReadError } from '../../format/read-document.ts';
import type { DriftFields, DriftRecord, Engine, Evidence, Read } from '../../format/record.ts';
import type { Disclosure } from './disclose.ts';

export interface ReaderContext extends Disclosure {
  readonly member: string;
  /** Fallback timestamp (RFC 3339) if the document has none. */
  readonly observedAt: string;
  readonly graph: MemberGraph;
}

/** The drift records extracted from one document. */
export interface DriftReading {
  readonly engine: Engine;
  readonly read: Read;
  readonly records: readonly DriftRecord[];
  /** Caveats for the user. Fixed text that never quotes the document. */
  readonly notes: readonly string[];
  /** Set if the input reports that its own read could not run. */
  readonly failure?: ReadError;
}

/** A drift record without the fields that all records of a document share. */
export type Finding = Omit<DriftFields, 'member' | 'engine' | 'node' | 'instanceOf' | 'observedAt' | 'read'> & {
  readonly observedAt?: string;
};

export interface Source {
  readonly engine: Engine;
  readonly read: Read;
  readonly evidence: Evidence;
  /** Must already contain all of the document's sensitive values. */
  readonly masking?: Masking;
  readonly notes?: readonly string[];
}

/** Turns findings into records: adds the shared fields and graph nodes, and masks sensitive values. */
export function buildReading(findings: readonly Finding[], source: Source, context: ReaderContext): DriftReading {
  const { engine, read, evidence, masking = createMasking(), notes = [] } = source;
  const records = findings.map(({ evidence: own, observedAt = context.observedAt, ...finding }) => {
    const place = nodeOf({ member: context.member, address: withoutDeposedKey(finding.address) }, context.graph);
    const shared = { member: context.member, engine, read, observedAt };
    return driftRecord(masking.mask({ ...shared, ...place, ...finding, evidence: { ...evidence, ...own } }));
  });
  return { engine, read, records, notes };
}

/** A deposed object belongs to the same graph node as its resource. */
const deposedForm = /^(.*) \(deposed [0-9a-f]{1,32}\)$/s;
const withoutDeposedKey = (address: string): string => deposedForm.exec(address)?.[1] ?? address;

/** The address of a deposed object, which an unfinished replacement leaves behind. A resource can have several. */
export const deposedAddress = (address: string, key: string): string => `${address} (deposed ${key})`;
