import { alphanumeric, numeric, uuid, wordy } from '../state/ids.ts';
import type { SimContext } from '../state/world.ts';
import type { NeonBranch, NeonOperation, NeonProject, NeonRole } from './state.ts';

export interface BranchInput {
  readonly name: string | undefined;
  readonly parent: NeonBranch;
  readonly endpoints: readonly ('read_write' | 'read_only')[];
  readonly protected: boolean;
  readonly annotation: Record<string, string>;
}

/** Creates a branch and starts its operations. It inherits databases, roles and, unless the parent is protected, passwords. */
export function createBranch(
  scene: SimContext,
  project: NeonProject,
  input: BranchInput,
): { branch: NeonBranch; operations: NeonOperation[] } {
  const { source, neon } = scene.world;
  const at = scene.now;
  const id = `br-${wordy(source)}`;
  const branch: NeonBranch = {
    id,
    name: input.name ?? id,
    parentId: input.parent.id,
    isDefault: false,
    protected: input.protected,
    createdAt: at,
    updatedAt: at,
    readyAt: at + neon.settings.operationMs,
    annotation: input.annotation,
    endpoints: input.endpoints.map((type) => ({ id: `ep-${wordy(source)}`, type, createdAt: at })),
    roles: input.parent.roles.map((role) => {
      const fresh = password(scene);
      return { name: role.name, password: input.parent.protected ? fresh : role.password, createdAt: at };
    }),
    databases: input.parent.databases.map((database) => ({ ...database, id: numeric(source, 900_000), createdAt: at })),
  };
  project.branches.push(branch);
  const operations = [
    begin(scene, project, branch.id, 'create_branch'),
    ...branch.endpoints.map((endpoint) => begin(scene, project, branch.id, 'start_compute', endpoint.id)),
  ];
  return { branch, operations };
}

export function password(scene: SimContext): string {
  return `npg_${alphanumeric(scene.world.source, 16)}`;
}

/** Gives a role a new password. It has its own source of ids, so a repeated reset does not change the ids of later resources. */
export function resetPassword(
  scene: SimContext,
  project: NeonProject,
  branch: NeonBranch,
  role: NeonRole,
): NeonOperation[] {
  const own = {
    ...scene,
    world: { ...scene.world, source: { salt: branch.id + role.password, counter: 0, moment: 0 } },
  };
  role.password = password(own);
  return [begin(own, project, branch.id, 'apply_config', branch.endpoints[0]?.id)];
}

/** Deletes a branch and stops its endpoints. */
export function dropBranch(scene: SimContext, project: NeonProject, branch: NeonBranch): NeonOperation[] {
  project.branches.splice(project.branches.indexOf(branch), 1);
  return [
    ...branch.endpoints.map((endpoint) => begin(scene, project, branch.id, 'suspend_compute', endpoint.id)),
    begin(scene, project, branch.id, 'delete_timeline'),
  ];
}

function begin(
  scene: SimContext,
  project: NeonProject,
  branchId: string,
  action: NeonOperation['action'],
  endpointId?: string,
): NeonOperation {
  const at = scene.now;
  const operation = {
    id: uuid(scene.world.source),
    branchId,
    endpointId,
    action,
    createdAt: at,
    doneAt: at + scene.world.neon.settings.operationMs,
  };
  project.operations.push(operation);
  return operation;
}

/** Whether running operations block further writes to the project. */
export function busy(scene: SimContext, project: NeonProject): boolean {
  return project.operations.some((operation) => operation.doneAt > scene.now);
}
