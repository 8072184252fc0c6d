import {
  destroyArgs,
  outputArgs,
  saveRefreshArgs,
  streamingEnvironment,
  upArgs,
} from '../../../shared/iac/pulumi/commands/arguments.ts';
import { diagnosticsOf } from '../../../shared/iac/pulumi/commands/diagnostics.ts';
import { goneUrns, managedUrns, updateProgress } from '../../../shared/iac/pulumi/commands/exported-state.ts';
import { outputsIn } from '../../../shared/iac/pulumi/commands/outputs.ts';
import {
  createdThenDeleted,
  createUpdateReader,
  findDeviations,
  type OnStep,
  type UpdateOutput,
} from '../../../shared/iac/pulumi/commands/update.ts';
import { targetingArgs } from '../../../shared/iac/values/targeting.ts';
import { inputBytes } from '../../../shared/json/input-bytes.ts';
import { parseJson } from '../../../shared/json/parse-json.ts';
import type { StackOutput } from '../../../shared/model/iac/tool-work.ts';
import { listed } from '../../../shared/text/quoted.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import { isSuccess, type ToolExit } from '../process/run-tool.ts';
import type { ApplyResult, StackContext } from '../stack/driver.ts';
import { callFailed, logMessage, parseOrFail, pulumi, requireSuccess } from './call.ts';
import { liveDrift } from './drift.ts';
import type { SavedPreview } from './plan.ts';
import { stackOf } from './prepare.ts';
import { exportState } from './state.ts';

export interface UpdateOptions {
  /** The preview, which matches the approved changes. */
  readonly planned: SavedPreview;
  /** Path of the saved plan that constrains the update. */
  readonly file: string | undefined;
  readonly refresh: boolean;
  /** Set when this job has just run the preview, so Pulumi need not repeat it. */
  readonly skipPreview: boolean;
}

/**
 * Runs `pulumi up` or `pulumi destroy`, with the saved plan if there is one, and compares the result with the preview.
 * @throws ToolFailed `state-moved`, `busy`, `apply-failed`, `timed-out`, `stopped`, `not-understood`
 */
export async function update(job: StackContext, options: UpdateOptions): Promise<ApplyResult> {
  const { planned, file, refresh, skipPreview } = options;
  const stack = stackOf(job);
  const destroys = job.work.destroys === true;
  const reader = createUpdateReader(logMessage(job), showStep(job));
  const args = destroys ? destroyArgs(stack) : upArgs(stack, { plan: file, refresh, skipPreview });
  const end = await pulumi(job, [...args, ...targetingArgs(job.work.targeting, '--')], {
    lines: reader.take,
    environment: streamingEnvironment,
  });
  const output = reader.snapshot();
  for (const { op, urn } of output.done) job.log.append(`${op} ${urn}`);
  const succeededCleanly = end.end === 'exited' && end.exit === 0 && !output.unread && output.summary?.failed === false;
  if (!succeededCleanly) throw await updateFailed(job, planned, end, output);
  const state = await exportState(job);
  const done = new Set(updateProgress(planned.steps, output.done, state, true).done);
  await rejectLostResources(job, output, [...done]);
  return {
    changes: planned.changes.filter(
      ({ address, type, actions }) =>
        done.has(address) || type === 'output' || actions.every((action) => action === 'read'),
    ),
    differs: findDeviations(planned.steps, output.done),
    outputs: destroys ? {} : await readOutputs(job),
    resources: state === undefined ? [] : managedUrns(state),
  };
}

/** After a rename without an alias, Pulumi creates and then deletes. If both name the same object, the update succeeds and leaves nothing. */
async function rejectLostResources(job: StackContext, output: UpdateOutput, done: readonly string[]): Promise<void> {
  const suspect = new Set(createdThenDeleted(output.done));
  if (suspect.size === 0) return;
  const records = (await liveDrift(job, suspect))?.records ?? [];
  const lost = records.flatMap(({ address, status }) => (status === 'missing' && suspect.has(address) ? address : []));
  if (lost.length === 0) return;
  // Otherwise the next release would find nothing to change.
  const isSaved = isSuccess(await pulumi(job, saveRefreshArgs(stackOf(job), lost)));
  const next = isSaved ? 'Apply again' : 'The state still lists it, so reconcile this line’s drift';
  throw new ToolFailed({
    cause: 'apply-failed',
    message: `Pulumi created ${named(job, lost)}, and then deleted it along with an old resource of the same id. ${next} to create it.`,
    done: done.filter((address) => !lost.includes(address)),
    notDone: lost,
  });
}

const named = ({ log }: StackContext, urns: readonly string[]): string => log.mask(listed(urns, 'and', 3));

const outsidePlan =
  'It stopped at a step that its preview did not show, as for a resource that is made inside `apply()`. Apply again to plan the rest.';

/** Steps hold no value. A program's messages can hold one that only the stack's outputs later mark as secret. */
const showStep =
  ({ log: { live } }: StackContext): OnStep =>
  ({ urn, op }, event) => {
    // This step only stands between the two writes of a replacement.
    if (op === 'replace') return;
    live.show(`${urn}: ${op === undefined ? event : `${op} ${event}`}`);
    if (event === 'begun') live.resources.begin(urn);
    else live.resources.end(urn, event);
  };

/** If Pulumi rejected the plan before writing anything, reports a stale plan instead of a partial apply. */
async function updateFailed(
  job: StackContext,
  { steps }: SavedPreview,
  end: ToolExit,
  output: UpdateOutput,
): Promise<ToolFailed> {
  const what = job.work.destroys === true ? 'pulumi destroy' : 'pulumi up';
  const diagnostics = diagnosticsOf(output.messages);
  const refused = diagnostics.some(({ kind }) => kind === 'violates-plan' || kind === 'expected-change-not-seen');
  if (refused && !output.wrote)
    return new ToolFailed({
      cause: 'state-moved',
      message: 'Pulumi rejected the saved plan as out of date. Nothing was applied.',
      diagnostics,
    });
  const state = await exportState(job);
  const more = updateProgress(steps, output.done, state);
  if (end.end === 'exited' && end.exit === 0)
    return new ToolFailed({
      cause: 'not-understood',
      message: `Cannot parse the output of ${what}. Check the stack's state to see what changed.`,
      diagnostics,
      ...more,
    });
  // Pulumi reports a summary once it has saved its state.
  const killed = output.summary === undefined &&
    (end.end !== 'exited' || end.exit === null) && { killed: true as const };
  const { failure } = callFailed(job, end, {
    what,
    cause: 'apply-failed',
    messages: output.messages,
    more: { ...more, ...killed },
  });
  const gone = goneUrns(state);
  const sentences = [
    failure.message,
    ...(refused ? [outsidePlan] : []),
    ...(gone.length > 0 ? [`Deleted for a replacement, and not created again: ${named(job, gone)}.`] : []),
  ];
  return new ToolFailed({ ...failure, message: sentences.join(' ') });
}

/** @throws ToolFailed `apply-failed`, `not-understood` */
export async function readOutputs(job: StackContext): Promise<Record<string, StackOutput>> {
  const stack = stackOf(job);
  const read = async (secrets: boolean) => {
    const end = await pulumi(job, outputArgs(stack, { secrets }), { readsBack: true });
    const { stdout } = requireSuccess(job, end, { what: 'pulumi stack output', cause: 'apply-failed' });
    return parseOrFail('pulumi stack output', () => parseJson(inputBytes(stdout)));
  };
  const [shown, plaintext] = [await read(false), await read(true)];
  const found = parseOrFail('pulumi stack output', () => outputsIn(shown, plaintext));
  for (const { value, sensitive } of Object.values(found)) if (sensitive) job.log.addSecret(value);
  return found;
}
