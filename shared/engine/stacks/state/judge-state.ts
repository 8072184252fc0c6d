/** Decides whether a line may apply the state that its job found, and who created the resources in it. Reads only. */

import { together } from '../../../async/together.ts';
import type { Problem } from '../../../errors/error.ts';
import { isEmptyState, type StateFacts, stateId } from '../../../model/iac/state-facts.ts';
import { stackEntriesIn, stackEntryOf } from '../../../model/kinds/stack.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import { identityHash } from '../../../model/ledger/identity.ts';
import { type KnownState, knownState, type StackEntry } from '../../../model/ledger/stack-entry.ts';
import { isScan } from '../../../model/run/purpose/purpose.ts';
import { isOutsideSelection } from '../../../model/run/purpose/selection.ts';
import { readStateHolders, type StateHolder, stateKeys, withoutPlan } from '../../../store/lease/state-index.ts';
import { readIntactRun, readRunLine } from '../../../store/runs/run-store.ts';
import type { InspectContext } from '../../inspect/ownership/context.ts';
import { adoptRequired, mayAdopt } from '../job/cluster-refusal.ts';
import { type ResolvedStack, stackLabel } from '../job/job.ts';
import { changeSince, compareStates, continues, isStateOf, mayOverlap } from './compare-states.ts';
import { stateChanged, stateShared } from './state-problem.ts';

type Context = Pick<InspectContext, 'ports' | 'run' | 'scope' | 'line' | 'ledger'>;

/** Where the resources in a state come from: the stack's `own` entry, the entry of the root before it moved, nobody (`empty`) or somebody else. */
export type StateOrigin =
  { readonly is: 'own' | 'empty' | 'foreign' } | { readonly is: 'moved'; readonly from: StateHolder };

const stateOf = ({ record }: StackEntry): KnownState => knownState(record);

/** Orders entries by when their state was last accepted. */
export const stateSequence = ({ record: stack, sequence }: StackEntry): string => stack.observed?.sequence ?? sequence;

const hasRun = ({ record: stack, cleanAt, updatedBy }: StackEntry): boolean =>
  (stack.observed ?? cleanAt ?? updatedBy) !== undefined;

/** The stack that the line applied last. It is not `own` after a change of path, workspace or `backend_config`. */
export function latestStack(ledger: LedgerLine | undefined, own: StackEntry | undefined): StackEntry | undefined {
  const others = stackEntriesIn(ledger).filter(
    (other) => !other.orphan && (!own || identityHash(other) !== identityHash(own)),
  );
  return [...others, ...(own ? [own] : [])]
    .filter(hasRun)
    .sort((a, b) => (stateSequence(a) < stateSequence(b) ? -1 : 1))
    .at(-1);
}

/** Whether the entry's recorded state needs no new judgment. An orphan's state may have passed to another line. */
export const isSettled = (ledger: LedgerLine | undefined, own: StackEntry | undefined): boolean =>
  own?.record.observed !== undefined && !own.orphan && !own.record.unverified && latestStack(ledger, own) === own;

export const isRecordedState = (own: StackEntry | undefined, found: StateFacts): boolean =>
  own?.record.observed !== undefined && stateId(own.record.observed) === stateId(found);

/** Whether `own` has a state of its own beside the line's other stack, as after the line took it over. A root that moved has one state. */
const isSeparate = (own: StackEntry, other: StackEntry): boolean =>
  (own.cleanAt ?? own.updatedBy) !== undefined &&
  !mayOverlap(stateOf(own), stateOf(other)) &&
  identityHash(own) !== identityHash(other) &&
  !other.record.succeeds?.entries.includes(own.sequence) &&
  !own.record.succeeds?.entries.includes(other.sequence);

/** @param own the stack's entry, if the line has one or is about to inherit one. */
export async function judgeState(
  job: Context,
  resolved: ResolvedStack,
  own: StackEntry | undefined,
  found: StateFacts,
): Promise<StateOrigin | Problem> {
  const { ports, run, scope, line, ledger } = job;
  // An adopted state may belong to a line that an earlier version recorded, which shows only once that line has run again.
  if (own?.createdBy !== 'adopted' && isSettled(ledger, own) && isRecordedState(own, found)) return { is: 'own' };
  const others = isScan(run.kind) ? [] : await readStateHolders(ports, stateKeys(found, scope), resolved.identity);
  const shared = await findSharing(job, resolved, own, found, others);
  if (shared) return shared;
  if (found.fixed) return judgeRelease(job, resolved, own, found, others);
  const latest = latestStack(ledger, own);
  const change = latest && changeSince(latest.record, found);
  if (latest && change === 'same')
    return latest === own ? { is: 'own' } : { is: 'moved', from: { scope, line: line.spec.id, entry: latest } };
  if (own && latest && isSeparate(own, latest) && changeSince(own.record, found) === 'same') return { is: 'own' };
  if (
    latest &&
    change &&
    change !== 'same' &&
    change !== 'unrelated' &&
    (latest === own || !(await isFromOtherScope(job, latest)))
  )
    return stateChanged(run, lineHolding(job, latest), stackLabel(resolved.stack), change);
  const candidates = others.filter(({ entry }) => continues(stateOf(entry), found)).sort(latestFirst);
  for (const from of candidates) if (await isRetired(job, from)) return { is: 'moved', from };
  return { is: isEmptyState(found) ? 'empty' : 'foreign' };
}

/**
 * A release cannot move, so a line with another namespace, name or cluster address starts a new one and leaves an
 * orphan. One that was uninstalled by hand is installed again, and one that somebody else installed needs `adopt`.
 */
async function judgeRelease(
  job: Context,
  resolved: ResolvedStack,
  own: StackEntry | undefined,
  found: StateFacts,
  others: readonly StateHolder[],
): Promise<StateOrigin | Problem> {
  const change = own?.record.observed && compareStates(stateOf(own), found);
  if (change === 'same') return { is: 'own' };
  if (own && change === 'elsewhere')
    return stateChanged(job.run, lineHolding(job, own), stackLabel(resolved.stack), change);
  if (isEmptyState(found)) return { is: 'empty' };
  const earlier = others.filter(({ entry }) => compareStates(stateOf(entry), found) === 'same').sort(latestFirst);
  for (const from of earlier) if (await isRetired(job, from)) return { is: 'moved', from };
  // mutation-point: cluster.foreign-release
  return mayAdopt(job, resolved) ? { is: 'foreign' } : adoptRequired(job, resolved, []);
}

/** Refuses a state that another line declares. Of two lines that already share one, the line that created its resources goes on. */
export async function findSharing(
  job: Context,
  { stack }: ResolvedStack,
  own: StackEntry | undefined,
  found: StateFacts,
  others: readonly StateHolder[],
): Promise<Problem | undefined> {
  const isContinued =
    own !== undefined && own.cleanAt !== undefined && !own.orphan && compareStates(stateOf(own), found) === 'same';
  const yields = ({ createdBy, record: other }: StackEntry): boolean =>
    isContinued && ((own.createdBy === 'lockkeeper' && createdBy === 'adopted') || other.observed === undefined);
  const sharing = others.filter(({ entry }) => isStateOf(stateOf(entry), found) && !yields(entry));
  const retired = await together(sharing.map((holder) => isRetired(job, holder)));
  const rival = sharing.find((_, at) => !retired[at]);
  return rival && stateShared(job.run, stackLabel(stack), rival);
}

export const isOwnLine = ({ scope, line }: Context, holder: StateHolder): boolean =>
  holder.scope === scope && holder.line === line.spec.id;

/** Whether the holder's line no longer declares it. Only a line of the same repository, environment and scope may take its state over. */
async function isRetired({ ports, run, scope, line }: Context, holder: StateHolder): Promise<boolean> {
  if (holder.scope !== scope && holder.scope !== run.settings.predecessor)
    return holder.entry.orphan === true && withoutPlan(holder.scope) === withoutPlan(scope);
  if (holder.line === line.spec.id) return true;
  if (holder.entry.orphan) return true;
  const other = await readRunLine(ports.table, run.id, holder.line);
  return other ? other.spec.kind !== 'stack' : !isOutsideSelection(run.settings.coverage, holder.line);
}

/** A pull request takes over its branch's entries. A workspace or key that contains the scope's name then rightly selects a new state. */
async function isFromOtherScope({ ports, run }: Context, entry: StackEntry): Promise<boolean> {
  const recordedIn =
    entry.record.observed?.scope ?? (await readIntactRun(ports.table, entry.updatedBy ?? entry.run))?.scope;
  return recordedIn !== undefined && recordedIn !== run.scope;
}

const latestFirst = (left: StateHolder, right: StateHolder): number =>
  stateSequence(left.entry) < stateSequence(right.entry) ? 1 : -1;

/** An entry that the line is about to inherit is still in its former line. */
const lineHolding = ({ ledger, line }: Context, entry: StackEntry): string =>
  (stackEntryOf(ledger, entry) ? undefined : entry.takenFrom) ?? line.spec.id;
