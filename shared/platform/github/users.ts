import { z } from 'zod';
import { failedRequest } from '../../errors/details.ts';
import { hasCode } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { Permission } from '../../ports/code-host.ts';
import type { RepositoryApi } from './client/api.ts';
import { pullRequestMergedAs } from './pull-requests.ts';

/** Null or empty for a deleted account. */
const account = z.object({ login: z.string().optional() }).nullish();
const instant = z.iso.datetime({ offset: true }).transform(Date.parse);
const pullResponse = z.object({ user: account, merged_by: account, merged_at: instant });
const timelinePage = z.array(z.object({ event: z.string().optional(), actor: account }));
const closedPage = z.array(z.object({ number: z.int(), updated_at: instant, merged_at: instant.nullish() }));

/** A merge queue can merge several pull requests in one push. They do not name each other, so their merge times identify the group. */
const GROUP_WINDOW_MS = 30_000;

interface Merge {
  readonly logins: readonly string[];
  readonly queued: boolean;
  /** Epoch ms. */
  readonly at: number;
}

/** Returns the users who opened, queued or merged the commit's pull request, or any other in the same merge queue group. */
async function mergeParticipants(api: RepositoryApi, commit: string, branch: string): Promise<readonly string[]> {
  const number = await pullRequestMergedAs(api, commit, branch);
  if (number === undefined) return [];
  const merge = await readMerge(api, number);
  if (!merge.queued) return merge.logins;
  const logins = [...merge.logins];
  const parameters = { state: 'closed', base: branch, sort: 'updated', direction: 'desc' };
  for await (const other of api.list('GET /pulls', parameters, closedPage)) {
    if (other.updated_at < merge.at - GROUP_WINDOW_MS) break;
    if (other.number === number || !other.merged_at || Math.abs(other.merged_at - merge.at) > GROUP_WINDOW_MS) continue;
    logins.push(...(await readMerge(api, other.number)).logins);
  }
  return logins;
}

/** GitHub does not document whether `merged_by` is the queue's bot or the person who queued, so the timeline is read too. */
async function readMerge(api: RepositoryApi, number: number): Promise<Merge> {
  const pull = await api.request('GET /pulls/{number}', { number }, pullResponse);
  const queuedBy: z.infer<typeof account>[] = [];
  for await (const { event, actor } of api.list('GET /issues/{number}/timeline', { number }, timelinePage)) {
    if (event === 'added_to_merge_queue') queuedBy.push(actor);
  }
  return {
    logins: [pull.user, pull.merged_by, ...queuedBy].flatMap((one) => one?.login ?? []),
    queued: queuedBy.length > 0,
    at: pull.merged_at,
  };
}

const permission = z.enum(['admin', 'maintain', 'write', 'triage', 'read', 'none']);

/**
 * Only `role_name` distinguishes `maintain` and `triage`. For a custom role, `permission` gives the base level.
 * https://docs.github.com/en/rest/collaborators/collaborators#get-repository-permissions-for-a-user
 */
const permissionResponse = z.object({
  permission,
  role_name: z.string(),
  user: z.object({ type: z.string() }).nullish(),
});

/** Returns undefined for an unknown account. */
const readCollaborator = (api: RepositoryApi, login: string) =>
  orAbsent(api.request('GET /collaborators/{username}/permission', { username: login }, permissionResponse));

/** False for bots and organizations. */
export const isPerson = async (api: RepositoryApi, login: string): Promise<boolean> =>
  (await readCollaborator(api, login))?.user?.type === 'User';

export async function permissionOf(api: RepositoryApi, login: string): Promise<Permission> {
  const response = await readCollaborator(api, login);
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
    const route = 'GET /orgs/{org}/teams/{team_slug}/memberships/{username}';
    return (await orAbsent(api.request(route, parameters, membershipResponse)))?.state === 'active';
  } catch (thrown) {
    if (hasCode(thrown, 'PROVIDER_AUTH') && failedRequest(thrown).status === 403) return 'hidden';
    throw thrown;
  }
}

/** Null or empty if the commit's email address matches no account. */
const commitUser = z.object({ login: z.string().min(1).optional() }).nullable();
export const commitResponse = z.object({ author: commitUser, committer: commitUser });

/** The account that GitHub uses for commits made in its web UI. */
const webCommitter = 'web-flow';

export const commitAuthors = ({ author, committer }: z.infer<typeof commitResponse>): string[] =>
  people([author?.login, committer?.login]);

const people = (logins: readonly (string | undefined)[]): string[] => [
  ...new Set(logins.flatMap((login) => (login && login !== webCommitter ? login : []))),
];

export async function authorsOf(api: RepositoryApi, commit: string, defaultBranch: string): Promise<readonly string[]> {
  const response = await api.request('GET /commits/{commit}', { commit, per_page: 1 }, commitResponse);
  return people([...commitAuthors(response), ...(await mergeParticipants(api, commit, defaultBranch))]);
}
