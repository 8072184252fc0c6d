import { isMap, type Json, same } from '../../drift/readers/json.ts';
import { inside, isThere, itemsIn, type Place, under, whole } from '../../drift/readers/place.ts';
import { deposedAddress } from '../../drift/readers/reading.ts';
import { objectsOfState } from '../../drift/readers/terraform.ts';
import type { StackAction, StackChange } from '../tool-work.ts';
import { unknownIn } from './unknown.ts';

/** Actions that the tool reported as complete, by address and in order. */
export type Finished = ReadonlyMap<string, readonly StackAction[]>;

export interface DoneAndNot {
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
export function doneOf(changes: readonly StackChange[], plan: Json, state: Json | undefined, finished: Finished): DoneAndNot {
  const planned = new Map(itemsIn(under(whole(plan), 'resource_changes')).map((row) => [addressOf(row), under(row, 'change')] as const));
  const there = state === undefined ? undefined : objectsThere(state);
  const writes = changes.filter(({ actions, type }) => type !== 'output' && !actions.every((action) => action === 'read'));
  const isDone = (change: StackChange): boolean => {
    const reported = isReported(change, finished);
    return there === undefined ? reported : isInState(change, planned.get(change.address), there, reported);
  };
  const [done, notDone] = [writes.filter(isDone), writes.filter((change) => !isDone(change))];
  const unrecorded = notDone.filter((change) => isReported(change, finished) && finished.has(change.address));
  return { done: done.map(addressIn), notDone: notDone.map(addressIn), unrecorded: unrecorded.map(addressIn) };
}

const addressIn = ({ address }: StackChange): string => address;

function addressOf(row: Place): string {
  const [address, deposed] = [String(under(row, 'address').value), under(row, 'deposed').value];
  return typeof deposed === 'string' ? deposedAddress(address, deposed) : address;
}

interface InState {
  readonly values: Json | undefined;
  readonly tainted: boolean;
}

function objectsThere(state: Json): Map<string, InState> {
  const values = inside(whole(state), 'values');
  const objects = isThere(values) ? objectsOfState(values) : [];
  return new Map(objects.map(({ at, address }) => [address, { values: under(at, 'values').value, tainted: under(at, 'tainted').value === true }]));
}

const isReported = ({ address, actions }: StackChange, finished: Finished): boolean => {
  const did = finished.get(address) ?? [];
  return actions.filter((action) => ['create', 'update', 'delete'].includes(action)).every((action) => did.includes(action));
};

function isInState(
  { address, actions, previousAddress }: StackChange,
  change: Place | undefined,
  there: ReadonlyMap<string, InState>,
  reported: boolean,
): boolean {
  const now = there.get(address);
  if (actions.every((action) => action === 'delete' || action === 'forget')) return now === undefined;
  if (now === undefined || now.tainted) return false;
  if (previousAddress !== undefined && there.has(previousAddress)) return false;
  const made = actions.some((action) => action === 'create');
  const replaced = made && actions.length > 1;
  // A create-before-destroy replacement is unfinished while its deposed object remains.
  if (replaced && [...there.keys()].some((key) => key.startsWith(`${address} (deposed `))) return false;
  if ((made && !replaced) || actions.every((action) => action === 'none' || action === 'import')) return true;
  return reported || (change !== undefined && hasBecome(change, now.values));
}

/** Whether the state has changed from the old values and matches the known planned values. */
function hasBecome(change: Place, values: Json | undefined): boolean {
  const [before, after, unknown] = ['before', 'after', 'after_unknown'].map((name) => under(change, name).value);
  return !same(before, values) && holds(values, after, unknownIn(unknown));
}

/** Whether `value` matches every known part of the planned value. */
function holds(value: Json | undefined, known: Json | undefined, unknown: Json | undefined): boolean {
  if (unknown === true || known === undefined) return true;
  if (isMap(known) && isMap(value)) {
    return Object.entries(known).every(([key, part]) => holds(value[key], part, isMap(unknown) ? unknown[key] : undefined));
  }
  return unknown !== undefined || same(value, known);
}
