import { type ApplyProgress, applyProgress } from '../../../shared/iac/terraform/apply-progress.ts';
import { applyArgs } from '../../../shared/iac/terraform/commands.ts';
import { outputsOfState } from '../../../shared/iac/terraform/outputs.ts';
import { sameState } from '../../../shared/iac/terraform/state-version.ts';
import { withVarFiles } from '../../../shared/iac/terraform/variables.ts';
import { unapprovedAddresses } from '../../../shared/iac/values/compare-changes.ts';
import type { StackChange, StateVersion, ToolFailure } from '../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import { isSuccess } from '../process/run-tool.ts';
import type { ApplyResult, PlanToApply, StackContext } from '../stack/driver.ts';
import { callFailed, type StreamResult } from './call-result.ts';
import type { Calls } from './calls.ts';
import { warnOfFailedChecks } from './checks.ts';
import { pushErroredState, removeErroredState } from './errored-state.ts';
import { showPlan } from './plan.ts';
import { applyVariableFiles } from './variable-files.ts';

/**
 * Applies the saved plan if the state has not changed since planning, then reads the state to see what was applied.
 * @throws ToolFailed `state-moved`, `plan-altered` or `busy` if nothing was written; `apply-failed`, `timed-out` or `stopped` with the
 * completed and remaining changes.
 */
export async function applyPlan(
  job: StackContext,
  calls: Calls,
  { file, changes, state }: PlanToApply & { readonly file: string },
): Promise<ApplyResult> {
  const { tool } = job.work;
  const before = await calls.pullState('apply-failed');
  if (!sameState(state, before)) throw staleStateError(before);
  const { json, changes: described } = await showPlan(job, calls, file, 'apply-failed');
  const unapproved = unapprovedAddresses(changes, described);
  if (unapproved.length > 0) throw unapprovedPlanError(unapproved);
  removeErroredState(job);
  const result = await runApply(calls, file, applyVariableFiles(job, json));
  warnOfFailedChecks(job, result.diagnostics);
  const unsaved = await pushErroredState(job, calls);
  const after = await calls.tryPullState();
  const now = await calls.showState();
  const done = applyProgress(changes, json, now?.json, result.finished);
  if (!isSuccess(result.end)) {
    const failed = callFailed(result.end, 'apply-failed', `${tool} apply`, result.diagnostics, job.log);
    throw ['busy', 'state-moved'].includes(failed.failure.cause)
      ? failed
      : partialApplyError({ ...failed.failure, ...unsaved }, done, after);
  }
  if (now === undefined) {
    const message = `${tool} apply succeeded, but the resulting state cannot be read.`;
    throw partialApplyError({ did: 'failed', cause: 'apply-failed', message, diagnostics: [] }, done, after);
  }
  // Approved changes carry names and fingerprints only; the saved plan also has the values to show.
  const detailed = new Map(described.map((change) => [change.address, change]));
  return {
    changes: changes
      .filter((change) => done.done.includes(change.address) || isNoWrite(change))
      .map((change) => detailed.get(change.address) ?? change),
    differs: [...done.notDone, ...unplannedAddresses(changes, result.finished)],
    outputs: outputsOfState(now.json),
    ...(after === undefined ? {} : { state: after }),
    resources: now.resources,
  };
}

/** Older versions of OpenTofu reject `-var-file` next to a saved plan, before they do anything. */
async function runApply({ stream }: Calls, file: string, varFiles: readonly string[]): Promise<StreamResult> {
  const result = await stream(withVarFiles(applyArgs(file), varFiles));
  return result.diagnostics.some(({ summary }) => summary === "Can't set variables when applying a saved plan")
    ? stream(applyArgs(file))
    : result;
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

const isNoWrite = ({ type, actions }: StackChange): boolean =>
  type === 'output' || actions.every((action) => action === 'read');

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
