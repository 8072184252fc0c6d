import { inputLines, UnreadableError } from '../../json/input-bytes.ts';
import { isMap, type Json, type JsonMap, tryParseObject } from '../../json/json-value.ts';
import { parseJson } from '../../json/parse-json.ts';
import type { Engine } from '../format/record.ts';
import { readDriftDocument, readDriftStream } from './drift-v1.ts';
import type { DriftReading, ReaderContext } from './parsing/reading.ts';
import { type Shape, unknownSections, withUnknownSections } from './parsing/unknown-sections.ts';

/** One output of a tool. `kind` names it in messages, as in "a chant live diff". */
export type ReportFormat = { readonly kind: string } & (DocumentFormat | StreamFormat | Mistake);

interface DocumentFormat {
  isDocument(document: Json): boolean;
  read(document: Json, context: ReaderContext, options: { readonly engine?: Engine }): DriftReading;
  /** What `read` knows. Absent if the format has a version, and `read` refuses an unknown one. */
  readonly shape?: Shape;
}

interface StreamFormat {
  /** @param isAlone no other line follows, so the stream was cut off, or it is a document. */
  startsStream(first: JsonMap, isAlone: boolean): boolean;
  read(bytes: Uint8Array, context: ReaderContext): DriftReading;
}

/** An output that describes no live resources, and that users pass by mistake. */
interface Mistake {
  isMistake(first: JsonMap, isAlone: boolean): boolean;
  readonly hint: string;
}

/** Input of a supported kind. Streams and drift documents have no `document`, because their readers parse them. */
export interface Input {
  readonly kind: string;
  readonly document?: Json;
  read(context: ReaderContext, options: { readonly engine?: Engine }): DriftReading;
}

export const hasKeys = (value: Json | undefined, ...keys: readonly string[]): boolean =>
  isMap(value) && keys.every((key) => Object.hasOwn(value, key));

/** Detects the format from its top-level keys. @throws UnreadableError for unsupported input, with a hint for a mistake. */
export function detectInput(bytes: Uint8Array, formats: readonly ReportFormat[]): Input {
  if (!bytes.some(isNonBlank))
    throw new UnreadableError('it is empty', {}, 'The tool probably failed. Check its error output.');
  const drift = driftInput(bytes);
  if (drift !== undefined) return drift;
  const line = firstOfSeveral(bytes);
  const [first, isAlone] = [line ?? parseJson(bytes), line === undefined];
  for (const format of formats)
    if ('startsStream' in format && isMap(first) && format.startsStream(first, isAlone))
      return { kind: format.kind, read: (context) => format.read(bytes, context) };
  for (const format of formats)
    if ('isDocument' in format && isAlone && format.isDocument(first)) return documentInput(format, first);
  if (!isMap(first))
    throw new UnreadableError('expected a JSON object, or a list with at least one chant component', { pointer: '' });
  for (const format of formats)
    if ('isMistake' in format && format.isMistake(first, isAlone))
      throw new UnreadableError(`it is ${format.kind}`, {}, format.hint);
  if (!isAlone) throw new UnreadableError('unknown stream format', { line: 1 });
  throw new UnreadableError('unknown JSON document format', { pointer: '' });
}

const documentInput = ({ kind, read, shape }: ReportFormat & DocumentFormat, document: Json): Input => ({
  kind,
  document,
  read: (context, options) =>
    withUnknownSections(read(document, context, options), shape ? unknownSections(document, shape) : [], context),
});

/** The drift format allows any further field, and JSON that `parseJson` refuses, so it is recognized first. */
function driftInput(bytes: Uint8Array): Input | undefined {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const fieldsOf = (part: Uint8Array | undefined) => tryParseObject(new TextDecoder().decode(part)) ?? {};
  const line = inputLines(bytes).next().value?.bytes;
  const first = buffer.includes('"drift-') ? fieldsOf(line) : {};
  const kind = first['engine'] === 'plunge' ? 'a plunge stream' : 'a drift stream';
  if (/^drift-(start|record|settle)$/.test(String(first['type'])))
    return { kind, read: (context) => readDriftStream(bytes, context) };
  const whole = buffer.includes('"drift"') && buffer.includes('"records"') ? fieldsOf(bytes) : {};
  if (!('drift' in whole && 'records' in whole)) return undefined;
  return { kind: 'a drift document', read: (context, { engine }) => readDriftDocument(bytes, context, engine) };
}

/** Returns the first line of multi-line input if it is a complete JSON object. This distinguishes NDJSON from pretty-printed JSON. */
function firstOfSeveral(bytes: Uint8Array): JsonMap | undefined {
  const lines = inputLines(bytes);
  const first = lines.next();
  if (first.done === true || lines.next().done === true) return undefined;
  const head = first.value.bytes;
  if (head.find(isNonBlank) !== 0x7b || head.findLast(isNonBlank) !== 0x7d) return undefined;
  const map = parseJson(head);
  return isMap(map) ? map : undefined;
}

const isNonBlank = (byte: number): boolean => byte > 0x20;
