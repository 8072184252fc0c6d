/** Creates and deletes named workspaces. Only apply jobs do either: a plan's role may be read-only. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { initArgs, workspaceListArgs, workspacesIn } from '../../../../shared/iac/terraform/commands/arguments.ts';
import { type Backend, splitInitArgs } from '../../../../shared/iac/terraform/configuration/backend.ts';
import { isSuccess } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import type { CallOptions, Calls } from '../calls/calls.ts';
import { callFailed } from '../output/call-result.ts';

/**
 * `simulated`: it is not listed, and the job works on an empty local state under its name. `deleted`: the same in a destroy, if the list
 * is known to be complete.
 */
export type WorkspaceStatus = 'existing' | 'created' | 'simulated' | 'deleted';

export const isSimulated = (status: WorkspaceStatus): boolean => status === 'simulated' || status === 'deleted';

/** Undefined for the default workspace. */
export function workspaceOf({ work }: Pick<StackContext, 'work'>): string | undefined {
  const name = work.root.stack ?? work.environment['TF_WORKSPACE'];
  return name && name !== 'default' ? name : undefined;
}

/** Points the plan of a missing workspace at an empty state in the job's folder. */
export const overrideFile = 'zz_lockkeeper_override.tf.json';

export const noWorkspace: CallOptions = { environment: { TF_WORKSPACE: '' } };

/** @throws ToolFailed `init-failed`, `busy` */
export async function openWorkspace(
  job: StackContext,
  calls: Calls,
  backend: Backend,
  name: string,
): Promise<WorkspaceStatus> {
  const { work, log } = job;
  async function run(what: string, args: readonly string[], options: CallOptions): Promise<string> {
    const end = await calls.call(args, options);
    if (end.end === 'exited') log.append(end.stderr);
    if (!isSuccess(end)) throw callFailed(end, 'init-failed', `${work.tool} ${what}`, [], log);
    return end.stdout.toString('utf8');
  }
  if (workspacesIn(await run('workspace list', workspaceListArgs, noWorkspace)).includes(name)) return 'existing';
  if (work.do !== 'plan' && !work.destroys) {
    await run('workspace new', ['workspace', 'new', '-no-color', name], noWorkspace);
    return 'created';
  }
  const isDeleted = work.destroys && (await isListComplete(calls, backend));
  // Remote backends write an empty state as soon as any command opens a missing workspace.
  const local = { path: join(job.folder, 'empty.tfstate'), workspace_dir: join(job.folder, 'workspaces') };
  writeFileSync(join(job.root, overrideFile), JSON.stringify({ terraform: { backend: { local } } }));
  const { rest } = splitInitArgs(work.environment['TF_CLI_ARGS_init'] ?? '');
  await run('init', [...initArgs, '-reconfigure'], { environment: { TF_CLI_ARGS_init: rest } });
  return isDeleted ? 'deleted' : 'simulated';
}

/** Two backends list only the default workspace, without an error, if they cannot see the others. */
async function isListComplete({ call }: Calls, { type, config }: Backend): Promise<boolean> {
  // Deleting the last workspace leaves this folder. Without it, the states are on another machine or disk.
  if (type === 'local') return existsSync(String(config?.['workspace_dir']));
  if (type !== 's3') return true;
  // Only the debug log tells that the bucket refused the listing. It can hold secrets, so it is not kept.
  const environment = { ...noWorkspace.environment, TF_LOG: 'debug', TF_LOG_CORE: 'debug', TF_LOG_PATH: '' };
  let isRefused = false;
  function lines(line: string): void {
    isRefused ||= line.includes('AccessDenied');
  }
  return isSuccess(await call(workspaceListArgs, { environment, lines, mergesErrors: true })) && !isRefused;
}

/** Deletes the line's workspace. Without `-force` the tool refuses one that still tracks resources. A failure is only a warning. */
export async function deleteWorkspace({ work, log, warn }: StackContext, { call }: Calls): Promise<void> {
  const name = work.root.stack;
  if (name === undefined) return;
  const end = await call(['workspace', 'delete', '-no-color', name], {
    environment: { TF_WORKSPACE: 'default' },
    readsBack: true,
  });
  if (end.end === 'exited') log.append(end.stderr);
  if (isSuccess(end)) return;
  warn({
    code: 'WORKSPACE_KEPT',
    message: `Workspace ${name} could not be deleted. Run \`${work.tool} workspace delete ${name}\` in ${work.root.path}.`,
  });
}
