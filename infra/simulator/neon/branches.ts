import { takeOut } from '../kit/edit.ts';
import { alphanumeric, numeric, type Source, uuid } from '../kit/ids.ts';
import type { Context, NeonBranch, NeonOperation, NeonProject, NeonRole } from './state.ts';

export interface BranchInput {
  readonly name: string | undefined;
  readonly parent: NeonBranch;
  readonly endpoints: readonly ('read_write' | 'read_only')[];
  readonly protected: boolean;
  readonly annotation: Record<string, string>;
  readonly schemaOnly?: boolean;
  readonly expiresAt?: number | undefined;
}

/** Creates a branch and starts its operations. It inherits databases, roles and, unless the parent is protected, passwords. */
export function createBranch(
  ctx: Context,
  project: NeonProject,
  input: BranchInput,
): { branch: NeonBranch; operations: NeonOperation[] } {
  const { source, state } = ctx;
  const at = ctx.now;
  const id = `br-${wordy(source)}`;
  const branch: NeonBranch = {
    id,
    name: input.name ?? id,
    ...(input.schemaOnly ? { parentId: undefined, schemaFrom: input.parent.id } : { parentId: input.parent.id }),
    ...(input.expiresAt === undefined ? {} : { expiry: { at: input.expiresAt, afterMs: input.expiresAt - at } }),
    isDefault: false,
    protected: input.protected,
    createdAt: at,
    updatedAt: at,
    readyAt: at + state.settings.operationMs,
    annotation: input.annotation,
    endpoints: input.endpoints.map((type) => ({ id: `ep-${wordy(source)}`, type, createdAt: at })),
    roles: input.parent.roles.map((role) => {
      const fresh = password(ctx);
      return { ...role, password: input.parent.protected && !role.unstored ? fresh : role.password, createdAt: at };
    }),
    databases: input.parent.databases.map((database) => ({ ...database, id: numeric(source, 900_000), createdAt: at })),
  };
  project.branches.push(branch);
  const operations = [
    begin(ctx, project, branch.id, 'create_branch'),
    ...branch.endpoints.map((endpoint) => begin(ctx, project, branch.id, 'start_compute', endpoint.id)),
  ];
  return { branch, operations };
}

export function password(ctx: Context): string {
  return `npg_${alphanumeric(ctx.source, 16)}`;
}

/** Gives a role a new password. It has its own source of ids, so a repeated reset does not change the ids of later resources. */
export function resetPassword(ctx: Context, project: NeonProject, branch: NeonBranch, role: NeonRole): NeonOperation[] {
  const own = {
    ...ctx,
    source: { salt: branch.id + role.password + (branch.restored?.at ?? ''), counter: 0, moment: 0 },
  };
  role.password = password(own);
  delete role.unstored;
  return [begin(own, project, branch.id, 'apply_config', branch.endpoints[0]?.id)];
}

/** Replaces a branch's data, databases and roles with the source's. Only a protected source keeps its passwords. */
export function restoreBranch(
  ctx: Context,
  project: NeonProject,
  branch: NeonBranch,
  source: NeonBranch,
): NeonOperation[] {
  const roles = source.roles.map((role) => {
    if (!source.protected) return { ...role };
    return branch.roles.find(({ name }) => name === role.name) ?? { ...role, password: password(ctx) };
  });
  branch.roles.splice(0, Infinity, ...roles);
  branch.databases.splice(0, Infinity, ...source.databases);
  branch.restored = { at: ctx.moment(), from: source.id };
  branch.updatedAt = ctx.now;
  if (branch.expiry) branch.expiry.at = ctx.now + branch.expiry.afterMs;
  return [
    begin(ctx, project, branch.id, 'create_branch'),
    ...branch.endpoints.map((endpoint) => begin(ctx, project, branch.id, 'start_compute', endpoint.id)),
  ];
}

/** Deletes a branch and stops its endpoints. */
export function dropBranch(ctx: Context, project: NeonProject, branch: NeonBranch): NeonOperation[] {
  takeOut(project.branches, branch);
  return [
    ...branch.endpoints.map((endpoint) => begin(ctx, project, branch.id, 'suspend_compute', endpoint.id)),
    begin(ctx, project, branch.id, 'delete_timeline'),
  ];
}

function begin(
  ctx: Context,
  project: NeonProject,
  branchId: string,
  action: NeonOperation['action'],
  endpointId?: string,
): NeonOperation {
  const doneAt = ctx.now + ctx.state.settings.operationMs;
  const operation = { id: uuid(ctx.source), branchId, endpointId, action, createdAt: ctx.now, doneAt };
  project.operations.push(operation);
  return operation;
}

/** Whether running operations block further writes to the project. */
export function busy(ctx: Context, project: NeonProject): boolean {
  return project.operations.some((operation) => operation.doneAt > ctx.now);
}

const adjectives = ['calm', 'broad', 'still', 'quiet', 'wispy', 'round', 'young', 'royal'] as const;
const nouns = ['sun', 'river', 'dew', 'meadow', 'paper', 'cloud', 'bird', 'lake'] as const;

/** Two words and eight characters, as Neon names branches and endpoints: `calm-river-a1b2c3d4`. */
export function wordy(source: Source): string {
  const tail = alphanumeric(source, 8);
  const pick = source.counter;
  return `${adjectives[pick % adjectives.length]}-${nouns[Math.floor(pick / adjectives.length) % nouns.length]}-${tail}`;
}
