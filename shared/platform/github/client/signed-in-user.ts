/** What GitHub says about the user who holds a user access token of the App. */
import { z } from 'zod';
import { requestOf } from '../../../errors/details.ts';
import { hasCode, problemOf } from '../../../errors/error.ts';
import { orAbsent } from '../../../http/absent.ts';
import type { Permission, Repository } from '../../../ports/code-host.ts';
import { inBatches } from '../../../table/write.ts';
import { type GithubCall, type GithubSend, parseGithubResponse } from './send.ts';

export interface GithubUser {
  /** Survives a change of login. */
  readonly id: number;
  readonly login: string;
}

export interface Collaboration {
  readonly repository: Repository;
  readonly permission: Permission;
}

export interface OauthClient {
  readonly clientId: string;
  readonly clientSecret: string;
}

const userResponse = z.object({ id: z.int(), login: z.string().min(1) });
const installationPage = z.object({ total_count: z.int(), installations: z.array(z.object({ id: z.int() })) });
const repositoryPage = z.object({
  total_count: z.int(),
  repositories: z.array(
    z.object({
      id: z.int(),
      name: z.string().min(1),
      owner: z.object({ login: z.string().min(1) }),
      default_branch: z.string().min(1),
      permissions: z.record(z.string(), z.boolean()).optional(),
    }),
  ),
});

const pageSize = 100;
const roles = { admin: 'admin', maintain: 'maintain', push: 'write', triage: 'triage' } as const;

async function read<T>(
  send: GithubSend,
  token: string,
  route: GithubCall['route'],
  shape: z.ZodType<T>,
  parameters: GithubCall['parameters'] = {},
): Promise<T> {
  const response = await send({ route, parameters, authorization: `Bearer ${token}`, idempotent: true });
  return parseGithubResponse(response, shape, route);
}

/** The pages after the first are read together, because a user waits for them. */
async function allPages<T extends { readonly total_count: number }>(
  readPage: (paging: { readonly per_page: number; readonly page: number }) => Promise<T>,
): Promise<T[]> {
  const first = await readPage({ per_page: pageSize, page: 1 });
  const others = Array.from({ length: Math.max(0, Math.ceil(first.total_count / pageSize) - 1) }, (_, at) => at + 2);
  return [first, ...(await inBatches(others, (page) => readPage({ per_page: pageSize, page })))];
}

/** @throws LockkeeperError PROVIDER_AUTH with status 401 if the token has expired or was revoked. */
export const readUser = (send: GithubSend, token: string): Promise<GithubUser> =>
  read(send, token, 'GET /user', userResponse);

/** A rate limit can also have status 403, but gets another code. */
const isForbidden = (error: unknown): boolean =>
  hasCode(error, 'PROVIDER_AUTH') && requestOf(problemOf(error)).status === 403;

/**
 * The App's repositories in which the user has a role. Reading a repository would not do, because that succeeds for every public one.
 * Leaves out an account that refuses the user, unless all do.
 * https://docs.github.com/en/rest/apps/installations#list-repositories-accessible-to-the-user-access-token
 * @throws as {@link readUser} does.
 */
export async function listCollaborations(send: GithubSend, token: string): Promise<Collaboration[]> {
  const installed = await allPages((paging) => read(send, token, 'GET /user/installations', installationPage, paging));
  const installations = installed.flatMap((page) => page.installations);
  const refusals: unknown[] = [];
  const pages = await inBatches(installations, ({ id }) =>
    orAbsent(
      allPages((paging) =>
        read(send, token, 'GET /user/installations/{id}/repositories', repositoryPage, { id, ...paging }),
      ),
    ).catch((error: unknown) => {
      if (!isForbidden(error)) throw error;
      refusals.push(error);
      return undefined;
    }),
  );
  // GitHub's reason helps the user more than an empty list.
  if (refusals.length > 0 && refusals.length === installations.length) throw refusals[0];
  return pages
    .flatMap((found = []) => found.flatMap(({ repositories }) => repositories))
    .map(({ id, owner, name, default_branch: defaultBranch, permissions = {} }) => ({
      repository: { id: String(id), owner: owner.login, name, defaultBranch },
      permission: Object.entries(roles).find(([flag]) => permissions[flag])?.[1] ?? 'read',
    }));
}

/** https://docs.github.com/en/rest/apps/oauth-applications#delete-an-app-token */
export async function revokeToken(send: GithubSend, client: OauthClient, token: string): Promise<void> {
  await orAbsent(
    send({
      route: 'DELETE /applications/{client_id}/token',
      parameters: { client_id: client.clientId, access_token: token },
      authorization: `Basic ${Buffer.from(`${client.clientId}:${client.clientSecret}`).toString('base64')}`,
      displayName: 'DELETE /applications/{client_id}/token',
      idempotent: true,
    }),
  );
}
