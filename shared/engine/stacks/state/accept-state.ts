/** Records the state that a line may apply, in its entry and in the index. */

import type { Problem } from '../../../errors/error.ts';
import type { StateFacts } from '../../../model/iac/state-facts.ts';
import type { ToolFailure, ToolOutcome } from '../../../model/iac/tool-work.ts';
import { stackEntryOf } from '../../../model/kinds/stack.ts';
import { knownState, type StackEntry, type StackRecord } from '../../../model/ledger/stack-entry.ts';
import { listStack, type StateHolder, stateKeys, unlistStack } from '../../../store/lease/state-index.ts';
import { destroyableAddresses, observedState } from './entry.ts';
import { findSharing, isOwnLine, isRecordedState, judgeState, latestStack, type StateOrigin } from './judge-state.ts';
import { type StackApplyContext, saveEntry } from './record.ts';

/**
 * Judges the state, saves the begun entry and then lists it, so that of two lines that start on one state only one goes on. Safe to repeat.
 * @returns the job with its updated ledger line, and the reason if the tool must not write.
 */
export async function acceptState(
  job: StackApplyContext,
  found: StateFacts,
): Promise<{ readonly job: StackApplyContext; readonly problem?: Problem }> {
  const { ports, scope, resolved, guard } = job;
  const entry = stackEntryOf(job.ledger, resolved.identity) as StackEntry;
  const origin = await judgeState(job, resolved, entry, found);
  if ('code' in origin) return { job, problem: origin };
  guard.beforeWrite(ports.timing.storeTimeout);
  const isSaved = origin.is === 'own' && !entry.record.unverified && isRecordedState(entry, found);
  const next = isSaved ? job : { ...job, ledger: await saveEntry(job, acceptedEntry(job, entry, found, origin)) };
  const problem = await listStack(ports, stateKeys(found, scope), resolved.identity, (others) =>
    findSharing(job, resolved, entry, found, others),
  );
  if (problem) return { job: next, problem };
  // The removal of the earlier entry looks for successors under its own state.
  if (origin.is === 'moved')
    await listStack(ports, stateKeys(knownState(origin.from.entry.record), scope), resolved.identity);
  return { job: next };
}

/**
 * Accepts the recorded state again, which saves a job and restores the index after a recovery. The job checks that the state is still this
 * one. If it would be refused, the job reports the real one first, because the commit may have corrected the backend.
 */
export async function assumeRecordedState(base: StackApplyContext): Promise<StackApplyContext> {
  const own = stackEntryOf(base.ledger, base.resolved.identity);
  if (!own?.record.observed || latestStack(base.ledger, own) !== own) return base;
  const { job, problem } = await acceptState(base, own.record.observed);
  return problem
    ? { ...job, ledger: await saveEntry(job, { ...own, record: { ...own.record, unverified: true } }) }
    : job;
}

function acceptedEntry(job: StackApplyContext, entry: StackEntry, found: StateFacts, origin: StateOrigin): StackEntry {
  const { unverified: _unverified, created: _created, ...known } = entry.record;
  const stack: StackRecord = { ...known, ...(isCreated(job, entry, found, origin) && { created: true }) };
  const observed = observedState(job, found);
  if (origin.is === 'own')
    return {
      ...entry,
      record: { ...stack, observed, ...(stack.before ? { before: { observed, ...stack.before } } : {}) },
    };
  const { cleanAt: _cleanAt, ...unapplied } = entry;
  const { fresh: _fresh, made: _made, takesOver: _takesOver, ...rest } = stack;
  if (origin.is === 'moved')
    return {
      ...unapplied,
      createdBy: origin.from.entry.createdBy,
      record: { ...rest, observed, ...inherited(job, origin.from) },
    };
  if (origin.is === 'foreign' && found.fixed)
    return { ...unapplied, createdBy: 'adopted', run: job.run.id, record: { ...rest, observed, takesOver: true } };
  return origin.is === 'empty'
    ? { ...entry, record: { ...rest, observed, fresh: true } }
    : { ...unapplied, record: { ...rest, observed } };
}

/** Whether Lockkeeper has created the stack in its backend, or is about to. */
function isCreated({ run }: StackApplyContext, entry: StackEntry, found: StateFacts, origin: StateOrigin): boolean {
  if (found.absent) return true;
  if (origin.is === 'moved') return origin.from.entry.record.created === true;
  const { created, observed } = entry.record;
  // No job has tried yet, so somebody made the stack since the plan.
  const isByHand = entry.run === run.id && observed?.absent && !observed.unsure;
  // mutation-point: stack.created-by-hand
  return origin.is === 'own' && created === true && !isByHand;
}

/** A job may create its stack and then fail before the first change. The entry then has to stay, so that a destroy deletes the stack. */
export async function recordCreation(
  job: StackApplyContext,
  { cause, observed }: ToolFailure & Pick<ToolOutcome, 'observed'>,
): Promise<StackApplyContext> {
  const entry = stackEntryOf(job.ledger, job.resolved.identity);
  if (!entry?.record.observed?.absent || !observed || observed.absent || cause === 'state-unexpected') return job;
  const record = { ...entry.record, observed: observedState(job, observed) };
  return { ...job, ledger: await saveEntry(job, { ...entry, updatedBy: job.run.id, record }) };
}

const maxPredecessors = 20;

function inherited(
  job: StackApplyContext,
  holder: StateHolder,
): Pick<StackRecord, 'fresh' | 'made' | 'succeeds' | 'unsaved'> {
  const from = holder.entry;
  const made = destroyableAddresses(from);
  const entries = [from.sequence, ...(from.record.succeeds?.entries ?? [])].slice(0, maxPredecessors);
  return {
    ...(made === undefined ? { fresh: true } : { made }),
    ...(from.record.unsaved && { unsaved: from.record.unsaved }),
    succeeds: { entries, run: from.run, ...(isOwnLine(job, holder) ? {} : { isOtherLine: true }) },
  };
}

/** Lists the state as a job left it: a first apply gives it a lineage and resources. Keys that it no longer has are dropped. */
export async function relistState(
  { ports, scope, resolved, ledger }: StackApplyContext,
  found: StateFacts | undefined,
): Promise<void> {
  if (!found) return;
  const keys = stateKeys(found, scope);
  const { observed, succeeds } = stackEntryOf(ledger, resolved.identity)?.record ?? {};
  await listStack(ports, keys, resolved.identity);
  const outdated =
    observed && !succeeds ? stateKeys(observed, scope).filter(({ pk }) => !keys.some((key) => key.pk === pk)) : [];
  await unlistStack(ports, outdated, resolved.identity);
}
