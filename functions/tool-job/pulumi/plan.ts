import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { orUndefined } from '../../../shared/errors/error.ts';
import { replacedSecrets } from '../../../shared/iac/diff/replaced-secrets.ts';
import {
  destroyPreviewArgs,
  eventLogEnvironment,
  previewArgs,
  streamingEnvironment,
} from '../../../shared/iac/pulumi/commands/arguments.ts';
import { valuesOfSteps } from '../../../shared/iac/pulumi/commands/change.ts';
import type { PulumiStep } from '../../../shared/iac/pulumi/commands/event.ts';
import {
  buildPreview,
  type Preview,
  type PreviewOutput,
  parsePreviewOutput,
} from '../../../shared/iac/pulumi/commands/preview.ts';
import { namedAddresses, targetingArgs } from '../../../shared/iac/values/targeting.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import { inputBytes, maxInputBytes, UnreadableError } from '../../../shared/json/input-bytes.ts';
import type { Json } from '../../../shared/json/json-value.ts';
import { parseJson } from '../../../shared/json/parse-json.ts';
import { sha256 } from '../../../shared/json/sha256.ts';
import type { StackPlan } from '../../../shared/model/iac/tool-work.ts';
import { listed, quoted } from '../../../shared/text/quoted.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import { isSuccess, type ToolExit } from '../process/run-tool.ts';
import { type DescribedValues, describeValues } from '../stack/describe-values.ts';
import { readerContext, type StackContext } from '../stack/driver.ts';
import { callFailed, logMessage, parseOrFail, pulumi } from './call.ts';
import { stackOf } from './prepare.ts';
import { hideStateSecrets } from './state.ts';

/** A saved plan contains every input of every resource. A larger one is compressed, and must then fit. */
const maxPlanBytes = 16 * 1024 * 1024;

/** A preview, with the path of its saved plan if there is one. */
export interface SavedPreview extends Preview, DescribedValues {
  readonly file?: string;
}

export interface PreviewOptions {
  /** Compare with live resources, so that the plan reverts drift. */
  readonly refresh: boolean;
  /** Gets the steps of a failed preview, and returns true if it has supplied something that they lacked. The preview then runs again. */
  readonly supply?: ((steps: readonly PulumiStep[]) => Promise<boolean>) | undefined;
}

/**
 * Previews an update, or a destroy if `work.destroys` is set. Pulumi cannot save a destroy plan.
 * @throws ToolFailed `plan-failed`, `busy`, `not-understood`, `output-too-large`, `timed-out`, `stopped`
 */
export async function preview(job: StackContext, { refresh, supply }: PreviewOptions): Promise<SavedPreview> {
  const file = job.work.destroys === true ? undefined : join(job.folder, 'plan.json');
  const what = file === undefined ? 'pulumi destroy --preview-only' : 'pulumi preview';
  const { end, events } = await runPreview(job, file, refresh);
  const printed = end.end === 'exited' ? end.stdout : undefined;
  const output = outputOf(job, end, events ?? printed, what);
  if (!isSuccess(end) || output === undefined) {
    if (output && (await supply?.(output.steps))) return preview(job, { refresh, supply });
    rejectUnknownUrns(job, end, output);
    throw callFailed(job, end, { what, cause: 'plan-failed', messages: output?.messages ?? [] });
  }
  const details = parseOrFail(what, () => ({
    document: events && parsePreviewOutput(end.stdout),
    savedPlan: file === undefined ? undefined : readPlanFile(file),
  }));
  const display = { key: readerContext(job).key, show: job.work.show, mask: job.log.maskValue };
  const build = (): Preview => parseOrFail(what, () => buildPreview(output, display, details));
  const first = build();
  const values = valuesOfSteps(first.steps, first.rootEnd);
  const writes = first.changes.some(({ actions }) => actions.join() !== 'read');
  if (writes && (job.work.diff === true || job.work.show.length > 0)) await hideStateSecrets(job);
  job.log.addSecret(replacedSecrets(values.values(), job.log.mask));
  // Now with every secret masked.
  const found = writes ? build() : first;
  if (!refresh && !job.work.refresh) warnOfOverwrites(job, found, output);
  const diff = job.work.diff ? describeValues(job, found.changes, values) : {};
  return { ...found, ...diff, ...definedFields({ file }) };
}

/** With `options.refresh: always` in `Pulumi.yaml`, every update reverts drift. */
function warnOfOverwrites(job: StackContext, { changes }: Preview, { drifted }: PreviewOutput): void {
  const overwritten = changes.flatMap(({ address, previousAddress = address }) =>
    drifted.has(previousAddress) ? address : [],
  );
  if (overwritten.length === 0) return;
  const message = `This project refreshes before each update, so the plan overwrites outside edits of ${listed(overwritten, 'and', 10)}.`;
  job.warn({ code: 'TOOL_WARNING', message: job.log.mask(message) });
}

/** @returns `events` if Pulumi wrote them to a file and printed a document. Otherwise it printed the events. */
async function runPreview(
  job: StackContext,
  savePlan: string | undefined,
  refresh: boolean,
): Promise<{ readonly end: ToolExit; readonly events?: Buffer }> {
  const stack = stackOf(job);
  const run = (args: readonly string[], environment: Readonly<Record<string, string>>): Promise<ToolExit> =>
    pulumi(job, [...args, ...targetingArgs(job.work.targeting, '--')], { environment });
  if (savePlan === undefined) return { end: await run(destroyPreviewArgs(stack), streamingEnvironment) };
  const eventLog = join(job.folder, 'preview-events.json');
  const end = await run(previewArgs(stack, { savePlan, refresh, eventLog }), eventLogEnvironment);
  const events = takeEventLog(eventLog);
  if (events === undefined) return { end };
  // Pulumi 3.259 crashes while it writes a secret `replacementTrigger` to the document. Events do not have that option.
  const hasCrashed = end.end === 'exited' && end.exit !== null && end.exit !== 0 && end.stdout.length === 0;
  if (!hasCrashed) return { end, events };
  const again = await run(previewArgs(stack, { savePlan, refresh }), streamingEnvironment);
  if (isSuccess(again)) job.warn({ code: 'TOOL_WARNING', message: optionsUnknown });
  return { end: again };
}

const optionsUnknown =
  'Pulumi crashed while it listed the resource options. This plan shows changes to `protect`, `retainOnDelete`, parents and providers, but not to other options or to default providers.';

/** Undefined if Pulumi ended before its first event. @throws ToolFailed `output-too-large` */
function takeEventLog(file: string): Buffer | undefined {
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (size > maxInputBytes)
    throw new ToolFailed({ cause: 'output-too-large', message: 'The preview is too large to read: split the stack.' });
  const events = size === 0 ? undefined : readFileSync(file);
  rmSync(file, { force: true });
  return events;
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

/** Parses the preview output. Parse errors are ignored for a failed preview, whose output may be truncated. */
function outputOf(
  job: StackContext,
  end: ToolExit,
  events: Buffer | undefined,
  what: string,
): PreviewOutput | undefined {
  if (events === undefined) return undefined;
  const read = (): PreviewOutput => parsePreviewOutput(events);
  const output = isSuccess(end) ? parseOrFail(what, read) : orUndefined(read);
  output?.messages.forEach(logMessage(job));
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
