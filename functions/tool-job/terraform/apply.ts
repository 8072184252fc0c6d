import { besideApproved } from '../../../shared/stacks/compare-changes.ts';
import { applyArgs } from '../../../shared/stacks/terraform/commands.ts';
import { type DoneAndNot, doneOf } from '../../../shared/stacks/terraform/done.ts';
import { outputsOfState } from '../../../shared/stacks/terraform/outputs.ts';
import { sameState } from '../../../shared/stacks/terraform/state-mark.ts';
import { withVarFiles } from '../../../shared/stacks/terraform/variables.ts';
import type { StackChange, StateMark, ToolFailure } from '../../../shared/stacks/tool-work.ts';
import type { Applied, PlanToApply, Workplace } from '../driver.ts';
import { ToolFailed } from '../tool-failed.ts';
import { callFailed, type Streamed } from './call.ts';
import { type Calls, isDone } from './calls.ts';
import { warnOfFailedChecks } from './checks.ts';
import { pushLeftState, removeLeftState } from './left-state.ts';
import { shownPlan } from './plan.ts';
import { applyVariableFiles } from './variable-files.ts';

/**
 * Applies the saved plan if the state has not changed since planning, then reads the state to see what was applied.
 * @throws ToolFailed `state-moved`, `plan-altered` or `busy` if nothing was written; `apply-failed`, `timed-out` or `stopped` with the
 * completed and remaining changes.
 */
export async function applyPlan(place: Workplace, calls: Calls, { file, changes, state }: PlanToApply & { readonly file: string }): Promise<Applied> {
  const { tool } = place.work;
  const before = await calls.pulled('apply-failed');
  if (!sameState(state, before)) throw stateMoved(before);
  const { json, changes: says } = await shownPlan(place, calls, file, 'apply-failed');
  const unseen = besideApproved(changes, says);
  if (unseen.length > 0) throw notAsShown(unseen);
  removeLeftState(place);
  const did = await runApply(calls, file, applyVariableFiles(place, json));
  warnOfFailedChecks(place, did.diagnostics);
  const unsaved = await pushLeftState(place, calls);
  const after = await calls.pulledBack();
  const now = await calls.recorded();
  const done = doneOf(changes, json, now?.json, did.finished);
  if (!isDone(did.end)) {
    const failed = callFailed(did.end, 'apply-failed', `${tool} apply`, did.diagnostics, place.words);
    throw ['busy', 'state-moved'].includes(failed.failure.cause) ? failed : brokenOff({ ...failed.failure, ...unsaved }, done, after);
  }
  if (now === undefined) {
    const message = `${tool} apply succeeded, but the resulting state cannot be read.`;
    throw brokenOff({ did: 'failed', cause: 'apply-failed', message, diagnostics: [] }, done, after);
  }
  // Approved changes carry names and fingerprints only; the saved plan also has the values to show.
  const detailed = new Map(says.map((change) => [change.address, change]));
  return {
    changes: changes.filter((change) => done.done.includes(change.address) || isNoWrite(change)).map((change) => detailed.get(change.address) ?? change),
    differs: [...done.notDone, ...beside(changes, did.finished)],
    outputs: outputsOfState(now.json),
    ...(after === undefined ? {} : { state: after }),
    resources: now.resources,
  };
}

/** Older versions of OpenTofu reject `-var-file` next to a saved plan, before they do anything. */
async function runApply({ stream }: Calls, file: string, varFiles: readonly string[]): Promise<Streamed> {
  const did = await stream(withVarFiles(applyArgs(file), varFiles));
  return did.diagnostics.some(({ summary }) => summary === "Can't set variables when applying a saved plan") ? stream(applyArgs(file)) : did;
}

/** Approvers saw the changes that the plan job reported, and that job ran untrusted code. The plan file itself must match those changes. */
const notAsShown = (unseen: readonly string[]): ToolFailed =>
  new ToolFailed({
    cause: 'plan-altered',
    message: 'The saved plan does not match the approved changes. Nothing was applied.',
    diagnostics: unseen.map((address) => ({ severity: 'error', kind: 'not-approved', address }) as const),
  });

const stateMoved = (now: StateMark | undefined): ToolFailed =>
  new ToolFailed({
    cause: 'state-moved',
    message: 'The state has changed since the plan was created. Nothing was applied.',
    ...(now === undefined ? {} : { state: now }),
  });

const isNoWrite = ({ type, actions }: StackChange): boolean => type === 'output' || actions.every((action) => action === 'read');

/** Lists changes that the tool reported as finished but that are missing from the state, because they are recorded nowhere else. */
function brokenOff({ message, diagnostics, ...failure }: ToolFailure, { done, notDone, unrecorded }: DoneAndNot, after: StateMark | undefined): ToolFailed {
  const lost = unrecorded.map((address) => ({ severity: 'error', kind: 'not-recorded', address }) as const);
  const says = lost.length === 0 ? message : `${message} Some finished changes are missing from the state.`;
  return new ToolFailed({ ...failure, message: says, diagnostics: [...lost, ...diagnostics], done, notDone, ...(after === undefined ? {} : { state: after }) });
}

/** Returns resources that were changed but not planned. The tool guarantees that there are none. */
function beside(changes: readonly StackChange[], finished: ReadonlyMap<string, unknown>): string[] {
  const planned = new Set(changes.flatMap(({ address }) => [address, address.replace(/ \(deposed [0-9a-f]+\)$/, '')]));
  return [...finished.keys()].filter((address) => !planned.has(address));
}
