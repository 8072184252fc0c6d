/** Decides from a stack's state whether a removal may destroy it. */

import type { Problem } from '../../../errors/error.ts';
import { stackTool } from '../../../iac/stack-tools.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { isEmptyState, type StateFacts } from '../../../model/iac/state-facts.ts';
import { isStackEntry, stackEntriesIn } from '../../../model/kinds/stack.ts';
import type { Entry } from '../../../model/ledger/entry.ts';
import { identityHash } from '../../../model/ledger/identity.ts';
import type { StackEntry } from '../../../model/ledger/stack-entry.ts';
import { knownState, type ObservedState, type StackRecord } from '../../../model/ledger/stack-entry.ts';
import {
  readStateHolders,
  type StateHolder,
  stateKeys,
  wasDeleted,
  withoutPlan,
} from '../../../store/lease/state-index.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { readRunLine } from '../../../store/runs/run-store.ts';
import type { LedgerContext } from '../../apply/intents.ts';
import { ownerText } from '../../inspect/ownership/ownership-conflict.ts';
import { changeSince, compareStates, hasMoved, mayOverlap } from './compare-states.ts';
import { stateSequence } from './judge-state.ts';
import { stateChanged, stateLost } from './state-problem.ts';
import { notPushed } from './unsaved.ts';

type Context = Pick<LedgerContext, 'ports' | 'run' | 'scope' | 'ledger'>;

export const wasThereBefore = 'had resources before Lockkeeper first applied it';

/**
 * Finds another stack that the state's resources are left to. A declared stack outranks an orphan. Between two orphans, or two stacks of one
 * removal, the later release destroys the state, because its configuration counts.
 * @param isRemoved selects the entries of this removal.
 */
export async function findHeir(
  job: Context,
  entry: StackEntry,
  isRemoved: (entry: Entry) => boolean,
): Promise<StateHolder | undefined> {
  const { ports, run, scope } = job;
  const state = knownState(entry.record);
  const inScope = (await readLedger(ports.table, scope)).flatMap(({ line, entries }) =>
    stackEntriesIn({ entries }).map((held) => ({ scope, line, entry: held })),
  );
  const holders = [
    ...inScope,
    ...(await readStateHolders(ports, stateKeys(state, scope), entry)).filter((holder) => holder.scope !== scope),
  ];
  const sharing = holders.filter(
    ({ entry: other }) =>
      isStackEntry(other) &&
      identityHash(other) !== identityHash(entry) &&
      (other.record.succeeds?.entries.includes(entry.sequence) || mayOverlap(state, knownState(other.record))),
  );
  for (const holder of sharing) {
    const other = holder.entry;
    const isLater = stateSequence(other) > stateSequence(entry);
    if (withoutPlan(holder.scope) !== withoutPlan(scope)) return holder;
    const goesToo =
      holder.scope === scope && isRemoved(other) && (await readRunLine(ports.table, run.id, holder.line)) !== undefined;
    if (other.orphan ? entry.orphan && isLater : entry.orphan || !goesToo || isLater) return holder;
  }
  return undefined;
}

export const heirText = ({ scope }: Context, heir: StateHolder): string =>
  `${heir.scope === scope ? heir.entry.label : ownerText(heir)} has the same state`;

/** Whether a state that had resources is now empty. Not for Helm or manifests, whose jobs search the cluster for their objects. */
export function lossOf({ record: stack }: StackEntry, found: StateFacts): Pick<ObservedState, 'lost'> {
  const { unsure: _unsure, lost, ...recorded } = knownState(stack);
  if (found.fixed || !isEmptyState(found)) return {};
  const change = compareStates(recorded, found);
  return lost || change === 'emptied' || change === 'missing' ? { lost: found.deleted ? 'missing' : 'emptied' } : {};
}

/** Says what a destroy of such a state leaves open. It cannot tell a destroy by hand from `state rm`. */
export function lossText({ label, record: stack }: StackEntry): string {
  const { tool, root } = stack;
  const advice = `restore the state and run \`${tool} destroy\` in ${root.path}, or delete them by hand`;
  return `${label} (its state was already empty; unless its resources were destroyed before, they remain: ${advice})`;
}

/** The tool deletes a workspace that still has resources only by force, but nothing tells afterwards whether it was forced. */
export const deletedWorkspaceText = ({ label, record }: StackEntry): string =>
  `The ${stackTool(record.tool).stackParam ?? 'workspace'} of ${label} was already deleted, so nothing was destroyed. If it was deleted without a destroy, its resources remain: delete them by hand.`;

/** Whether something that left this empty state in place of the recorded one may have been a destroy. */
async function mayBeDestroyed(
  { ports, scope }: Context,
  stack: StackRecord,
  found: StateFacts,
  change: 'emptied' | 'missing',
): Promise<boolean> {
  const recorded = knownState(stack);
  if (hasMoved(recorded, found)) return false;
  if (found.fixed || found.deleted) return true;
  // A destroy keeps the lineage and raises the serial, if the tool has one.
  if (change === 'emptied') return recorded.serial === undefined || (found.serial ?? 0) > recorded.serial;
  return wasDeleted(ports, { ...recorded, ...definedFields({ location: found.location }) }, scope);
}

/** Judges the state that a destroy found. `kept`: the entry is dropped with this reason. Undefined: the destroy may go on. */
export async function judgeDestroy(
  job: Context,
  entry: StackEntry,
  found: StateFacts,
): Promise<{ readonly kept: string } | Problem | undefined> {
  const { run, ledger } = job;
  const stack = entry.record;
  const change = changeSince(stack, found);
  const isEmpty = change === 'emptied' || change === 'missing';
  if (change === 'same' || (isEmpty && (await mayBeDestroyed(job, stack, found, change))))
    return notPushed(run, ledger.line, entry, found);
  if (isEmpty && !hasMoved(knownState(stack), found)) return stateLost(run, ledger.line, entry, change);
  if (change === 'unrelated')
    return isEmptyState(found)
      ? notPushed(run, ledger.line, entry, found)
      : { kept: 'its state has resources that Lockkeeper did not create' };
  if (change === 'different' && found.fixed) return { kept: 'was installed again outside Lockkeeper' };
  return stateChanged(run, ledger.line, entry.label, change, entry);
}
