import { deposedAddress } from '../../../drift/readers/parsing/reading.ts';
import { objectsOfState } from '../../../drift/readers/terraform.ts';
import { childNode, itemsIn, type JsonNode, optionalChild, rootNode } from '../../../json/json-node.ts';
import { isMap, type Json, jsonEquals } from '../../../json/json-value.ts';
import type { StackAction, StackChange } from '../../../model/iac/tool-work.ts';
import { unknownIn } from './unknown.ts';

/** Actions that the tool reported as complete, by address and in order. */
export type FinishedActions = ReadonlyMap<string, readonly StackAction[]>;

export interface ApplyProgress {
  readonly done: readonly string[];
  readonly notDone: readonly string[];
  /** The subset of `notDone` that the tool reported as complete. These resources may exist without being in the state. */
  readonly unrecorded: readonly string[];
}

/**
 * Splits the planned writes into completed and remaining. The state decides, because the tool may have crashed before reporting; the tool's
 * events decide where the state is inconclusive.
 * @param plan `show -json` of the plan.
 * @param state `show -json` of the state after the apply, or undefined if unreadable.
 */
export function applyProgress(
  changes: readonly StackChange[],
  plan: Json,
  state: Json | undefined,
  finished: FinishedActions,
): ApplyProgress {
  const planned = new Map(
    itemsIn(childNode(rootNode(plan), 'resource_changes')).map(
      (row) => [addressOf(row), childNode(row, 'change')] as const,
    ),
  );
  const current = state === undefined ? undefined : stateObjects(state);
  const writes = changes.filter(
    ({ actions, type }) => type !== 'output' && !actions.every((action) => action === 'read'),
  );
  const deposed = new Set(
    [...(current?.keys() ?? [])].flatMap((key) => /^(.*) \(deposed [^)]*\)$/s.exec(key)?.[1] ?? []),
  );
  const isDone = (change: StackChange): boolean => {
    const reported = isReported(change, finished);
    if (current === undefined) return reported;
    // A create-before-destroy replacement is unfinished while its deposed object remains.
    if (change.actions.length > 1 && change.actions.includes('create') && deposed.has(change.address)) return false;
    return isInState(change, planned.get(change.address), current, reported);
  };
  const [done, notDone] = [writes.filter(isDone), writes.filter((change) => !isDone(change))];
  const unrecorded = notDone.filter((change) => isReported(change, finished) && finished.has(change.address));
  return { done: done.map(addressIn), notDone: notDone.map(addressIn), unrecorded: unrecorded.map(addressIn) };
}

const addressIn = ({ address }: StackChange): string => address;

function addressOf(row: JsonNode): string {
  const [address, deposed] = [String(childNode(row, 'address').value), childNode(row, 'deposed').value];
  return typeof deposed === 'string' ? deposedAddress(address, deposed) : address;
}

interface StateObject {
  readonly values: Json | undefined;
  readonly tainted: boolean;
}

function stateObjects(state: Json): Map<string, StateObject> {
  const values = optionalChild(rootNode(state), 'values');
  return new Map(
    objectsOfState(values).map(({ at, address }) => [
      address,
      { values: childNode(at, 'values').value, tainted: childNode(at, 'tainted').value === true },
    ]),
  );
}

const isReported = ({ address, actions }: StackChange, finished: FinishedActions): boolean => {
  const completed = finished.get(address) ?? [];
  return actions
    .filter((action) => ['create', 'update', 'delete'].includes(action))
    .every((action) => completed.includes(action));
};

function isInState(
  { address, actions, previousAddress }: StackChange,
  change: JsonNode | undefined,
  current: ReadonlyMap<string, StateObject>,
  reported: boolean,
): boolean {
  const now = current.get(address);
  if (actions.every((action) => action === 'delete' || action === 'forget')) return now === undefined;
  if (now === undefined || now.tainted) return false;
  if (previousAddress !== undefined && current.has(previousAddress)) return false;
  const creates = actions.some((action) => action === 'create');
  const replaced = creates && actions.length > 1;
  if ((creates && !replaced) || actions.every((action) => action === 'none' || action === 'import')) return true;
  return reported || (change !== undefined && reachedPlannedValues(change, now.values));
}

/** Whether the state has changed from the old values and matches the known planned values. */
function reachedPlannedValues(change: JsonNode, values: Json | undefined): boolean {
  const [before, after, unknown] = ['before', 'after', 'after_unknown'].map((name) => childNode(change, name).value);
  return !jsonEquals(before, values) && matchesKnown(values, after, unknownIn(unknown));
}

/** Whether `value` matches every known part of the planned value. */
function matchesKnown(value: Json | undefined, known: Json | undefined, unknown: Json | undefined): boolean {
  if (unknown === true || known === undefined) return true;
  if (isMap(known) && isMap(value)) {
    return Object.entries(known).every(([key, part]) =>
      matchesKnown(value[key], part, isMap(unknown) ? unknown[key] : undefined),
    );
  }
  return unknown !== undefined || jsonEquals(value, known);
}
