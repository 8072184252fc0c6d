import { definedFields } from '../../json/defined-fields.ts';
import { areEffectsApproved } from '../../model/approval/effect.ts';
import type { ManualEntry, ManualRecord } from '../../model/ledger/manual-entry.ts';
import type { ManualOp } from '../../model/op/kinds.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import { saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { consumeOverride } from '../../store/overrides/override.ts';
import { isoNow } from '../../time/timestamps.ts';
import { oneTimeFields, recordOneTimeEntry } from '../apply/one-time-entry.ts';
import { effectOf, givenOutputs } from '../inspect/effects.ts';
import type { ApplyContext } from '../inspect/ownership/context.ts';
import { compareKnown } from '../values/compare-known.ts';
import { evaluateStep, pendingStep, type StepEvaluation, todoOf, withOtherShown } from './manual-step.ts';

/** `moved`: the step's current instructions were not approved. */
export type StepOutcome = LineResult | 'moved';

/**
 * Records a manual step once a user confirms it or the provider shows it as done. Until then the line and its dependents wait. Nothing is
 * written to the provider.
 * The confirmation is consumed after the entry is saved. After a crash in between, the next attempt consumes it.
 */
export async function applyStep(job: ApplyContext, manual: ManualOp): Promise<StepOutcome> {
  const evaluation = await evaluateStep(job, manual);
  const { approved } = job.line.spec;
  if (evaluation.is === 'todo') {
    const effect = effectOf(job, evaluation.change, 'todo');
    if (approved && !areEffectsApproved([effect], approved, givenOutputs(job))) return 'moved';
    await markOtherShown(job);
    return waitForConfirmation(job, evaluation);
  }
  const { kind, ...remarks } =
    evaluation.is === 'recorded' ? await refreshEntry(job, evaluation) : await record(job, evaluation, evaluation.is);
  const { key, label } = evaluation.change;
  const status = kind === 'create' ? 'applied' : 'unchanged';
  return { status, changes: [{ key, label, kind, fields: [] }], outputs: {}, ...remarks };
}

async function markOtherShown(job: ApplyContext): Promise<void> {
  const { ports, scope, lease, run, guard, ledger: line } = job;
  const entries = line.entries.map((entry) => (entry.kind === 'manual' ? withOtherShown(entry) : entry));
  if (entries.every((entry, at) => entry === line.entries[at])) return;
  guard.beforeWrite(ports.timing.storeTimeout);
  await saveLedgerLine(ports, scope, lease, run.id, line, { entries });
}

/** Does not block: the run ends its round, and the confirmation starts the next one. */
function waitForConfirmation(job: ApplyContext, evaluation: StepEvaluation): LineResult {
  const todo = todoOf(job, evaluation);
  return {
    status: 'waiting',
    waitingFor: 'confirmation',
    changes: [],
    outputs: {},
    problem: pendingStep(job.line.spec.id, job.run, todo.manual),
    ...todo,
    ...outdatedConfirmationNote(evaluation),
  };
}

/** Explains that a confirmation of different instructions does not count. */
function outdatedConfirmationNote({ confirmation }: StepEvaluation): Pick<LineResult, 'notes'> {
  if (!confirmation) return {};
  return { notes: { unused: `${confirmation.by.name} confirmed different instructions at ${confirmation.at}` } };
}

interface StepRecord extends Pick<LineResult, 'warnings'> {
  readonly kind: 'create' | 'unchanged';
  readonly notes: Readonly<Record<string, string>>;
}

/** Records who completed the step, and when. */
async function record(
  job: ApplyContext,
  evaluation: StepEvaluation,
  how: 'confirmed' | 'verified',
): Promise<StepRecord> {
  const { ports, scope, run } = job;
  const { confirmation } = evaluation;
  const used = how === 'confirmed' ? confirmation : undefined;
  const at = used?.at ?? isoNow(ports.clock);
  await save(job, evaluation, { how, at, ...(used ? { by: used.by.name } : {}) });
  if (used) await consumeOverride(ports, scope, run.id, used);
  const done = used ? `confirmed by ${used.by.name}` : 'verified at the provider';
  return { kind: 'create', notes: { done, ...droppedUndo(job, evaluation) } };
}

/** Quotes the `undo` text that a new confirmation replaces, because what the user did the first time may still need undoing. */
function droppedUndo(job: ApplyContext, { entry, step }: StepEvaluation): Readonly<Record<string, string>> {
  const earlier = entry?.record.undo;
  if (earlier === undefined || earlier === undoOf(job, step.undo)) return {};
  return {
    undo: `A removal no longer shows the earlier undo. Follow it now if it is still needed: ${earlier.slice(0, 500)}`,
  };
}

/** Rewrites a completed step's entry only if its undo instructions, owning line or fingerprint key changed. */
async function refreshEntry(job: ApplyContext, evaluation: StepEvaluation): Promise<StepRecord> {
  const { entry, from, step, shown } = evaluation;
  const manual = entry?.record as ManualRecord;
  const same = compareKnown(entry?.fingerprint, shown) === 'same' && undoOf(job, step.undo) === manual.undo;
  const warnedIn = manual.otherShown && (manual.otherShown.warnedIn ?? job.run.id);
  if (!same || entry?.orphan || from || warnedIn !== manual.otherShown?.warnedIn)
    await save(job, evaluation, { ...manual, ...(warnedIn && { otherShown: { warnedIn } }) });
  // A duplicate confirmation, or one left behind by a crash.
  if (evaluation.confirmation) await consumeOverride(job.ports, job.scope, job.run.id, evaluation.confirmation);
  if (warnedIn !== job.run.id) return { kind: 'unchanged', notes: {} };
  const message = `Line ${job.line.spec.id} showed other instructions, or its undo, after "${step.title}" was confirmed.`;
  return { kind: 'unchanged', notes: {}, warnings: [{ code: 'MANUAL_STEP_REVERTED', message }] };
}

async function save(
  job: ApplyContext,
  evaluation: StepEvaluation,
  completion: Pick<ManualRecord, 'how' | 'by' | 'at' | 'otherShown'>,
): Promise<void> {
  const { ports, guard } = job;
  const { step, identity, entry, from, shown, change } = evaluation;
  const undo = undoOf(job, step.undo);
  const { how, at, by, otherShown } = completion;
  const manual = { title: step.title, how, at, ...definedFields({ by, undo, otherShown }) };
  const fields = oneTimeFields(job, { identity, label: change.label, fingerprint: shown, before: entry });
  const updated: ManualEntry = { ...fields, kind: 'manual', record: manual };
  guard.beforeWrite(ports.timing.storeTimeout * (from ? 2 : 1));
  await recordOneTimeEntry(job, updated, from);
}

const undoOf = ({ ports }: ApplyContext, undo: string | undefined): string | undefined =>
  undo === undefined ? undefined : ports.redactor.mask(undo);
