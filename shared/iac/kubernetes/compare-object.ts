import { fingerprintJson } from '../../drift/readers/parsing/disclose.ts';
import type { ShowPattern } from '../../drift/readers/parsing/show.ts';
import { type Difference, differences, formatAttributePath } from '../../json/attribute-path.ts';
import { isMap, type JsonMap, jsonEquals } from '../../json/json-value.ts';
import type { StackAction, StackChange } from '../../model/iac/tool-work.ts';
import type { FingerprintKey } from '../../secrets/keys.ts';
import type { Mask, ResourceValues } from '../diff/attributes.ts';
import { publicValues } from '../diff/full-diff.ts';
import { managedFields, managersOf } from './managed-fields.ts';
import { type Edit, type Merged, mergeObject } from './merge.ts';
import { type KubeObject, mapAt, textAt, withoutKeys } from './object.ts';
import { lastApplied, sensitiveMarks, withEncodedData } from './secret-data.ts';

/** What a plan knows about one object. */
export interface ObjectFacts {
  readonly address: string;
  readonly kind: string;
  /** Absent if it is no longer declared. Without its delegated fields. */
  readonly desired?: KubeObject | undefined;
  /** As the last successful apply declared it. */
  readonly previous?: KubeObject | undefined;
  readonly live?: KubeObject | undefined;
  /** The credentials may not read it, so `previous` stands in for `live`. */
  readonly isUnreadable?: boolean;
  readonly isOwn: boolean;
  /** A field that our manager owns may still have been edited. */
  readonly sharesManager?: boolean;
  /** The result of the dry run, if there was one. */
  readonly validated?: KubeObject | undefined;
  /** The result, if the line first takes over fields of others. */
  readonly claimed?: KubeObject | undefined;
}

export interface Comparison extends ObjectFacts {
  /** Empty if the object stays as it is. */
  readonly actions: readonly StackAction[];
  readonly before?: JsonMap;
  readonly after?: JsonMap;
  readonly changed: readonly Difference[];
  /** The live values that the declaration replaces. Unlike `changed`, the same with and without a dry run. */
  readonly overwritten?: readonly Difference[];
  /** Drift: `before` is what we set, and `after` is live. */
  readonly edits: readonly Edit[];
}

const serverFields = [
  ...['uid', 'resourceVersion', 'generation', 'creationTimestamp', 'managedFields', 'selfLink'],
  ...['deletionTimestamp', 'deletionGracePeriodSeconds'],
];

/** An object without its status and the server's bookkeeping. */
export function contentOf(object: KubeObject): JsonMap {
  const annotations = withoutKeys(mapAt(object.metadata, 'annotations'), lastApplied, generationAnnotation);
  const metadata = {
    ...withoutKeys(object.metadata, 'annotations', ...serverFields),
    ...(Object.keys(annotations).length > 0 && { annotations }),
  };
  return { ...withoutKeys(withEncodedData(object), 'status'), metadata };
}

const generationAnnotation = 'deprecated.daemonset.template.generation';

/** Decides an object's action, changed fields and drift. @param manager the field manager that applies it. */
export function compareObject(facts: ObjectFacts, manager: string): Comparison {
  const { desired, previous, validated, isOwn } = facts;
  const live = facts.isUnreadable ? previous : facts.live;
  const unchanged = { ...facts, changed: [], edits: [] };
  if (!desired)
    return live && isOwn
      ? { ...unchanged, actions: ['delete'], before: contentOf(live) }
      : { ...unchanged, actions: [] };
  // The defaults that a dry run adds are noise, and some differ each time, such as a Service's address.
  if (!live) return { ...unchanged, actions: ['create'], after: contentOf(desired) };
  const declared = { previous: previous ? contentOf(previous) : {}, desired: contentOf(desired) };
  const isTracked = operationsOf(live, manager).includes('Apply');
  const merge = (object: KubeObject, trustsOwners: boolean): Merged => {
    const { ours, all } = managedFields(object, manager);
    const managed = { ours: trustsOwners ? ours : [], all };
    return mergeObject({ ...declared, live: contentOf(object) }, managed, isTracked && trustsOwners);
  };
  const { result, edits, accepted } = merge(live, !facts.sharesManager);
  const before = { ...contentOf(live), apiVersion: (previous ?? desired).apiVersion };
  // Only a client-side apply removes the fields that a client-side apply set.
  const stored = validated && (isTracked ? contentOf(validated) : merge(validated, true).result);
  const after = { ...(facts.claimed ? contentOf(facts.claimed) : (stored ?? result)), apiVersion: desired.apiVersion };
  const overwritten = differences(before, result).filter((one) => isContent(one) && one.before !== undefined);
  const written = fieldDifferences(before, after);
  const changed = written.length > 0 ? written : accepted.filter(isContent);
  const actions: StackAction[] = [
    ...(isOwn ? [] : ['import' as const]),
    ...(changed.length > 0 ? ['update' as const] : []),
  ];
  const isReverted = (edit: Edit): boolean => written.some((one) => undoes(one, edit));
  return { ...facts, actions, before, after, changed, overwritten, edits: edits.filter(isContent).filter(isReverted) };
}

const isContent = ({ segments }: Difference): boolean => segments[0] !== 'apiVersion';

const operationsOf = (live: KubeObject, manager: string): (string | undefined)[] =>
  managersOf(live)
    .filter((entry) => textAt(entry, 'manager') === manager)
    .map((entry) => textAt(entry, 'operation'));

/** Names the keys of a map that appears or disappears, as if it had been empty. */
const fieldDifferences = (before: JsonMap, after: JsonMap): Difference[] => differences(before, after).flatMap(byKey);

function byKey(one: Difference): Difference[] {
  const { segments, before = {}, after = {} } = one;
  if (typeof segments.at(-1) === 'number' || !isMap(before) || !isMap(after)) return [one];
  const inner = differences(before, after, segments);
  return inner.length === 0 ? [one] : inner.flatMap(byKey);
}

/** Whether a write undoes an edit. A deleted list item may return at any index. */
function undoes({ segments: written }: Difference, { segments, after }: Edit): boolean {
  const edited = after === undefined && typeof segments.at(-1) === 'number' ? segments.slice(0, -1) : segments;
  return edited.every((step, index) => index >= written.length || step === written[index]);
}

interface ChangeContext {
  readonly key: FingerprintKey;
  readonly show: readonly ShowPattern[];
  readonly mask: Mask;
  readonly maskPath: Mask;
}

export const valuesOf = ({ before, after, live, previous, desired, validated }: Comparison): ResourceValues => ({
  before,
  after,
  unknown: undefined,
  // mutation-point: objects.mark-secret-data
  sensitive: [live, previous, desired, validated].map(sensitiveMarks),
});

/**
 * The fingerprints cover the declaration and the live values that it overwrites. What controllers change elsewhere in
 * the object does not invalidate an approval.
 */
export function changeOf(object: Comparison, { key, show, mask, maskPath }: ChangeContext): StackChange {
  const { address, kind, actions, changed, overwritten = [], before, after, desired, validated } = object;
  const change = {
    address,
    type: kind,
    actions,
    paths: [...new Set(changed.map(({ segments }) => maskPath(formatAttributePath(segments))))].sort(),
    ...(before && {
      before: fingerprintJson(
        key,
        overwritten.map((edit) => [edit.segments, edit.before ?? null]),
      ),
    }),
    ...(desired && { after: fingerprintJson(key, contentOf(desired)) }),
    ...(onlyRevertsDrift(object) && ({ putsBack: true } as const)),
    ...(desired && !validated && ({ unvalidated: true } as const)),
  };
  // Only the declaration changes if someone has set its new values by hand.
  const settled = jsonEquals(before, after) ? change.paths : [];
  return { ...change, ...publicValues(change, valuesOf(object), show, mask, settled) };
}

function onlyRevertsDrift({ previous, desired, live, edits, isUnreadable }: Comparison): boolean {
  if (!previous || !desired || isUnreadable || (live && edits.length === 0)) return false;
  return jsonEquals(contentOf(previous), contentOf(desired));
}
