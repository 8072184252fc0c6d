import type { Effect } from '../approvals/effect.ts';
import { comesBack, LockkeeperError, type Problem } from '../errors/error.ts';
import { type Claim, dropClaim, readClaim } from '../ledger/claim.ts';
import { type Entry, isDeed, isIntent, type LedgerLine, type Told } from '../ledger/entry.ts';
import type { LineResult } from '../run/items.ts';
import { fingerprint } from '../secrets/fingerprint.ts';
import { giveBack } from './give-back.ts';
import { type Holding, remembered, replaceEntry, resolveIntents } from './intents.ts';
import { underParentLock } from './parent.ts';
import { deletion, isEdited, newestFirst } from './removal-effects.ts';
import { takeBack } from './undo-deed.ts';

interface Undoing extends Holding {
  readonly mayWrite: (effect: Effect) => boolean;
}

/** The combined outcome of this run's attempts to undo or destroy a line. */
export interface Undone extends Told {
  readonly ledger: LedgerLine;
  /** A manual step that a user must undo first. */
  readonly waitsFor?: Pick<LineResult, 'manual'>['manual'];
  /** An entry no longer matches the approval. It and all later entries were left untouched. */
  readonly moved?: true;
  readonly problem?: Problem;
}

/**
 * Deletes a ledger line's resources, newest first. Adopted resources get their original value back where possible and are never deleted. A
 * resource recreated or moved outside Lockkeeper is left in place, and an entry without its claim is only dropped (P4).
 * For each entry: read the claim, reread the resource, delete it, remove the entry, then release the claim using the `writeId` read first. The
 * write that removes the entry also stores the outcome, so it survives a crash.
 * @param only selects entries. A rollback selects those that its run created.
 * @param mayWrite checks each effect against the approval, if there is one.
 */
export async function undoLine(base: Holding, only: (entry: Entry) => boolean, mayWrite: (effect: Effect) => boolean = () => true): Promise<Undone> {
  const holding = { ...base, mayWrite };
  const undone: Undone = { ...toldBefore(holding), ledger: holding.ledger };
  try {
    const ledger = await resolveIntents(holding, only);
    return await undoEntries({ ...holding, ledger }, only, { ...undone, ledger });
  } catch (error) {
    if (!(error instanceof LockkeeperError) || comesBack(error)) throw error;
    const code = holding.ledger.entries.some(isIntent) ? 'INTENT_UNRESOLVED' : error.code;
    return { ...undone, problem: { ...error.problem, code, message: `Could not check whether an interrupted create succeeded: ${error.message}` } };
  }
}

/** The outcome stored by earlier attempts and rounds of this run. */
export function toldBefore({ run, ledger: { told } }: Holding): Told {
  if (told?.run !== run.id) return { destroyed: [], kept: [], changedOutside: [] };
  const { run: _run, ...lists } = told;
  return lists;
}

async function undoEntries(holding: Undoing, only: (entry: Entry) => boolean, start: Undone): Promise<Undone> {
  let undone = start;
  for (const entry of newestFirst(holding.ledger, only)) {
    try {
      undone = await underItsParent(holding, entry, () => undoEntry({ ...holding, ledger: undone.ledger }, entry, undone));
      if (undone.waitsFor || undone.moved) return undone;
    } catch (error) {
      if (!(error instanceof LockkeeperError) || comesBack(error)) throw error;
      const what = entry.createdBy === 'adopted' ? 'could not be restored to its original value' : 'could not be deleted';
      return { ...undone, problem: { ...error.problem, message: `${entry.label} ${what}: ${error.message}` } };
    }
  }
  return undone;
}

/** Locks the parent recorded in the entry, because the plan file may have changed or be gone. */
export function underItsParent<T>({ world, attempt }: Holding, { adapter, account, parent }: Entry, work: () => Promise<T>): Promise<T> {
  if (parent === undefined || attempt === undefined) return work();
  return underParentLock(world, { adapter, account, key: parent }, attempt, work);
}

async function undoEntry(holding: Undoing, entry: Entry, undone: Undone): Promise<Undone> {
  const { world, scope, ledger } = holding;
  if (isDeed(entry)) return undoDeed(holding, entry, undone);
  const claim = await readClaim(world, entry);
  // mutation-point: undo.detect-copy
  const isCopy = claim?.scope !== scope || claim.line !== ledger.line;
  if (isCopy) return forget(holding, entry, claim, undone);
  // mutation-point: undo.keep-adopted
  if (entry.createdBy === 'adopted') {
    const said = await giveBack(holding, entry, holding.mayWrite);
    if (said === 'moved') return { ...undone, moved: true };
    return forget(holding, entry, claim, { ...undone, kept: [...undone.kept, `${entry.label} (${said})`] });
  }

  const { op, call } = await holding.callOf(entry);
  const live = await op.lookup(remembered(entry), call);
  const isGone = live === undefined && entry.id !== undefined;
  if (isGone && (await op.lookup(remembered({ ...entry, id: undefined }), call)))
    return forget(holding, entry, claim, { ...undone, kept: [...undone.kept, `${entry.label} (recreated outside Lockkeeper)`] });
  if (live?.moved) return forget(holding, entry, claim, { ...undone, kept: [...undone.kept, `${entry.label} (moved outside Lockkeeper)`] });
  const found = live && fingerprint(world.keys.fingerprint, live.hash);
  // mutation-point: undo.check-delete-effect
  if (found && !holding.mayWrite(deletion(entry, found))) return { ...undone, moved: true };
  const changed = found ? isEdited(entry, found) : entry.deletedThough === holding.run.id;
  const marked = live && changed ? await markChanged(holding, entry) : ledger;
  if (live) await op.destroy(live, call);
  const changedOutside = changed ? [...undone.changedOutside, entry.label] : undone.changedOutside;
  return forget({ ...holding, ledger: marked }, entry, claim, { ...undone, destroyed: [...undone.destroyed, entry.label], changedOutside });
}

/** Records the drift before the delete, because a retry could no longer detect it. */
function markChanged(holding: Holding, entry: Entry): Promise<LedgerLine> {
  holding.guard.beforeWrite(holding.world.timing.storeTimeout);
  return replaceEntry(holding, entry, { ...entry, deletedThough: holding.run.id });
}

/** Manual steps and one-time actions have no claim and no resource to look up. */
async function undoDeed(holding: Undoing, entry: Entry, undone: Undone): Promise<Undone> {
  const back = await takeBack(holding, entry, holding.mayWrite);
  if (back.moved) return { ...undone, moved: true };
  if (back.waitsFor) return { ...undone, waitsFor: back.waitsFor };
  return takeOut(holding, entry, { ...undone, destroyed: back.undone ? [...undone.destroyed, back.undone] : undone.destroyed });
}

/** Removes the entry before the claim. In the other order, another scope could claim a resource that is still in our ledger. */
async function forget(holding: Holding, entry: Entry, claim: Claim | undefined, undone: Undone): Promise<Undone> {
  // mutation-point: undo.remove-entry
  const gone = await takeOut(holding, entry, undone);
  // mutation-point: undo.owns-claim
  const ours = claim?.scope === holding.scope && claim.line === gone.ledger.line;
  // mutation-point: undo.drop-claim
  if (ours) await dropClaim(holding.world, entry, claim);
  return gone;
}

async function takeOut(holding: Holding, entry: Entry, undone: Undone): Promise<Undone> {
  const { destroyed, kept, changedOutside, restored } = undone;
  return { ...undone, ledger: await replaceEntry(holding, entry, undefined, { destroyed, kept, changedOutside, ...(restored && { restored }) }) };
}
