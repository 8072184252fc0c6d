import { readFileSync, statSync } from 'node:fs';
import { inside, isThere, membersIn, whole } from '../../../shared/drift/readers/place.ts';
import { sha256Of } from '../../../shared/stacks/sealed-object.ts';
import { planArgs, showArgs } from '../../../shared/stacks/terraform/commands.ts';
import { outputNamesOfPlan, outputsOfPlan } from '../../../shared/stacks/terraform/outputs.ts';
import type { StackPlan } from '../../../shared/stacks/tool-work.ts';
import type { Workplace } from '../driver.ts';
import { refuseMissingOutputs } from '../missing-outputs.ts';
import { ToolFailed } from '../tool-failed.ts';
import { callFailed, type Streamed } from './call.ts';
import { type Calls, isDone } from './calls.ts';
import { warnOfFailedChecks } from './checks.ts';
import { diffOf, type PlanDocument, readPlan } from './documents.ts';
import { refuseRemoteExecution } from './hcp.ts';
import type { SavePlan } from './saved-plan.ts';
import { variableFiles } from './variable-files.ts';

/** A saved plan contains the configuration and the state. Larger stacks must be split. */
const mostPlanBytes = 16 * 1024 * 1024;

/** @throws ToolFailed `plan-failed` (with the state's resources attached), `busy`, `not-understood`, `output-too-large`, `timed-out`, `stopped` */
export async function makePlan(place: Workplace, calls: Calls, file: string, version: string, save?: SavePlan): Promise<StackPlan> {
  const { work } = place;
  // Read the serial before planning. If the state changes during the plan, the plan then counts as stale.
  const state = await calls.pulled('plan-failed');
  const made = await calls.stream(planArgs({ out: file, lock: work.lock, varFiles: variableFiles(place), destroys: work.destroys === true }));
  refuseRemoteExecution(place, made, file);
  if (!isDone(made.end)) throw await planFailed(place, calls, made);
  if (statSync(file).size > mostPlanBytes)
    throw new ToolFailed({ cause: 'output-too-large', message: 'The saved plan is larger than 16 MB: split the stack.' });
  const { changes, drift, json } = await shownPlan(place, calls, file, 'plan-failed');
  if (work.destroys !== true) refuseUndeclared(work, json);
  refuseMissingOutputs(place, outputNamesOfPlan(json));
  // An apply evaluates the checks again.
  if (work.do === 'plan') warnOfFailedChecks(place, made.diagnostics);
  const bytes = changes.length === 0 ? undefined : save?.(readFileSync(file), json);
  return {
    changes,
    ...diffOf(place, json, changes),
    drift,
    ...(state === undefined ? {} : { state }),
    ...(bytes === undefined ? {} : { saved: { bytes: bytes.toString('base64'), sha256: sha256Of(bytes) } }),
    outputs: outputsOfPlan(json),
    version,
  };
}

/** Parses a saved plan with `show -json`. @throws ToolFailed `not-understood`, `output-too-large`, or `defaultCause` */
export async function shownPlan(place: Workplace, { call }: Calls, file: string, otherwise: 'plan-failed' | 'apply-failed'): Promise<PlanDocument> {
  const end = await call(showArgs(file));
  if (end.end === 'too-large') throw new ToolFailed({ cause: 'output-too-large', message: 'The JSON form of the plan is larger than 32 MB: split the stack.' });
  if (end.end === 'exited' && end.exit !== 0) place.words.say(end.stderr);
  if (!isDone(end)) throw callFailed(end, otherwise, `${place.work.tool} show`);
  return readPlan(end.stdout, place);
}

/** Terraform ignores undeclared variables with at most a warning, so a misspelled name would apply the default. @throws ToolFailed `plan-failed` */
function refuseUndeclared({ variables, root }: Workplace['work'], plan: PlanDocument['json']): void {
  const configured = inside(whole(plan), 'configuration');
  if (!isThere(configured)) return;
  const declared = new Set(membersIn(inside(inside(configured, 'root_module'), 'variables')).map(([name]) => name));
  const undeclared = Object.keys(variables).filter((name) => !declared.has(name));
  if (undeclared.length === 0) return;
  const known = declared.size === 0 ? 'none' : [...declared].sort().join(', ');
  throw new ToolFailed({ cause: 'plan-failed', message: `The root ${root.path} declares no variable ${undeclared.join(', ')}; it declares ${known}.` });
}

async function planFailed({ work: { tool }, words }: Workplace, calls: Calls, made: Streamed): Promise<ToolFailed> {
  const failed = callFailed(made.end, 'plan-failed', `${tool} plan`, made.diagnostics, words);
  if (made.end.end !== 'exited') return failed;
  // The state can be read without providers. Reading it also masks its secrets, which an error may have quoted.
  const drift = (await calls.recorded('plan'))?.drift;
  if (failed.failure.cause !== 'plan-failed') return failed;
  return new ToolFailed({ ...failed.failure, ...(drift === undefined ? {} : { drift }) });
}
