import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import {
  initArgs,
  terraformEnvironment,
  versionArgs,
  versionIn,
} from '../../../../shared/iac/terraform/commands/arguments.ts';
import { type Backend, isHcp, missingLockSetting } from '../../../../shared/iac/terraform/configuration/backend.ts';
import { isConfigurationFile } from '../../../../shared/iac/terraform/configuration/declarations.ts';
import { moduleFolders, optionalText } from '../../../../shared/iac/terraform/configuration/module-files.ts';
import { isAtLeast } from '../../../../shared/iac/values/version.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { isSuccess, type ToolExit } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import { validateVersion } from '../../stack/validate.ts';
import { type CallOptions, type Calls, lineFile, privateJson } from '../calls/calls.ts';
import { callFailed } from '../output/call-result.ts';
import { requireDurableState } from './durable-state.ts';
import { noWorkspace, openWorkspace, type WorkspaceStatus, workspaceOf } from './workspace.ts';

/** @throws ToolFailed `tool-missing`, `tool-too-old`, `wrong-version` */
export async function detectVersion(job: StackContext): Promise<string> {
  const { tool } = job.work;
  const end = await job.run({
    program: tool,
    args: versionArgs,
    environment: terraformEnvironment({}),
    describesProgram: true,
  });
  if (end.end === 'missing')
    throw new ToolFailed({
      cause: 'tool-missing',
      message: `${tool} was not found. Install it and add it to the PATH.`,
    });
  if (end.end !== 'exited') throw callFailed(end, 'plan-failed', `${tool} version`);
  return validateVersion(job, versionIn(end.stdout.toString('utf8')));
}

export interface PreparedRoot {
  readonly backend: Backend;
  readonly workspace: WorkspaceStatus;
}

/** Runs `init` in the job's checkout and selects the workspace. @throws ToolFailed `source-unusable`, `init-failed`, `no-backend` */
export async function prepareRoot(job: StackContext, calls: Calls): Promise<PreparedRoot> {
  const { root, environment } = job.work;
  if (!readdirSync(job.root).some(isConfigurationFile))
    throw new ToolFailed({ cause: 'source-unusable', message: `There is no root module in ${root.path}.` });
  dropCommittedSelection(job, calls);
  const name = workspaceOf(job);
  // `init` fails on a workspace that does not exist yet, so it starts in the default one. HCP has none, and a role may be denied its state.
  const first = await init(job, calls, name === undefined ? {} : noWorkspace);
  if (!isSuccess(first) && (name === undefined || !isSuccess(await init(job, calls, {})))) throw initFailed(job, first);
  const backend = requireDurableState(job, calls.data);
  const setting = missingLockSetting(backend, environment);
  if (setting !== undefined)
    job.warn({
      code: 'STATE_NOT_LOCKED',
      message: `The ${backend.type} backend of ${root.path} does not lock its state. Set ${setting}.`,
    });
  const isOpen = name === undefined || !isSuccess(first) || isHcp(backend);
  return { backend, workspace: isOpen ? 'existing' : await openWorkspace(job, calls, backend, name) };
}

/** A committed `.terraform` folder must not choose the state: the line does. */
function dropCommittedSelection(job: StackContext, { data }: Calls): void {
  const { root, destroys } = job.work;
  const selected = optionalText(join(data, 'environment')).trim();
  if (!['', 'default'].includes(selected) && workspaceOf(job) === undefined && !destroys)
    throw new ToolFailed({
      cause: 'source-unusable',
      message: `${root.path}/.terraform/environment is committed and selects a workspace. Remove the file, or set \`workspace\` on the line.`,
    });
  for (const name of ['environment', 'terraform.tfstate']) rmSync(join(data, name), { force: true });
}

/** Without `-upgrade`, `init` keeps the locked versions and verifies their checksums. It may add this platform's hashes, which later commands need. */
function init(job: StackContext, calls: Calls, options: CallOptions): Promise<ToolExit> {
  const files = (job.work.backendConfig ?? []).map((part, index) =>
    typeof part === 'string' ? lineFile(job, part) : privateJson(job, `backend-${index}.json`, part),
  );
  return callLogged(job, calls, [...initArgs, ...files.map((file) => `-backend-config=${file}`)], options);
}

/** Runs `init` once more, in a prepared root. @throws ToolFailed `init-failed` */
export async function runInit(
  job: StackContext,
  calls: Calls,
  args: readonly string[],
  options: CallOptions = {},
): Promise<void> {
  const end = await callLogged(job, calls, args, options);
  if (!isSuccess(end)) throw initFailed(job, end);
}

async function callLogged(
  job: StackContext,
  { call }: Calls,
  args: readonly string[],
  options: CallOptions,
): Promise<ToolExit> {
  const end = await call(args, options);
  if (end.end === 'exited') for (const text of [end.stdout.toString('utf8'), end.stderr]) job.log.append(text);
  return end;
}

function initFailed({ work: { tool }, log }: StackContext, end: ToolExit): ToolFailed {
  const { failure } = callFailed(end, 'init-failed', `${tool} init`, [], log);
  const remedies: readonly (readonly [RegExp, string])[] = [
    [
      /checksums previously recorded/,
      `The lock file has no matching checksum: run \`${tool} providers lock -platform=linux_amd64\` and commit it.`,
    ],
    [
      /Failed to download module|Error accessing remote module registry/,
      'If the module is private, add its credentials to `stacks.secrets` in the policy, and to `read_secrets` for merge previews.',
    ],
  ];
  const stderr = end.end === 'exited' ? end.stderr.replace(/\s+/g, ' ') : '';
  const found = remedies.filter(([pattern]) => pattern.test(stderr)).map(([, remedy]) => remedy);
  return new ToolFailed({ ...failure, message: [failure.message, ...found].join(' ') });
}

const tofuSuffix = /\.tofu(\.json)?$/;

/**
 * Terraform, and OpenTofu before 1.8, skip `.tofu` files without a word, so the resources in them look removed.
 * Checks the root and, after `init`, every module that it calls.
 * @param data the tool's data folder.
 * @throws ToolFailed `source-unusable`
 */
export function rejectIgnoredFiles(
  { work, root }: Pick<StackContext, 'work' | 'root'>,
  version: string,
  data: string,
): void {
  if (work.tool === 'tofu' && isAtLeast(version, '1.8.0')) return;
  const fetched = join(data, 'modules');
  const folders = new Set(moduleFolders(root, data).values());
  const [first, ...others] = [...folders]
    .filter(existsSync)
    .flatMap((folder) => tofuFilesIn(folder, folder.startsWith(`${fetched}/`)));
  if (first === undefined) return;
  const named = `${join(work.root.path, relative(root, first)).slice(0, 500)}${others.length === 0 ? '' : ` and ${others.length} more`}`;
  const remedy =
    work.tool === 'tofu'
      ? 'Use OpenTofu 1.8 or later'
      : 'Use OpenTofu (`tool: tofu`, or `TG_TF_PATH: tofu` under Terragrunt)';
  throw new ToolFailed({
    cause: 'source-unusable',
    message: `${work.tool} ${version} would ignore ${named}. ${remedy} or rename the file to .tf, and ${work.destroys ? 'apply that before you destroy' : 'run again'}.`,
  });
}

/** A published module can support both tools with pairs such as `versions.tf` and `versions.tofu`, and its user cannot edit it. */
function tofuFilesIn(folder: string, allowsPairs: boolean): string[] {
  const names = readdirSync(folder).filter(isConfigurationFile);
  const isPaired = (name: string): boolean => allowsPairs && names.includes(name.replace(tofuSuffix, '.tf$1'));
  return names.filter((name) => tofuSuffix.test(name) && !isPaired(name)).map((name) => join(folder, name));
}
