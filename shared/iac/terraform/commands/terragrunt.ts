/** How Terragrunt is called for one unit, and how Terraform's output is separated from Terragrunt's. */
import { basename } from 'node:path';
import { z } from 'zod';
import { parseEmbeddedJson } from '../../../drift/format/masking.ts';
import { orUndefined } from '../../../errors/error.ts';
import { parseNumbersAsText } from '../../../json/exact-json.ts';
import { tryParseJson } from '../../../json/json-value.ts';

/** Retries are off because a saved plan is stale after a partial apply. The log level keeps the warning about mock outputs visible. */
export const terragruntEnvironment: Readonly<Record<string, string>> = {
  TG_NON_INTERACTIVE: 'true',
  TG_NO_COLOR: 'true',
  TG_TF_FORWARD_STDOUT: 'true',
  TG_NO_AUTO_RETRY: 'true',
  TG_LOG_LEVEL: 'info',
  TG_LOG_DISABLE: 'false',
  TG_ALL: 'false',
};

export const terragruntArgs = (args: readonly string[]): string[] => ['run', '--', ...args];

/** Undefined for builds from source, which report `latest`. */
export const terragruntVersionIn = (printed: string): string | undefined =>
  /version v?(\d+\.\d+\.\d+\S*)/.exec(printed)?.[1];

const unit = z.object({ terraform_binary: z.string(), working_dir: z.string() });

export interface Unit {
  readonly engine: 'terraform' | 'tofu';
  /** The engine's name or path. */
  readonly binary: string;
  /** Where the engine runs, usually inside `.terragrunt-cache`. */
  readonly folder: string;
}

/** @param printed by `terragrunt info print`. */
export function unitIn(printed: string): Unit | undefined {
  const { data } = unit.safeParse(parseEmbeddedJson(documentIn(printed, 'working_dir')));
  return (
    data && {
      engine: basename(data.terraform_binary).includes('tofu') ? 'tofu' : 'terraform',
      binary: data.terraform_binary,
      folder: data.working_dir,
    }
  );
}

/** Terragrunt tells some facts only in its debug log. That log holds secrets, so only `visible` may be stored. */
export const debugEnvironment: Readonly<Record<string, string>> = {
  ...terragruntEnvironment,
  TG_LOG_LEVEL: 'debug',
  TG_LOG_FORMAT: 'json',
  TG_LOG_CUSTOM_FORMAT: '',
};

export interface DebugLog {
  /** What it would have printed without debugging. */
  readonly visible: string;
  /** Why it could not evaluate the unit. */
  readonly failure: string | undefined;
  /** The values of the dependencies' sensitive outputs, which reach the unit's inputs unmarked. */
  readonly secrets: readonly unknown[];
}

const logEntry = z.object({ level: z.string(), msg: z.string() });
const printedOutputs = z.record(z.string(), z.object({ sensitive: z.boolean().optional(), value: z.unknown() }));

/** @param stderr of `terragrunt info print` with {@link debugEnvironment}. */
export function readDebugLog(stderr: string): DebugLog {
  const entries = stderr
    .split('\n')
    .map((line) => logEntry.safeParse(tryParseJson(line)).data ?? { level: 'stderr', msg: line });
  const debug = entries.flatMap(({ level, msg }) => (level === 'debug' ? [msg] : []));
  const outputs = debug.flatMap((message) => {
    const [, printed = ''] = /^Retrieved output from .*? as json: (.*)/s.exec(message) ?? [];
    // A hook may print before `output -json`. Outputs that were read from a bucket are on one line, and text follows them.
    const json = printed.match(/^\{(?:\n {2}"[\s\S]*?\n\}|".*\})/gm)?.at(-1);
    return Object.values(printedOutputs.safeParse(json && orUndefined(() => parseNumbersAsText(json))).data ?? {});
  });
  return {
    visible: entries.flatMap(({ level, msg }) => (level === 'debug' ? [] : [msg])).join('\n'),
    failure: debug.flatMap((message) => message.split('Fetching info with error:')[1] ?? [])[0],
    secrets: outputs.flatMap(({ sensitive, value }) => (sensitive ? [value] : [])),
  };
}

const texts = z.array(z.string()).nullish();
const extraArguments = z.object({
  name: z.string(),
  commands: z.array(z.string()),
  arguments: texts,
  required_var_files: texts,
  optional_var_files: texts,
  env_vars: z.record(z.string(), z.string()).nullish(),
});
const rendered = z.object({ terraform: z.object({ extra_arguments: z.record(z.string(), extraArguments) }) });

export type ExtraArguments = z.infer<typeof extraArguments>;

/** @param printed by `terragrunt render --json`, which sorts the blocks by name. `run_cmd` may print before it. */
export const extraArgumentsIn = (printed: string): ExtraArguments[] =>
  Object.values(
    rendered.safeParse(tryParseJson(printed.trimEnd().split('\n').at(-1) ?? '')).data?.terraform.extra_arguments ?? {},
  );

/** The engine's own output of a command that prints JSON. Hooks, `run_cmd` and auto-init write to the same stream. */
export function engineOutput(args: readonly string[], printed: Buffer): Buffer {
  if (args[0] === 'show' && args.includes('-json'))
    return Buffer.from(documentIn(printed.toString('utf8'), 'format_version'));
  return args[0] === 'version' || args[1] === 'pull'
    ? Buffer.from(documentIn(printed.toString('utf8'), 'terraform_version'))
    : printed;
}

/** The last JSON object with this key: on one line, or indented with its closing brace in the first column. */
function documentIn(printed: string, key: string): string {
  const candidates = printed.match(/\{"(?:format_version|version)"[^\n]*|\{\n {2}"[\s\S]*?\n\}/g) ?? [];
  return candidates.findLast((text) => text.includes(`"${key}"`)) ?? '';
}

/** The file of a Terragrunt Stack, from which `terragrunt stack generate` writes units. */
export const stackFile = 'terragrunt.stack.hcl';
