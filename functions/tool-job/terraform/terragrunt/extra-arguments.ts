/** Terragrunt drops variables from `apply <saved plan>`, and passes the rest of a unit's `extra_arguments` on. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { applyArgs } from '../../../../shared/iac/terraform/commands/arguments.ts';
import {
  type ExtraArguments,
  extraArgumentsIn,
  terragruntArgs,
  terragruntEnvironment,
  type Unit,
} from '../../../../shared/iac/terraform/commands/terragrunt.ts';
import { listed } from '../../../../shared/text/quoted.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { isSuccess } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import { privateJson } from '../calls/calls.ts';
import { diagnosticText } from '../output/diagnostics.ts';
import { diagnosticsInText, parseEvent } from '../output/events.ts';

/** The blocks for `apply`, as Terragrunt evaluates and merges them. None if it cannot tell. */
async function blocksForApply({ run }: StackContext): Promise<ExtraArguments[]> {
  const end = await run({ program: 'terragrunt', args: ['render', '--json'], environment: terragruntEnvironment });
  const blocks = isSuccess(end) ? extraArgumentsIn(end.stdout.toString('utf8')) : [];
  return blocks.filter(({ commands }) => commands.includes('apply'));
}

const variablesOf = (block: ExtraArguments, { folder }: Unit): string[] => [
  ...(block.arguments ?? []).filter((flag) => flag.startsWith('-var')),
  ...[
    ...(block.required_var_files ?? []),
    ...(block.optional_var_files ?? []).filter((file) => existsSync(resolve(folder, file))),
  ].map((file) => `-var-file=${file}`),
];

/** What the plan got and the apply lacks. Nothing if several blocks set variables, because their order decides and is unknown. */
export async function droppedVariables(job: StackContext, unit: Unit): Promise<string[]> {
  const planned = (await blocksForApply(job)).filter(({ commands }) => commands.includes('plan'));
  const [only = [], ...others] = planned.map((block) => variablesOf(block, unit)).filter(({ length }) => length > 0);
  return others.length === 0 ? only : [];
}

/** @throws ToolFailed `plan-failed` if the engine would refuse the command line of the apply. */
export async function checkArguments(job: StackContext, unit: Unit): Promise<void> {
  const blocks = await blocksForApply(job);
  const subject = (some: readonly ExtraArguments[]): string =>
    job.log.mask(
      `The extra_arguments ${listed(
        some.map(({ name }) => name),
        'and',
        3,
      )} of ${job.work.root.path}`,
    );
  const unplanned = blocks.filter((block) => !block.commands.includes('plan') && variablesOf(block, unit).length > 0);
  if (unplanned.length > 0)
    job.warn({
      code: 'TOOL_WARNING',
      message: `${subject(unplanned)} set variables for apply but not for plan, so the saved plan ignores them. Add "plan" to \`commands\`.`,
    });
  if (blocks.length === 0 || !(await isRefused(job, unit, blocks))) return;
  const split = blocks.filter((block) => block.arguments?.some((flag) => flag === '-var' || flag === '-var-file'));
  const message =
    split.length > 0
      ? `${subject(split)} pass -var or -var-file apart from its value, and Terragrunt cannot apply a saved plan with that. Join the two: write "-var=name=value" for "-var", "name=value", and "-var-file=file" for "-var-file", "file".`
      : `${subject(blocks)} pass an argument that \`${unit.engine} apply\` refuses beside a saved plan. Move it to a block without "apply" in \`commands\`.`;
  throw new ToolFailed({ cause: 'plan-failed', message });
}

/** The engine checks its arguments before it opens the plan file. */
const argumentErrors = /^(?:Too many command line arguments|Failed to parse command-line flags|Incompatible plan mode)/;

/** Asks the real programs, in an empty unit and with a file that is no plan. So no hook runs, and nothing can be applied. */
async function isRefused(job: StackContext, { binary }: Unit, blocks: readonly ExtraArguments[]): Promise<boolean> {
  // A wrapper script may act on `apply`, or correct the arguments.
  if (!/(?:^|\/)(?:terraform|tofu)$/.test(binary)) return false;
  const folder = join(job.folder, 'probe');
  mkdirSync(folder, { recursive: true });
  const copies = blocks.map(({ name, commands, arguments: args, env_vars }) => [
    name,
    { commands, arguments: args, env_vars },
  ]);
  const config = JSON.stringify({ terraform: { extra_arguments: Object.fromEntries(copies) } });
  // Strings in HCL's JSON form are templates.
  writeFileSync(join(folder, 'terragrunt.hcl.json'), config.replace(/[$%](?=\{)/g, '$&$&'), { mode: 0o600 });
  writeFileSync(join(folder, 'main.tf'), '');
  const args = terragruntArgs(applyArgs(privateJson(job, 'probe.tfplan', {})));
  const environment = {
    ...terragruntEnvironment,
    TG_WORKING_DIR: folder,
    TG_CONFIG: join(folder, 'terragrunt.hcl.json'),
    TG_TF_PATH: binary,
    TG_NO_AUTO_INIT: 'true',
  };
  const end = await job.run({ program: 'terragrunt', args, environment });
  if (end.end !== 'exited') return false;
  const events = end.stdout.toString('utf8').split('\n').map(parseEvent);
  const errors = [
    ...events.flatMap((event) => (event?.event === 'diagnostic' ? [event.diagnostic] : [])),
    ...diagnosticsInText(end.stderr),
  ].filter(({ summary }) => argumentErrors.test(summary));
  for (const error of errors) job.log.append(diagnosticText(error));
  return errors.length > 0;
}
