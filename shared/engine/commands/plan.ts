/** Plans a command line. Nothing here starts a job. */

import { advised } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { commandJobOf, commandPart } from '../../model/kinds/command.ts';
import type { JobOutcome, ResultFields } from '../../model/run/lines/line-result.ts';
import { needsEffects } from '../../model/run/run.ts';
import type { SchemaForecast } from '../../model/schema/forecast.ts';
import { leaves } from '../../plan/resolve.ts';
import { effectOf } from '../inspect/effects.ts';
import { recreateStep } from '../inspect/values/recreate-advice.ts';
import { sourceProblem } from '../stacks/job/job.ts';
import { blockedBy } from '../values/job-outcomes.ts';
import { type CheckedOutputs, checkProductionOutputs } from '../values/production-outputs.ts';
import { dueCommand, runEffect, unchangedCommand } from './change.ts';
import { type CommandEvaluation, evaluateCommand } from './evaluate.ts';
import { pendingMigrations } from './forecast.ts';
import { interruptionStep } from './interrupted.ts';
import type { CommandContext } from './records/context.ts';
import { resultWithOutputs } from './records/values.ts';

/** `run` if an input changed since the command last succeeded in this scope. */
export const planCommand = async (job: CommandContext): Promise<JobOutcome> =>
  planEvaluated(job, await evaluateCommand(job));

export async function planEvaluated(job: CommandContext, evaluation: CommandEvaluation): Promise<JobOutcome> {
  if (evaluation.refusal) return blockedBy(evaluation.refusal);
  const { change, last, reasons, isInterrupted } = evaluation;
  const approvable = (key: 'effects' | 'unchangedEffects', effects: Effect[]) =>
    needsEffects(job.run) && { [key]: effects };
  const bare = { ...change, fields: [] };
  if (last && !isInterrupted && reasons.length === 0) {
    const unchanged = approvable('unchangedEffects', [effectOf(job, bare, 'no-op')]);
    return resultWithOutputs(job, last, { ...unchangedCommand(job, evaluation), ...unchanged });
  }
  const { problem } = reasons.length > 0 ? await checkRunnable(job, evaluation) : {};
  if (problem) return blockedBy(problem);
  const runs = reasons.length > 0 ? [runEffect(job, evaluation)] : [];
  const due = (): ResultFields =>
    withForecast(dueCommand(job, evaluation), pendingMigrations(job, evaluation)?.forecast);
  if (!last || !isInterrupted) return { result: { ...due(), status: 'run', ...approvable('effects', runs) } };
  return {
    result: {
      ...(reasons.length > 0 ? due() : unchangedCommand(job, evaluation)),
      status: 'todo',
      waitingFor: 'confirmation',
      manual: interruptionStep(job, last),
      ...approvable('effects', [...runs, effectOf(job, bare, 'todo')]),
    },
  };
}

const withForecast = (result: ResultFields, forecast: SchemaForecast | undefined): ResultFields =>
  forecast ? { ...result, ...commandPart({ ...commandJobOf(result), forecast }) } : result;

/** Finds why a command that is due cannot start. */
export async function checkRunnable(job: CommandContext, { finding }: CommandEvaluation): Promise<CheckedOutputs> {
  // mutation-point: command.production-outputs
  const checked = await checkProductionOutputs(job, job.line.spec.params);
  const problem = finding?.do === 'refuse' ? finding.problem : whyUnavailable(job);
  return { ...definedFields({ problem }), ...checked };
}

function whyUnavailable({ ports, run, params }: CommandContext): Problem | undefined {
  const lost = leaves(params).find(({ value }) => value.kind === 'keep');
  if (lost?.value.kind !== 'keep') return ports.simulated ? undefined : sourceProblem(run, run.commit);
  const producers = (lost.value.once ?? []).flatMap((part) => (typeof part === 'string' ? [] : part.ref.split('.', 1)));
  return {
    code: 'OUTPUT_UNAVAILABLE',
    message: `${lost.path} needs a one-time output that is not stored.`,
    ...advised({ ...recreateStep([...new Set(producers)], run), to: 'get a new value' }),
  };
}
