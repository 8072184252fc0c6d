/**
 * Clerk's Backend API for redirect URLs, checked against its OpenAPI spec:
 *
 * - C1 Base path `/v1`, bearer authentication, errors as `{errors: [{message, long_message, code}], clerk_trace_id}`. Not verified.
 * - C2 The list takes `limit` (1 to 500, default 10) and `offset`, and returns an array, newest first. Parameters and array verified; order
 * and default not.
 * - C3 `paginated=true` may return `{data, total_count}` (setting `envelope`), although the spec shows an array. Parameter verified; response
 * not.
 * - C4 A duplicate URL returns 422 `duplicate_record`. Status verified; code not.
 * - C5 A relative URL returns 422 `form_param_format_invalid`. Not verified.
 * - C6 Delete returns 200 `{object, id, deleted}`, or 404 `resource_not_found`. Verified.
 * - C7 The list applies to sign-in from native apps. Verified.
 */

import { sha256 } from '../../../shared/json/sha256.ts';
import { takeOut } from '../kit/edit.ts';
import { numberOf, ok, type SimRequest, type SimResponse, stringOf } from '../kit/message.ts';
import type { Routes } from '../kit/router.ts';
import { addRedirect, type ClerkRedirect, type Context } from './state.ts';

export const clerkRoutes: Routes<Context> = {
  'GET /redirect_urls': list,
  'POST /redirect_urls': create,
  'GET /redirect_urls/:id': (request, ctx) => onRedirect(request, ctx, (redirect) => ok(redirectShape(redirect))),
  'DELETE /redirect_urls/:id': (request, ctx) =>
    onRedirect(request, ctx, (redirect) => {
      takeOut(ctx.state.redirects, redirect);
      return ok({ object: 'redirect_url', id: redirect.id, deleted: true });
    }),
  'GET /instance': (_request, ctx) =>
    ok({
      object: 'instance',
      id: ctx.state.instance.id,
      environment_type: ctx.state.instance.environment,
      allowed_origins: null,
      workspace_id: null,
    }),
};

function redirectShape({ id, url, createdAt, updatedAt }: ClerkRedirect): unknown {
  return { object: 'redirect_url', id, url, created_at: createdAt, updated_at: updatedAt };
}

function list(request: SimRequest, ctx: Context): SimResponse {
  const limit = numberOf(request.query, 'limit', 10, 1, 500);
  const offset = numberOf(request.query, 'offset', 0, 0, Number.MAX_SAFE_INTEGER);
  const newestFirst = ctx.state.redirects.toReversed();
  const page = newestFirst.slice(offset, offset + Math.min(limit, ctx.state.settings.pageSize)).map(redirectShape);
  const wrapped = ctx.state.settings.envelope && request.query.get('paginated') === 'true';
  return ok(wrapped ? { data: page, total_count: newestFirst.length } : page);
}

function create(request: SimRequest, ctx: Context): SimResponse {
  const url = stringOf(request.body, 'url');
  if (url === undefined || url === '') return clerkError(422, 'form_param_missing', 'url must be included.');
  if (!URL.canParse(url)) return clerkError(422, 'form_param_format_invalid', 'url must be a valid url.');
  if (ctx.state.redirects.some((each) => each.url === url))
    return clerkError(422, 'duplicate_record', 'That redirect url is on the list already.');
  return ok(redirectShape(addRedirect(ctx, url)));
}

function onRedirect(request: SimRequest, ctx: Context, then: (redirect: ClerkRedirect) => SimResponse): SimResponse {
  const found = ctx.state.redirects.find((each) => each.id === request.params['id']);
  return found === undefined ? clerkError(404, 'resource_not_found', 'Resource not found.') : then(found);
}

/** Clerk's error shape. */
export function clerkError(status: number, code: string, message: string): SimResponse {
  const trace = sha256(`${code}${message}`).slice(0, 32);
  return { status, body: { errors: [{ message, long_message: message, code }], clerk_trace_id: trace } };
}
