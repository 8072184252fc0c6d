import type { ActionOp, ManualOp } from '../../model/op/kinds.ts';
import type { ResourceChange } from '../../model/op/resource.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import { needsEffects } from '../../model/run/run.ts';
import { actionOutputs, evaluateAction } from '../actions/action.ts';
import { effectOf } from '../inspect/effects.ts';
import { secretInKey, shownChanges } from '../inspect/inspect.ts';
import type { InspectContext } from '../inspect/ownership/context.ts';
import { evaluateStep, todoOf } from '../manual/manual-step.ts';
import { emptyResult } from '../values/job-outcomes.ts';

/** Plans a manual step: `todo` with its instructions, or unchanged if it is done. The instructions are part of the approval. */
export async function planStep(job: InspectContext, manual: ManualOp): Promise<LineResult> {
  const evaluation = await evaluateStep(job, manual);
  if (evaluation.is !== 'todo') return alreadyDone(job, evaluation.change);
  const effects = needsEffects(job.run) ? { effects: [effectOf(job, evaluation.change, 'todo')] } : {};
  return { ...emptyResult, status: 'todo', waitingFor: 'confirmation', ...todoOf(job, evaluation), ...effects };
}

/** Plans a one-time action: `run` if it has not run in this scope with its current trigger. */
export async function planAction(job: InspectContext, action: ActionOp): Promise<LineResult> {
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
