import type { ActionEntry } from '../../model/ledger/action-entry.ts';
import { type EntryOf, entriesOfKind } from '../../model/ledger/entry.ts';
import type { ManualEntry } from '../../model/ledger/manual-entry.ts';
import type { ActionOp, ManualOp } from '../../model/op/kinds.ts';
import { asKind, type LineKindName } from '../../model/op/line-kind.ts';
import type { ResourceChange } from '../../model/op/resource.ts';
import type { JobOutcome, LineResult } from '../../model/run/lines/line-result.ts';
import { isVerification } from '../../model/run/purpose/selection.ts';
import { needsEffects } from '../../model/run/run.ts';
import { actionOutputs, applyAction, evaluateAction } from '../actions/action.ts';
import { previewActionRemoval, undoAction } from '../actions/undo-action.ts';
import { markStale } from '../apply/mark-stale.ts';
import { withRenewal } from '../apply/renew-entries.ts';
import { unselectedResult } from '../inspect/dashboard-selection.ts';
import { effectOf } from '../inspect/effects.ts';
import { secretInKey, shownChanges } from '../inspect/inspect.ts';
import type { InspectContext } from '../inspect/ownership/context.ts';
import { applyStep } from '../manual/apply-step.ts';
import { evaluateStep, todoOf } from '../manual/manual-step.ts';
import { previewStepRemoval, undoManualStep } from '../manual/undo-step.ts';
import { emptyResult } from '../values/job-outcomes.ts';
import type { ApplyJob, LineKind, PlanJob } from './line-kind.ts';
import { limitSize, planWithLedger, planWithPendingNames, unscannable } from './plan-result.ts';
import { type OneTimeRemoval, removeEntries } from './remove-entries.ts';

interface OneTimeSteps<Kind extends LineKindName> extends Pick<LineKind, 'applyUnselected' | 'isSatisfied'> {
  readonly removal: OneTimeRemoval<Kind>;
  plan(job: PlanJob): Promise<LineResult>;
  /** @returns `moved` if the approval does not cover it. */
  apply(job: ApplyJob): Promise<LineResult | 'moved'>;
}

/** A kind that happens once for its inputs, so that it needs all of them to be planned. It has no outputs to wait for. */
function oneTimeKind<Kind extends LineKindName>(steps: OneTimeSteps<Kind>): LineKind<EntryOf<Kind>> {
  const evaluate = async (job: PlanJob): Promise<JobOutcome> =>
    job.pending[0] === undefined
      ? planWithLedger(job, async (read) => ({ result: await steps.plan(read) }))
      : planWithPendingNames(job, job.pending[0]);
  const apply = async (job: ApplyJob): Promise<JobOutcome> => {
    const result = await steps.apply(job);
    if (result === 'moved') return markStale(job);
    return { result: { ...result, ...(job.line.spec.account ? {} : { account: job.call.identity }) } };
  };
  return {
    planUnselected: async () => ({ result: unselectedResult }),
    applyUnselected: steps.applyUnselected,
    plan: async (job) => limitSize(job, await evaluate(job)),
    scan: async (job) => limitSize(job, unscannable(await evaluate(job), job.pending[0])),
    apply: (job) => withRenewal(job, apply),
    isSatisfied: steps.isSatisfied,
    previewRemoval: steps.removal.preview,
    undo: (job, undone) => removeEntries(job, undone, steps.removal),
  };
}

/** One request that is sent once for each trigger. */
export const actionKind: LineKind<ActionEntry> = oneTimeKind({
  plan: (job) => planAction(job, asKind('action', job.op).action),
  apply: (job) => applyAction(job, asKind('action', job.op).action),
  // A verification needs the outputs that an action recorded.
  applyUnselected: async ({ run }) => (isVerification(run) ? undefined : { result: unselectedResult }),
  isSatisfied: ({ run }, ledger) =>
    entriesOfKind('action', ledger).some(
      ({ record, fingerprint }) => record.run === run.id && fingerprint !== undefined,
    ),
  removal: { kind: 'action', preview: previewActionRemoval, undo: undoAction },
});

/** A step that a user performs by hand. */
export const manualKind: LineKind<ManualEntry> = oneTimeKind({
  plan: (job) => planStep(job, asKind('manual', job.op).manual),
  apply: (job) => applyStep(job, asKind('manual', job.op).manual),
  applyUnselected: async () => ({ result: unselectedResult }),
  isSatisfied: (_job, ledger) => entriesOfKind('manual', ledger).length > 0,
  removal: { kind: 'manual', preview: previewStepRemoval, undo: undoManualStep },
});

/** Plans a manual step: `todo` with its instructions, or unchanged if it is done. The instructions are part of the approval. */
async function planStep(job: InspectContext, manual: ManualOp): Promise<LineResult> {
  const evaluation = await evaluateStep(job, manual);
  if (evaluation.is !== 'todo') return alreadyDone(job, evaluation.change);
  const effects = needsEffects(job.run) ? { effects: [effectOf(job, evaluation.change, 'todo')] } : {};
  return { ...emptyResult, status: 'todo', waitingFor: 'confirmation', ...todoOf(job, evaluation), ...effects };
}

/** Plans a one-time action: `run` if it has not run in this scope with its current trigger. */
async function planAction(job: InspectContext, action: ActionOp): Promise<LineResult> {
  const evaluation = await evaluateAction(job, action);
  const problem = secretInKey(job.ports, [evaluation.change]);
  if (problem) return { ...emptyResult, status: 'blocked', problem };
  if (evaluation.is === 'sent')
    return { ...alreadyDone(job, evaluation.change), ...actionOutputs(job, evaluation.outputs) };
  const effects = needsEffects(job.run) ? { effects: [effectOf(job, evaluation.change, 'run')] } : {};
  return { ...emptyResult, status: 'run', changes: shownChanges([evaluation]), ...effects };
}

function alreadyDone(job: InspectContext, { key, label }: ResourceChange): LineResult {
  const change = { key, label, kind: 'unchanged' as const, fields: [] };
  const effects = needsEffects(job.run) ? { unchangedEffects: [effectOf(job, change, 'no-op')] } : {};
  return { ...emptyResult, changes: [change], status: 'unchanged', ...effects };
}
