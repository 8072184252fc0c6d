import { createMasking, type Masking } from '../masking.ts';
import type { Disclosure } from './disclose.ts';
import { type InputLine, inputLines } from './input.ts';
import { isMap, same } from './json.ts';
import { parseJson } from './json-text.ts';
import { countIn, flagIn, isThere, membersIn, type Place, textOf, textOrNone, token, under, unreadable, whole } from './place.ts';
import { corruptNote, differsIn, drifted, markState, outputsOf, type PulumiResource, plainly, refreshHint, resourceAt, unread } from './pulumi.ts';
import { type DriftReading, type Finding, type ReaderContext, readingOf } from './reading.ts';
import { UnreadableError } from './unreadable.ts';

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
  let last = 0;
  // Parse one event at a time to bound memory use.
  for (const line of inputLines(bytes)) {
    last = line.line;
    onLine(last, () => take(stream, eventOn(line), masking, context));
  }
  const { counts, failed, corrupt, line } = summaryIn(stream, last);
  const told = (status: string): number => [...stream.ended.values()].filter((finding) => finding.status === status).length;
  if ((counts.get('update') ?? 0) > told('drifted') || (counts.get('delete') ?? 0) > told('missing'))
    throw new UnreadableError('the summary counts more changes than the events contain', { line });
  const notes = [...(failed ? ['The refresh failed. The remaining resources were not observed.'] : []), ...(corrupt ? [corruptNote] : [])];
  const evidence = { tool: 'pulumi', command: 'pulumi refresh --preview-only --json' };
  return readingOf([...stream.ended.values(), ...unended(stream)], { engine: 'pulumi', read: 'refresh', evidence, masking, notes }, context);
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
  readonly body: Place;
  /** RFC 3339. */
  readonly at: string | undefined;
}

/** Each event has one `*Event` key. Unknown kinds can be skipped, because the summary counts reveal any missed change. */
function eventOn({ line, bytes }: InputLine): Event {
  const root = whole(parseJson(bytes));
  if (!isMap(root.value)) throw unreadable(root, 'expected an event');
  const found = Object.keys(root.value).filter((key) => key.endsWith('Event'));
  const [kind = ''] = found;
  if (found.length !== 1) throw unreadable(root, 'expected exactly one event type');
  const seconds = under(root, 'timestamp').value;
  const at = typeof seconds === 'number' && seconds > 0 && seconds < 32_503_680_000 ? new Date(Math.floor(seconds) * 1000).toISOString() : undefined;
  return { line, kind, body: under(root, kind), at };
}

/** Adds the line number to parse errors thrown by `read`. */
function onLine<T>(line: number, read: () => T): T {
  try {
    return read();
  } catch (thrown) {
    throw thrown instanceof UnreadableError ? thrown.onLine(line) : thrown;
  }
}

function take(stream: Stream, { line, kind, body, at }: Event, masking: Masking, disclosure: Disclosure): void {
  if (kind === 'summaryEvent') {
    if (stream.summary !== undefined) throw unreadable(body, 'duplicate summary');
    stream.summary = { ...summaryOf(body), line };
  } else if (kind === 'diagnosticEvent') {
    const urn = under(body, 'urn').value;
    if (under(body, 'severity').value === 'error' && typeof urn === 'string') stream.complained.add(urn);
  } else if (kind === 'resourcePreEvent') begin(stream, under(body, 'metadata'));
  else if (kind === 'resOpFailedEvent') stream.complained.add(resourceAt(under(under(body, 'metadata'), 'urn')).urn);
  else if (kind === 'resOutputsEvent') end(stream, under(body, 'metadata'), at, masking, disclosure);
}

function begin({ begun }: Stream, metadata: Place): void {
  const resource = resourceAt(under(metadata, 'urn'));
  if (under(metadata, 'op').value !== 'refresh') throw unreadable(under(metadata, 'op'), 'expected a refresh operation', refreshHint);
  begun.set(resource.urn, resource);
}

function end({ begun, ended }: Stream, metadata: Place, at: string | undefined, masking: Masking, disclosure: Disclosure): void {
  const resource = resourceAt(under(metadata, 'urn'));
  if (!begun.has(resource.urn)) throw unreadable(under(metadata, 'urn'), 'end event without a start event for this resource');
  if (ended.has(resource.urn)) throw unreadable(under(metadata, 'urn'), 'duplicate end event for this resource');
  for (const side of ['old', 'new']) markState(under(metadata, side), masking);
  ended.set(resource.urn, { ...endOf(resource, metadata, disclosure), ...(at === undefined ? {} : { observedAt: at }) });
}

function summaryIn({ summary }: Stream, last: number): Summary {
  if (summary === undefined) throw new UnreadableError('the stream has no summary, so it is truncated or not from a refresh', { line: last + 1 });
  return summary;
}

function unended({ begun, ended, complained }: Stream): Finding[] {
  return [...begun.values()]
    .filter(({ urn }) => !ended.has(urn))
    .map((resource) =>
      complained.has(resource.urn)
        ? unread(resource, 'read-failed', 'Pulumi could not read this resource.')
        : unread(resource, 'not-reached', 'The refresh ended before reading this resource.'),
    );
}

/** Reads a resource's end event. Older Pulumi versions always report `refresh`, so the two states are compared instead. */
function endOf(resource: PulumiResource, metadata: Place, disclosure: Disclosure): Finding {
  const op = textOf(under(metadata, 'op'), token, 'an operation');
  const [old, now] = [under(metadata, 'old'), under(metadata, 'new')];
  const differs = () => differsIn(old, now, [under(metadata, 'detailedDiff'), under(metadata, 'diffs')]);
  if (op === 'same') return plainly(resource, 'in-sync', op);
  if (op === 'delete') return plainly(resource, 'missing', op);
  if (op === 'update') return drifted(resource, differs(), disclosure);
  if (op !== 'refresh') throw unreadable(under(metadata, 'op'), 'expected same, update or delete');
  if (!isThere(now)) return plainly(resource, 'missing', op);
  return same(outputsOf(old), outputsOf(now)) ? plainly(resource, 'in-sync', op) : drifted(resource, differs(), disclosure);
}

function summaryOf(body: Place): Omit<Summary, 'line'> {
  if (!isThere(body)) throw unreadable(body, 'expected a summary');
  const counts = new Map<string, number>();
  for (const [op, count] of membersIn(under(body, 'resourceChanges'))) counts.set(op, countIn(count));
  for (const op of counts.keys())
    if (!['same', 'update', 'delete', 'refresh'].includes(op))
      throw unreadable(under(body, 'resourceChanges'), 'a refresh summary may only count same, update and delete');
  return { counts, corrupt: flagIn(under(body, 'maybeCorrupt')), failed: textOrNone(under(body, 'result'), token, 'a result') === 'failed' };
}
