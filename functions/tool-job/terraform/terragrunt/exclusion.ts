import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { byOwnBlock, excludeIn, excludes, exclusionOf } from '../../../../shared/iac/terraform/commands/exclusion.ts';
import { terragruntArgs, terragruntEnvironment } from '../../../../shared/iac/terraform/commands/terragrunt.ts';
import { outputsOfState } from '../../../../shared/iac/terraform/plan/outputs.ts';
import { inputBytes } from '../../../../shared/json/input-bytes.ts';
import { parseJson } from '../../../../shared/json/parse-json.ts';
import type { StackOutput } from '../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { isSuccess } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import { listUnits } from './units.ts';

/** @param why completes "The unit is excluded". */
export const unitExcluded = (why: string, outputs: Readonly<Record<string, StackOutput>> = {}): ToolFailed =>
  new ToolFailed({ cause: 'excluded', message: why, planned: { changes: [], drift: [], outputs, version: '' } });

/**
 * Ends the job before the engine runs. A destroy is a plan and an apply too, so each of the three actions prevents it.
 * Starts no process if the checkout has no `exclude` block.
 * @param files the checkout's configuration.
 * @throws ToolFailed `excluded`, `init-failed`
 */
export async function rejectExcludedUnit(job: StackContext, files: readonly string[]): Promise<void> {
  const { source, root, run, work, log } = job;
  const texts = files.map((file) => readFileSync(file, 'utf8')).filter((text) => /\bexclude"?\s*[{:]/.test(text));
  if (texts.length === 0) return;
  const actions = ['plan', 'apply', ...(work.destroys ? ['destroy'] : [])];
  const reachesOthers = texts.some((text) => /\bexclude_dependencies"?\s*[=:](?!\s*false\b)/.test(text));
  const [folder, path] = reachesOthers ? [source, relative(source, root) || '.'] : [root, '.'];
  const found = await listUnits(run, log, folder);
  const listed = found.find((unit) => unit.path === path)?.exclude;
  // `find` leaves out a block whose condition reads a dependency's output.
  const needsState = !listed && texts.some((text) => /\bif"?\s*[=:].*\bdependency\./.test(text));
  const own = { exclude: needsState ? await renderedExclude(job) : listed };
  const why = excludes(own, actions) ? byOwnBlock : exclusionOf(found, path, actions);
  if (why === undefined) return;
  const isRead = (work.outputs?.named.length ?? 0) > 0 && !excludes(own, ['output']);
  throw unitExcluded(log.mask(why), isRead ? await recordedOutputs(job) : {});
}

async function renderedExclude({ run }: StackContext): Promise<ReturnType<typeof excludeIn>> {
  const end = await run({ program: 'terragrunt', args: ['render', '--json'], environment: terragruntEnvironment });
  return isSuccess(end) ? excludeIn(end.stdout.toString('utf8')) : undefined;
}

/** What a `dependency` block would read. Empty if the line selects its state in a way that the unit does not know. */
async function recordedOutputs({ run, work, log }: StackContext): Promise<Record<string, StackOutput>> {
  if (work.backendConfig?.length || work.root.stack !== undefined) return {};
  const args = terragruntArgs(['output', '-json']);
  const end = await run({ program: 'terragrunt', args, environment: terragruntEnvironment });
  const printed = isSuccess(end)
    ? end.stdout
        .toString('utf8')
        .match(/^\{\n[\s\S]*?\n\}/gm)
        ?.at(-1)
    : undefined;
  if (printed === undefined) return {};
  const outputs = outputsOfState(parseJson(inputBytes(Buffer.from(`{"values":{"outputs":${printed}}}`))));
  for (const { value, sensitive } of Object.values(outputs)) if (sensitive) log.addSecret(value);
  return outputs;
}
