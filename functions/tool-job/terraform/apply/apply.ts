import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { applyArgs, statePushArgs } from '../../../../shared/iac/terraform/commands/arguments.ts';
import { withVarFiles } from '../../../../shared/iac/terraform/commands/variables.ts';
import { type ApplyProgress, applyProgress } from '../../../../shared/iac/terraform/plan/apply-progress.ts';
import { outputsOfState } from '../../../../shared/iac/terraform/plan/outputs.ts';
import { parseStateFile, parseStateVersion, sameState } from '../../../../shared/iac/terraform/state/state-file.ts';
import { hasWrites, unapprovedAddresses } from '../../../../shared/iac/values/compare-changes.ts';
import {
  hasUnsavedWrites,
  type StackChange,
  type StateVersion,
  type ToolFailure,
} from '../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { isSuccess } from '../../process/run-tool.ts';
import type { ApplyResult, PlanToApply, StackContext } from '../../stack/driver.ts';
import { applyVariableFiles, type Calls } from '../calls/calls.ts';
import { callFailed, type StreamResult } from '../output/call-result.ts';
import { warnOfFailedChecks } from '../output/checks.ts';
import { plannedState } from '../output/planned-state.ts';
import { needsNoMarks, readOutline, type StateOutline, showPlan } from '../plan/plan.ts';

/**
 * Applies the saved plan if the state has not changed since planning, then reads the state to see what was applied.
 * @param plan `isFresh`: this job made it.
 * @throws ToolFailed `state-moved`, `plan-altered` or `busy` if nothing was written; `apply-failed`, `timed-out` or `stopped` with the
 * completed and remaining changes.
 */
export async function applyPlan(
  job: StackContext,
  calls: Calls,
  { file, changes, state, isFresh }: PlanToApply & { readonly file: string; readonly isFresh: boolean },
): Promise<ApplyResult> {
  const { tool } = job.work;
  if (!(isFresh && isMadeFrom(file, state))) await rejectStaleState(calls, state);
  const { json, changes: described } = await showPlan(job, calls, file, 'apply-failed');
  const unapproved = unapprovedAddresses(changes, described);
  if (unapproved.length > 0) throw unapprovedPlanError(unapproved);
  removeErroredState(job);
  const result = await runApply(job, calls, file, applyVariableFiles(job, json));
  if (hasWrites(changes)) warnOfFailedChecks(job, result.diagnostics);
  const unsaved = await pushErroredState(job, calls);
  const after = await calls.tryPullState();
  // Approved changes carry names and fingerprints only; the saved plan also has the values to show.
  const detailed = new Map(described.map((change) => [change.address, change]));
  // The tool reports no step for what it only saves in the state.
  const steps = changes.filter(({ address, actions }) => detailed.has(address) || actions.join() !== 'update');
  const progressIn = (read: StateOutline | undefined): ApplyProgress =>
    applyProgress(steps, json, read?.json, result.finished);
  const isPlain = isSuccess(result.end) && needsNoMarks(job, result);
  const outline = isPlain ? readOutline(job, parseStateFile(await calls.pulledText())) : undefined;
  const outlined = outline && progressIn(outline);
  const isComplete = outlined?.notDone.length === 0;
  const now = isComplete ? outline : await calls.showState();
  const done = isComplete ? outlined : progressIn(now);
  if (!isSuccess(result.end)) {
    const failed = callFailed(result.end, 'apply-failed', `${tool} apply`, result.diagnostics, job.log);
    if (['busy', 'state-moved'].includes(failed.failure.cause)) throw failed;
    const failure = { ...failed.failure, ...unsaved, ...(wasKilled(result) && { killed: true as const }) };
    const isAsBefore = (await calls.pulledText()) !== undefined && sameState(state, after);
    if (result.hasBegun || !isAsBefore || hasUnsavedWrites(failure)) throw partialApplyError(failure, done, after);
    const message = `${failure.message} Nothing was applied.`;
    throw partialApplyError({ ...failure, message, unwritten: true }, done, after);
  }
  if (now === undefined) {
    const message = `${tool} apply succeeded, but the resulting state cannot be read.`;
    throw partialApplyError({ did: 'failed', cause: 'apply-failed', message, diagnostics: [] }, done, after);
  }
  const notDone = new Set(done.notDone);
  return {
    changes: changes
      .filter(({ address }) => !notDone.has(address))
      .map((change) => detailed.get(change.address) ?? change),
    differs: [...done.notDone, ...unplannedAddresses(changes, result.finished)],
    outputs: outputsOfState(now.json),
    ...(after === undefined ? {} : { state: after }),
    resources: now.resources,
  };
}

/** The outputs and resources of a state that stays as it is. @throws ToolFailed `plan-failed` */
export async function readUnchanged(job: StackContext, calls: Calls): Promise<ApplyResult> {
  const now = readOutline(job, parseStateFile(await calls.pulledText())) ?? (await calls.showState());
  if (!now)
    throw new ToolFailed({ cause: 'plan-failed', message: `The state of ${job.work.root.path} cannot be read.` });
  return { changes: [], differs: [], outputs: outputsOfState(now.json), resources: now.resources };
}

/** The tool refuses a plan file that was made from another state than the current one, so such a file needs no second `state pull`. */
function isMadeFrom(file: string, expected: StateVersion | undefined): boolean {
  const copy = plannedState(file);
  return copy !== undefined && sameState(expected, parseStateVersion(copy));
}

async function rejectStaleState(calls: Calls, expected: StateVersion | undefined): Promise<void> {
  const now = await calls.pullState('apply-failed');
  if (!sameState(expected, now)) throw staleStateError(now);
}

/** The tool checks variables before it does anything, so an apply that fails on them can be repeated. */
async function runApply(
  job: StackContext,
  { stream }: Calls,
  file: string,
  varFiles: readonly string[],
): Promise<StreamResult> {
  const args = withVarFiles(applyArgs(file), varFiles);
  const result = await stream(args);
  const says = (text: string): boolean => result.diagnostics.some(({ summary }) => summary === text);
  // Older versions of OpenTofu reject `-var-file` next to a saved plan.
  if (says("Can't set variables when applying a saved plan")) return stream(applyArgs(file));
  // The plan file holds no ephemeral value, and OpenTofu compares the others with what `inputs` or `terraform.tfvars` give.
  const lacks = says('No value for required variable') || says('Mismatch between input and plan variable value');
  const dropped = (lacks && !result.hasBegun && (await job.droppedVariables?.())) || [];
  return dropped.length > 0 ? stream(args.toSpliced(1, 0, ...dropped)) : result;
}

/** Approvers saw the changes that the plan job reported, and that job ran untrusted code. The plan file itself must match those changes. */
const unapprovedPlanError = (unapproved: readonly string[]): ToolFailed =>
  new ToolFailed({
    cause: 'plan-altered',
    message: 'The saved plan does not match the approved changes. Nothing was applied.',
    diagnostics: unapproved.map((address) => ({ severity: 'error', kind: 'not-approved', address }) as const),
  });

const staleStateError = (now: StateVersion | undefined): ToolFailed =>
  new ToolFailed({
    cause: 'state-moved',
    message: 'The state has changed since the plan was created. Nothing was applied.',
    ...(now === undefined ? {} : { state: now }),
  });

/** The tool exits with 1 and reports an error once it has saved its state. After a second interrupt it abandons its work instead. */
const wasKilled = ({ end, diagnostics }: StreamResult): boolean =>
  end.end === 'exited'
    ? end.exit !== 1
    : diagnostics.every(({ severity, summary }) => severity !== 'error' || /operation cancel/i.test(summary));

/** Lists changes that the tool reported as finished but that are missing from the state, because they are recorded nowhere else. */
function partialApplyError(
  { message, diagnostics, ...failure }: ToolFailure,
  { done, notDone, unrecorded }: ApplyProgress,
  after: StateVersion | undefined,
): ToolFailed {
  const lost = unrecorded.map((address) => ({ severity: 'error', kind: 'not-recorded', address }) as const);
  const described = lost.length === 0 ? message : `${message} Some finished changes are missing from the state.`;
  return new ToolFailed({
    ...failure,
    message: described,
    diagnostics: [...lost, ...diagnostics],
    done,
    notDone,
    ...(after === undefined ? {} : { state: after }),
  });
}

/** Returns resources that were changed but not planned. The tool guarantees that there are none. */
function unplannedAddresses(changes: readonly StackChange[], finished: ReadonlyMap<string, unknown>): string[] {
  const planned = new Set(changes.flatMap(({ address }) => [address, address.replace(/ \(deposed [0-9a-f]+\)$/, '')]));
  return [...finished.keys()].filter((address) => !planned.has(address));
}

/** Terraform writes this file when it cannot save the state. It is then the only record of new resources. */
const erroredStateFile = 'errored.tfstate';

/** Backend outages are usually brief. The total must fit in the two minutes that a worker waits after cancelling a job. */
const retryDelaysMs = [0, 5_000, 20_000];

/** Removes a committed `errored.tfstate`, so that it is never pushed as the result of this apply. */
const removeErroredState = ({ root }: StackContext): void =>
  rmSync(join(root, erroredStateFile), { force: true, recursive: true });

/**
 * Uploads `errored.tfstate` with `state push`, which fails if the backend's state has changed.
 * @returns the state if the push fails, so that the outcome preserves it when the job's folder is deleted.
 */
export async function pushErroredState(
  { root, log, sleep, work }: StackContext,
  { call }: Pick<Calls, 'call'>,
): Promise<Pick<ToolFailure, 'unsavedState'>> {
  const file = join(root, erroredStateFile);
  if (!existsSync(file)) return {};
  const unsavedState = gzipSync(readFileSync(file)).toString('base64');
  for (const pause of retryDelaysMs) {
    await sleep(pause);
    const end = await call(statePushArgs(erroredStateFile), { readsBack: true });
    if (end.end !== 'exited') break;
    log.append(end.stderr);
    if (!isSuccess(end)) continue;
    log.append(`Saved by ${work.tool} state push.`);
    return {};
  }
  return { unsavedState };
}
