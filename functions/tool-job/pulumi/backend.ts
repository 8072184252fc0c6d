/** Finds, creates and deletes a line's stack in its backend. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  exportArgs,
  stackInitArgs,
  stackRemoveArgs,
  whoamiArgs,
} from '../../../shared/iac/pulumi/commands/arguments.ts';
import { type ExportedState, parseExportedState } from '../../../shared/iac/pulumi/commands/exported-state.ts';
import { inputBytes } from '../../../shared/json/input-bytes.ts';
import { childNode, rootNode, textIn } from '../../../shared/json/json-node.ts';
import { parseJson } from '../../../shared/json/parse-json.ts';
import { isSuccess, type ToolExit } from '../process/run-tool.ts';
import type { StackContext } from '../stack/driver.ts';
import { isDurablePath, stateNotKept } from '../stack/durable-state.ts';
import { isStackMissing, parseOrFail, pulumi, requireSuccess } from './call.ts';
import { stackOf } from './prepare.ts';
import { exportState } from './state.ts';

export type Backend = { readonly is: 'cloud' | 'storage' } | { readonly is: 'folder'; readonly path: string };

/** `empty`: it has neither resources nor interrupted operations. */
export type FoundStack = { readonly is: 'used' | 'empty' } | { readonly is: 'missing'; readonly backend: Backend };

const isEmpty = ({ resources, pending }: ExportedState): boolean => resources.length === 0 && pending.size === 0;

const exportStack = (job: StackContext): Promise<ToolExit> =>
  pulumi(job, exportArgs(stackOf(job), { secrets: false }), { readsBack: true });

/** @throws ToolFailed `init-failed`, `not-understood` */
export async function findStack(job: StackContext): Promise<FoundStack> {
  const what = 'pulumi stack export';
  const end = await exportStack(job);
  if (isStackMissing(end)) return { is: 'missing', backend: await backendOf(job) };
  const { stdout } = requireSuccess(job, end, { what, cause: 'init-failed' });
  return { is: isEmpty(parseOrFail(what, () => parseExportedState(parseJson(inputBytes(stdout))))) ? 'empty' : 'used' };
}

async function backendOf(job: StackContext): Promise<Backend> {
  const what = 'pulumi whoami';
  const { stdout } = requireSuccess(job, await pulumi(job, whoamiArgs), { what, cause: 'init-failed' });
  const url = parseOrFail(what, () => textIn(childNode(rootNode(parseJson(inputBytes(stdout))), 'url')));
  const path = /^file:\/\/([^?]*)/.exec(url)?.[1];
  if (path !== undefined) return { is: 'folder', path };
  return { is: /^https?:/.test(url) ? 'cloud' : 'storage' };
}

/**
 * Whether a stack that this backend lacks is known to be deleted. Pulumi Cloud also hides one that the token may not see, and a folder that
 * never had a stack is on another machine or disk.
 */
export const provesDeletion = (backend: Backend): boolean =>
  backend.is === 'folder' ? existsSync(join(backend.path, '.pulumi', 'stacks')) : backend.is === 'storage';

/** @throws ToolFailed `no-backend` */
export function requireDurableBackend(job: StackContext, backend: Backend): void {
  if (backend.is !== 'folder') return;
  if (job.machine === 'temporary')
    throw stateNotKept(job, 'its backend is a folder, and the job runs on a temporary machine');
  if (!isDurablePath(job, backend.path))
    throw stateNotKept(job, 'its `file://` backend needs an absolute path outside of the repository');
}

/**
 * @param onCreated called unless the stack is known to be missing still, since a command that fails may have created it.
 * @throws ToolFailed `init-failed`, `busy`
 */
export async function createStack(job: StackContext, secretsProvider: string, onCreated?: () => void): Promise<void> {
  const end = await pulumi(job, stackInitArgs(stackOf(job), secretsProvider));
  if (onCreated && (isSuccess(end) || !isStackMissing(await exportStack(job)))) onCreated();
  requireSuccess(job, end, { what: 'pulumi stack init', cause: 'init-failed' });
}

/** Deletes the stack if it is empty. A failure is only a warning. */
export async function deleteStack(job: StackContext): Promise<void> {
  const stack = stackOf(job);
  const state = await exportState(job);
  if (state && isEmpty(state) && isSuccess(await pulumi(job, stackRemoveArgs(stack), { readsBack: true }))) return;
  if (isStackMissing(await exportStack(job))) return;
  job.warn({
    code: 'WORKSPACE_KEPT',
    message: `Stack ${stack} could not be deleted. Run \`pulumi stack rm ${stack}\` in ${job.work.root.path}.`,
  });
}
