/**
 * Supabase's Management API, based on its OpenAPI spec, its Terraform provider and users' reports:
 *
 * - B1 A branch is a project with its own ref, keys and auth config. Its database and its migrations have separate statuses, and the database is
 * healthy before the migrations start (supabase/supabase#37010). Verified.
 * - B2 Listing branches returns 422 until the project has one. Verified.
 * - B3 The first branch can become the production branch (supabase/supabase#37475). Not verified.
 * - B4 A failed migration leaves an incomplete branch (supabase/supabase#48257). Verified.
 * - B5 Writing back the whole auth config can be rejected (supabase/supabase#37070). Not verified.
 * - B6 A duplicate name returns 409, deleting a persistent branch returns 422, and secret keys are masked without `reveal`. Not verified.
 * - B7 The limit is 120 requests a minute. Not verified.
 * - B8 A deleted project returns 400, or on some routes 404, with "Resource has been removed". Reported by users, not verified.
 * - B9 A scoped token gets 403 for `api-keys?reveal=true`, but can list the keys (supabase/cli#6392). Reported by users, not verified.
 * - B10 Services start after a branch reports that it is ready (supabase/supabase#39604), and `/health` shows them. Route verified; timing not.
 * - B11 A paused branch has the database status `INACTIVE`. Status verified; that its password is then withheld is not.
 */

import { isoTime } from '../../../shared/time/timestamps.ts';
import { mixed } from '../kit/ids.ts';
import { created, type Json, objectOf, ok, type SimRequest, type SimResponse, stringOf } from '../kit/message.ts';
import { rateLimited } from '../kit/rate-limit.ts';
import type { Handler } from '../kit/router.ts';
import { addBranch, type Context, removeBranch, type SupabaseBranch, type SupabaseState } from './state.ts';

type Project = SupabaseState['projects'][string];

export const supabaseError = (status: number, message: string): SimResponse => ({ status, body: { message } });

export const supabaseRoutes = rateLimited<Context>(
  {
    'GET /projects/:ref/branches': onProject(listBranches),
    'POST /projects/:ref/branches': onProject(createBranch),
    'GET /branches/:ref': onBranch(showDatabase),
    'DELETE /branches/:ref': onBranch(deleteBranch),
    'GET /projects/:ref/config/auth': onProject(showAuthConfig),
    'PATCH /projects/:ref/config/auth': onProject(updateAuthConfig),
    'GET /projects/:ref/health': onBranch(showHealth),
    'GET /projects/:ref/api-keys': onProject(listKeys),
    'GET /projects/:ref/config/database/pooler': onProject(listPoolers),
  },
  {
    requests: 120,
    windowMs: 60_000,
    isOff: ({ state }) => state.settings.unlimited === true,
    refuse: () => supabaseError(429, 'Too Many Requests'),
  },
);

interface ProjectRequest extends SimRequest {
  readonly ref: string;
  readonly project: Project;
}

function onProject(handle: (request: ProjectRequest, ctx: Context) => SimResponse): Handler<Context> {
  return (request, ctx) => {
    const { projects, settings, removed } = ctx.state;
    const { ref = '' } = request.params;
    if (removed?.includes(ref)) return supabaseError(400, 'Resource has been removed');
    if (settings.unknownProjects === 'make') projects[ref] ??= { allowList: null, secret: mixed(ctx.source, 24) };
    const project = Object.hasOwn(projects, ref) ? projects[ref] : undefined;
    return project ? handle({ ...request, ref, project }, ctx) : supabaseError(404, 'Project not found');
  };
}

function onBranch(handle: (branch: SupabaseBranch, ctx: Context) => SimResponse): Handler<Context> {
  return ({ params }, ctx) => {
    const branch = ctx.state.branches.find(({ id, ref }) => params['ref'] === ref || params['ref'] === id);
    return branch ? handle(branch, ctx) : supabaseError(404, 'Branch not found');
  };
}

function statusOf(branch: SupabaseBranch, { state, now }: Context): { branch: string; database: string } {
  const { createdAt, paused } = branch;
  const { provisionMs, outcome } = state.settings;
  if (now < createdAt + provisionMs / 2) return { branch: 'CREATING_PROJECT', database: 'COMING_UP' };
  if (outcome === 'INIT_FAILED') return { branch: 'CREATING_PROJECT', database: outcome };
  if (now < createdAt + provisionMs * 0.75) return { branch: 'CREATING_PROJECT', database: 'ACTIVE_HEALTHY' };
  if (now < createdAt + provisionMs) return { branch: 'RUNNING_MIGRATIONS', database: 'ACTIVE_HEALTHY' };
  const database = paused ? 'INACTIVE' : 'ACTIVE_HEALTHY';
  return { branch: outcome === 'ready' ? 'FUNCTIONS_DEPLOYED' : outcome, database };
}

function showHealth({ createdAt }: SupabaseBranch, { state, now }: Context): SimResponse {
  const isUp = now >= createdAt + state.settings.provisionMs * 1.25;
  const service = (name: string, healthy: boolean): Json => ({
    name,
    healthy,
    status: healthy ? 'ACTIVE_HEALTHY' : 'COMING_UP',
  });
  return ok([service('auth', isUp), service('db', true), service('pooler', isUp), service('rest', isUp)]);
}

function branchShape(branch: SupabaseBranch, ctx: Context): Json {
  const { id, name, ref, parent, persistent } = branch;
  const at = isoTime(branch.createdAt);
  const status = statusOf(branch, ctx).branch;
  const state = { persistent, with_data: false, status, created_at: at, updated_at: at };
  return { id, name, project_ref: ref, parent_project_ref: parent, is_default: ref === parent, ...state };
}

function listBranches({ ref }: ProjectRequest, ctx: Context): SimResponse {
  const body = ctx.state.branches.filter(({ parent }) => parent === ref).map((branch) => branchShape(branch, ctx));
  return body.length > 0 ? ok(body) : supabaseError(422, 'Preview branching is not enabled for this project.');
}

function createBranch({ ref, body }: ProjectRequest, ctx: Context): SimResponse {
  const name = stringOf(body, 'branch_name');
  if (!name) return supabaseError(400, 'branch_name: Required');
  if (ctx.state.branches.some((one) => one.parent === ref && one.name === name))
    return supabaseError(409, 'Failed to insert preview branch');
  const size = stringOf(body, 'desired_instance_size');
  if (size !== undefined && !/^(pico|nano|micro|small|medium|\d*x?large(_\w+)?)$/.test(size))
    return supabaseError(400, 'desired_instance_size: Invalid enum value');
  const branch = Object.assign(addBranch(ctx, ref, name, ctx.now), { size, gitBranch: stringOf(body, 'git_branch') });
  return created(branchShape(branch, ctx));
}

function showDatabase(branch: SupabaseBranch, ctx: Context): SimResponse {
  const { ref } = branch;
  const status = statusOf(branch, ctx).database;
  const secret = ctx.state.projects[ref]?.secret;
  const login =
    status === 'ACTIVE_HEALTHY'
      ? { db_user: 'postgres', db_pass: `sbpass_${secret}/@`, jwt_secret: `sbpass_jwt_${secret}` }
      : {};
  const version = { postgres_version: '17.6.1', postgres_engine: '17', release_channel: 'ga' };
  return ok({ ref, status, db_host: `db.${ref}.supabase.co`, db_port: 5432, ...version, ...login });
}

function deleteBranch(branch: SupabaseBranch, { state }: Context): SimResponse {
  if (branch.persistent || branch.ref === branch.parent)
    return supabaseError(422, 'Cannot delete a persistent or default branch.');
  removeBranch(state, branch);
  return ok({ message: 'ok' });
}

function showAuthConfig({ project }: ProjectRequest): SimResponse {
  return ok({
    uri_allow_list: project.allowList,
    smtp_pass: `sbpass_smtp_${project.secret}`,
    hook_send_email_enabled: true,
  });
}

function updateAuthConfig(request: ProjectRequest): SimResponse {
  if (objectOf(request.body)?.['hook_send_email_enabled'])
    return supabaseError(402, 'Auth hooks cannot be configured on this plan');
  request.project.allowList = stringOf(request.body, 'uri_allow_list') ?? request.project.allowList;
  return showAuthConfig(request);
}

function listKeys({ project, ref, query }: ProjectRequest, { state }: Context): SimResponse {
  if (query.has('reveal') && state.settings.scopedToken)
    return supabaseError(403, 'Your account does not have the necessary privileges.');
  const secret = query.get('reveal') === 'true' ? project.secret : '········';
  return ok([
    { name: 'default', type: 'secret', api_key: `sb_secret_${secret}` },
    { name: 'default', type: 'publishable', api_key: `sb_publishable_${ref.toUpperCase()}` },
  ]);
}

function listPoolers({ ref }: ProjectRequest): SimResponse {
  const address = {
    db_user: `postgres.${ref}`,
    db_host: 'aws-0-eu-central-1.pooler.supabase.com',
    db_port: 6543,
    db_name: 'postgres',
  };
  const uri = `postgresql://${address.db_user}:[YOUR-PASSWORD]@${address.db_host}:6543/postgres`;
  const pool = {
    database_type: 'PRIMARY',
    is_using_scram_auth: true,
    default_pool_size: null,
    max_client_conn: null,
    pool_mode: 'transaction',
  };
  return ok([{ identifier: ref, ...address, ...pool, connection_string: uri, connectionString: uri }]);
}
