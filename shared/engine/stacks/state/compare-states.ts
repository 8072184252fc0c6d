/** Decides from recorded facts whether two states are the same one. Pure. */
import { isDistinctive, isEmptyState, type StateFacts, sharedPart } from '../../../model/iac/state-facts.ts';
import { type KnownState, knownState, type StackRecord } from '../../../model/ledger/stack-entry.ts';

/**
 * `same`: the recorded state, in its place or evidently moved. `unrelated`: another one, but the recorded state had no resources to lose.
 * `emptied`: the recorded state without its resources. `missing`: an empty state in its stead. `outdated`: an older copy. `different`: another
 * state with resources. `elsewhere`: the place of a release is in another cluster.
 */
export type StateChange = 'same' | 'unrelated' | 'emptied' | 'missing' | 'outdated' | 'different' | 'elsewhere';

export const hasMoved = (was: KnownState, found: KnownState): boolean =>
  was.location !== undefined && found.location !== undefined && was.location !== found.location;

const hasSameLineage = (left: KnownState, right: KnownState): boolean =>
  left.lineage !== undefined && left.lineage === right.lineage && !(left.fixed && hasMoved(left, right));

/** `init -migrate-state` and `state push` give the copy a new lineage on remote backends, so the resources' ids count as evidence too. */
const holdsMostOf = (was: KnownState, found: KnownState): boolean =>
  !found.fixed && (sharedPart((was.resources ?? []).filter(isDistinctive), found.resources ?? []) ?? 0) > 0.5;

export function compareStates(was: KnownState, found: StateFacts): StateChange {
  const isInPlace = !hasMoved(was, found);
  if (was.resources === undefined) return compareLineages(was, found);
  if (found.fixed && !isInPlace) return isEmptyState(was) ? 'unrelated' : 'elsewhere';
  if (isEmptyState(was))
    return hasSameLineage(was, found) || (isInPlace && (was.unsure || isEmptyState(found))) ? 'same' : 'unrelated';
  if (isEmptyState(found)) return compareEmpty(was, found);
  if (isInPlace && was.lineage === found.lineage) return 'same';
  const shared = sharedPart(was.resources, found.resources);
  if (!hasSameLineage(was, found)) return holdsMostOf(was, found) ? 'same' : 'different';
  if (shared === 0) return 'different';
  return shared === 1 || (found.serial ?? 0) >= (was.serial ?? 0) ? 'same' : 'outdated';
}

function compareEmpty(was: KnownState, found: StateFacts): StateChange {
  if (hasMoved(was, found) || found.absent) return 'missing';
  // A cluster is searched for its objects, so an empty release creates nothing twice.
  if (was.unsure && found.fixed) return 'same';
  // A tool without a serial may drop its lineage together with the last resource.
  if (!hasSameLineage(was, found) && was.serial !== undefined) return 'missing';
  return was.unsure === 'deleting' ? 'same' : 'emptied';
}

/** Compares with an entry's state. A destroy with an unknown outcome may have deleted a named workspace, but not the default one. */
export function changeSince(stack: StackRecord, found: StateFacts): StateChange {
  const was = knownState(stack);
  const change = compareStates(was, found);
  const mayBeDeleted = was.unsure === 'deleting' && stack.root.stack !== undefined && !hasMoved(was, found);
  return change === 'missing' && mayBeDeleted ? 'same' : change;
}

/** Earlier versions recorded only the lineage and the serial, and nothing for a tool without a serial. */
function compareLineages(was: KnownState, found: StateFacts): StateChange {
  if (was.lineage === undefined) return 'same';
  if (!hasSameLineage(was, found)) return isEmptyState(found) ? 'missing' : 'different';
  return isEmptyState(found) && found.serial !== was.serial ? 'emptied' : 'same';
}

/** Different places can have the same location, as in two clusters. Two lineages that both have resources tell them apart. */
const isInSamePlace = (left: KnownState, right: KnownState): boolean =>
  left.location !== undefined &&
  left.location === right.location &&
  (left.lineage === right.lineage || isEmptyState(left) || isEmptyState(right));

/** Whether `found` is another line's state, or a whole copy of it. The halves of a split state keep its lineage, and are not. */
export function isStateOf(other: KnownState, found: StateFacts): boolean {
  if (isInSamePlace(other, found)) return true;
  if (!hasSameLineage(other, found)) return false;
  return other.resources === undefined
    ? other.serial === found.serial
    : sharedPart(other.resources, found.resources) === 1;
}

/** Whether `found` continues the state of a stack that left the plan. */
export const continues = (retired: KnownState, found: StateFacts): boolean =>
  isInSamePlace(retired, found) ||
  (!isEmptyState(found) &&
    (hasSameLineage(retired, found) || holdsMostOf(retired, found)) &&
    compareStates(retired, found) === 'same');

/** Whether destroying one state could delete a resource of the other. */
export function mayOverlap(left: KnownState, right: KnownState): boolean {
  if (isInSamePlace(left, right)) return true;
  if (!hasSameLineage(left, right)) return false;
  return (
    left.resources === undefined || right.resources === undefined || sharedPart(left.resources, right.resources) !== 0
  );
}
