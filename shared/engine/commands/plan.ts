/** Shows a command and builds its effects. Nothing here starts a job. */

import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Effect } from '../../model/approval/effect.ts';
import type { CommandInputs } from '../../model/ledger/command-entry.ts';
import type { FieldChange, ShownChange, ShownField } from '../../model/op/resource.ts';
import { hashOfValue, type Side } from '../../model/op/value.ts';
import { needsEffects } from '../../model/run/run.ts';
import type { JobOutcome, LineResult } from '../../model/run/run-line.ts';
import { leaves } from '../../plan/resolve.ts';
import { foreignText } from '../../text/foreign-text.ts';
import { effectOf } from '../inspect/effects.ts';
import { shownChanges } from '../inspect/inspect.ts';
import { recreateCommand } from '../inspect/recreate-advice.ts';
import { sourceProblem } from '../stacks/job.ts';
import { blockedBy, emptyResult } from '../values/job-outcomes.ts';
import { type CheckedOutputs, checkProductionOutputs } from '../values/production-outputs.ts';
import { type CommandEvaluation, evaluateCommand } from './evaluate.ts';
import type { CommandContext } from './inputs.ts';
import { interruptionStep } from './interrupted.ts';
import { resultWithOutputs } from './values.ts';

/** `run` if an input changed since the command last succeeded in this scope. */
export async function planCommand(job: CommandContext): Promise<JobOutcome> {
  const evaluation = await evaluateCommand(job);
  const { change, last, reasons, isInterrupted } = evaluation;
  const approvable = (key: 'effects' | 'unchangedEffects', effects: Effect[]) =>
    needsEffects(job.run) && { [key]: effects };
  const bare = { ...change, fields: [] };
  if (last && !isInterrupted && reasons.length === 0) {
    const unchanged = approvable('unchangedEffects', [effectOf(job, bare, 'no-op')]);
    return resultWithOutputs(job, last, { ...unchangedCommand(evaluation), ...unchanged });
  }
  const { problem } = reasons.length > 0 ? await checkRunnable(job) : {};
  if (problem) return blockedBy(problem);
  const runs = reasons.length > 0 ? [runEffect(job, evaluation)] : [];
  if (!last || !isInterrupted)
    return { result: { ...dueCommand(evaluation), status: 'run', ...approvable('effects', runs) } };
  return {
    result: {
      ...(reasons.length > 0 ? dueCommand(evaluation) : unchangedCommand(evaluation)),
      status: 'todo',
      waitingFor: 'confirmation',
      manual: interruptionStep(job, last),
      ...approvable('effects', [...runs, effectOf(job, bare, 'todo')]),
    },
  };
}

/** Finds why a command that is due cannot start. */
export async function checkRunnable(job: CommandContext): Promise<CheckedOutputs> {
  // mutation-point: command.production-outputs
  const checked = await checkProductionOutputs(job, job.line.spec.params);
  return { ...definedFields({ problem: whyUnavailable(job) }), ...checked };
}

function whyUnavailable({ ports, run, params }: CommandContext): Problem | undefined {
  const lost = leaves(params).find(({ value }) => value.kind === 'keep');
  if (lost?.value.kind !== 'keep') return ports.simulated ? undefined : sourceProblem(run, run.commit);
  const producers = (lost.value.once ?? []).flatMap((part) => (typeof part === 'string' ? [] : part.ref.split('.', 1)));
  return {
    code: 'OUTPUT_UNAVAILABLE',
    message: `${lost.path} needs a one-time output that is not stored.`,
    hint: `Run \`${recreateCommand([...new Set(producers)], run)}\` to get a new value.`,
  };
}

/** Covers the commands, every variable and all files that the command can read. */
export function runEffect(job: CommandContext, { change, inputs }: CommandEvaluation): Effect {
  const pinned = (path: string, value: string): FieldChange => ({
    path,
    before: { state: 'absent' },
    after: { state: 'literal', value },
    hashAfter: hashOfValue(value),
  });
  // mutation-point: command.approved-files
  const fields = [
    ...change.fields,
    pinned('files', inputs.tree ?? inputs.commit),
    pinned('definition', inputs.definition),
  ];
  return effectOf(job, { ...change, fields }, 'run');
}

const formerKeyOf = ({ found, change }: CommandEvaluation): NonNullable<LineResult['command']> =>
  found && found.entry.key !== change.key ? { formerKey: found.entry.key } : {};

export function unchangedCommand(evaluation: CommandEvaluation): LineResult {
  const { key, label } = evaluation.change;
  const changes = [{ key, label, kind: 'unchanged' as const, fields: [] }];
  return { ...emptyResult, status: 'unchanged', changes, command: formerKeyOf(evaluation) };
}

const maxShownFiles = 20;

/** Shows what will run, why, and which watched files differ from those of its last run. */
export function dueCommand(evaluation: CommandEvaluation): Omit<LineResult, 'status'> {
  const { inputs, last, reasons } = evaluation;
  const [change] = shownChanges([evaluation]) as [ShownChange];
  const files = changedFiles(inputs, last);
  const commit = fieldOf('commit', last?.commit.slice(0, 7), inputs.commit.slice(0, 7));
  const more = files.length - maxShownFiles;
  return {
    ...emptyResult,
    changes: [{ ...change, as: 'run', fields: [...change.fields, ...commit, ...files.slice(0, maxShownFiles)] }],
    notes: {
      because: reasons.join('; '),
      ...(more > 0 && { files: `${more} more changed` }),
      ...(inputs.watched !== undefined && !inputs.files && { files: 'too many are watched to list the changed ones' }),
    },
    command: formerKeyOf(evaluation),
  };
}

function changedFiles({ files }: CommandInputs, last: CommandInputs | undefined): ShownField[] {
  if (!files) return [];
  const [before, now] = [new Map(Object.entries(last?.files ?? {})), new Map(Object.entries(files))];
  // The newest migration usually sorts last, and is the one to review.
  return [...new Set([...before.keys(), ...now.keys()])]
    .sort()
    .reverse()
    .flatMap((path) => fieldOf(`file ${foreignText(path)}`, before.get(path), now.get(path)));
}

function fieldOf(path: string, before: string | undefined, after: string | undefined): ShownField[] {
  const sideOf = (value?: string): Side => (value === undefined ? { state: 'absent' } : { state: 'literal', value });
  return before === after ? [] : [{ path, before: sideOf(before), after: sideOf(after) }];
}
