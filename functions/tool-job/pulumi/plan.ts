import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { inputBytes } from '../../../shared/drift/readers/input.ts';
import type { Json } from '../../../shared/drift/readers/json.ts';
import { parseJson } from '../../../shared/drift/readers/json-text.ts';
import { UnreadableError } from '../../../shared/drift/readers/unreadable.ts';
import { fullDiff } from '../../../shared/stacks/diff/full-diff.ts';
import { valuesOfSteps } from '../../../shared/stacks/pulumi/change.ts';
import { destroyPreviewArgs, previewArgs, streaming } from '../../../shared/stacks/pulumi/commands.ts';
import { type Preview, type PreviewOutput, previewed, previewOutput } from '../../../shared/stacks/pulumi/preview.ts';
import { kindOf } from '../../../shared/stacks/pulumi/said.ts';
import { sha256Of } from '../../../shared/stacks/sealed-object.ts';
import type { StackPlan } from '../../../shared/stacks/tool-work.ts';
import type { Workplace } from '../driver.ts';
import type { ToolEnd } from '../run-tool.ts';
import { ToolFailed } from '../tool-failed.ts';
import { callFailed, heard, pulumi, understood } from './call.ts';
import { stackOf } from './prepare.ts';
import { hideStateSecrets } from './state.ts';

/** A saved plan contains every input of every resource. Larger stacks must be split. */
const mostPlanBytes = 16 * 1024 * 1024;

/** A preview, with the path of its saved plan if there is one. */
export interface Planned extends Preview {
  readonly file?: string;
  readonly diff?: string;
}

/**
 * Previews an update, or a destroy if `work.destroys` is set. Pulumi cannot save a destroy plan.
 * @param refresh compare with live resources, so that the plan reverts drift.
 * @throws ToolFailed `plan-failed`, `busy`, `not-understood`, `output-too-large`, `timed-out`, `stopped`
 */
export async function preview(place: Workplace, { refresh, save }: { readonly refresh: boolean; readonly save?: string }): Promise<Planned> {
  const stack = stackOf(place);
  const file = save === undefined || place.work.destroys === true ? undefined : join(place.folder, save);
  const call = (savePlan: string | undefined): Promise<ToolEnd> => {
    const args = place.work.destroys === true ? destroyPreviewArgs(stack) : previewArgs(stack, { refresh, ...(savePlan === undefined ? {} : { savePlan }) });
    return pulumi(place, args, { environment: streaming });
  };
  const first = await call(file);
  // If this Pulumi version cannot save plans, the only safeguard is a fresh preview before the update.
  const savesNone = file === undefined || refusesFlag(first);
  const end = file !== undefined && savesNone ? await call(undefined) : first;
  const what = place.work.destroys === true ? 'pulumi destroy --preview-only' : 'pulumi preview';
  const output = outputOf(place, end, what);
  if (end.end !== 'exited' || end.exit !== 0) throw callFailed(place, end, { what, cause: 'plan-failed', said: output?.said ?? [] });
  const printsValues = place.work.diff === true || place.work.show.length > 0;
  if (printsValues && output?.steps.some(({ op }) => op !== 'same')) await hideStateSecrets(place);
  return understood(what, () => {
    const saved = savesNone ? {} : { file };
    const { key, id } = place.work.fingerprintKey;
    const telling = { key: { id, key: Buffer.from(key, 'base64') }, show: place.work.show, mask: place.words.mask };
    const found = previewed(output ?? previewOutput(Buffer.of()), telling, saved.file === undefined ? undefined : planIn(saved.file));
    const diff = place.work.diff ? { diff: fullDiff(found.changes, valuesOfSteps(found.steps, output?.rootEnd), place.words.mask) } : {};
    return { ...found, ...diff, ...saved };
  });
}

const refusesFlag = (end: ToolEnd): boolean => end.end === 'exited' && end.exit !== 0 && kindOf(end.stderr) === 'unknown-flag';

/** Parses the preview output. Parse errors are ignored for a failed preview, whose output may be truncated. */
function outputOf(place: Workplace, end: ToolEnd, what: string): PreviewOutput | undefined {
  if (end.end !== 'exited') return undefined;
  const read = (): PreviewOutput => previewOutput(end.stdout);
  if (end.exit === 0) return told(place, understood(what, read));
  try {
    return told(place, read());
  } catch {
    return undefined;
  }
}

function told(place: Workplace, output: PreviewOutput): PreviewOutput {
  output.said.forEach(heard(place));
  return output;
}

/** @throws UnreadableError */
function planIn(file: string): Json {
  if (!existsSync(file)) throw new UnreadableError('Pulumi did not write the plan file');
  return parseJson(inputBytes(readFileSync(file)));
}

/** Encodes the saved plan for the job's outcome. @throws ToolFailed `output-too-large` */
export function savedPlan({ file }: Planned): Pick<StackPlan, 'saved'> {
  if (file === undefined) return {};
  if (statSync(file).size > mostPlanBytes)
    throw new ToolFailed({ cause: 'output-too-large', message: 'The saved plan is larger than 16 MB: split the stack.' });
  const bytes = readFileSync(file);
  return { saved: { bytes: bytes.toString('base64'), sha256: sha256Of(bytes) } };
}
