import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { replacedSecrets } from '../../../shared/iac/diff/replaced-secrets.ts';
import { valuesOfSteps } from '../../../shared/iac/pulumi/change.ts';
import { destroyPreviewArgs, previewArgs, streamingEnvironment } from '../../../shared/iac/pulumi/commands.ts';
import { kindOf } from '../../../shared/iac/pulumi/diagnostics.ts';
import {
  buildPreview,
  type Preview,
  type PreviewOutput,
  parsePreviewOutput,
} from '../../../shared/iac/pulumi/preview.ts';
import { namedAddresses, targetingArgs } from '../../../shared/iac/values/targeting.ts';
import { inputBytes, maxInputBytes } from '../../../shared/json/input-bytes.ts';
import type { Json } from '../../../shared/json/json-value.ts';
import { parseJson } from '../../../shared/json/parse-json.ts';
import { sha256 } from '../../../shared/json/sha256.ts';
import { UnreadableError } from '../../../shared/json/unreadable.ts';
import type { StackPlan } from '../../../shared/model/iac/tool-work.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import type { ToolExit } from '../process/run-tool.ts';
import { type DescribedValues, describeValues } from '../stack/describe-values.ts';
import type { StackContext } from '../stack/driver.ts';
import { callFailed, logMessage, parseOrFail, pulumi } from './call.ts';
import { stackOf } from './prepare.ts';
import { hideStateSecrets } from './state.ts';

/** A saved plan contains every input of every resource. A larger one is compressed, and must then fit. */
const maxPlanBytes = 16 * 1024 * 1024;

/** A preview, with the path of its saved plan if there is one. */
export interface SavedPreview extends Preview, DescribedValues {
  readonly file?: string;
}

/**
 * Previews an update, or a destroy if `work.destroys` is set. Pulumi cannot save a destroy plan.
 * @param refresh compare with live resources, so that the plan reverts drift.
 * @throws ToolFailed `plan-failed`, `busy`, `not-understood`, `output-too-large`, `timed-out`, `stopped`
 */
export async function preview(
  job: StackContext,
  { refresh, save }: { readonly refresh: boolean; readonly save?: string },
): Promise<SavedPreview> {
  const stack = stackOf(job);
  const file = save === undefined || job.work.destroys === true ? undefined : join(job.folder, save);
  const call = (savePlan: string | undefined): Promise<ToolExit> => {
    const args =
      job.work.destroys === true
        ? destroyPreviewArgs(stack)
        : previewArgs(stack, { refresh, ...(savePlan === undefined ? {} : { savePlan }) });
    return pulumi(job, [...args, ...targetingArgs(job.work.targeting, '--')], { environment: streamingEnvironment });
  };
  const first = await call(file);
  // If this Pulumi version cannot save plans, the only safeguard is a fresh preview before the update.
  const savesNone = file === undefined || isUnknownFlag(first);
  const end = file !== undefined && savesNone ? await call(undefined) : first;
  const what = job.work.destroys === true ? 'pulumi destroy --preview-only' : 'pulumi preview';
  const output = outputOf(job, end, what);
  if (end.end !== 'exited' || end.exit !== 0) {
    rejectUnknownUrns(job, end, output);
    throw callFailed(job, end, { what, cause: 'plan-failed', messages: output?.messages ?? [] });
  }
  const printsValues = job.work.diff === true || job.work.show.length > 0;
  if (printsValues && output?.steps.some(({ op }) => op !== 'same')) await hideStateSecrets(job);
  return parseOrFail(what, () => {
    const saved = savesNone ? {} : { file };
    const { key, id } = job.work.fingerprintKey;
    const display = { key: { id, key: Buffer.from(key, 'base64') }, show: job.work.show, mask: job.log.maskValue };
    const plan = saved.file === undefined ? undefined : readPlanFile(saved.file);
    const build = (): Preview => buildPreview(output ?? parsePreviewOutput(Buffer.of()), display, plan);
    const first = build();
    const values = valuesOfSteps(first.steps, output?.rootEnd);
    const replaced = replacedSecrets(values.values(), job.log.mask);
    job.log.addSecret(replaced);
    const found = replaced.length === 0 ? first : build();
    const diff = job.work.diff ? describeValues(job, found.changes, values) : {};
    return { ...found, ...diff, ...saved };
  });
}

/** Pulumi itself refuses a URN that is neither in the state nor in the program. @throws ToolFailed `target-missing` */
function rejectUnknownUrns({ work, log }: StackContext, end: ToolExit, output: PreviewOutput | undefined): void {
  const texts = [...(output?.messages ?? []).map(({ message }) => message), end.end === 'exited' ? end.stderr : ''];
  const unknown = namedAddresses(work.targeting).find((urn) =>
    texts.some((text) => text.includes(`'${urn}' could not be found in the stack`)),
  );
  if (unknown === undefined) return;
  throw new ToolFailed({ cause: 'target-missing', message: log.mask(`The stack has no resource ${quoted(unknown)}.`) });
}

const isUnknownFlag = (end: ToolExit): boolean =>
  end.end === 'exited' && end.exit !== 0 && kindOf(end.stderr) === 'unknown-flag';

/** Parses the preview output. Parse errors are ignored for a failed preview, whose output may be truncated. */
function outputOf(job: StackContext, end: ToolExit, what: string): PreviewOutput | undefined {
  if (end.end !== 'exited') return undefined;
  const read = (): PreviewOutput => parsePreviewOutput(end.stdout);
  if (end.exit === 0) return logMessages(job, parseOrFail(what, read));
  try {
    return logMessages(job, read());
  } catch {
    return undefined;
  }
}

function logMessages(job: StackContext, output: PreviewOutput): PreviewOutput {
  output.messages.forEach(logMessage(job));
  return output;
}

/** @throws UnreadableError */
function readPlanFile(file: string): Json {
  if (!existsSync(file)) throw new UnreadableError('Pulumi did not write the plan file');
  return parseJson(inputBytes(readFileSync(file)));
}

/** Encodes the saved plan for the job's outcome. @throws ToolFailed `output-too-large` */
export function savedPlan({ file }: SavedPreview): Pick<StackPlan, 'saved'> {
  if (file === undefined) return {};
  const json = readFileSync(file);
  const bytes = json.length > maxPlanBytes ? gzipSync(json) : json;
  if (bytes.length > maxPlanBytes)
    throw new ToolFailed({
      cause: 'output-too-large',
      message: 'The saved plan is larger than 16 MB compressed: split the stack.',
    });
  return { saved: { bytes: bytes.toString('base64'), sha256: sha256(bytes) } };
}

/** Restores the JSON of an approved plan that {@link savedPlan} compressed. */
export function unpackSavedPlan(file: string): void {
  const bytes = readFileSync(file);
  const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
  if (isGzip) writeFileSync(file, gunzipSync(bytes, { maxOutputLength: maxInputBytes }));
}
