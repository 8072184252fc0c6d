/**
 * PlanetScale's API for branches and passwords, based on its OpenAPI spec, its API reference and users' reports:
 *
 * - M1 Authorization is `<id>:<token>`, the limit is 600 requests a minute, and a page has 25 items by default and at most 100. Verified.
 * - M2 A new branch is not ready at once (planetscale/cli#510). Verified.
 * - M3 An unknown parent gets the same 404 as an unknown database (planetscale/cli#954). Not verified.
 * - M4 A password's plain text is returned only on creation, and its role cannot be updated. Verified.
 * - M5 A duplicate branch, or a password on an unready branch, returns 422. Password names need not be unique. Not verified.
 * - M6 A token without access gets the same 404 as a deleted database (planetscale/cli#492). Access to any database allows listing the
 * organization's. The list's permissions verified; the 404 not.
 * - M7 Deploy requests are listed by `state` and `branch`, and closed with a PATCH. Verified. A second open one for a
 * branch returns 422, and one whose branch was deleted stays open with `branch_deleted`. Not verified.
 * - M8 Each listed database names its `default_branch`. Verified. That a development branch can be the default is not.
 */

import { isoTime } from '../../../shared/time/timestamps.ts';
import { alphanumeric, mixed } from '../kit/ids.ts';
import {
  created,
  type Json,
  numberOf,
  objectOf,
  ok,
  type SimRequest,
  type SimResponse,
  stringOf,
} from '../kit/message.ts';
import { rateLimited } from '../kit/rate-limit.ts';
import type { Handler } from '../kit/router.ts';
import {
  addBranch,
  addPassword,
  type Context,
  mainBranch,
  type PlanetScaleBranch,
  type PlanetScaleDeployRequest,
  type PlanetScalePassword,
} from './state.ts';

export const planetScaleError = (status: number, message: string, code = 'internal'): SimResponse => ({
  status,
  body: { code, message },
});

export const refusePlanetScale = ({ headers }: SimRequest): SimResponse | undefined =>
  /^[^\s:]+:\S+$/.test(headers['authorization'] ?? '')
    ? undefined
    : planetScaleError(401, 'Authentication failed', 'unauthorized');

const notFound = planetScaleError(404, 'Not Found', 'not_found');
const unprocessable = (message: string): SimResponse => planetScaleError(422, message, 'invalid_params');
const base = '/organizations/:organization/databases/:database/branches';
const requests = '/organizations/:organization/databases/:database/deploy-requests';

export const planetScaleRoutes = rateLimited<Context>(
  {
    'GET /organizations/:organization/databases': listDatabases,
    [`GET ${base}`]: listBranches,
    [`POST ${base}`]: createBranch,
    [`GET ${base}/:branch`]: onBranch((branch, ctx) => ok(branchShape(branch, ctx))),
    [`DELETE ${base}/:branch`]: onBranch(deleteBranch),
    [`GET ${base}/:branch/passwords`]: onBranch((branch, ctx, request) =>
      pageOf(request, ctx, branch.passwords.map(passwordShape)),
    ),
    [`POST ${base}/:branch/passwords`]: onBranch(createPassword),
    [`DELETE ${base}/:branch/passwords/:id`]: onBranch(deletePassword),
    [`GET ${requests}`]: listDeployRequests,
    [`POST ${requests}`]: createDeployRequest,
    [`PATCH ${requests}/:number`]: closeDeployRequest,
  },
  { requests: 600, windowMs: 60_000, refuse: () => planetScaleError(429, 'Too Many Requests', 'rate_limited') },
);

function branchesOf({ params }: SimRequest, { state, source }: Context): PlanetScaleBranch[] {
  const { branches, settings } = state;
  const database = `${params['organization']}/${params['database']}`;
  if (settings.unknownProjects === 'make' && !branches.some((one) => one.database === database)) {
    const main = mainBranch(alphanumeric(source, 12), database);
    branches.push(main, { ...mainBranch(alphanumeric(source, 12), database), name: 'staging', parent: main.name });
  }
  return branches.filter((one) => one.database === database);
}

function onBranch(
  handle: (branch: PlanetScaleBranch, ctx: Context, request: SimRequest) => SimResponse,
): Handler<Context> {
  return (request, ctx) => {
    const branch = branchesOf(request, ctx).find(({ name }) => name === request.params['branch']);
    return branch ? handle(branch, ctx, request) : notFound;
  };
}

function pageOf({ query }: SimRequest, { state }: Context, items: readonly Json[]): SimResponse {
  const size = Math.min(numberOf(query, 'per_page', 25, 1, 100), state.settings.pageSize);
  const page = numberOf(query, 'page', 1, 1, Number.MAX_SAFE_INTEGER);
  const data = items.slice((page - 1) * size, page * size);
  return ok({ type: 'list', current_page: page, next_page: page * size < items.length ? page + 1 : null, data });
}

const isReady = ({ createdAt }: PlanetScaleBranch, { state, now }: Context): boolean =>
  now >= createdAt + state.settings.provisionMs;

function branchShape(branch: PlanetScaleBranch, ctx: Context): Json {
  const { id, name, kind, production } = branch;
  const ready = isReady(branch, ctx);
  const state = { ready, state: ready ? 'ready' : 'pending', production, deletion_protected: branch.protected };
  return { id, name, kind, parent_branch: branch.parent, created_at: isoTime(branch.createdAt), ...state };
}

function passwordShape({ createdAt, ...password }: PlanetScalePassword): Json {
  return { ...password, access_host_url: 'aws.connect.psdb.cloud', plain_text: null, created_at: isoTime(createdAt) };
}

function listDatabases(request: SimRequest, ctx: Context): SimResponse {
  const prefix = `${request.params['organization']}/`;
  const names = new Set(
    ctx.state.branches.flatMap(({ database }) => (database.startsWith(prefix) ? database.slice(prefix.length) : [])),
  );
  const databases = [...names].map((name) => {
    const branches = ctx.state.branches.filter(({ database }) => database === prefix + name);
    const chosen = branches.find((one) => one.default) ?? branches.find(({ parent }) => parent === null);
    return { id: `db${name}`, name, default_branch: chosen?.name ?? null };
  });
  return pageOf(request, ctx, databases);
}

function listBranches(request: SimRequest, ctx: Context): SimResponse {
  const branches = branchesOf(request, ctx).map((branch) => branchShape(branch, ctx));
  return branches.length > 0 ? pageOf(request, ctx, branches) : notFound;
}

function createBranch(request: SimRequest, ctx: Context): SimResponse {
  const branches = branchesOf(request, ctx);
  const wanted = stringOf(request.body, 'parent_branch');
  const parent = branches.find((one) => (wanted === undefined ? one.parent === null : one.name === wanted));
  if (parent === undefined) return notFound;
  const name = stringOf(request.body, 'name') ?? '';
  if (!/^[\w-]+$/.test(name)) return unprocessable('Name is invalid');
  if (branches.some((one) => one.name === name)) return unprocessable('Name has already been taken');
  return created(branchShape(addBranch(ctx, parent, name, ctx.now), ctx));
}

function deleteBranch(branch: PlanetScaleBranch, { state }: Context): SimResponse {
  if (branch.protected || branch.parent === null) return unprocessable('This branch cannot be deleted');
  state.branches = state.branches.filter((one) => one !== branch);
  return { status: 204 };
}

function createPassword(branch: PlanetScaleBranch, ctx: Context, { body }: SimRequest): SimResponse {
  if (!isReady(branch, ctx)) return unprocessable('Branch is not ready');
  const role = stringOf(body, 'role') ?? 'admin';
  if (!['reader', 'writer', 'readwriter', 'admin'].includes(role)) return unprocessable('Role is invalid');
  const name = stringOf(body, 'name') ?? branch.name;
  const password = addPassword(ctx.source, branch, { name, role, createdAt: ctx.now });
  return created({ ...passwordShape(password), plain_text: `pscale_pw_${mixed(ctx.source, 43)}` });
}

function deletePassword(branch: PlanetScaleBranch, _ctx: Context, { params }: SimRequest): SimResponse {
  if (!branch.passwords.some(({ id }) => id === params['id'])) return notFound;
  branch.passwords = branch.passwords.filter(({ id }) => id !== params['id']);
  return { status: 204 };
}

const deployRequestsOf = (branches: readonly PlanetScaleBranch[]): PlanetScaleDeployRequest[] =>
  branches.flatMap(({ deployRequests = [] }) => deployRequests);

function deployRequestShape(request: PlanetScaleDeployRequest, branches: readonly PlanetScaleBranch[]): Json {
  const { id, number, branch, state } = request;
  const into = branches.find(({ deployRequests }) => deployRequests?.includes(request));
  return {
    id,
    number,
    branch,
    branch_deleted: !branches.some((one) => one.id === request.branchId),
    into_branch: into?.name ?? '',
    state,
    html_url: `https://app.planetscale.com/${into?.database}/deploy-requests/${number}`,
    created_at: isoTime(request.createdAt),
  };
}

function listDeployRequests(request: SimRequest, ctx: Context): SimResponse {
  const branches = branchesOf(request, ctx);
  const shapes = deployRequestsOf(branches)
    .filter((one) => (['state', 'branch'] as const).every((key) => (request.query.get(key) ?? one[key]) === one[key]))
    .map((one) => deployRequestShape(one, branches));
  return branches.length > 0 ? pageOf(request, ctx, shapes) : notFound;
}

function createDeployRequest(request: SimRequest, ctx: Context): SimResponse {
  const branches = branchesOf(request, ctx);
  const [from, into] = ['branch', 'into_branch'].map((key) =>
    branches.find(({ name }) => name === stringOf(request.body, key)),
  );
  if (!from || !into) return notFound;
  const earlier = deployRequestsOf(branches);
  if (earlier.some(({ branchId, state }) => branchId === from.id && state === 'open'))
    return unprocessable('Branch already has an open deploy request');
  const opened: PlanetScaleDeployRequest = {
    id: alphanumeric(ctx.source, 12),
    number: earlier.length + 1,
    branch: from.name,
    branchId: from.id,
    autoDeleteBranch: objectOf(request.body)?.['auto_delete_branch'] === true,
    state: 'open',
    createdAt: ctx.now,
  };
  into.deployRequests = [...(into.deployRequests ?? []), opened];
  return created(deployRequestShape(opened, branches));
}

function closeDeployRequest(request: SimRequest, ctx: Context): SimResponse {
  const branches = branchesOf(request, ctx);
  const found = deployRequestsOf(branches).find(({ number }) => String(number) === request.params['number']);
  if (!found) return notFound;
  if (found.state !== 'open' || stringOf(request.body, 'state') !== 'closed') return unprocessable('State is invalid');
  found.state = 'closed';
  return ok(deployRequestShape(found, branches));
}
