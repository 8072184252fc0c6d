import { LockkeeperError } from '../../errors/error.ts';
import { driftRecord } from '../format/drift-record.ts';
import { foldDriftLines } from '../format/fold-stream.ts';
import { nodeOf } from '../format/placement.ts';
import type { DriftFields, DriftRecord } from '../format/record.ts';
import { decodeDriftLines } from '../format/stream.ts';
import { tokenPattern } from './parsing/json-node.ts';
import { parseAttributePath } from './parsing/paths.ts';
import type { DriftReading, ReaderContext } from './parsing/reading.ts';
import { mayShow, type ShowPattern } from './parsing/show.ts';
import { UnreadableError } from './parsing/unreadable.ts';

/**
 * Reads `plunge drift --stream`, which already uses Lockkeeper's stream format. Records keep their status and get the caller's member and
 * graph nodes. Based on plunge's documentation; not tested against real output.
 * @throws UnreadableError if the stream is malformed or inconsistent.
 */
export function readPlungeStream(bytes: Uint8Array, context: ReaderContext): DriftReading {
  const { records, doubts } = foldStream(bytes, context);
  const [foreign] = records.filter(({ engine }) => engine !== 'plunge');
  if (foreign !== undefined) throw new UnreadableError('it is already a drift stream, from an engine other than plunge');
  const notes = doubts.some(({ what }) => what === 'cut') ? ['The stream is truncated. The remaining resources were not observed.'] : [];
  return { engine: 'plunge', read: 'refresh', records: records.map((record) => normalizeRecord(record, context)), notes };
}

/** Reads `plunge drift --resource <urn> --stream`. Reports `not-reached` if the stream omits the URN and `read-failed` if the stream is invalid. */
export function readPlungeResource(bytes: Uint8Array, urn: string, context: ReaderContext): DriftRecord {
  const of = { member: context.member, engine: 'plunge', read: 'refresh', address: urn, observedAt: context.observedAt } as const;
  const none = (reason: 'not-reached' | 'read-failed'): DriftRecord =>
    driftRecord({ ...of, ...nodeOf({ member: context.member, address: urn }, context.graph), status: 'not-observed', unobserved: { reason } });
  try {
    return readPlungeStream(bytes, context).records.find(({ address }) => address === urn) ?? none('not-reached');
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError)) throw thrown;
    return none('read-failed');
  }
}

function foldStream(bytes: Uint8Array, { observedAt }: ReaderContext): ReturnType<typeof foldDriftLines> {
  try {
    const lines = [...decodeDriftLines(new TextDecoder().decode(bytes))];
    if (!lines.some(({ type }) => type === 'drift-start')) throw new UnreadableError('the stream has no `drift-start` line', { line: lines.length + 1 });
    return foldDriftLines(lines, observedAt);
  } catch (thrown) {
    const line = thrown instanceof LockkeeperError ? thrown.problem.details?.['line'] : undefined;
    if (typeof line !== 'number' || thrown instanceof UnreadableError) throw thrown;
    throw new UnreadableError('invalid drift stream line', { line });
  }
}

/** Copies only known fields, and only the values listed in `show`. */
function normalizeRecord(record: DriftRecord, { member, graph, show }: ReaderContext): DriftRecord {
  const { address, resourceType, observedAt, read, status, unobserved, attributes, attributesUnobserved, ownership, evidence } = record;
  const fields: DriftFields = {
    member,
    engine: 'plunge',
    address,
    ...(resourceType === undefined ? {} : { resourceType }),
    ...nodeOf({ member, address }, graph),
    observedAt,
    read,
    status,
    ...(unobserved === undefined ? {} : { unobserved: { reason: unobserved.reason } }),
    ...(attributes === undefined ? {} : { attributes: attributes.map((one) => shownOnly(one, resourceType, show)) }),
    ...(attributesUnobserved === undefined ? {} : { attributesUnobserved: { reason: attributesUnobserved.reason } }),
    ...(ownership === undefined ? {} : { ownership: { verdict: ownership.verdict, by: ownership.by } }),
    evidence: { tool: 'plunge', ...(evidence?.engineCode !== undefined && tokenPattern.test(evidence.engineCode) ? { engineCode: evidence.engineCode } : {}) },
  };
  return driftRecord(fields);
}

function shownOnly(attribute: NonNullable<DriftRecord['attributes']>[number], type: string | undefined, show: readonly ShowPattern[]): typeof attribute {
  const { path, sensitive, before, after } = attribute;
  const segments = parseAttributePath(path);
  const values =
    segments !== undefined && mayShow(show, type, segments) ? { ...(before === undefined ? {} : { before }), ...(after === undefined ? {} : { after }) } : {};
  return { path, ...values, ...(sensitive === true ? { sensitive } : {}) };
}
