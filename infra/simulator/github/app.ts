import { startOfSecond } from '../../../shared/time/timestamps.ts';
import { iso } from '../kit/context.ts';
import { alphanumeric } from '../kit/ids.ts';
import { created, objectOf, ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { appShape, installationShape, permissions } from './app-shape.ts';
import { githubError, notFound } from './errors.ts';
import { repositoryShape } from './repository-shape.ts';
import type { Context, Repository } from './state.ts';

/** How long an installation token works, in milliseconds. */
export const lifetime = 3_600_000;

export function getApp(_request: SimRequest, ctx: Context): SimResponse {
  return ok(appShape(ctx));
}

export function getHookConfig(_request: SimRequest, { state }: Context): SimResponse {
  const { hook = { url: '' } } = state;
  return ok({ content_type: 'json', insecure_ssl: '0', secret: '********', ...hook });
}

/** Returns one installation, on the repository owner's account. */
export function listInstallations(_request: SimRequest, ctx: Context): SimResponse {
  const [first] = ctx.state.repositories.filter((each) => each.installed);
  return ok(first === undefined ? [] : [installationShape(ctx, first)]);
}

export function getInstallation(_request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  return repository.installed ? ok(installationShape(ctx, repository)) : notFound();
}

export function createToken(request: SimRequest, ctx: Context): SimResponse {
  const { state, source } = ctx;
  if (Number(request.params['installation']) !== state.app.installationId) return notFound();
  const wanted = objectOf(request.body) ?? {};
  const installed = state.repositories.filter((each) => each.installed);
  const narrowed = Array.isArray(wanted['repositories']) || Array.isArray(wanted['repository_ids']);
  const names = Array.isArray(wanted['repositories']) ? wanted['repositories'] : [];
  const ids = Array.isArray(wanted['repository_ids']) ? wanted['repository_ids'] : [];
  const chosen = narrowed ? installed.filter((each) => names.includes(each.name) || ids.includes(each.id)) : installed;
  if (chosen.length < names.length + ids.length)
    return githubError(
      422,
      'There is at least one repository that does not exist or is not accessible to the parent installation.',
    );
  const token = `ghs_${alphanumeric(source, 36)}`;
  const expires = ctx.now + lifetime;
  state.tokens[token] = expires;
  return created({
    token,
    expires_at: iso(startOfSecond(expires)),
    permissions: objectOf(wanted['permissions']) ?? permissions,
    repository_selection: 'selected',
    ...(narrowed ? { repositories: chosen.map((each) => repositoryShape(ctx.url, each)) } : {}),
  });
}
