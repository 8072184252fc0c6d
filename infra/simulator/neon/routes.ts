/**
 * Neon's branch API, checked against its OpenAPI spec and documentation:
 *
 * - N1 Base path `/api/v2`, bearer authentication, errors as `{request_id, code, message}`. Path verified; error codes not.
 * - N2 Branch lists take `cursor`, `limit` (up to 10,000), `search`, `sort_by` and `sort_order`. The last page has no `pagination.next`.
 * Verified.
 * - N3 Create returns 201 with branch, endpoints, operations, roles, databases and, for a read-write endpoint, `connection_uris`. Endpoints
 * are created only on request. Shape verified; endpoint default not.
 * - N4 A duplicate name returns 409 BRANCH_ALREADY_EXISTS. Not verified.
 * - N5 Writes return 423 while a project has running operations. Verified by user reports, not by the spec.
 * - N6 A branch inherits its parent's passwords unless the parent is protected. Verified.
 * - N7 Deleting the default branch or one with children returns 422. Rule verified; status not.
 * - N8 Deleting a missing branch returns 404, although the spec also lists 204. Not verified.
 * - N9 `parent_id` defaults to the default branch. An unknown parent returns 404. Not verified.
 * - N10 `reveal_password` returns 404 for an unknown role, or 412 if passwords are not stored. A reset takes effect when its operations
 * finish. Verified.
 * - N11 Create and reset return before their operations finish. Operations are listed newest first, and Neon retries failed ones. Timing
 * verified; order and retries not.
 * - N12 `annotation_value` on create is returned as `annotation.value`, and in a list's `annotations` by branch id. Verified.
 * - N13 Pooled hosts add `-pooler` to the first label. `connection_uri` defaults to the direct host; the adapter accepts either. Host format
 * verified; default not.
 * - N14 A deleted project returns 404. So does a key that is scoped to another project, with its own message. Reported by users, not verified.
 * - N15 `init_source: schema-only` creates a root branch, which has no `parent_id` and counts towards a small limit.
 * Verified. It is listed as `parent-schema`, and the limit's code is ROOT_BRANCHES_LIMIT_EXCEEDED. Reported by users.
 * - N16 `restore` copies the source's data, even into a schema-only branch, and refuses a protected branch or one with
 * children. Verified. It keeps the id and the hosts, sets `last_reset_at`, and brings back the passwords of a source
 * that is not protected. Hosts verified; the adapter does not depend on the passwords.
 * - N17 `expires_at` is at most 30 days ahead, a restore restarts it, and such a branch cannot have children. Verified;
 * statuses not.
 * - N18 A project's endpoints are listed in one response, each with its `branch_id`. Verified.
 * - N19 A role whose password Neon does not have reveals an empty one, also on a child branch, until a reset. Not verified.
 * - N20 A branch over the project's limit returns 422 BRANCHES_LIMIT_EXCEEDED. Reported by users, not verified.
 */

import { randomUUID } from 'node:crypto';
import { created, numberOf, objectOf, ok, type SimRequest, type SimResponse, stringOf } from '../kit/message.ts';
import type { Handler, Routes } from '../kit/router.ts';
import { busy, createBranch, dropBranch, resetPassword, restoreBranch } from './branches.ts';
import { findProject } from './projects.ts';
import * as shape from './shapes.ts';
import type { Context, NeonBranch, NeonOperation, NeonProject, NeonRole } from './state.ts';

const branches = '/projects/:project/branches';

export const neonRoutes: Routes<Context> = {
  'GET /projects/:project': inProject((_request, _ctx, project) => ok({ project: shape.projectShape(project) })),
  [`GET ${branches}`]: inProject(list),
  [`POST ${branches}`]: inProject(create),
  [`GET ${branches}/:branch`]: onBranch((_request, ctx, project, branch) =>
    ok({
      branch: shape.branchShape(ctx, project, branch),
      annotation: { object: { type: 'console/branch', id: branch.id }, value: branch.annotation },
    }),
  ),
  [`PATCH ${branches}/:branch`]: onBranch(update),
  [`DELETE ${branches}/:branch`]: onBranch(deleteBranch),
  [`POST ${branches}/:branch/restore`]: onBranch(restore),
  [`GET ${branches}/:branch/endpoints`]: onBranch((_request, ctx, project, branch) =>
    ok({ endpoints: branch.endpoints.map((each) => shape.endpointShape(ctx, project, branch, each)) }),
  ),
  [`GET ${branches}/:branch/databases`]: onBranch((_request, _ctx, _project, branch) =>
    ok({ databases: branch.databases.map((each) => shape.databaseShape(branch, each)) }),
  ),
  [`GET ${branches}/:branch/roles`]: onBranch((_request, _ctx, _project, branch) =>
    ok({ roles: branch.roles.map((each) => shape.roleShape(branch, each, false)) }),
  ),
  [`GET ${branches}/:branch/roles/:role/reveal_password`]: onRole((role, ctx) =>
    ctx.state.settings.storePasswords === false
      ? neonError(412, '', 'storing passwords is not enabled for the project')
      : ok({ password: shape.storedPassword(role) }),
  ),
  [`POST ${branches}/:branch/roles/:role/reset_password`]: onRole((role, ctx, project, branch) => {
    if (busy(ctx, project) || project.operations.some((each) => each.branchId === branch.id && each.unpolled))
      return locked();
    const begun = resetPassword(ctx, project, branch, role);
    return ok({ role: shape.roleShape(branch, role, true), operations: started(ctx, project, begun) });
  }),
  'GET /projects/:project/endpoints': inProject((_request, ctx, project) =>
    ok({
      endpoints: project.branches.flatMap((branch) =>
        branch.endpoints.map((each) => shape.endpointShape(ctx, project, branch, each)),
      ),
    }),
  ),
  'GET /projects/:project/connection_uri': inProject(uri),
  'GET /projects/:project/operations': inProject(operations),
  'GET /projects/:project/operations/:operation': inProject(({ params }, ctx, project) => {
    const found = project.operations.find((each) => each.id === params['operation']);
    delete found?.unpolled;
    return found === undefined ? missing('operation') : ok({ operation: shape.operationShape(ctx, project, found) });
  }),
};

type OnBranch<Subject> = (subject: Subject, ctx: Context, project: NeonProject, branch: NeonBranch) => SimResponse;

function inProject(then: (request: SimRequest, ctx: Context, project: NeonProject) => SimResponse): Handler<Context> {
  return (request, ctx) => {
    const project = findProject(ctx, request.params['project'] ?? '');
    if (project === undefined) return missing('project');
    for (const expired of project.branches.filter(({ expiry }) => expiry && expiry.at <= ctx.now))
      dropBranch(ctx, project, expired);
    return then(request, ctx, project);
  };
}

function onBranch(then: OnBranch<SimRequest>): Handler<Context> {
  return inProject((request, ctx, project) => {
    const branch = project.branches.find((each) => each.id === request.params['branch']);
    return branch === undefined ? missing('branch') : then(request, ctx, project, branch);
  });
}

function onRole(then: OnBranch<NeonRole>): Handler<Context> {
  return onBranch(({ params }, ctx, project, branch) => {
    const role = branch.roles.find((each) => each.name === params['role']);
    return role === undefined ? missing('role') : then(role, ctx, project, branch);
  });
}

function started(ctx: Context, project: NeonProject, begun: readonly NeonOperation[]): unknown[] {
  for (const each of begun) each.unpolled = true;
  return begun.map((each) => shape.operationShape(ctx, project, each));
}

function list(request: SimRequest, ctx: Context, project: NeonProject): SimResponse {
  const search = request.query.get('search')?.toLowerCase();
  const by = request.query.get('sort_by') ?? 'updated_at';
  const direction = request.query.get('sort_order') ?? 'desc';
  const found = project.branches.filter(
    (each) => search === undefined || each.name.toLowerCase().includes(search) || each.id.includes(search),
  );
  const time = by === 'created_at' ? 'createdAt' : 'updatedAt';
  found.sort((a, b) => (by === 'name' ? (a.name < b.name ? -1 : 1) : a[time] - b[time]));
  if (direction === 'desc') found.reverse();
  const limit = numberOf(request.query, 'limit', 10_000, 1, 10_000);
  const start = offsetOf(request.query.get('cursor'));
  const end = start + Math.min(limit, ctx.state.settings.pageSize);
  return ok({
    branches: found.slice(start, end).map((each) => shape.branchShape(ctx, project, each)),
    annotations: Object.fromEntries(
      found
        .slice(start, end)
        .map(({ id, annotation }) => [id, { object: { type: 'console/branch', id }, value: annotation }]),
    ),
    pagination: {
      ...(end < found.length ? { next: cursorOf(end) } : {}),
      sort_by: by,
      sort_order: direction.toUpperCase(),
    },
  });
}

function create(request: SimRequest, ctx: Context, project: NeonProject): SimResponse {
  if (request.text !== '' && objectOf(request.body) === undefined)
    return neonError(400, '', 'request body is not a JSON object');
  if (busy(ctx, project)) return locked();
  const wanted = objectOf(request.body) ?? {};
  const name = stringOf(wanted['branch'], 'name');
  if (name !== undefined && (name === '' || name.length > 256))
    return neonError(400, 'INVALID_BRANCH_NAME', 'branch name must have 1 to 256 characters');
  const parentId = stringOf(wanted['branch'], 'parent_id');
  const parent = project.branches.find((each) => (parentId === undefined ? each.isDefault : each.id === parentId));
  if (parent === undefined) return neonError(404, 'BRANCH_NOT_FOUND', `parent branch ${parentId ?? ''} not found`);
  if (project.branches.some((each) => each.name === name))
    return neonError(409, 'BRANCH_ALREADY_EXISTS', `branch with name "${name}" already exists`);
  const types = Array.isArray(wanted['endpoints']) ? wanted['endpoints'].map((each) => stringOf(each, 'type')) : [];
  if (types.some((type) => type !== 'read_write' && type !== 'read_only'))
    return neonError(400, '', 'endpoint type must be read_write or read_only');
  const schemaOnly = stringOf(wanted['branch'], 'init_source') === 'schema-only';
  const roots = project.branches.filter((each) => each.parentId === undefined);
  if (schemaOnly && roots.length >= (ctx.state.settings.rootBranches ?? 3))
    return neonError(422, 'ROOT_BRANCHES_LIMIT_EXCEEDED', 'root branches limit exceeded');
  if (project.branches.length >= (ctx.state.settings.branches ?? Infinity))
    return neonError(422, 'BRANCHES_LIMIT_EXCEEDED', 'branches limit exceeded');
  if (parent.expiry && !schemaOnly) return neonError(422, '', 'a branch that expires cannot have children');
  const expiry = stringOf(wanted['branch'], 'expires_at');
  const expiresAt = expiry === undefined ? undefined : Date.parse(expiry);
  if (expiresAt !== undefined && !(expiresAt > ctx.now && expiresAt <= ctx.now + 30 * 86_400_000))
    return neonError(400, '', 'expires_at must be within the next 30 days');
  const { branch, operations: begun } = createBranch(ctx, project, {
    name,
    parent,
    schemaOnly,
    expiresAt,
    endpoints: types.map((type) => (type === 'read_only' ? 'read_only' : 'read_write')),
    protected: objectOf(wanted['branch'])?.['protected'] === true,
    annotation: (objectOf(wanted['annotation_value']) ?? {}) as Record<string, string>,
  });
  const writer = branch.endpoints.find((each) => each.type === 'read_write');
  return created({
    branch: shape.branchShape(ctx, project, branch),
    endpoints: branch.endpoints.map((each) => shape.endpointShape(ctx, project, branch, each)),
    operations: started(ctx, project, begun),
    roles: branch.roles.map((each) => shape.roleShape(branch, each, true)),
    databases: branch.databases.map((each) => shape.databaseShape(branch, each)),
    ...(writer === undefined ? {} : { connection_uris: shape.connectionDetails(ctx, project, branch, writer) }),
  });
}

function update(request: SimRequest, ctx: Context, project: NeonProject, branch: NeonBranch): SimResponse {
  if (busy(ctx, project)) return locked();
  const wanted = objectOf(objectOf(request.body)?.['branch']);
  if (wanted === undefined) return neonError(400, '', 'branch is required');
  const name = stringOf(wanted, 'name');
  if (project.branches.some((each) => each !== branch && each.name === name))
    return neonError(409, 'BRANCH_ALREADY_EXISTS', `branch with name "${name}" already exists`);
  branch.name = name ?? branch.name;
  if (typeof wanted['protected'] === 'boolean') branch.protected = wanted['protected'];
  if (wanted['expires_at'] === null) delete branch.expiry;
  branch.updatedAt = ctx.now;
  return ok({ branch: shape.branchShape(ctx, project, branch), operations: [] });
}

function restore(request: SimRequest, ctx: Context, project: NeonProject, branch: NeonBranch): SimResponse {
  if (busy(ctx, project)) return locked();
  const source = project.branches.find((each) => each.id === stringOf(request.body, 'source_branch_id'));
  if (source === undefined) return missing('branch');
  if (branch.protected) return neonError(422, '', 'cannot restore a protected branch');
  if (project.branches.some((each) => each.parentId === branch.id))
    return neonError(422, '', 'the branch has children, so preserve_under_name is required');
  const begun = restoreBranch(ctx, project, branch, source);
  return ok({ branch: shape.branchShape(ctx, project, branch), operations: started(ctx, project, begun) });
}

function deleteBranch(_request: SimRequest, ctx: Context, project: NeonProject, branch: NeonBranch): SimResponse {
  if (busy(ctx, project)) return locked();
  if (branch.isDefault) return neonError(422, '', 'cannot delete the default branch');
  if (project.branches.some((each) => each.parentId === branch.id))
    return neonError(422, '', 'cannot delete a branch that has children');
  const begun = dropBranch(ctx, project, branch);
  return ok({
    branch: shape.branchShape(ctx, project, branch),
    operations: begun.map((each) => shape.operationShape(ctx, project, each)),
  });
}

function uri({ query }: SimRequest, ctx: Context, project: NeonProject): SimResponse {
  const branchId = query.get('branch_id');
  const branch = project.branches.find((each) => (branchId === null ? each.isDefault : each.id === branchId));
  if (branch === undefined) return missing('branch');
  const endpointId = query.get('endpoint_id');
  const endpoint = branch.endpoints.find((each) =>
    endpointId === null ? each.type === 'read_write' : each.id === endpointId,
  );
  if (endpoint === undefined) return missing('endpoint');
  const database = branch.databases.find((each) => each.name === query.get('database_name'));
  if (database === undefined) return missing('database');
  const role = branch.roles.find((each) => each.name === query.get('role_name'));
  if (role === undefined) return missing('role');
  return ok({ uri: shape.connectionUri(ctx, project, endpoint, role, database.name, query.get('pooled') === 'true') });
}

function operations(request: SimRequest, ctx: Context, project: NeonProject): SimResponse {
  for (const each of project.operations) delete each.unpolled;
  const newestFirst = project.operations.toReversed();
  const limit = Math.min(numberOf(request.query, 'limit', 1000, 1, 1000), ctx.state.settings.pageSize);
  const start = offsetOf(request.query.get('cursor'));
  const page = newestFirst.slice(start, start + limit);
  const more = start + limit < newestFirst.length;
  return ok({
    operations: page.map((each) => shape.operationShape(ctx, project, each)),
    ...(more ? { pagination: { cursor: cursorOf(start + limit) } } : {}),
  });
}

const cursorOf = (offset: number): string => Buffer.from(`offset:${offset}`).toString('base64url');

function offsetOf(cursor: string | null): number {
  const [, digits] = /^offset:(\d+)$/.exec(Buffer.from(cursor ?? '', 'base64url').toString()) ?? [];
  return digits === undefined ? 0 : Number(digits);
}

/** Neon's error shape. */
export function neonError(status: number, code: string, message: string): SimResponse {
  return { status, body: { request_id: randomUUID(), code, message } };
}

const missing = (what: string): SimResponse => neonError(404, `${what.toUpperCase()}_NOT_FOUND`, `${what} not found`);

const locked = (): SimResponse => ({
  ...neonError(423, 'LOCKED', 'the project has running operations that conflict; no new one is scheduled'),
  locked: true,
});
