/** Reads documents and streams that are in the drift format already, from any engine. */

import { parseAttributePath } from '../../json/attribute-path.ts';
import { UnreadableError } from '../../json/input-bytes.ts';
import { tokenPattern } from '../../json/json-node.ts';
import type { Json, JsonMap } from '../../json/json-value.ts';
import { DriftInputError, parseDriftDocument } from '../format/document.ts';
import { driftRecord } from '../format/drift-record.ts';
import { foldDriftLines, streamDefects } from '../format/fold-stream.ts';
import { nodeOf } from '../format/placement.ts';
import { type ReadDocument, readErrors } from '../format/read-document.ts';
import type { Attribute, DriftRecord, Engine } from '../format/record.ts';
import { knownFieldsOf } from '../format/set-apart.ts';
import { decodeDriftLines, type NumberedLine, type ReadIdentity } from '../format/stream.ts';
import { driftDocumentShape, driftFrameShape } from './known-shapes.ts';
import { valuesOf } from './parsing/disclose.ts';
import type { DriftReading, ReaderContext } from './parsing/reading.ts';
import { mayHoldFindings, nameOr, unknownSections, withUnknownSections } from './parsing/unknown-sections.ts';

/** @throws UnreadableError */
export function readDriftStream(bytes: Uint8Array, context: ReaderContext): DriftReading {
  const text = new TextDecoder().decode(bytes);
  const lines = asUnreadable(() => [...decodeDriftLines(text)]);
  const [first] = lines.flatMap((line): ReadIdentity | [] =>
    line.type === 'drift-record' ? line.record : 'engine' in line ? line : [],
  );
  if (!first) throw new UnreadableError('the stream has no `drift-start` line', { line: lines.length + 1 });
  const { records, defects } = foldDriftLines(lines, context.observedAt);
  const notes = defects.flatMap(({ what, line }) => {
    if (what === 'cut') return 'The stream is truncated. The remaining resources were not observed.';
    return what === 'unknown-type' ? 'Lines of an unknown type were skipped.' : `Line ${line}: ${streamDefects[what]}.`;
  });
  return withUnknownSections(readingOf(first, records, [...new Set(notes)], context), unknownIn(text, lines), context);
}

/** Looks at the lines as they were written, because decoding keeps only what it knows. */
function unknownIn(text: string, lines: readonly NumberedLine[]): string[] {
  const written = text.split('\n');
  return lines.flatMap(({ type, number }) => {
    if (type === 'drift-record' || type === 'cut') return [];
    const line = JSON.parse(written[number - 1]?.trim() ?? '') as JsonMap;
    if (type !== 'unknown') return unknownSections(line, driftFrameShape, `/${type}`);
    return mayHoldFindings(line) ? `/${nameOr(String(line['type']), '(line)')}` : [];
  });
}

/** @throws UnreadableError */
export function readDriftDocument(bytes: Uint8Array, context: ReaderContext, engine: Engine = 'chant'): DriftReading {
  const notes: string[] = [];
  const recount = (): void =>
    void notes.push('The document’s counts do not match its records, so some may be missing. They were counted again.');
  const { records, error, ...others }: Pick<ReadDocument, 'records' | 'error'> = asUnreadable(() =>
    parseDriftDocument(new TextDecoder().decode(bytes), recount),
  );
  const known = readingOf(records[0] ?? { engine, read: 'live-read' }, records, notes, context);
  const reading = withUnknownSections(known, unknownSections(others, driftDocumentShape), context);
  return error ? { ...reading, failure: readErrors.find((code) => code === error.code) ?? 'command-failed' } : reading;
}

function asUnreadable<T>(parse: () => T): T {
  try {
    return parse();
  } catch (thrown) {
    throw thrown instanceof DriftInputError ? new UnreadableError(thrown.why, thrown.at) : thrown;
  }
}

/** The records of one member get the caller's member. Several members keep their names, because their addresses can repeat. */
function readingOf(
  { engine, read }: Omit<ReadIdentity, 'member'>,
  records: readonly DriftRecord[],
  notes: string[],
  context: ReaderContext,
): DriftReading {
  const isOneMember = records.every(({ member }) => member === records[0]?.member);
  const memberOf = (record: DriftRecord): string => (isOneMember ? context.member : record.member);
  return { engine, read, notes, records: records.map((record) => copyRecord(record, memberOf(record), context)) };
}

const token = <Name extends string>(name: Name, text: string | undefined): Partial<Record<Name, string>> =>
  text !== undefined && tokenPattern.test(text) ? ({ [name]: text } as Record<Name, string>) : {};

/** Copies only known fields and the values listed in `show`. Free text is left out, because it can quote a secret. */
function copyRecord(record: DriftRecord, member: string, context: ReaderContext): DriftRecord {
  const { engine, address, resourceType, node, instanceOf, observedAt, read, status } = record;
  const { unobserved, attributes, attributesUnobserved, ownership, evidence } = record;
  const isPlaced = member === record.member && node !== null;
  return driftRecord({
    member,
    engine,
    address,
    ...(resourceType && { resourceType }),
    ...(isPlaced ? { node, ...(instanceOf && { instanceOf }) } : nodeOf({ member, address }, context.graph)),
    observedAt,
    read,
    ...token('fellBackFrom', record.fellBackFrom),
    status,
    ...(unobserved && { unobserved: { reason: unobserved.reason } }),
    ...(attributes && { attributes: attributes.map((one) => shownOnly(one, resourceType, context)) }),
    ...(attributesUnobserved && { attributesUnobserved: { reason: attributesUnobserved.reason } }),
    ...(record.setApart && { setApart: record.setApart.map(knownFieldsOf) }),
    ...(ownership && { ownership: { verdict: ownership.verdict, ...(ownership.by && { by: ownership.by }) } }),
    evidence: { tool: engine, ...token('tool', evidence?.tool), ...token('engineCode', evidence?.engineCode) },
  });
}

function shownOnly(
  { path, sensitive, before, after }: Attribute,
  type: string | undefined,
  { show, key }: ReaderContext,
): Attribute {
  const segments = parseAttributePath(path);
  const hasValues = before !== undefined || after !== undefined;
  const difference = {
    segments: segments ?? [],
    before: before as Json | undefined,
    after: after as Json | undefined,
    sensitive: sensitive === true,
  };
  return { path, ...valuesOf(difference, type, { show: segments ? show : [], ...(key && hasValues && { key }) }) };
}
