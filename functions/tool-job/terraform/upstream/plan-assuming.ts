/** Plans a root with the outputs that the plans of its upstream stacks already know. */

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { planArgs, showArgs } from '../../../../shared/iac/terraform/commands/arguments.ts';
import { moduleFolders } from '../../../../shared/iac/terraform/configuration/module-files.ts';
import { assumedState } from '../../../../shared/iac/terraform/state/assumed-state.ts';
import { valueAt } from '../../../../shared/json/attribute-path.ts';
import { parseNumbersAsText } from '../../../../shared/json/exact-json.ts';
import { inputBytes } from '../../../../shared/json/input-bytes.ts';
import { type Json, jsonEquals } from '../../../../shared/json/json-value.ts';
import { parseJson } from '../../../../shared/json/parse-json.ts';
import type { StackPlan } from '../../../../shared/model/iac/tool-work.ts';
import type { Assumptions, UpstreamGaps } from '../../../../shared/model/iac/upstream.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { isSuccess } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import { type Calls, privateJson, variableFiles } from '../calls/calls.ts';
import { showPlan } from '../plan/plan.ts';
import { isCertain, isMistake } from './certain-failure.ts';
import { parseModule } from './edit-module.ts';
import { type DataRead, dataReads, seenAsToday } from './gaps.ts';
import { type AssumedState, type RedirectedModule, redirectRemoteStates, unknownOutputs } from './remote-states.ts';
import { makeVariablesUnknown } from './unknown-variables.ts';

/**
 * Masks the sensitive outputs of the upstream stacks, also those that the assumed states and the new code no longer have.
 * @throws ToolFailed `plan-failed` if the job would save or apply its plan.
 */
export function acceptAssumptions({ work, log }: Pick<StackContext, 'work' | 'log'>): void {
  if (!work.assumes) return;
  // mutation-point: upstream.never-saved
  if (work.do !== 'plan' || !work.discardsPlan)
    throw new ToolFailed({ cause: 'plan-failed', message: 'A plan with assumed outputs cannot be saved or applied.' });
  const outputs = work.assumes.stacks.flatMap(({ next }) =>
    [next?.outputs, next?.before].flatMap((all) => Object.values(all ?? {})),
  );
  for (const { value, sensitive } of outputs) if (sensitive) log.addSecret(parseNumbersAsText(value));
}

/**
 * @param plan writes the plan to `file`.
 * @throws ToolFailed as `plan` does, with the gaps and whether the failure is certain.
 */
export async function planAssuming(
  job: StackContext,
  calls: Calls,
  assumed: Assumptions,
  file: string,
  plan: () => Promise<StackPlan>,
): Promise<StackPlan> {
  const { stacks, unknownVariables } = assumed;
  const variables = makeVariablesUnknown(job, Object.keys(unknownVariables));
  const ofVariables = variables.flatMap((name) => unknownVariables[name] ?? []);
  const states = writeStates(job, assumed);
  const folders = [...new Set(moduleFolders(job.root, calls.data).values())].filter(existsSync);
  const modules = redirectModules(job, folders, states);
  const rejectRestoredCode = watchCode(job, folders);
  const gapsOf = (reads: readonly DataRead[], ofStates: readonly string[]): UpstreamGaps => ({
    ...seenAsToday(stacks, reads),
    unknown: [...new Set([...ofVariables, ...ofStates])],
  });

  const created = await plan().catch(async (error: unknown) => {
    if (!(error instanceof ToolFailed) || error.failure.cause !== 'plan-failed') throw error;
    rejectRestoredCode();
    const document = await readDocument(calls, file);
    const reads = dataReads(document ?? {}, states);
    const gaps = gapsOf(reads, unknownCandidates(reads, modules));
    // Without the failed plan's document, nothing tells what it has read.
    const isReal = error.failure.diagnostics.some((one) => (document ? isCertain(one, assumed, gaps) : isMistake(one)));
    throw new ToolFailed({ ...error.failure, gaps, ...(isReal && { isCertain: true }) });
  });
  rejectRestoredCode();
  const { json } = await showPlan(job, calls, file, 'plan-failed');
  const reads = dataReads(json, states);
  const candidates = created.changes.length > 0 ? unknownCandidates(reads, modules) : [];
  const matter = candidates.length > 0 && (await doUnknownsMatter(job, calls, modules, json));
  return { ...created, gaps: gapsOf(reads, matter ? candidates : []) };
}

function writeStates({ folder }: StackContext, { stacks }: Assumptions): AssumedState[] {
  return stacks.flatMap(({ line, next }, at) => {
    if (!next?.changesOutputs) return [];
    const file = join(folder, `upstream-${at}.tfstate`);
    writeFileSync(
      file,
      assumedState(next.outputs, () => null),
      { mode: 0o600 },
    );
    return [{ line, next, file }];
  });
}

function redirectModules(
  job: StackContext,
  folders: readonly string[],
  states: readonly AssumedState[],
): RedirectedModule[] {
  if (states.length === 0) return [];
  const addresses = states.flatMap(({ next, file }) => next.addresses.map((address) => ({ ...address, file })));
  const addressFile = privateJson(job, 'upstream-addresses.json', addresses);
  return folders.map((folder) => redirectRemoteStates(folder, job.work.tool, states, addressFile));
}

/** Terragrunt copies a unit's code again if a hook has changed its source. That would undo the edits. */
function watchCode({ work, runsScripts }: StackContext, folders: readonly string[]): () => void {
  const read = (): string[] =>
    runsScripts ? folders.flatMap((folder) => parseModule(folder, work.tool).map(({ text }) => text)) : [];
  const edited = read().filter((text) => text.includes('local.lockkeeper_'));
  return () => {
    const found = new Set(read());
    if (!edited.every((text) => found.has(text)))
      throw new ToolFailed({ cause: 'plan-failed', message: 'The code was replaced while it was planned.' });
  };
}

/** The unknown outputs that the code may read. If it passes on a state's outputs as a whole, those that it mentions anywhere, or else all. */
function unknownCandidates(reads: readonly DataRead[], modules: readonly RedirectedModule[]): string[] {
  return reads.flatMap(({ name, state }) => {
    if (!state) return [];
    const readable = unknownOutputs(state.next).filter((output) => modules.some((one) => one.mayRead(name, output)));
    const mentioned = readable.filter((output) => modules.some((one) => one.mentions(output)));
    return (mentioned.length > 0 ? mentioned : readable).map((output) => `${state.line}.${output}`);
  });
}

/** Asks the tool: a root that does not use the unknown outputs has the same plan without them. */
async function doUnknownsMatter(
  job: StackContext,
  calls: Calls,
  modules: readonly RedirectedModule[],
  planned: Json,
): Promise<boolean> {
  for (const one of modules) one.dropUnknowns();
  const out = join(job.folder, 'control.tfplan');
  const { targeting } = job.work;
  const end = await calls.call(planArgs({ out, lock: false, varFiles: variableFiles(job), targeting }));
  const control = isSuccess(end) ? await readDocument(calls, out) : undefined;
  return !['resource_changes', 'output_changes'].every(
    (part) => control && jsonEquals(valueAt(control, [part]) ?? null, valueAt(planned, [part]) ?? null),
  );
}

/** Also reads the file of a plan that failed partway. */
async function readDocument({ call }: Calls, file: string): Promise<Json | undefined> {
  const end = existsSync(file) ? await call(showArgs(file)) : undefined;
  return end && isSuccess(end) ? orUndefined(() => parseJson(inputBytes(end.stdout))) : undefined;
}
