import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Backend, recordedBackend } from '../../../../shared/iac/terraform/configuration/backend.ts';
import type { StackContext } from '../../stack/driver.ts';
import { isDurablePath, stateNotKept } from '../../stack/durable-state.ts';
import { workspaceOf } from './workspace.ts';

/**
 * Rejects a state that would be deleted with the job. A local state file outside the checkout is accepted only on a user's own machine.
 * @param data the tool's data folder, after `init`.
 * @throws ToolFailed `no-backend`
 */
export function requireDurableState(job: Pick<StackContext, 'work' | 'source' | 'machine'>, data: string): Backend {
  const file = join(data, 'terraform.tfstate');
  if (!existsSync(file)) throw stateNotKept(job, 'the root module declares no backend');
  const backend = recordedBackend(readFileSync(file, 'utf8'));
  if (backend === undefined) throw stateNotKept(job, 'the backend settings written by `init` cannot be read');
  const why = stateLossReason(job, backend);
  if (why !== undefined) throw stateNotKept(job, why);
  return backend;
}

function stateLossReason(
  { work, source, machine }: Pick<StackContext, 'work' | 'source' | 'machine'>,
  backend: Backend,
): string | undefined {
  if (backend.type !== 'local') return undefined;
  if (machine === 'temporary') return 'its backend is `local`, and the job runs on a temporary machine';
  const name = workspaceOf({ work }) === undefined ? 'path' : 'workspace_dir';
  const isDurable = isDurablePath({ source }, backend.config?.[name]);
  return isDurable ? undefined : `its backend is \`local\`, without an absolute \`${name}\` outside of the repository`;
}
