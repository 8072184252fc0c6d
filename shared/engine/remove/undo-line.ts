import { type Advice, advised } from '../../errors/advice.ts';
import {
  adviceOf,
  codedError,
  hasOwnAdvice,
  isRetryableError,
  LockkeeperError,
  type Problem,
  withAdvice,
} from '../../errors/error.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { type Entry, isIntent, type LedgerLine, type UndoOutcome } from '../../model/ledger/entry.ts';
import type { ResourceEntry } from '../../model/ledger/resource-entry.ts';
import { isRollingBack } from '../../model/phase/phase.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { type Claim, dropClaim, saveClaim } from '../../store/lease/claim.ts';
import { holderLabels } from '../../store/lease/uses.ts';
import { scopeAddress } from '../../table/keys.ts';
import {
  type LedgerContext,
  previousUndoOutcome,
  replaceEntry,
  resolveIntents,
  toLookupTarget,
} from '../apply/intents.ts';
import { underParentLock } from '../inspect/ownership/parent.ts';
import { assertHoldsNoState } from '../values/state-database.ts';
import { asAdopted, type Hold, leaveClaim, readHold, whyKept } from './release.ts';
import { deleteEffect, differsFromEntry, naming, newestFirst, whyLeft } from './removal-effects.ts';
import { restoreOriginal } from './restore-original.ts';

export interface UndoContext extends LedgerContext {
  readonly mayWrite: (effect: Effect) => boolean;
  readonly mayLeave: (entry: Entry) => boolean;
}

/** Empty if there was nothing to undo. */
export interface OneTimeUndoResult {
  /** Display text for what was undone. */
  readonly undone?: string;
  readonly waitsFor?: NonNullable<LineResult['manual']>;
  /** The undo request was not approved and was not sent. */
  readonly planStale?: true;
  /** Display text for what may remain. */
  readonly kept?: string;
  /** An undo request found nothing to undo. */
  readonly isNotFound?: boolean;
  /** The provider refused an undo request. */
  readonly error?: LockkeeperError;
  /** The line after its progress was saved. */
  readonly ledger?: LedgerLine;
}

/** Undoes one entry, and removes it from the ledger unless the result says why not. */
export type UndoEntry = (context: UndoContext, entry: Entry, undone: UndoResult) => Promise<UndoResult>;

/** The combined outcome of this run's attempts to undo or destroy a line. */
export interface UndoResult extends UndoOutcome {
  readonly ledger: LedgerLine;
  /** A manual step that a user must undo first. */
  readonly waitsFor?: Pick<LineResult, 'manual'>['manual'];
  /** An entry no longer matches the approval. It and all later entries were left untouched. */
  readonly planStale?: true;
  readonly problem?: Problem;
}

/**
 * Deletes a ledger line's resources, newest first. Adopted resources get their original value back where possible and are never deleted. A
 * resource recreated or moved outside Lockkeeper is left in place, and an entry without its claim is only dropped (P4). A resource in
 * use passes to a remaining user (P10).
 * For each entry: read the claim, reread the resource, mark the claim, delete, remove the entry, then release the claim if it is unchanged. The
 * write that removes the entry also stores the outcome, so it survives a crash.
 * @param only selects entries. A rollback selects those that its run created.
 * @param mayWrite checks each effect against the approval, if there is one.
 * @param mayLeave is false for an entry whose removal was approved. Leaving it would not be what the approvers saw (I14).
 */
export async function undoLine(
  base: LedgerContext,
  only: (entry: Entry) => boolean,
  mayWrite: (effect: Effect) => boolean = () => true,
  mayLeave: (entry: Entry) => boolean,
  undo: UndoEntry = undoResource,
): Promise<UndoResult> {
  const context = { ...base, mayWrite, mayLeave };
  const undone: UndoResult = { ...previousUndoOutcome(context), ledger: context.ledger };
  try {
    const ledger = await resolveIntents(context, only);
    return await undoEntries({ ...context, ledger }, only, undo, {
      ...previousUndoOutcome({ ...context, ledger }),
      ledger,
    });
  } catch (error) {
    if (!(error instanceof LockkeeperError) || isRetryableError(error)) throw error;
    const code = context.ledger.entries.some(isIntent) ? 'INTENT_UNRESOLVED' : error.code;
    return {
      ...undone,
      problem: {
        ...error.problem,
        ...advised(...adviceOf(error.problem)),
        code,
        message: `Could not check whether an interrupted create succeeded: ${error.message}`,
      },
    };
  }
}

async function undoEntries(
  context: UndoContext,
  only: (entry: Entry) => boolean,
  undo: UndoEntry,
  start: UndoResult,
): Promise<UndoResult> {
  let undone = start;
  for (const entry of newestFirst(context.ledger, only)) {
    try {
      undone = await withEntryParentLock(context, entry, () =>
        undo({ ...context, ledger: undone.ledger }, entry, undone),
      );
      if (undone.waitsFor || undone.planStale || undone.problem !== start.problem) return undone;
    } catch (error) {
      if (!(error instanceof LockkeeperError) || isRetryableError(error)) throw error;
      return withFailure(undone, entry, error);
    }
  }
  return undone;
}

/** A removal reads the ledger, so an edit of the plan file alone does not change it. */
const refusedRemovalAdvice: Advice = [
  'If the request is wrong, correct the line and apply it first.',
  { verb: 'retry', when: 'Otherwise', first: 'resolve the cause at the provider' },
  { verb: 'forget', to: 'leave the resource' },
];

function withFailure(undone: UndoResult, entry: Entry, error: LockkeeperError): UndoResult {
  const what = entry.createdBy === 'adopted' ? 'could not be restored to its original value' : 'could not be deleted';
  // The line's result gets another code, so the problem must carry the advice of this one.
  const isRefused = error.code === 'PROVIDER_INVALID' && !hasOwnAdvice(error.problem);
  const problem = withAdvice(error.problem, ...(isRefused ? refusedRemovalAdvice : adviceOf(error.problem)));
  return { ...undone, problem: { ...problem, message: `${entry.label} ${what}: ${error.message}` } };
}

/** Locks the parent recorded in the entry, because the plan file may have changed or be gone. */
export function withEntryParentLock<T>(
  { ports, attempt }: LedgerContext,
  { adapter, account, parent }: Entry,
  work: () => Promise<T>,
): Promise<T> {
  if (parent === undefined || attempt === undefined) return work();
  return underParentLock(ports, { adapter, account, key: parent }, attempt, work);
}

async function undoResource(context: UndoContext, entry: Entry, undone: UndoResult): Promise<UndoResult> {
  for (;;) {
    const hold = await readHold(context, entry);
    const result = await (hold.owns && !hold.heir ? removeResource : leaveResource)(context, hold, undone);
    if (result) return result;
  }
}

/** Leaves the resource to its owner or heir. Returns undefined if the claim changed meanwhile. */
async function leaveResource(context: UndoContext, hold: Hold, undone: UndoResult): Promise<UndoResult | undefined> {
  if (hold.heir && !context.mayLeave(hold.entry)) return { ...undone, planStale: true };
  const retained = hold.heir !== undefined && (await isRetained(context, hold.entry));
  context.guard.beforeWrite(context.ports.timing.storeTimeout);
  if (!(await leaveClaim(context, retained ? asAdopted(hold) : hold))) return undefined;
  const kept = whyKept(context, hold);
  return removeEntry(context, hold.entry, kept === undefined ? undone : { ...undone, kept: [...undone.kept, kept] });
}

async function isRetained({ callOf }: UndoContext, entry: Entry): Promise<boolean> {
  const { op, call } = await callOf(entry);
  const live = op.retains && (await op.lookup(toLookupTarget(entry), call));
  return live !== undefined && op.retains?.(live) === true;
}

/** Marks the claim, so that no use starts during a write. Returns undefined if one has started since the claim was read. */
function markWriting({ ports, run, guard, attempt }: UndoContext, { claim, entry }: Hold): Promise<Claim | undefined> {
  guard.beforeWrite(ports.timing.storeTimeout);
  return saveClaim(ports, entry, claim, { ...(claim as Claim), writing: { run: run.id, until: attempt?.until ?? 0 } });
}

/** Deletes or restores a resource that no scope of equal rank uses. Returns undefined if the claim changed meanwhile. */
async function removeResource(context: UndoContext, hold: Hold, undone: UndoResult): Promise<UndoResult | undefined> {
  const { ports, run, ledger } = context;
  const { entry, users } = hold;
  // No approver has seen the previews that a rollback, or the removal of a deleted repository, would break.
  if (users.length > 0 && isRollingBack(run)) {
    throw codedError('RESOURCE_IN_USE', `it is used by ${holderLabels(users, run)}.`, {
      verb: 'undo',
      run: run.id,
      to: 'delete it anyway',
    });
  }
  const outsiders = traitsOf(run).retires
    ? users.filter(({ scope }) => scopeAddress(scope).repository !== run.repository.id)
    : [];
  if (outsiders.length > 0) {
    const hint = 'Remove it from those scopes first, or forget the repository’s resources instead of destroying them.';
    throw new LockkeeperError({
      code: 'RESOURCE_IN_USE',
      message: `it is used by ${holderLabels(outsiders, run)}.`,
      hint,
    });
  }
  let { claim } = hold;
  // mutation-point: undo.keep-adopted
  if (entry.createdBy === 'adopted') {
    if (entry.original) claim = await markWriting(context, hold);
    if (!claim) return undefined;
    const mayWrite = (effect: Effect): boolean => context.mayWrite(naming(users, effect));
    const note = await restoreOriginal(context, entry, mayWrite, context.mayLeave(entry));
    if (note === 'moved') return { ...undone, planStale: true };
    return removeEntryAndClaim(context, entry, claim, {
      ...undone,
      kept: [...undone.kept, `${entry.label} (${note})`],
    });
  }

  const { op, call } = await context.callOf(entry);
  const live = await op.lookup(toLookupTarget(entry), call);
  const isGone = live === undefined && entry.id !== undefined;
  const isRecreated = isGone && (await op.lookup(toLookupTarget({ ...entry, id: undefined }), call)) !== undefined;
  const reason = isRecreated ? 'recreated outside Lockkeeper' : live && whyLeft(run, op, entry, live);
  if (reason && !context.mayLeave(entry)) return { ...undone, planStale: true };
  if (reason)
    return removeEntryAndClaim(context, entry, claim, {
      ...undone,
      kept: [...undone.kept, `${entry.label} (${reason})`],
    });
  const found = live && fingerprint(ports.keys.fingerprint, live.hash);
  // mutation-point: undo.check-delete-effect
  if (found && !context.mayWrite(naming(users, deleteEffect(entry, found)))) return { ...undone, planStale: true };
  if (live) await assertHoldsNoState({ ports, op, call }, live);
  // mutation-point: use.mark-before-delete
  if (live) claim = await markWriting(context, hold);
  if (!claim) return undefined;
  const changed = found ? differsFromEntry(entry, found) : entry.deletedThough === context.run.id;
  const marked = live && changed ? await markChanged(context, entry) : ledger;
  if (live) await op.destroy(live, call);
  const changedOutside = changed ? [...undone.changedOutside, entry.label] : undone.changedOutside;
  return removeEntryAndClaim({ ...context, ledger: marked }, entry, claim, {
    ...(!live && entry.adapter === 'http' ? withNotFound(undone, entry) : undone),
    destroyed: [...undone.destroyed, entry.label],
    changedOutside,
  });
}

const withNotFound = (undone: UndoResult, { label }: Entry): UndoResult => ({
  ...undone,
  notFound: [...(undone.notFound ?? []), label],
});

/** Records the drift before the delete, because a retry could no longer detect it. */
function markChanged(context: LedgerContext, entry: Entry): Promise<LedgerLine> {
  context.guard.beforeWrite(context.ports.timing.storeTimeout);
  return replaceEntry(context, entry, { ...(entry as ResourceEntry), deletedThough: context.run.id });
}

/** Ends an entry that has no claim and no resource to look up, after its kind has tried to undo it. */
export async function finishOneTimeUndo(
  context: UndoContext,
  entry: Entry,
  undone: UndoResult,
  result: OneTimeUndoResult,
): Promise<UndoResult> {
  if (result.planStale) return { ...undone, planStale: true };
  const { ledger = context.ledger } = result;
  if (result.waitsFor) return { ...undone, ledger, waitsFor: result.waitsFor };
  if (result.error) return withFailure({ ...undone, ledger }, entry, result.error);
  return removeEntry({ ...context, ledger }, entry, {
    ...(result.isNotFound ? withNotFound(undone, entry) : undone),
    kept: result.kept ? [...undone.kept, result.kept] : undone.kept,
    destroyed: result.undone ? [...undone.destroyed, result.undone] : undone.destroyed,
  });
}

/** Removes the entry before the claim. In the other order, another scope could claim a resource that is still in our ledger. */
async function removeEntryAndClaim(
  context: LedgerContext,
  entry: Entry,
  claim: Claim | undefined,
  undone: UndoResult,
): Promise<UndoResult> {
  // mutation-point: undo.remove-entry
  const gone = await removeEntry(context, entry, undone);
  // mutation-point: undo.owns-claim
  const ours = claim?.scope === context.scope && claim.line === gone.ledger.line;
  // mutation-point: undo.drop-claim
  if (ours) await dropClaim(context.ports, entry, claim);
  return gone;
}

async function removeEntry(context: LedgerContext, entry: Entry, undone: UndoResult): Promise<UndoResult> {
  const { destroyed, kept, changedOutside, restored, notFound, warnings } = undone;
  return {
    ...undone,
    ledger: await replaceEntry(context, entry, undefined, {
      destroyed,
      kept,
      changedOutside,
      ...(restored && { restored }),
      ...(notFound && { notFound }),
      ...(warnings && { warnings }),
    }),
  };
}
