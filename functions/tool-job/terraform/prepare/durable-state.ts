import { existsSync, readFileSync } from 'node:fs';
import { dirname, isAbsolute, join, relative } from 'node:path';
import { type Backend, recordedBackend } from '../../../../shared/iac/terraform/configuration/backend.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { StackContext } from '../../stack/driver.ts';
import { workspaceOf } from './workspace.ts';

/**
 * Rejects a state that would be deleted with the job: every apply would recreate all resources, and a destroy would find none. A local state
 * file outside the checkout is accepted only on a user's own machine.
 * @param data the tool's data folder, after `init`.
 * @throws ToolFailed `no-backend`
 */
export function requireDurableState(job: Pick<StackContext, 'work' | 'source' | 'machine'>, data: string): Backend {
  const refusal = (why: string): ToolFailed =>
    new ToolFailed({
      cause: 'no-backend',
      message: `The state of ${job.work.root.path} would be lost when the job ends: ${why}.`,
    });
  const file = join(data, 'terraform.tfstate');
  if (!existsSync(file)) throw refusal('the root module declares no backend');
  const backend = recordedBackend(readFileSync(file, 'utf8'));
  if (backend === undefined) throw refusal('the backend settings written by `init` cannot be read');
  const why = stateLossReason(job, backend);
  if (why !== undefined) throw refusal(why);
  return backend;
}

function stateLossReason(
  { work, source, machine }: Pick<StackContext, 'work' | 'source' | 'machine'>,
  backend: Backend,
): string | undefined {
  if (backend.type !== 'local') return undefined;
  if (machine === 'temporary') return 'its backend is `local`, and the job runs on a temporary machine';
  const name = workspaceOf({ work }) === undefined ? 'path' : 'workspace_dir';
  const path = backend.config?.[name];
  const isDurable = typeof path === 'string' && isAbsolute(path) && relative(dirname(source), path).startsWith('..');
  return isDurable ? undefined : `its backend is \`local\`, without an absolute \`${name}\` outside of the repository`;
}
