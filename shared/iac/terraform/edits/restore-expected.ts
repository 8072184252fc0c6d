/** Makes a plan's JSON read as if the state had never copied the known edits, so that the drift reader judges them as it did at first. */

import { type AttributePath, valueAt } from '../../../json/attribute-path.ts';
import { isList, isMap, type Json, type JsonMap, jsonEquals, memberOf } from '../../../json/json-value.ts';
import type { KnownEdit } from '../../../model/iac/known-edit.ts';
import { expectedOf, isBack, marksOf, segmentsOf } from '../../values/expected-value.ts';

/** The rows of `resource_drift` or `resource_changes` for the current objects of managed resources. */
export const rowsIn = (plan: Json, list: 'resource_drift' | 'resource_changes'): JsonMap[] => {
  const rows = valueAt(plan, [list]);
  return (isList(rows) ? rows : []).filter(isMap).filter((row) => row['mode'] === 'managed' && !row['deposed']);
};

/** The address that the state has for a row's resource. */
export const recordedAddress = (row: JsonMap): string => String(row['previous_address'] ?? row['address']);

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
