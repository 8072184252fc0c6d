import { existsSync, readFileSync, statSync } from 'node:fs';
import { markState, objectsOfState } from '../../../../shared/drift/readers/terraform.ts';
import { planArgs, showArgs } from '../../../../shared/iac/terraform/commands/arguments.ts';
import { readAttributeUses } from '../../../../shared/iac/terraform/configuration/module-files.ts';
import { addressesOfPlan } from '../../../../shared/iac/terraform/plan/changes.ts';
import { outputNamesOfPlan, outputsOfPlan, outputsOfState } from '../../../../shared/iac/terraform/plan/outputs.ts';
import {
  outlineOf,
  parseStateVersion,
  type StateFile,
  sameState,
} from '../../../../shared/iac/terraform/state/state-file.ts';
import { hasUndeclaredParts } from '../../../../shared/iac/terraform/state/state-parts.ts';
import { hasWrites } from '../../../../shared/iac/values/compare-changes.ts';
import { maxInputMiB } from '../../../../shared/json/input-bytes.ts';
import { childNode, hasValue, membersIn, optionalChild, rootNode } from '../../../../shared/json/json-node.ts';
import { sha256 } from '../../../../shared/json/sha256.ts';
import type { StackPlan } from '../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { isSuccess } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import { listStateOnly } from '../../stack/list-state-only.ts';
import { rejectMissingOutputs, rejectMissingTargets } from '../../stack/validate.ts';
import { type Calls, variableFiles } from '../calls/calls.ts';
import { callFailed, type StreamResult } from '../output/call-result.ts';
import { warnOfFailedChecks } from '../output/checks.ts';
import { diffOf, jsonOf, type PlanDocument, readPlan, type StateDocument } from '../output/documents.ts';
import { contentOf, plannedState, stateLeftAsIs, stateOnlyIn } from '../output/planned-state.ts';
import { maskRemoteOutputs } from '../output/remote-outputs.ts';
import { adoptedEdits } from './adopted-edits.ts';
import { findEdits } from './find-edits.ts';
import { withOutsideDrift } from './outside-drift.ts';
import type { SavePlan } from './saved-plan.ts';

/** A saved plan contains the configuration and the state. Larger stacks must be split. */
const maxPlanBytes = 16 * 1024 * 1024;

function runPlan(job: StackContext, { stream }: Calls, file: string): Promise<StreamResult> {
  const { lock, destroys = false } = job.work;
  return stream(planArgs({ out: file, lock, varFiles: variableFiles(job), destroys, targeting: job.work.targeting }));
}

/**
 * @param ahead the result of a plan that this job has already run on the state that it read.
 * @throws ToolFailed `plan-failed` (with the state's resources attached), `busy`, `not-understood`, `output-too-large`, `timed-out`, `stopped`
 */
export async function createPlan(
  job: StackContext,
  calls: Calls,
  file: string,
  version: string,
  save?: SavePlan,
  ahead?: StreamResult,
): Promise<StackPlan> {
  const { work } = job;
  // Read the serial before planning. If the state changes during the plan, the plan then counts as stale.
  const state = await calls.pullState('plan-failed');
  const result = ahead ?? (await runPlan(job, calls, file));
  rejectRemoteExecution(job, result, file);
  if (!isSuccess(result.end)) {
    maskRemoteOutputs(job, file, await calls.pulledText());
    throw await planFailed(job, calls, result);
  }
  if (statSync(file).size > maxPlanBytes)
    throw new ToolFailed({
      cause: 'output-too-large',
      message: 'The saved plan is larger than 16 MB: split the stack.',
    });
  // Only the plan's document tells whether an address matched.
  const unchanged = work.targeting ? undefined : await unchangedPlan(job, calls, file, result);
  if (unchanged) return { ...unchanged, ...(state === undefined ? {} : { state }), version };
  const refreshed = await withAdoptedEdits(job, calls, await showPlan(job, calls, file, 'plan-failed'));
  const shown = withOutsideDrift(job, refreshed, await calls.pulledText());
  const { drift, json } = shown;
  const listed = listStateOnly(job, shown.changes, stateOnlyIn(file, await calls.pulledText(), shown.changes));
  const { changes } = listed;
  if (work.destroys !== true) rejectUndeclaredVariables(work, json);
  rejectMissingOutputs(job, outputNamesOfPlan(json));
  rejectMissingTargets(job, changes, () => [...addressesOfPlan(json), ...changes.map(({ address }) => address)]);
  // The apply of changes evaluates the checks again.
  if (work.do === 'plan' || !hasWrites(changes)) warnOfFailedChecks(job, result.diagnostics);
  const bytes = changes.length === 0 ? undefined : save?.(readFileSync(file), json);
  return {
    ...listed,
    ...diffOf(job, json, changes),
    ...jsonOf(job, { ...shown, changes }),
    drift,
    ...(await findEdits(job, calls, refreshed)),
    ...(state === undefined ? {} : { state }),
    ...(bytes === undefined ? {} : { saved: { bytes: bytes.toString('base64'), sha256: sha256(bytes) } }),
    outputs: outputsOfPlan(json),
    version,
  };
}

async function withAdoptedEdits(job: StackContext, calls: Calls, plan: PlanDocument): Promise<PlanDocument> {
  const adopted = job.work.destroys ? [] : await adoptedEdits(job, calls, plan);
  if (adopted.length === 0) return plan;
  return readPlan(plan.bytes, job, readAttributeUses(job.root, calls.data, job.work.tool), adopted);
}

/** Parses a saved plan with `show -json`. @throws ToolFailed `not-understood`, `output-too-large`, or `defaultCause` */
export async function showPlan(
  job: StackContext,
  { call, shown, data, pulledText }: Calls,
  file: string,
  defaultCause: 'plan-failed' | 'apply-failed',
): Promise<PlanDocument> {
  const digest = sha256(readFileSync(file));
  const known = shown.get(digest);
  if (known) return known;
  const end = await call(showArgs(file));
  if (end.end === 'too-large')
    throw new ToolFailed({
      cause: 'output-too-large',
      message: `The JSON form of the plan is larger than ${maxInputMiB} MB: split the stack.`,
    });
  if (end.end === 'exited' && end.exit !== 0) job.log.append(end.stderr);
  if (!isSuccess(end)) throw callFailed(end, defaultCause, `${job.work.tool} show`);
  maskRemoteOutputs(job, file, await pulledText(), end.stdout);
  const document = readPlan(end.stdout, job, readAttributeUses(job.root, data, job.work.tool));
  shown.set(digest, document);
  return document;
}

/** Terraform ignores undeclared variables with at most a warning, so a misspelled name would apply the default. @throws ToolFailed `plan-failed` */
function rejectUndeclaredVariables({ variables, root }: StackContext['work'], plan: PlanDocument['json']): void {
  const configured = optionalChild(rootNode(plan), 'configuration');
  if (!hasValue(configured)) return;
  const declared = new Set(
    membersIn(optionalChild(optionalChild(configured, 'root_module'), 'variables')).map(([name]) => name),
  );
  const undeclared = Object.keys(variables).filter((name) => !declared.has(name));
  if (undeclared.length === 0) return;
  const known = declared.size === 0 ? 'none' : [...declared].sort().join(', ');
  throw new ToolFailed({
    cause: 'plan-failed',
    message: `The root ${root.path} declares no variable ${undeclared.join(', ')}; it declares ${known}.`,
    isCertain: true,
  });
}

async function planFailed(
  { work: { tool }, log }: StackContext,
  calls: Calls,
  result: StreamResult,
): Promise<ToolFailed> {
  const failed = callFailed(result.end, 'plan-failed', `${tool} plan`, result.diagnostics, log);
  if (result.end.end !== 'exited') return failed;
  // The state can be read without providers. Reading it also masks its secrets, which an error may have quoted.
  const drift = (await calls.showState('plan'))?.drift;
  if (failed.failure.cause !== 'plan-failed') return failed;
  return new ToolFailed({ ...failed.failure, ...(drift === undefined ? {} : { drift }) });
}

/**
 * With remote execution, `backend "remote"` refuses to save a plan and `cloud` saves only the id of a run, so an approval would cover neither
 * the plan nor its files. A stack that was applied that way can still be destroyed.
 *
 * @throws ToolFailed `plan-failed`
 */
function rejectRemoteExecution({ work }: StackContext, { diagnostics, end }: StreamResult, planFile: string): void {
  const errors = [...diagnostics.map(({ summary }) => summary), end.end === 'exited' ? end.stderr : ''];
  const isRefused = errors.some((text) => text.includes('Saving a generated plan is currently not supported'));
  const isPointer = existsSync(planFile) && readFileSync(planFile).subarray(0, 64).includes('"remote_plan_format"');
  if (!isRefused && (!isPointer || work.destroys)) return;
  throw new ToolFailed({
    cause: 'plan-failed',
    message: `The HCP Terraform workspace of ${work.root.path} uses remote execution, which returns no plan file to approve. Set its execution mode to Local.`,
  });
}

/**
 * Plans before the state is read. If the plan file's copy of the state is what the last apply left, it stands in for `state pull`.
 * @returns the plan's result, or undefined if the plan must be repeated because it may stem from another state than the one that was read.
 */
export async function planAhead(job: StackContext, calls: Calls, file: string): Promise<StreamResult | undefined> {
  const result = await runPlan(job, calls, file);
  if (!isSuccess(result.end)) return result;
  const copy = plannedState(file);
  if (copy === undefined) return undefined;
  if (contentOf(job, copy) === job.work.lastSeen) calls.assumePulled(copy);
  return sameState(parseStateVersion(copy), parseStateVersion((await calls.pulledText()) ?? '')) ? result : undefined;
}

export type StateOutline = Pick<StateDocument, 'json' | 'resources'>;

/**
 * The outputs and addresses of the pulled state. Undefined if `show` has to read them, which starts every provider and can take
 * longer than the plan.
 */
export function readOutline({ log }: StackContext, state: StateFile | undefined): StateOutline | undefined {
  const json = state && outlineOf(state);
  if (json === undefined) return undefined;
  const values = childNode(rootNode(json), 'values');
  try {
    markState(values, { mark: log.addSecret });
    return { json, resources: objectsOfState(values).map(({ address }) => address) };
  } catch {
    return undefined;
  }
}

/** Whether the tool output so far is safe to store without the secrets that `show` marks. */
export const needsNoMarks = ({ runsScripts, work }: StackContext, { isQuiet }: StreamResult): boolean =>
  isQuiet && !runsScripts && !work.setup;

/**
 * Describes a plan that found nothing to change or to save, without `show`.
 * @returns undefined for any other plan, and for a scan, which lists every resource.
 */
async function unchangedPlan(
  job: StackContext,
  calls: Calls,
  file: string,
  result: StreamResult,
): Promise<Pick<StackPlan, 'changes' | 'drift' | 'outputs'> | undefined> {
  const { work } = job;
  // An undeclared variable causes a warning, so such a plan is not quiet.
  if (work.drift || work.destroys || result.hasChanges || !needsNoMarks(job, result)) return undefined;
  // The state may hold these edits, so only the plan's document tells whether they are still live.
  if (work.knownEdits?.length) return undefined;
  const state = stateLeftAsIs(file, await calls.pulledText());
  if (state && hasUndeclaredParts(state.resources, readAttributeUses(job.root, calls.data, work.tool)))
    return undefined;
  const outline = readOutline(job, state);
  if (outline === undefined) return undefined;
  const outputs = outputsOfState(outline.json);
  // The state does not tell a null output from an undeclared one.
  const wanted = [...(work.outputs?.named ?? []), ...(work.outputs?.used ?? [])];
  return wanted.every((name) => Object.hasOwn(outputs, name)) ? { changes: [], drift: [], outputs } : undefined;
}
