import { type AttributePath, parseAttributePath } from '../../../json/attribute-path.ts';
import {
  childNode,
  countIn,
  flagIn,
  hasValue,
  itemsIn,
  type JsonNode,
  mapIn,
  membersIn,
  optionalChild,
  rootNode,
  textIn,
  textOf,
  textOrNone,
  tokenPattern,
  unreadable,
} from '../../../json/json-node.ts';
import { isMap, type Json } from '../../../json/json-value.ts';
import { resourceAt } from '../refresh/findings.ts';
import { type PulumiState, stateAt } from './state.ts';

/** One Pulumi operation on one resource. */
export interface PulumiStep {
  /** Pulumi's operation name, such as `create-replacement`. */
  readonly op: string;
  readonly urn: string;
  readonly type: string;
  readonly old: PulumiState | undefined;
  readonly now: PulumiState | undefined;
  /** Changed property paths, if Pulumi reports them. */
  readonly paths: readonly AttributePath[];
  /** The changed paths that force a replacement. */
  readonly replacePaths: readonly AttributePath[];
  /** Properties in which only a secret changes. */
  readonly rotated?: readonly string[];
  /** The step writes only the state, and the update has no event that says so. */
  readonly isUnreported?: true;
}

/** A diagnostic from Pulumi or the program. The message may contain secrets. */
export interface PulumiMessage {
  readonly severity: 'error' | 'warning' | 'info';
  readonly urn: string | undefined;
  readonly message: string;
}

export interface Summary {
  readonly counts: ReadonlyMap<string, number>;
  readonly failed: boolean;
  readonly corrupt: boolean;
}

/** The relevant events of a preview, update or destroy. */
export type PulumiEvent =
  | { readonly kind: 'begun' | 'ended'; readonly step: PulumiStep; readonly planning: boolean }
  | { readonly kind: 'failed'; readonly urn: string; readonly planning: boolean }
  | { readonly kind: 'message'; readonly message: PulumiMessage }
  | { readonly kind: 'summary'; readonly summary: Summary; readonly planning: boolean }
  /** A whole preview as one document. It has no end events. */
  | {
      readonly kind: 'document';
      readonly steps: readonly PulumiStep[];
      readonly messages: readonly PulumiMessage[];
      readonly summary: Summary | undefined;
    };

/**
 * Parses one JSON value of Pulumi's output. Returns undefined for irrelevant events.
 * @throws UnreadableError if the value is neither an event nor a document.
 */
export function parsePulumiEvent(value: Json): PulumiEvent | undefined {
  const root = rootNode(value);
  const map = mapIn(root);
  if (['steps', 'changeSummary', 'duration'].some((key) => Object.hasOwn(map, key))) return documentAt(root);
  const [kind, ...more] = Object.keys(map).filter((key) => key.endsWith('Event'));
  if (kind === undefined || more.length > 0) throw unreadable(root, 'expected exactly one event type');
  const body = childNode(root, kind);
  const planning = isMap(body.value) && flagIn(childNode(body, 'planning'));
  if (kind === 'resourcePreEvent')
    return { kind: 'begun', step: stepAt(childNode(body, 'metadata'), fieldNames.event), planning };
  if (kind === 'resOutputsEvent')
    return { kind: 'ended', step: stepAt(childNode(body, 'metadata'), fieldNames.event), planning };
  if (kind === 'resOpFailedEvent')
    return { kind: 'failed', urn: resourceAt(childNode(childNode(body, 'metadata'), 'urn')).urn, planning };
  if (kind === 'summaryEvent')
    return {
      kind: 'summary',
      summary: summaryAt(body, 'resourceChanges'),
      planning: flagIn(childNode(body, 'isPreview')),
    };
  const message = kind === 'diagnosticEvent' ? messageAt(body) : undefined;
  return message === undefined ? undefined : { kind: 'message', message };
}

/** Events and documents use different field names for a step. */
const fieldNames = {
  event: { old: 'old', now: 'new', diffs: 'diffs', replaces: 'keys', diffKind: 'diffKind' },
  document: { old: 'oldState', now: 'newState', diffs: 'diffReasons', replaces: 'replaceReasons', diffKind: 'kind' },
} as const;

function stepAt(node: JsonNode, name: (typeof fieldNames)[keyof typeof fieldNames]): PulumiStep {
  const { urn, type } = resourceAt(childNode(node, 'urn'));
  const detailed = membersIn(childNode(node, 'detailedDiff'));
  const named = itemsIn(childNode(node, name.diffs)).map(textIn);
  const replacing = itemsIn(childNode(node, name.replaces)).map(textIn);
  const forcing = detailed
    .filter(([, diff]) => String(optionalChild(diff, name.diffKind).value).endsWith('-replace'))
    .map(([path]) => path);
  return {
    op: textOf(childNode(node, 'op'), tokenPattern, 'an operation'),
    urn,
    type,
    old: stateAt(childNode(node, name.old)),
    now: stateAt(childNode(node, name.now)),
    paths: parsePaths(detailed.length > 0 ? detailed.map(([path]) => path) : [...named, ...replacing]),
    replacePaths: parsePaths([...forcing, ...replacing]),
  };
}

const parsePaths = (paths: readonly string[]): AttributePath[] =>
  [...new Set(paths)].map((path) => parseAttributePath(path) ?? [path]);

function documentAt(root: JsonNode): PulumiEvent {
  const summary = childNode(root, 'changeSummary');
  return {
    kind: 'document',
    steps: itemsIn(childNode(root, 'steps')).map((step) => stepAt(step, fieldNames.document)),
    messages: itemsIn(childNode(root, 'diagnostics')).flatMap((node) => messageAt(node) ?? []),
    summary: hasValue(summary) ? summaryAt(root, 'changeSummary') : undefined,
  };
}

/** Debug messages are dropped. */
const severities: ReadonlyMap<unknown, PulumiMessage['severity']> = new Map([
  ['error', 'error'],
  ['warning', 'warning'],
  ['info', 'info'],
  ['info#err', 'info'],
]);

function messageAt(node: JsonNode): PulumiMessage | undefined {
  const severity = severities.get(childNode(node, 'severity').value);
  if (severity === undefined) return undefined;
  const [urn, message] = [childNode(node, 'urn').value, childNode(node, 'message').value];
  return {
    severity,
    urn: typeof urn === 'string' && urn !== '' ? urn : undefined,
    message: typeof message === 'string' ? message : '',
  };
}

function summaryAt(node: JsonNode, counted: string): Summary {
  const counts = new Map(membersIn(childNode(node, counted)).map(([op, count]) => [op, countIn(count)]));
  return {
    counts,
    corrupt: flagIn(childNode(node, 'maybeCorrupt')),
    failed: textOrNone(childNode(node, 'result'), tokenPattern, 'a result') === 'failed',
  };
}
