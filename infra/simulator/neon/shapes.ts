import { iso } from '../kit/context.ts';
import type { Json } from '../kit/message.ts';
import {
  type Context,
  type NeonBranch,
  type NeonDatabase,
  type NeonEndpoint,
  type NeonOperation,
  type NeonProject,
  type NeonRole,
  serverOf,
} from './state.ts';

export function branchShape(ctx: Context, project: NeonProject, branch: NeonBranch): Json {
  const ready = branch.readyAt <= ctx.now;
  return {
    id: branch.id,
    project_id: project.id,
    ...(branch.parentId === undefined
      ? {}
      : { parent_id: branch.parentId, parent_lsn: '0/1E88380', parent_timestamp: iso(branch.createdAt) }),
    name: branch.name,
    current_state: ready ? 'ready' : 'init',
    ...(ready ? {} : { pending_state: 'ready' }),
    state_changed_at: iso(ready ? branch.readyAt : branch.createdAt),
    logical_size: 30_785_536,
    creation_source: 'console',
    primary: branch.isDefault,
    default: branch.isDefault,
    protected: branch.protected,
    cpu_used_sec: 0,
    compute_time_seconds: 0,
    active_time_seconds: 0,
    written_data_bytes: 0,
    data_transfer_bytes: 0,
    created_at: iso(branch.createdAt),
    updated_at: iso(branch.updatedAt),
    init_source: branch.schemaFrom === undefined ? 'parent-data' : 'parent-schema',
    ...(branch.restored && { last_reset_at: iso(branch.restored.at) }),
    ...(branch.expiry && { expires_at: iso(branch.expiry.at) }),
  };
}

export function endpointShape(ctx: Context, project: NeonProject, branch: NeonBranch, endpoint: NeonEndpoint): Json {
  const ready = branch.readyAt <= ctx.now;
  return {
    host: localAddress(ctx, branch)?.host ?? hostOf(project, endpoint),
    id: endpoint.id,
    project_id: project.id,
    branch_id: branch.id,
    region_id: project.region,
    autoscaling_limit_min_cu: 0.25,
    autoscaling_limit_max_cu: 0.25,
    type: endpoint.type,
    current_state: ready ? 'active' : 'init',
    ...(ready ? {} : { pending_state: 'active' }),
    settings: {},
    pooler_enabled: false,
    pooler_mode: 'transaction',
    disabled: false,
    passwordless_access: true,
    creation_source: 'console',
    created_at: iso(endpoint.createdAt),
    updated_at: iso(endpoint.createdAt),
    proxy_host: `${project.region.replace('aws-', '')}.aws.neon.tech`,
    suspend_timeout_seconds: 0,
    provisioner: 'k8s-neonvm',
  };
}

export function databaseShape(branch: NeonBranch, database: NeonDatabase): Json {
  return {
    id: database.id,
    branch_id: branch.id,
    name: database.name,
    owner_name: database.owner,
    created_at: iso(database.createdAt),
    updated_at: iso(database.createdAt),
  };
}

/** Only the create response includes the password. */
export function roleShape(branch: NeonBranch, role: NeonRole, withPassword: boolean): Json {
  return {
    branch_id: branch.id,
    name: role.name,
    ...(withPassword ? { password: role.password } : {}),
    protected: false,
    created_at: iso(role.createdAt),
    updated_at: iso(role.createdAt),
  };
}

export function operationShape(ctx: Context, project: NeonProject, operation: NeonOperation): Json {
  const done = operation.doneAt <= ctx.now && !operation.unpolled;
  return {
    id: operation.id,
    project_id: project.id,
    branch_id: operation.branchId,
    ...(operation.endpointId === undefined ? {} : { endpoint_id: operation.endpointId }),
    action: operation.action,
    status: done ? 'finished' : 'running',
    failures_count: 0,
    created_at: iso(operation.createdAt),
    updated_at: iso(done ? operation.doneAt : operation.createdAt),
    total_duration_ms: done ? operation.doneAt - operation.createdAt : 0,
  };
}

export function projectShape(project: NeonProject): Json {
  const created = iso(project.createdAt);
  return {
    data_storage_bytes_hour: 0,
    data_transfer_bytes: 0,
    written_data_bytes: 0,
    compute_time_seconds: 0,
    active_time_seconds: 0,
    cpu_used_sec: 0,
    id: project.id,
    platform_id: 'aws',
    region_id: project.region,
    name: project.name,
    provisioner: 'k8s-neonvm',
    pg_version: 17,
    proxy_host: `${project.region.replace('aws-', '')}.aws.neon.tech`,
    branch_logical_size_limit: 512,
    branch_logical_size_limit_bytes: 536_870_912,
    store_passwords: true,
    creation_source: 'console',
    history_retention_seconds: 86_400,
    created_at: created,
    updated_at: created,
    consumption_period_start: created,
    consumption_period_end: iso(project.createdAt + 30 * 86_400_000),
    owner_id: 'org-broad-sun-12345678',
  };
}

function hostOf(project: NeonProject, endpoint: NeonEndpoint, pooled = false): string {
  return `${endpoint.id}${pooled ? '-pooler' : ''}.${project.region.replace('aws-', '')}.aws.neon.tech`;
}

/** Where a test serves the branch over TCP, if it does. */
function localAddress(ctx: Context, branch: NeonBranch | undefined) {
  const { localPort } = ctx.state.settings;
  if (localPort) return { host: 'localhost', port: localPort, sslMode: 'require' };
  return branch?.port === undefined ? undefined : { host: '127.0.0.1', port: branch.port, sslMode: 'disable' };
}

export const storedPassword = (role: NeonRole): string => (role.unstored ? '' : role.password);

/** The connection string of one role to one database over one endpoint, password included. */
export function connectionUri(
  ctx: Context,
  project: NeonProject,
  endpoint: NeonEndpoint,
  role: NeonRole,
  database: string,
  pooled = false,
): string {
  const { socketFolder } = ctx.state.settings;
  const branch = project.branches.find(({ endpoints }) => endpoints.includes(endpoint));
  const local = localAddress(ctx, branch);
  const host = local ? `${local.host}:${local.port}` : hostOf(project, endpoint, pooled);
  // PostgreSQL's clients prefer the `host` parameter to the host before the path.
  const query =
    socketFolder && !local
      ? `host=${encodeURIComponent(`${socketFolder}/${serverOf(branch?.id ?? '')}`)}`
      : `sslmode=${local?.sslMode ?? 'require'}`;
  return `postgresql://${encodeURIComponent(role.name)}:${storedPassword(role)}@${host}/${encodeURIComponent(database)}?${query}`;
}

export function connectionDetails(
  ctx: Context,
  project: NeonProject,
  branch: NeonBranch,
  endpoint: NeonEndpoint,
): Json[] {
  return branch.databases.flatMap((database) => {
    const role = branch.roles.find((candidate) => candidate.name === database.owner);
    if (role === undefined) return [];
    const { name, password } = role;
    const hosts = { host: hostOf(project, endpoint), pooler_host: hostOf(project, endpoint, true) };
    return {
      connection_uri: connectionUri(ctx, project, endpoint, role, database.name),
      connection_parameters: { database: database.name, password, role: name, ...hosts },
    };
  });
}
