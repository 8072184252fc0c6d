import { advised, type Step } from '../../errors/advice.ts';
import { badResponse, isRetryableError, LockkeeperError, type Problem, withAdvice } from '../../errors/error.ts';
import type { Effect } from '../../model/approval/effect.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { withRecordedValue } from '../../model/ledger/previous-value.ts';
import type { PreviousValue, ResourceEntry } from '../../model/ledger/resource-entry.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import { compareFingerprints, fingerprint } from '../../secrets/fingerprint.ts';
import { takeClaim } from '../../store/lease/claim.ts';
import { LedgerConflict, readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { type LedgerContext, previousUndoOutcome, replaceEntry, toLookupTarget } from '../apply/intents.ts';
import { newestFirst } from '../remove/removal-effects.ts';
import { withEntryParentLock } from '../remove/undo-line.ts';
import { decryptValue } from '../values/encrypted-value.ts';
import { evaluateRestore, lineHolding, type Restorable } from './evaluate.ts';
import type { EntryFilter } from './selection.ts';

export interface RestoreContext extends LedgerContext {
  readonly restores: EntryFilter;
  /** Selects the entries, in any line, that the run deletes afterwards. */
  readonly removes: EntryFilter;
  /** Whether an effect was approved. Absent if the run needs no approval. */
  readonly mayWrite: ((effect: Effect) => boolean) | undefined;
}

export interface RestoreResult {
  readonly ledger: LedgerLine;
  /** Labels, each with the reason. */
  readonly notRestored: readonly string[];
  /** A restore was not among the approved effects. */
  readonly planStale?: true;
  /** Fails the line, so that the lines it depends on keep their resources. */
  readonly problem?: Problem;
}

/** Restores the updated values of one line. One that fails does not stop the others. */
export async function restoreLine(job: RestoreContext): Promise<RestoreResult> {
  let result: RestoreResult = { ledger: job.ledger, notRestored: [] };
  for (const entry of newestFirst(job.ledger, job.restores).filter((held) => held.kind === 'resource')) {
    const current = { ...job, ledger: result.ledger };
    const next = await withEntryParentLock(job, entry, () => restoreEntry(current, entry)).catch((error: unknown) =>
      failed(current, entry, error),
    );
    result = { ...result, ...next, notRestored: [...result.notRestored, ...next.notRestored] };
    if (result.planStale) break;
  }
  return result;
}

async function restoreEntry(job: RestoreContext, entry: ResourceEntry): Promise<RestoreResult> {
  const { ledger, mayWrite } = job;
  const verdict = await evaluateRestore(job, entry);
  if (verdict.do === 'record')
    return { ledger: await record(job, entry, verdict.previous, verdict.live), notRestored: [] };
  if (verdict.do === 'restore')
    return mayWrite?.(verdict.effect) === false
      ? { ledger, notRestored: [], planStale: true }
      : { ledger: await write(job, entry, verdict), notRestored: [] };
  const notRestored = [`${entry.label} (${verdict.reason})`];
  const source = await lineHolding(job, verdict.uses ?? [], job.removes);
  if (source === undefined) return { ledger, notRestored };
  const message = `${entry.label} cannot be restored: ${verdict.reason}. It may point at what line ${source} created, so that is kept.`;
  const advice = advised('Apply a corrected plan.', {
    verb: 'undo',
    run: entry.updatedBy,
    to: 'remove the rest instead',
    first: 'set the value yourself',
  });
  return { ledger, notRestored, problem: { code: 'ROLLBACK_FAILED', message, ...advice } };
}

/**
 *     intent ─▶ provider ─▶ read back ─▶ record
 *
 * The intent lets a later attempt, or another run, tell an interrupted restore from drift. It also marks the redeploy as due.
 */
async function write(
  job: RestoreContext,
  entry: ResourceEntry,
  { previous: kept, sealed, live, found, effect }: Restorable,
): Promise<LedgerLine> {
  const { ports, run, guard } = job;
  const value = decryptValue(ports, entry, sealed);
  const begunAt = ports.clock.now() - ports.timing.skew;
  const previous = {
    ...kept,
    after: found,
    pendingSince: begunAt,
    restoring: { run: run.id, found: effect.before ?? found },
  };
  const { redeployAfter: _outdated, ...rest } = entry;
  const marks = {
    ...(kept.recall && { recall: kept.recall }),
    ...(kept.redeploy !== undefined && { redeployDue: kept.redeploy }),
  };
  const intent: ResourceEntry = {
    ...rest,
    ...marks,
    fingerprint: found,
    expectedFingerprint: kept.before,
    begunAt,
    previous,
  };
  guard.beforeWrite(2 * ports.timing.storeTimeout);
  const claim = await takeClaim(ports, entry, job.scope, job.ledger.line, undefined, {
    run: run.id,
    until: job.attempt?.until ?? 0,
  });
  if (!claim.ours) throw new LedgerConflict(`another scope took ${entry.key}`);
  const ledger = await replaceEntry(job, entry, intent);
  const { op, call } = await job.callOf(entry);
  await op.restore?.(live, value, call);
  const now = await op.lookup(toLookupTarget({ ...previous, key: entry.key }), call);
  if (
    now &&
    (now.writeOnly || compareFingerprints(kept.before, fingerprint(ports.keys.fingerprint, now.hash)) !== 'different')
  )
    return record({ ...job, ledger }, intent, previous, now);
  throw badResponse(`${op.adapter} accepted the previous value but does not show it.`);
}

/** The label is saved by the same write, so that a crash cannot drop it from the report. */
function record(
  job: RestoreContext,
  entry: ResourceEntry,
  { before, recorded, sealed, restoring, earlier }: PreviousValue,
  live: LiveResource,
): Promise<LedgerLine> {
  const found = fingerprint(job.ports.keys.fingerprint, live.hash);
  const wasInSync = recorded.fingerprint !== undefined && compareFingerprints(recorded.fingerprint, before) === 'same';
  // A write-only resource gets a new fingerprint with every write.
  const writeOnly = live.writeOnly &&
    sealed !== undefined && {
      copy: { of: found, sealed },
      ...(wasInSync && { fingerprint: found, wrote: recorded.wrote ?? before }),
    };
  // The recorded fingerprint may have a key that was retired since.
  const renewed = wasInSync && recorded.fingerprint?.key !== found.key && { fingerprint: found };
  const previous =
    earlier?.after && compareFingerprints(earlier.after, before) === 'same' ? { ...earlier, after: found } : earlier;
  const previousOutcome = previousUndoOutcome(job);
  const restored = restoring
    ? { ...previousOutcome, restored: [...(previousOutcome.restored ?? []), entry.label] }
    : undefined;
  return replaceEntry(
    job,
    entry,
    { ...withRecordedValue(entry, recorded), ...renewed, ...writeOnly, ...(previous && { previous }) },
    restored,
  );
}

async function failed(
  { ports, scope, ledger }: RestoreContext,
  entry: ResourceEntry,
  error: unknown,
): Promise<RestoreResult> {
  if (!(error instanceof LockkeeperError) || isRetryableError(error)) throw error;
  const message = `${entry.label} could not be restored: ${error.message}`;
  const undo: Step = {
    verb: 'undo',
    run: entry.updatedBy,
    flags: { restore: true },
    to: 'restore the values and remove what the run created',
    first: 'fix the cause',
  };
  // The intent may have been saved.
  const current = (await readLedgerLine(ports.table, scope, ledger.line)) ?? ledger;
  return {
    ledger: current,
    notRestored: [`${entry.label} (${error.code})`],
    problem: withAdvice({ ...error.problem, message }, undo),
  };
}
