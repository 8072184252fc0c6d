/** What a user access token sees: only what both the user and the App may. */

import { type Json, ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import type { Handler, Routes } from '../kit/router.ts';
import { accountShape } from './accounts.ts';
import { installationShape } from './app-shape.ts';
import { githubError, notFound } from './errors.ts';
import { pageOf } from './pages.ts';
import { permissionsOf } from './permission.ts';
import { repositoryShape } from './repository-shape.ts';
import type { Context, Repository } from './state.ts';

/** The login that a request's user access token belongs to, unless it has expired or was revoked. */
export function userOf({ headers }: SimRequest, { state, now }: Context): string | undefined {
  const [, token = ''] = /^(?:bearer|token) (ghu_\S+)$/i.exec(headers['authorization'] ?? '') ?? [];
  const issued = state.signIn?.tokens[token];
  return issued && issued.expires > now ? issued.login : undefined;
}

const roleIn = (repository: Repository, login: string): string | undefined => repository.people?.[login.toLowerCase()];

const hasExplicitAccess = (repository: Repository, login: string): boolean =>
  repository.installed && roleIn(repository, login) !== undefined;

/** Every account can read a public repository. */
export function isHiddenFromUser(request: SimRequest, ctx: Context, repository: Repository): boolean {
  const login = userOf(request, ctx);
  return login !== undefined && repository.private && !hasExplicitAccess(repository, login);
}

/** The `permissions` field that a repository has for a user. */
export function userPermissions(request: SimRequest, ctx: Context, repository: Repository): Json {
  const login = userOf(request, ctx);
  return login === undefined ? {} : { permissions: permissionsOf(roleIn(repository, login) ?? 'read') };
}

const asUser =
  (handle: (request: SimRequest, ctx: Context, login: string) => SimResponse): Handler<Context> =>
  (request, ctx) => {
    const login = userOf(request, ctx);
    return login === undefined
      ? githubError(403, 'Resource not accessible by integration')
      : handle(request, ctx, login);
  };

const repositoriesOf = ({ state }: Context, login: string): Repository[] =>
  state.repositories.filter((each) => hasExplicitAccess(each, login));

export const userRoutes: Routes<Context> = {
  'GET /user': asUser((_request, ctx, login) => ok({ ...accountShape(ctx.url, login), name: null, email: null })),
  'GET /user/installations': asUser((request, ctx, login) => {
    const installations = repositoriesOf(ctx, login)
      .slice(0, 1)
      .map((first): Json => installationShape(ctx, first))
      .concat((ctx.state.signIn?.forbidden ?? []).map((id) => ({ id })));
    return pageOf(request, ctx, installations, (items) => ({
      total_count: installations.length,
      installations: items,
    }));
  }),
  'GET /user/installations/:installation/repositories': asUser((request, ctx, login) => {
    if (ctx.state.signIn?.forbidden?.includes(Number(request.params['installation'])))
      return githubError(403, 'The organization has an IP allow list enabled.');
    const repositories = repositoriesOf(ctx, login);
    if (Number(request.params['installation']) !== ctx.state.app.installationId || repositories.length === 0)
      return notFound();
    return pageOf(request, ctx, repositories, (items) => ({
      total_count: repositories.length,
      repository_selection: 'selected',
      repositories: items.map((each) => ({
        ...repositoryShape(ctx.url, each),
        ...userPermissions(request, ctx, each),
      })),
    }));
  }),
};
