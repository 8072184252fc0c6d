import { z } from 'zod';
import { retry } from '../../async/retry.ts';
import { failedRequest } from '../../errors/details.ts';
import { orAbsent } from '../../http/absent.ts';
import type { HostInventory, InstalledRepository, Repository } from '../../ports/code-host.ts';
import type { RepositoryApi } from './client/api.ts';
import { type AppKey, sendAsApp } from './client/as-app.ts';
import { type GithubResponse, type GithubSend, parseGithubResponse } from './client/send.ts';
import { openPullRequests } from './pull-requests.ts';
import { repositoryStates } from './repository-states.ts';

/** https://docs.github.com/en/rest/apps/apps#list-installations-for-the-authenticated-app */
const installationsPage = z.array(z.object({ id: z.int(), suspended_at: z.string().nullish() }));
const tokenResponse = z.object({ token: z.string().min(1) });
/** https://docs.github.com/en/rest/apps/installations#list-repositories-accessible-to-the-app-installation */
const repositoriesPage = z.object({
  repositories: z.array(
    z.object({
      id: z.int(),
      node_id: z.string().min(1),
      name: z.string().min(1),
      owner: z.object({ login: z.string().min(1) }),
      default_branch: z.string().min(1),
      archived: z.boolean().optional(),
    }),
  ),
});
/** Newest first. https://docs.github.com/en/rest/repos/repos#list-repository-activities */
const activities = z.array(z.object({ after: z.string(), actor: z.object({ login: z.string().min(1) }).nullish() }));

/** GitHub can refuse a token for some seconds after making it. */
const tokenLagMs = [1000, 2000, 2000];

export interface InventoryOptions {
  readonly key: AppKey;
  readonly send: GithubSend;
  readonly of: (repository: Repository) => RepositoryApi;
  readonly apiUrl: string;
  readonly sleep: (ms: number) => Promise<void>;
}

/** Lists the App's repositories with one request per hundred, and reads their state through GraphQL. */
export function githubInventory({ key, send, of, apiUrl, sleep }: InventoryOptions): HostInventory {
  const asApp = sendAsApp(key, send);

  async function repositoriesOf(installation: number): Promise<InstalledRepository[]> {
    const tokenRoute = 'POST /app/installations/{installation}/access_tokens';
    const { token } = parseGithubResponse(await asApp(tokenRoute, { installation }), tokenResponse, tokenRoute);
    const route = 'GET /installation/repositories';
    const read = (parameters: Page): Promise<GithubResponse> =>
      untilTokenWorks(() => send({ route, parameters, authorization: `token ${token}`, idempotent: true }), sleep);
    const listed = (await allPages(read)).flatMap(
      (response) => parseGithubResponse(response, repositoriesPage, route).repositories,
    );
    return listed
      .filter(({ archived }) => !archived)
      .map(({ id, node_id, name, owner, default_branch }) => ({
        node: node_id,
        repository: { id: String(id), owner: owner.login, name, defaultBranch: default_branch },
      }));
  }

  return {
    async repositories(onError) {
      const route = 'GET /app/installations';
      const installations = (await allPages((page) => asApp(route, page))).flatMap((response) =>
        parseGithubResponse(response, installationsPage, route),
      );
      const found: InstalledRepository[] = [];
      for (const { id, suspended_at } of installations)
        if (!suspended_at) await repositoriesOf(id).then((more) => found.push(...more), onError);
      return found;
    },
    states: async (repositories) =>
      repositories[0] ? repositoryStates(of(repositories[0].repository), apiUrl, repositories) : [],
    pullRequests: (repository) => openPullRequests(of(repository)),
    async pusher(repository, branch, commit) {
      const parameters = { ref: `refs/heads/${branch}`, per_page: 10 };
      const listed = await orAbsent(of(repository).request('GET /activity', parameters, activities));
      return listed?.find(({ after }) => after === commit)?.actor?.login;
    },
  };
}

type Page = Readonly<Record<'page' | 'per_page', number>>;

async function allPages(read: (page: Page) => Promise<GithubResponse>): Promise<GithubResponse[]> {
  const pages: GithubResponse[] = [];
  do pages.push(await read({ per_page: 100, page: pages.length + 1 }));
  while (pages.at(-1)?.next !== undefined);
  return pages;
}

function untilTokenWorks<T>(request: () => Promise<T>, sleep: InventoryOptions['sleep']): Promise<T> {
  const pause = (attempt: number) => sleep(tokenLagMs[attempt - 1] ?? 0);
  return retry(request, { attempts: tokenLagMs.length + 1, pause }, (error) => failedRequest(error).status === 401);
}
