import { inputLines } from '../../json/input-bytes.ts';
import { isList, isMap, type Json, type JsonMap } from '../../json/json-value.ts';
import { parseJson } from '../../json/parse-json.ts';
import { tryParseObject } from '../../json/try-parse.ts';
import { UnreadableError } from '../../json/unreadable.ts';
import { refreshHint } from './pulumi.ts';

/** Input of a supported kind. Streams and drift documents are left for their readers to parse. */
export type Input =
  | { readonly kind: DocumentKind; readonly document: Json }
  | { readonly kind: UnparsedKind; readonly bytes: Uint8Array };

type StreamKind = 'a Pulumi event stream' | 'a plunge stream' | 'a drift stream';
type UnparsedKind = StreamKind | 'a drift document';
export type DocumentKind =
  | 'a Terraform or OpenTofu plan'
  | 'a Terraform or OpenTofu state'
  | 'a Pulumi refresh'
  | 'a choudoufu live plan'
  | 'a choudoufu listing'
  | 'a chant live diff'
  | 'a chant component status';
export type InputKind = UnparsedKind | DocumentKind;

/** Detects the kind of input from its top-level keys. @throws UnreadableError for unsupported input, with a hint for common mistakes. */
export function detectInput(bytes: Uint8Array): Input {
  if (!bytes.some(isNonBlank)) throw wrongInput('it is empty', 'The tool probably failed. Check its error output.');
  const drift = driftKind(bytes);
  if (drift !== undefined) return { kind: drift, bytes };
  const first = firstOfSeveral(bytes);
  if (first !== undefined) return { kind: streamKind(first), bytes };
  const document = parseJson(bytes);
  if (isList(document) && isMap(document[0]) && has(document[0], 'reconciliation'))
    return { kind: 'a chant component status', document };
  if (!isMap(document))
    throw new UnreadableError('expected a JSON object, or a list with at least one chant component', { pointer: '' });
  // A single event is a truncated stream, which its reader will report.
  if (isStreamEvent(document)) return { kind: streamKind(document), bytes };
  return { kind: documentKind(document), document };
}

/** The drift format allows any further field, and JSON that `parseJson` refuses, so it is recognized first. */
function driftKind(bytes: Uint8Array): UnparsedKind | undefined {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const fieldsOf = (part: Uint8Array | undefined) => tryParseObject(new TextDecoder().decode(part)) ?? {};
  const line = inputLines(bytes).next().value?.bytes;
  const first = buffer.includes('"drift-') ? fieldsOf(line) : {};
  if (/^drift-(start|record|settle)$/.test(String(first['type'])))
    return first['engine'] === 'plunge' ? 'a plunge stream' : 'a drift stream';
  const whole = buffer.includes('"drift"') && buffer.includes('"records"') ? fieldsOf(bytes) : {};
  return 'drift' in whole && 'records' in whole ? 'a drift document' : undefined;
}

/** Returns the first line of multi-line input if it is a complete JSON object. This distinguishes NDJSON from pretty-printed JSON. */
function firstOfSeveral(bytes: Uint8Array): JsonMap | undefined {
  const lines = inputLines(bytes);
  const one = lines.next();
  if (one.done === true || lines.next().done === true) return undefined;
  const head = one.value.bytes;
  if (head.find(isNonBlank) !== 0x7b || head.findLast(isNonBlank) !== 0x7d) return undefined;
  const map = parseJson(head);
  return isMap(map) ? map : undefined;
}

const isNonBlank = (byte: number): boolean => byte > 0x20;

const isStreamEvent = (map: JsonMap): boolean =>
  (Object.hasOwn(map, 'sequence') && Object.keys(map).some((key) => key.endsWith('Event'))) ||
  /^drift-/.test(String(map['type'])) ||
  Object.hasOwn(map, '@level');

function streamKind(first: JsonMap): StreamKind {
  if (Object.hasOwn(first, 'sequence')) return 'a Pulumi event stream';
  const type = first['type'];
  if (typeof type === 'string' && type.startsWith('drift-')) return 'a drift stream';
  if (Object.hasOwn(first, '@level'))
    throw wrongInput(
      'it is the log of a plan or an apply',
      'Save the plan with `-out=plan.bin`, then pass the output of `show -json plan.bin`.',
    );
  throw new UnreadableError('unknown stream format', { line: 1 });
}

const has = (map: JsonMap, ...keys: readonly string[]): boolean => keys.every((key) => Object.hasOwn(map, key));

const kinds: readonly (readonly [DocumentKind, (map: JsonMap) => boolean])[] = [
  ['a Terraform or OpenTofu plan', (map) => has(map, 'format_version') && planKeys.some((key) => has(map, key))],
  ['a Terraform or OpenTofu state', (map) => has(map, 'format_version')],
  ['a Pulumi refresh', (map) => has(map, 'steps') || (has(map, 'changeSummary') && has(map, 'duration'))],
  ['a choudoufu live plan', (map) => has(map, 'estate', 'bound')],
  ['a choudoufu listing', (map) => has(map, 'estate', 'items')],
  ['a chant live diff', (map) => has(map, 'lexicons') || isMap(map['stacks'])],
  ['a chant component status', (map) => has(map, 'env', 'rows') || has(map, 'rows', 'comparisons')],
];

const planKeys = ['planned_values', 'resource_changes', 'resource_drift', 'prior_state', 'configuration'];

function documentKind(map: JsonMap): DocumentKind {
  const kind = kinds.find(([, is]) => is(map))?.[0];
  if (kind !== undefined) return kind;
  if (has(map, 'version', 'lineage'))
    throw wrongInput('it is a raw state file', 'Pass the output of `show -json` instead.');
  if (has(map, 'resourcePlans'))
    throw wrongInput('it is a saved Pulumi plan, which does not describe live resources', refreshHint);
  if (has(map, 'version', 'deployment'))
    throw wrongInput('it is a Pulumi stack export, which does not describe live resources', refreshHint);
  throw new UnreadableError('unknown JSON document format', { pointer: '' });
}

const wrongInput = (what: string, hint: string): UnreadableError => new UnreadableError(what, {}, hint);
