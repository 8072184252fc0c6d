import type { Step } from '../../errors/advice.ts';
import { isUnreadable } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { areEffectsApproved, type Effect, type GivenOutputs } from '../../model/approval/effect.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import { isRollingBack } from '../../model/phase/phase.ts';
import type { JobOutcome, LineResult } from '../../model/run/lines/line-result.ts';
import { isAppliedWhole, usesToolJob } from '../../model/run/lines/line-spec.ts';
import { purposeIf } from '../../model/run/purpose/purpose.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { deadline } from '../../runtime/deadline.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { isStale } from '../../store/approvals/stale-plans.ts';
import { enterLease } from '../../store/lease/lease.ts';
import { lockHolder } from '../../store/lease/parent-lock.ts';
import { createdByRun } from '../../store/ledger/created-by-run.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { endAcceptance } from '../../store/overrides/acceptance.ts';
import { consumeOverride, readOverride } from '../../store/overrides/override.ts';
import { pruneFilter } from '../../store/runs/undo.ts';
import { entryCalls } from '../apply/entry-call.ts';
import { previousUndoOutcome, removalWarnings } from '../apply/intents.ts';
import { markStale } from '../apply/mark-stale.ts';
import type { UndoJob, Undone } from '../kinds/line-kind.ts';
import { lineKinds } from '../kinds/line-kinds.ts';
import { pendingStep } from '../manual/manual-step.ts';
import { entryAddress } from '../remove/removal-effects.ts';
import { spareLiveResources } from '../restore/evaluate.ts';
import type { RestoreContext } from '../restore/restore-line.ts';
import { type EntryFilter, releasesToRestore, restoredByRollback, restoredByUndo } from '../restore/selection.ts';
import { hasBegunTool } from '../stacks/job/run.ts';
import { readDependencies } from '../values/inputs.ts';
import { emptyResult, type LineJob, leaseLost } from '../values/job-outcomes.ts';

/** Destroys or rolls back one line using only the ledger. Continues even if the run is stopping (P1). */
export const runUndoJob: LineJob = async (ports, run, line, secrets) => {
  const rollingBack = isRollingBack(run);
  // mutation-point: undo.start
  const begun = usesToolJob(line.spec) && !rollingBack && (await hasBegunTool(ports, run, line));
  if (!rollingBack && !begun && line.spec.approved && (await isStale(ports, run)))
    return { result: { ...emptyResult, status: 'skipped', planStale: true } };
  if (line.spec.refusal) return { result: { ...emptyResult, status: 'destroy_failed', problem: line.spec.refusal } };
  const needs = await readDependencies(ports, run, line, new Set(rollingBack ? ['rolled_back'] : ['destroyed']));
  const blocked = needs.state === 'dead' ? needs.problem : undefined;
  // A dependant that stays blocks this line's deletions, but not its restores.
  const restoring = rollingBack
    ? run.settings.rollback === 'restore'
    : purposeIf(run, 'undo')?.restore === true && !isAppliedWhole(line.spec);
  if (blocked && !restoring)
    return { result: { ...emptyResult, status: rollingBack ? 'rollback_failed' : 'skipped', problem: blocked } };
  if (needs.state === 'waiting')
    return { result: { ...emptyResult, status: 'waiting', waitingOn: needs.on, waitingFor: needs.event } };
  const scope = runScope(run);
  const entry = await enterLease(ports, scope, run.id);
  if (!entry.ours) return leaseLost(entry.current?.holder);
  const found = await readLedgerLine(ports.table, scope, line.spec.id);
  if (!found) return { result: { ...emptyResult, status: rollingBack ? 'rolled_back' : 'destroyed' } };

  const guard = deadline(ports.clock, line.until, entry.lease.deadline);
  const { removes, restores, releases } = await selectEntries(ports, run);
  const { removes: taken, kept: spared, next } = await spareLiveResources(ports, run, found, removes);
  const attempt = { holder: lockHolder(run.id, line.spec.id, line.attempt), until: line.until };
  const callOf = entryCalls(ports, run, line.spec.id, secrets, guard);
  const approved = rollingBack ? undefined : line.spec.approved;
  const mayWrite = approved && ((...effects: Effect[]) => areEffectsApproved(effects, approved, noOutputs));
  const mayLeave = (one: Entry): boolean => !approved?.some(({ address }) => address === entryAddress(one));
  const context = { ports, run, scope, line, secrets, lease: entry.lease, guard, ledger: found, callOf, attempt };
  const limits = { blocked, mayWrite, mayLeave };
  const undone = await undoEachKind({ ...context, ...limits, removes: taken, restores, releases, begun });
  if (!('ledger' in undone)) return undone;
  if (undone.planStale)
    return markStale(context, 'drift', `The removal of line ${line.spec.id} no longer matches what was approved.`);
  if (undone.ledger.entries.length === 0) await consumeConfirmation(ports, run, line.spec.id, found);
  // The line has no resources left, so its drift acceptance ends.
  if (undone.ledger.entries.length === 0 && !rollingBack) await endAcceptance(ports, scope, run.id, line.spec.id);
  const kept = [...undone.kept, ...spared];
  const notRestored = [...undone.notRestored, ...spared];
  const result = rollingBack
    ? rolledBack({
        ...undone,
        notRestored,
        kept: [...kept, ...(undone.stillApplied ?? [])],
      })
    : { ...destroyed({ ...undone, kept }, line.spec.id, run), ...removalWarnings(undone.warnings) };
  const removed = rollingBack ? undefined : undone.destroyed.length || undefined;
  return { result: { ...result, ...definedFields({ next, removed }) } };
};

/** A resource that the run both created and updated is removed, not restored. */
async function selectEntries(
  ports: WorkerPorts,
  run: Run,
): Promise<Pick<RestoreContext, 'removes' | 'restores'> & { readonly releases: EntryFilter }> {
  const rollingBack = isRollingBack(run);
  const head = rollingBack ? await readHead(ports.table, runScope(run)) : undefined;
  const [removes, updated] = rollingBack
    ? [createdByRun(run.id, head), restoredByRollback(run, head)]
    : [removalFilter(run), restoredByUndo(run)];
  return { removes, restores: (entry) => updated(entry) && !removes(entry), releases: releasesToRestore(run, head) };
}

async function undoEachKind(job: UndoJob): Promise<Undone | JobOutcome> {
  let undone: Undone = { ...previousUndoOutcome(job), ledger: job.ledger, notRestored: [] };
  for (const kind of Object.values(lineKinds)) {
    const next = await kind.undo({ ...job, ledger: undone.ledger }, undone);
    if (!('ledger' in next) || next.problem || next.waitsFor || next.planStale) return next;
    undone = next;
  }
  return undone;
}

/** @param removal the note that lists what was removed. */
const notesOf = (removal: 'undone' | 'destroyed', reverted: Undone): Record<string, string> => ({
  ...(reverted.restored && { restored: reverted.restored.join(', ') }),
  ...(reverted.notRestored.length > 0 && { unrestored: reverted.notRestored.join(', ') }),
  ...(reverted.destroyed.length > 0 && { [removal]: reverted.destroyed.join(', ') }),
  ...(reverted.changedOutside.length > 0 && { changedOutside: reverted.changedOutside.join(', ') }),
  ...(reverted.notFound && { 'not found': reverted.notFound.join(', ') }),
});

/** Selects the entries that a destroy or prune removes. */
export const removalFilter = ({ kind, request }: Pick<Run, 'kind' | 'request'>): ((entry: Entry) => boolean) =>
  kind === 'prune' ? pruneFilter({ request }) : () => true;

/** Removals produce no outputs. */
const noOutputs: GivenOutputs = new Map();

/**
 * Consumes a removed step's confirmation, which would otherwise apply to a future scope with the same name. A retry after a crash finds the
 * line empty and repeats this.
 */
async function consumeConfirmation(ports: WorkerPorts, run: Run, line: string, ledger: LedgerLine): Promise<void> {
  const op = ports.registry.find(ledger.adapter, ledger.op);
  if (!op || !lineTraitsOf(op).isByHand) return;
  const confirmation = await readOverride(ports.table, runScope(run), 'confirm', line);
  if (confirmation) await consumeOverride(ports, runScope(run), run.id, confirmation);
}

/** A retry would apply the plan again. An undo repeats the removal that failed. */
const asUndo = (step: Step): Step => (step.verb === 'retry' ? { ...step, verb: 'undo', flags: {} } : step);

function rolledBack(reverted: Undone): LineResult {
  const { release, problem = release?.problem, kept } = reverted;
  const notes = {
    ...notesOf('undone', reverted),
    ...definedFields({ restored: release?.restored, unrestored: release?.left }),
  };
  if (!problem) return { ...emptyResult, status: 'rolled_back', notes, kept };
  const code = problem.code === 'DEPENDENCY_BLOCKED' ? problem.code : 'ROLLBACK_FAILED';
  return {
    ...emptyResult,
    status: 'rollback_failed',
    notes,
    kept,
    problem: { ...problem, code, ...definedFields({ next: reverted.problem?.next?.map(asUndo) }) },
    ...release?.part,
  };
}

function destroyed(reverted: Undone, line: string, run: Run): LineResult {
  const { problem, kept, waitsFor } = reverted;
  const notes = notesOf('destroyed', reverted);
  if (waitsFor) {
    const step = { manual: waitsFor, problem: pendingStep(line, run, waitsFor) };
    return { ...emptyResult, status: 'waiting', waitingFor: 'confirmation', notes, kept, ...step };
  }
  if (!problem) return { ...emptyResult, status: 'destroyed', notes, kept };
  if (problem.code === 'DEPENDENCY_BLOCKED') return { ...emptyResult, status: 'skipped', notes, kept, problem };
  const code = problem.code === 'INTENT_UNRESOLVED' || isUnreadable(problem.code) ? problem.code : 'DESTROY_FAILED';
  return { ...emptyResult, status: 'destroy_failed', notes, kept, problem: { ...problem, code } };
}
