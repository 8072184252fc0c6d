/** Collects the edits that a plan's drift records report, with the values that the state had before. */

import { type DriftFields, hasDrifted } from '../../../drift/format/record.ts';
import { isMarked, markAt } from '../../../drift/readers/parsing/sensitive-marks.ts';
import { isSameSet } from '../../../drift/readers/refresh/equivalence.ts';
import { blockOf } from '../../../drift/readers/terraform-graph.ts';
import { type AttributePath, formatAttributePath, valueAt } from '../../../json/attribute-path.ts';
import { isList, isMap, type Json, type JsonMap, jsonEquals, memberOf } from '../../../json/json-value.ts';
import { overlaps } from '../../../model/iac/edited-paths.ts';
import type { KnownEdit } from '../../../model/iac/known-edit.ts';
import { expectedOf, isBack, marksOf, segmentsOf } from '../../values/expected-value.ts';
import { exactJson } from '../../values/output-value.ts';

/** Whether only the provider can set this attribute of a resource type. */
export type IsReadOnly = (row: JsonMap, path: AttributePath) => boolean;

/** A plan's JSON with the expected values restored, and what was read from it. */
export interface ComparedPlan {
  readonly json: Json;
  readonly drift: readonly DriftFields[];
  /** The addresses, as in the state, whose live values the state does not have. */
  readonly unsaved: ReadonlySet<string>;
  /** The edits that the plan keeps, of arguments whose value it does not give. */
  readonly ambiguous: readonly EditedAttribute[];
}

export type EditedAttribute = Pick<KnownEdit, 'address' | 'path'>;

/** Returns a test of whether an attribute is at, above or below one of these attributes. */
export function among(attributes: readonly EditedAttribute[]): (address: string, path: AttributePath) => boolean {
  const byAddress = Map.groupBy(attributes, ({ address }) => address);
  return (address, path) =>
    (byAddress.get(address) ?? []).some((edit) => overlaps(edit.path, formatAttributePath(path)));
}

/** Returns the `known` edits with their new status, and then the new ones. */
export function editsOfPlan(
  { json: plan, drift: records, unsaved, ambiguous }: ComparedPlan,
  known: readonly KnownEdit[],
  isReadOnly: IsReadOnly,
): KnownEdit[] {
  const rowsOf = (list: Parameters<typeof rowsIn>[1]) =>
    new Map(rowsIn(plan, list).map((row) => [row['address'], row]));
  const [drifted, planned, isEcho] = [rowsOf('resource_drift'), rowsOf('resource_changes'), echoFinder(plan)];
  const isAmbiguous = among(ambiguous);
  const knownOf = Map.groupBy(known, ({ address }) => address);
  const open = records.filter(hasDrifted).flatMap((record) => {
    const row = drifted.get(record.address);
    if (!row) return [];
    const address = recordedAddress(planned.get(record.address) ?? row);
    const paths = record.status === 'missing' ? [[]] : editedPaths(record, row);
    const hasArguments = paths.some((path) => !isReadOnly(row, path));
    return paths.map((path): KnownEdit => {
      const earlier = knownOf.get(address)?.find((edit) => edit.path === formatAttributePath(path));
      const ambiguity = isAmbiguous(record.address, path) && ({ isDoubtful: true } as const);
      const computed = hasArguments ? 'side-effect' : 'read-only';
      const kind = isEcho(row, path) ? 'echo' : isReadOnly(row, path) ? computed : 'argument';
      return {
        address,
        path: formatAttributePath(path),
        kind,
        ...expectedAt(row, path),
        ...(earlier ?? ambiguity),
        status: 'open',
      };
    });
  });
  const openOf = Map.groupBy(open, ({ address }) => address);
  const live = new Map([...planned.values()].map((row) => [recordedAddress(row), valueAt(row, ['change', 'before'])]));
  const others = known.flatMap((edit): KnownEdit | never[] => {
    const reported = openOf.get(edit.address) ?? [];
    if (reported.some(({ path }) => path === edit.path)) return [];
    if (reported.some(({ path }) => overlaps(path, edit.path))) return { ...edit, status: 'open' };
    const isUndone = unsaved.has(edit.address) && (edit.kind === 'side-effect' || isBack(edit, live.get(edit.address)));
    return { ...edit, status: isUndone ? 'undone' : 'closed' };
  });
  return [...others, ...open];
}

/** The record's paths, each cut where it enters a list that does not have exactly one item before and after. */
function editedPaths({ attributes = [] }: DriftFields, row: JsonMap): AttributePath[] {
  const cut = attributes.map(({ path }) => {
    const segments = segmentsOf(path);
    const end = segments.findIndex((step, index) => {
      const values = ['before', 'after'].map((phase) => valueAt(row, ['change', phase, ...segments.slice(0, index)]));
      const isSingle = typeof step === 'number' && values.every((value) => isList(value) && value.length === 1);
      return values.some(isList) && !isSingle;
    });
    return end === -1 ? segments : segments.slice(0, end);
  });
  return [...new Map(cut.filter((path) => path.length > 0).map((path) => [formatAttributePath(path), path])).values()];
}

function expectedAt(row: JsonMap, path: AttributePath): Pick<KnownEdit, 'expected' | 'marks'> {
  const [value, marks] = [valueAt(row, ['change', 'before', ...path]), valueAt(row, ['change', 'before_sensitive'])];
  return {
    ...(value !== undefined && { expected: exactJson(value) }),
    ...(isMarked(marks, path) && { marks: exactJson(markAt(marks, path) ?? true) }),
  };
}

/**
 * Returns a test of whether each new item of a drifted list has a value of a resource that depends on the list's owner.
 * For example, a network lists its subnets, even those that other resources declare. The drift reader knows such lists only for the AWS provider.
 */
function echoFinder(plan: Json): (drifted: JsonMap, path: AttributePath) => boolean {
  const dependants = Map.groupBy(
    resourcesIn(valueAt(plan, ['prior_state', 'values', 'root_module'])).flatMap((resource) =>
      itemsOf(valueAt(resource, ['depends_on'])).map((used) => ({ block: blockOf(String(used)), resource })),
    ),
    ({ block }) => block,
  );
  return (row, path) => {
    const [before, after] = ['before', 'after'].map((phase) => valueAt(row, ['change', phase, ...path]));
    if (!isList(after) || path.length !== 1 || String(row['provider_name']).endsWith('/aws')) return false;
    const others = dependants.get(blockOf(String(row['address']))) ?? [];
    const theirs = new Set(others.flatMap(({ resource }) => textsIn(valueAt(resource, ['values']))));
    const added = after.filter((item) => !itemsOf(before).some((earlier) => isSameSet(earlier, item)));
    // The resource behind a removed item is gone too, so nothing can confirm it.
    return added.every((item) => textsIn(item).some((text) => theirs.has(text)));
  };
}

const itemsOf = (value: Json | undefined): readonly Json[] => (isList(value) ? value : []);

const resourcesIn = (module: Json | undefined): Json[] => [
  ...itemsOf(valueAt(module, ['resources'])),
  ...itemsOf(valueAt(module, ['child_modules'])).flatMap(resourcesIn),
];

/** A text itself, or the texts among an object's own attributes. */
const textsIn = (value: Json | undefined): Json[] =>
  (isMap(value) ? Object.values(value) : [value ?? null]).filter((item) => typeof item === 'string' && item !== '');

/** The rows of `resource_drift` or `resource_changes` for the current objects of managed resources. */
export const rowsIn = (plan: Json, list: 'resource_drift' | 'resource_changes'): JsonMap[] => {
  const rows = valueAt(plan, [list]);
  return (isList(rows) ? rows : []).filter(isMap).filter((row) => row['mode'] === 'managed' && !row['deposed']);
};

/** The address that the state has for a row's resource. */
export const recordedAddress = (row: JsonMap): string => String(row['previous_address'] ?? row['address']);

/** Makes a plan's JSON read as if the state had never copied the known edits, so that the drift reader judges them as it did at first. */
export function withExpectedValues(plan: Json, known: readonly KnownEdit[]): Json {
  if (known.length === 0 || !isMap(plan)) return plan;
  const editsOf = Map.groupBy(known, ({ address }) => address);
  const drifted = new Map(rowsIn(plan, 'resource_drift').map((row) => [row['address'], row]));
  const restored = new Map<Json | undefined, JsonMap>();
  for (const planned of rowsIn(plan, 'resource_changes')) {
    const edits = editsOf.get(recordedAddress(planned));
    const row = edits && restoredRow(planned, drifted.get(planned['address']), edits);
    if (row) restored.set(planned['address'], row);
  }
  const rows = plan['resource_drift'];
  const others = (isList(rows) ? rows : []).filter(
    (row) => valueAt(row, ['deposed']) !== undefined || !restored.has(valueAt(row, ['address'])),
  );
  return { ...plan, resource_drift: [...others, ...restored.values()] };
}

/** The resource's `resource_drift` row with the values from before its edits. Undefined to keep the tool's own row. */
function restoredRow(planned: JsonMap, drifted: JsonMap | undefined, edits: readonly KnownEdit[]): JsonMap | undefined {
  const partOf = (row: JsonMap | undefined, name: string): Json | undefined => valueAt(row, ['change', name]);
  const [live, liveMarks = false] = [partOf(planned, 'before'), partOf(planned, 'before_sensitive')];
  const { action_reason: _reason, ...names } = planned;
  if (!isMap(live)) {
    const deleted = drifted ? undefined : edits.find(({ path }) => path === '');
    const [before = null, marks = false] = deleted ? [expectedOf(deleted), marksOf(deleted)] : [];
    const change = { actions: ['delete'], before, after: null, before_sensitive: marks, after_sensitive: false };
    return deleted && { ...names, change };
  }
  let [before, marks] = [partOf(drifted, 'before') ?? live, partOf(drifted, 'before_sensitive') ?? liveMarks];
  const hasLiveArguments = edits.some(
    (edit) => edit.kind === 'argument' && edit.status !== 'closed' && !isBack(edit, live),
  );
  // A wider path was recorded later, with the earlier edits already in its value.
  for (const edit of edits.filter(({ path }) => path !== '').toSorted((a, b) => a.path.length - b.path.length)) {
    const path = segmentsOf(edit.path);
    if (edit.kind === 'side-effect' && hasLiveArguments) continue;
    const isSettled = edit.kind === 'side-effect' || isBack(edit, live);
    before = withValue(before, path, isSettled ? valueAt(live, path) : expectedOf(edit)) ?? before;
    if (edit.marks !== undefined) marks = { ...(isMap(marks) && marks), [String(path[0])]: true };
  }
  const actions = [jsonEquals(before, live) ? 'no-op' : 'update'];
  return { ...names, change: { actions, before, after: live, before_sensitive: marks, after_sensitive: liveMarks } };
}

/** A copy of `value` with `next` at the path. A list that no longer has the item stays as it is. */
function withValue(value: Json | undefined, [step, ...rest]: AttributePath, next: Json | undefined): Json | undefined {
  if (step === undefined) return next;
  if (typeof step === 'number')
    return isList(value)
      ? value.map((item, at) => (at === step ? (withValue(item, rest, next) ?? null) : item))
      : value;
  const { [step]: _old, ...others } = isMap(value) ? value : ({} as JsonMap);
  const member = withValue(isMap(value) ? memberOf(value, step) : undefined, rest, next);
  if (member === undefined) return isMap(value) ? others : value;
  return { ...others, [step]: member };
}
