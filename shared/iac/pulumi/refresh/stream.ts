import { createMasking, type Masking } from '../../../drift/format/masking.ts';
import type { Disclosure } from '../../../drift/readers/parsing/disclose.ts';
import {
  buildReading,
  type DriftReading,
  type Finding,
  type ReaderContext,
} from '../../../drift/readers/parsing/reading.ts';
import {
  mayHoldFindings,
  nameOr,
  type Shape,
  unknownSections,
  withUnknownSections,
} from '../../../drift/readers/parsing/unknown-sections.ts';
import { type InputLine, inputLines, UnreadableError } from '../../../json/input-bytes.ts';
import {
  childNode,
  flagIn,
  hasValue,
  type JsonNode,
  rootNode,
  textOf,
  textOrNone,
  tokenPattern,
  unreadable,
} from '../../../json/json-node.ts';
import { isMap, type JsonMap, jsonEquals } from '../../../json/json-value.ts';
import { parseJson } from '../../../json/parse-json.ts';
import { isoTime } from '../../../time/timestamps.ts';
import {
  corruptNote,
  differsIn,
  driftedFinding,
  markState,
  outputsOf,
  type PulumiResource,
  refreshCountsIn,
  refreshFailedNote,
  refreshHint,
  resourceAt,
  simpleFinding,
  unobservedFinding,
} from './findings.ts';

const stepEvent: Shape = { within: { metadata: { known: ['old', 'new', 'keys', 'diffs', 'detailedDiff'] } } };

const pulumiEventShape = {
  known: [
    ...['cancelEvent', 'stdoutEvent', 'diagnosticEvent', 'preludeEvent', 'progressEvent', 'errorEvent'],
    ...['resOpFailedEvent', 'startDebuggingEvent', 'policyEvent', 'policyLoadEvent', 'policyRemediationEvent'],
    ...['policyAnalyzeSummaryEvent', 'policyAnalyzeStackSummaryEvent', 'policyRemediateSummaryEvent'],
  ],
  within: {
    resourcePreEvent: stepEvent,
    resOutputsEvent: stepEvent,
    summaryEvent: { known: ['resourceChanges', 'PolicyPacks'] },
  },
} satisfies Shape;

/**
 * Reads the event stream of `pulumi refresh --preview-only --json` with `PULUMI_ENABLE_STREAMING_JSON_PREVIEW=true`. Rejects invalid events, a
 * missing summary, a summary that counts more changes than the events, and any operation but a refresh, because a preview reports `same`
 * without reading the resource.
 * Tested against Pulumi 3.259 recordings. Policy, progress, failure and cancellation events, named paths, `import`, `read` and
 * `discard-replaced` are tested with examples built from `apitype.EngineEvent`.
 * @throws UnreadableError with the line number.
 */
export function readPulumiStream(bytes: Uint8Array, context: ReaderContext): DriftReading {
  const masking = createMasking();
  const stream: Stream = { begun: new Map(), ended: new Map(), complained: new Set(), summary: undefined };
  const unknown = new Set<string>();
  let last = 0;
  // Parse one event at a time to bound memory use.
  for (const line of inputLines(bytes)) {
    last = line.line;
    const event = onLine(last, () => parseEvent(line));
    onLine(last, () => handleEvent(stream, event, masking, context));
    for (const section of event.unknown) unknown.add(section);
  }
  const { counts, failed, corrupt, line } = summaryIn(stream, last);
  const countOf = (status: string): number =>
    [...stream.ended.values()].filter((finding) => finding.status === status).length;
  if ((counts.get('update') ?? 0) > countOf('drifted') || (counts.get('delete') ?? 0) > countOf('missing'))
    throw new UnreadableError('the summary counts more changes than the events contain', { line });
  const notes = [...(failed ? [refreshFailedNote] : []), ...(corrupt ? [corruptNote] : [])];
  const evidence = { tool: 'pulumi', command: 'pulumi refresh --preview-only --json' };
  const findings = [...stream.ended.values(), ...unfinishedFindings(stream)];
  const reading = buildReading(findings, { engine: 'pulumi', read: 'refresh', evidence, masking, notes }, context);
  return withUnknownSections(reading, [...unknown], context);
}

interface Summary {
  readonly counts: ReadonlyMap<string, number>;
  readonly failed: boolean;
  readonly corrupt: boolean;
  readonly line: number;
}

/** State accumulated from the events so far. */
interface Stream {
  readonly begun: Map<string, PulumiResource>;
  readonly ended: Map<string, Finding>;
  /** URNs with a reported error. */
  readonly complained: Set<string>;
  summary: Summary | undefined;
}

interface Event {
  readonly line: number;
  readonly kind: string;
  readonly body: JsonNode;
  /** RFC 3339. */
  readonly at: string | undefined;
  readonly unknown: readonly string[];
}

/** Each event has one `*Event` key. */
function parseEvent({ line, bytes }: InputLine): Event {
  const root = rootNode(parseJson(bytes));
  if (!isMap(root.value)) throw unreadable(root, 'expected an event');
  const found = Object.keys(root.value).filter((key) => key.endsWith('Event'));
  const [kind = ''] = found;
  if (found.length !== 1) throw unreadable(root, 'expected exactly one event type');
  const seconds = childNode(root, 'timestamp').value;
  const at =
    typeof seconds === 'number' && seconds > 0 && seconds < 32_503_680_000
      ? isoTime(Math.floor(seconds) * 1000)
      : undefined;
  return { line, kind, body: childNode(root, kind), at, unknown: unknownIn(root.value, kind) };
}

function unknownIn(event: JsonMap, kind: string): string[] {
  const { known, within } = pulumiEventShape;
  const isUnknown = !known.includes(kind) && !Object.hasOwn(within, kind) && mayHoldFindings(event[kind]);
  return [
    ...(isUnknown ? [`/${nameOr(kind, '(event)')}`] : []),
    ...unknownSections(event, { known: [...known, kind], within }),
  ];
}

/** Adds the line number to parse errors thrown by `read`. */
export function onLine<T>(line: number, read: () => T): T {
  try {
    return read();
  } catch (thrown) {
    throw thrown instanceof UnreadableError ? thrown.onLine(line) : thrown;
  }
}

function handleEvent(stream: Stream, { line, kind, body, at }: Event, masking: Masking, disclosure: Disclosure): void {
  if (kind === 'summaryEvent') {
    if (stream.summary !== undefined) throw unreadable(body, 'duplicate summary');
    stream.summary = { ...summaryOf(body), line };
  } else if (kind === 'diagnosticEvent') {
    const urn = childNode(body, 'urn').value;
    if (childNode(body, 'severity').value === 'error' && typeof urn === 'string') stream.complained.add(urn);
  } else if (kind === 'resourcePreEvent') begin(stream, childNode(body, 'metadata'));
  else if (kind === 'resOpFailedEvent')
    stream.complained.add(resourceAt(childNode(childNode(body, 'metadata'), 'urn')).urn);
  else if (kind === 'resOutputsEvent') end(stream, childNode(body, 'metadata'), at, masking, disclosure);
}

function begin({ begun }: Stream, metadata: JsonNode): void {
  const resource = resourceAt(childNode(metadata, 'urn'));
  if (childNode(metadata, 'op').value !== 'refresh')
    throw unreadable(childNode(metadata, 'op'), 'expected a refresh operation', refreshHint);
  begun.set(resource.urn, resource);
}

function end(
  { begun, ended }: Stream,
  metadata: JsonNode,
  at: string | undefined,
  masking: Masking,
  disclosure: Disclosure,
): void {
  const resource = resourceAt(childNode(metadata, 'urn'));
  if (!begun.has(resource.urn))
    throw unreadable(childNode(metadata, 'urn'), 'end event without a start event for this resource');
  if (ended.has(resource.urn)) throw unreadable(childNode(metadata, 'urn'), 'duplicate end event for this resource');
  for (const state of ['old', 'new']) markState(childNode(metadata, state), masking);
  ended.set(resource.urn, {
    ...endOf(resource, metadata, disclosure),
    ...(at === undefined ? {} : { observedAt: at }),
  });
}

function summaryIn({ summary }: Stream, last: number): Summary {
  if (summary) return summary;
  throw new UnreadableError('the stream has no summary, so it is truncated or not from a refresh', { line: last + 1 });
}

function unfinishedFindings({ begun, ended, complained }: Stream): Finding[] {
  return [...begun.values()]
    .filter(({ urn }) => !ended.has(urn))
    .map((resource) =>
      complained.has(resource.urn)
        ? unobservedFinding(resource, 'read-failed', 'Pulumi could not read this resource.')
        : unobservedFinding(resource, 'not-reached', 'The refresh ended before reading this resource.'),
    );
}

/** Reads a resource's end event. Older Pulumi versions always report `refresh`, so the two states are compared instead. */
function endOf(resource: PulumiResource, metadata: JsonNode, disclosure: Disclosure): Finding {
  const op = textOf(childNode(metadata, 'op'), tokenPattern, 'an operation');
  const [old, now] = [childNode(metadata, 'old'), childNode(metadata, 'new')];
  const differs = () => differsIn(old, now, [childNode(metadata, 'detailedDiff'), childNode(metadata, 'diffs')]);
  if (op === 'same') return simpleFinding(resource, 'in-sync', op);
  if (op === 'delete') return simpleFinding(resource, 'missing', op);
  if (op === 'update') return driftedFinding(resource, differs(), disclosure);
  if (op !== 'refresh') throw unreadable(childNode(metadata, 'op'), 'expected same, update or delete');
  if (!hasValue(now)) return simpleFinding(resource, 'missing', op);
  return jsonEquals(outputsOf(old), outputsOf(now))
    ? simpleFinding(resource, 'in-sync', op)
    : driftedFinding(resource, differs(), disclosure);
}

function summaryOf(body: JsonNode): Omit<Summary, 'line'> {
  if (!hasValue(body)) throw unreadable(body, 'expected a summary');
  return {
    counts: refreshCountsIn(childNode(body, 'resourceChanges')),
    corrupt: flagIn(childNode(body, 'maybeCorrupt')),
    failed: (textOrNone(childNode(body, 'result'), tokenPattern, 'a result') ?? 'succeeded') !== 'succeeded',
  };
}
