/** Answers from the pulled state where `show` would add nothing. `show` starts every provider, which can take longer than the plan. */
import { markState, objectsOfState } from '../../../../shared/drift/readers/terraform.ts';
import { readAttributeUses } from '../../../../shared/iac/terraform/configuration/module-folders.ts';
import { outputsOfState } from '../../../../shared/iac/terraform/plan/outputs.ts';
import { outlineOf, type StateFile } from '../../../../shared/iac/terraform/state/state-file.ts';
import { hasUndeclaredParts } from '../../../../shared/iac/terraform/state/state-parts.ts';
import { childNode, rootNode } from '../../../../shared/json/json-node.ts';
import type { StackPlan } from '../../../../shared/model/iac/tool-work.ts';
import type { StackContext } from '../../stack/driver.ts';
import type { Calls } from '../calls/calls.ts';
import type { StreamResult } from '../output/call-result.ts';
import type { StateDocument } from '../output/documents.ts';
import { stateLeftAsIs } from '../output/planned-state.ts';

export type StateOutline = Pick<StateDocument, 'json' | 'resources'>;

/** The state's outputs and addresses. Undefined if `show` has to read them. */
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
export async function unchangedPlan(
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
