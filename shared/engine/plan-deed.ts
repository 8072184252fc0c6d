import { type LineResult, namesEffects } from '../run/items.ts';
import { judgeAction } from './action.ts';
import { effectOf } from './effects.ts';
import { secretInKey, shownChanges } from './inspect.ts';
import type { Inspecting } from './inspecting.ts';
import type { ActionOp, ManualOp, ResourceChange } from './op.ts';
import { judgeStep, todoOf } from './step.ts';

const nothing = { changes: [], outputs: {} } as const;

/** Plans a manual step: `todo` with its instructions, or unchanged if it is done. The instructions are part of the approval. */
export async function planStep(job: Inspecting, manual: ManualOp): Promise<LineResult> {
  const judged = await judgeStep(job, manual);
  if (judged.is !== 'todo') return done(job, judged.change);
  const effects = namesEffects(job.run) ? { effects: [effectOf(job, judged.change, 'todo')] } : {};
  return { ...nothing, status: 'todo', waitingFor: 'confirmation', ...todoOf(job, judged), ...effects };
}

/** Plans a one-time action: `run` if it has not run in this scope with its current trigger. */
export async function planAction(job: Inspecting, action: ActionOp): Promise<LineResult> {
  const judged = await judgeAction(job, action);
  const problem = secretInKey(job.world, [judged.change]);
  if (problem) return { ...nothing, status: 'blocked', problem };
  if (judged.is === 'sent') return done(job, judged.change);
  const effects = namesEffects(job.run) ? { effects: [effectOf(job, judged.change, 'run')] } : {};
  return { ...nothing, status: 'run', changes: shownChanges([judged]), ...effects };
}

function done(job: Inspecting, { key, label }: ResourceChange): LineResult {
  const change = { key, label, kind: 'unchanged' as const, fields: [] };
  const seen = namesEffects(job.run) ? { seen: [effectOf(job, change, 'no-op')] } : {};
  return { ...nothing, changes: [change], status: 'unchanged', ...seen };
}
