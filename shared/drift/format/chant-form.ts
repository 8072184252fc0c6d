/** Writes `v1` as chant's schema has it. That schema has fewer engines and reasons than ours, and requires each record's tool. */
import { usageError } from '../../errors/error.ts';
import { driftRecord } from './drift-record.ts';
import type { ReadDocument } from './read-document.ts';
import type { DriftRecord, Engine, Unobserved, UnobservedReason } from './record.ts';

export const chantSchemaId = 'https://intentius.io/chant/schemas/workspace/drift/v1/drift.schema.json';

const ownReasons: ReadonlySet<UnobservedReason> = new Set(['cannot-read', 'in-motion', 'preview-failed']);

/**
 * @param engine the engine that was read. It decides if there are no records.
 * @throws LockkeeperError USAGE for Lockkeeper's own lines.
 */
export function chantDocument(document: ReadDocument, engine: Engine): ReadDocument {
  const { records, error } = document;
  if (
    records.length === 0 ? engine === 'lockkeeper' && !error : records.some((record) => record.engine === 'lockkeeper')
  )
    throw usageError(
      'chant’s schema has no engine for Lockkeeper’s own lines, so --format chant cannot describe this read.',
      'Select a stack line with --member or --resource, or leave out --format.',
    );
  return { ...document, $schema: chantSchemaId, records: records.map(chantRecord) };
}

function chantRecord(record: DriftRecord): DriftRecord {
  const { engine, resourceType, observedAt, unobserved, attributes, attributesUnobserved, ownership, evidence } =
    record;
  const { adopt, ...verdict } = ownership ?? {};
  return driftRecord({
    ...record,
    observedAt: observedAt.replace(' ', 'T'),
    // A record without a type stands for a whole read, such as one whose tool is missing.
    ...(unobserved && { unobserved: chantReason(unobserved, resourceType !== undefined) }),
    ...(attributesUnobserved && { attributesUnobserved: chantReason(attributesUnobserved, true) }),
    ...(attributes && {
      attributes: attributes.map(({ sensitive, ...rest }) => ({ ...rest, ...(sensitive && { sensitive }) })),
    }),
    ...(ownership && {
      ownership: { ...verdict, verdict: ownership.verdict, ...(typeof adopt === 'string' && { adopt }) },
    }),
    evidence: { ...evidence, tool: evidence?.tool || engine },
  });
}

/** Keeps our reason beside the nearest one that the schema has. */
function chantReason(
  unobserved: Unobserved,
  isResource: boolean,
): Unobserved & { readonly lockkeeperReason?: UnobservedReason } {
  const { reason } = unobserved;
  if (!ownReasons.has(reason)) return unobserved;
  return {
    ...unobserved,
    reason: reason === 'cannot-read' && isResource ? 'unsupported-kind' : 'read-failed',
    lockkeeperReason: reason,
  };
}
