import { z } from 'zod';
import { orAbsent } from '../../adapters/http/absent.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { Permission } from '../../ports/code-host.ts';
import type { RepositoryApi } from './api.ts';
import { mergeParticipants } from './merge-participants.ts';

const permission = z.enum(['admin', 'maintain', 'write', 'triage', 'read', 'none']);

/**
 * Only `role_name` distinguishes `maintain` and `triage`. For a custom role, `permission` gives the base level.
 * https://docs.github.com/en/rest/collaborators/collaborators#get-repository-permissions-for-a-user
 */
const permissionResponse = z.object({ permission, role_name: z.string(), user: z.object({ type: z.string() }).nullish() });

/** Returns undefined for an unknown account. */
const account = (api: RepositoryApi, login: string) =>
  orAbsent(api.request({ route: 'GET /collaborators/{username}/permission', parameters: { username: login } }, permissionResponse));

/** False for bots and organizations. */
export const isPerson = async (api: RepositoryApi, login: string): Promise<boolean> => (await account(api, login))?.user?.type === 'User';

export async function permissionOf(api: RepositoryApi, login: string): Promise<Permission> {
  const response = await account(api, login);
  if (response === undefined) return 'none';
  const role = permission.safeParse(response.role_name);
  return role.success ? role.data : response.permission;
}

const membershipResponse = z.object({ state: z.string() });

/**
 * Child team members count; pending invitations do not. Returns false for an unknown team, and `hidden` if the App cannot read members.
 * https://docs.github.com/en/rest/teams/members#get-team-membership-for-a-user
 */
export async function inTeam(api: RepositoryApi, team: string, login: string): Promise<boolean | 'hidden'> {
  const [org, slug] = team.split('/');
  const parameters = { org, team_slug: slug, username: login };
  try {
    const response = await orAbsent(api.request({ route: 'GET /orgs/{org}/teams/{team_slug}/memberships/{username}', parameters }, membershipResponse));
    return response?.state === 'active';
  } catch (thrown) {
    if (thrown instanceof LockkeeperError && thrown.code === 'PROVIDER_AUTH' && thrown.problem.details?.['status'] === 403) return 'hidden';
    throw thrown;
  }
}

/** Null or empty if the commit's email address matches no account. */
const commitUser = z.object({ login: z.string().min(1).optional() }).nullable();
const commitResponse = z.object({ author: commitUser, committer: commitUser });

/** The account that GitHub uses for commits made in its web UI. */
const webCommitter = 'web-flow';

export async function authorsOf(api: RepositoryApi, commit: string, defaultBranch: string): Promise<readonly string[]> {
  const { author, committer } = await api.request({ route: 'GET /commits/{commit}', parameters: { commit, per_page: 1 } }, commitResponse);
  const logins = [author?.login, committer?.login, ...(await mergeParticipants(api, commit, defaultBranch))].filter(
    (login) => login !== undefined && login !== webCommitter,
  );
  return [...new Set(logins as string[])];
}
