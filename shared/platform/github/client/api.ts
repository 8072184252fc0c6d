import type { z } from 'zod';
import type { Code } from '../../../errors/codes.ts';
import { failedRequest } from '../../../errors/details.ts';
import { LockkeeperError } from '../../../errors/error.ts';
import type { Repository } from '../../../ports/code-host.ts';
import type { GithubIdentity } from './identity.ts';
import { type GithubCall, type GithubResponse, type GithubSend, parseGithubResponse } from './send.ts';

/** A request relative to a repository, such as `GET /pulls/{number}`. `GET ` reads the repository itself. `/orgs/…` and `/graphql` are absolute. */
interface RepositoryCall {
  readonly route: `${'GET' | 'POST' | 'PATCH' | 'DELETE'} /${string}` | 'GET ';
  readonly parameters: Readonly<Record<string, unknown>>;
  readonly accept?: string;
  /** Marks a read-only POST as safe to retry. */
  readonly repeatable?: true;
  /** Returns a redirect instead of following it. */
  readonly manualRedirect?: true;
}

/** An authenticated GitHub client for one repository. Throws the same errors as `githubSend`. */
export interface RepositoryApi {
  send(call: RepositoryCall): Promise<GithubResponse>;
  request<T>(route: Route, parameters: RepositoryCall['parameters'], shape: z.ZodType<T>): Promise<T>;
  /** Sends a GraphQL query, which is safe to retry. */
  query<T>(parameters: RepositoryCall['parameters'], shape: z.ZodType<T>): Promise<T>;
  /** Yields the items of a paginated list, up to 100 pages of 100. */
  list<T>(route: Route, parameters: RepositoryCall['parameters'], page: z.ZodType<readonly T[]>): AsyncGenerator<T>;
}

type Route = RepositoryCall['route'];

const LAST_PAGE = 100;

export function repositoryApi(repository: Repository, send: GithubSend, identity: GithubIdentity): RepositoryApi {
  const { owner, name: repo } = repository;

  const sendAs = async (request: RepositoryCall, renew: boolean): Promise<GithubResponse> => {
    const { route, parameters, accept, repeatable, manualRedirect } = request;
    const [method, path] = route.split(' ', 2);
    const fullPath: `/${string}` =
      path?.startsWith('/orgs/') || path === '/graphql' ? (path as '/orgs/') : `/repos/{owner}/{repo}${path}`;
    const call: GithubCall = {
      route: `${method as 'GET'} ${fullPath}`,
      parameters: path === '/graphql' ? { ...parameters } : { owner, repo, ...parameters },
      authorization: await identity.authorization(repository, renew),
      idempotent: method !== 'POST' || repeatable === true,
      ...(accept === undefined ? {} : { accept }),
      ...(manualRedirect ? { manualRedirect } : {}),
    };
    return send(call);
  };

  /** A rejected request had no effect. It is repeated while its token is new, and once with a new token if the cached one was revoked. */
  const sendCall = async (call: RepositoryCall, renew = false, renewed = false): Promise<GithubResponse> => {
    try {
      return await sendAs(call, renew);
    } catch (thrown) {
      const { status } = failedRequest(thrown);
      if (status === 401 && (await identity.waitIfNew(repository))) return sendCall(call, false, true);
      const mayHelp = status === 401 || (status === 404 && identity.predates(repository));
      if (mayHelp && !renewed) return sendCall(call, true, true);
      throw thrown;
    }
  };

  const request = async <T>(call: RepositoryCall, shape: z.ZodType<T>): Promise<T> =>
    parseGithubResponse(await sendCall(call), shape, call.route);

  return {
    send: (call) => sendCall(call),
    request: (route, parameters, shape) => request({ route, parameters }, shape),
    query: (parameters, shape) => request({ route: 'POST /graphql', parameters, repeatable: true }, shape),
    async *list(route, parameters, shape) {
      for (let page = 1; page <= LAST_PAGE; page += 1) {
        const response = await sendCall({ route, parameters: { ...parameters, per_page: 100, page } });
        yield* parseGithubResponse(response, shape, route);
        if (response.next === undefined) return;
      }
    },
  };
}

const unknownOutcomeCodes: readonly Code[] = ['PROVIDER_TIMEOUT', 'PROVIDER_TRANSIENT', 'CODE_HOST'];

/** If a create's response is lost or unreadable, looks for the created object instead of risking a duplicate. */
export async function createOrFind(
  create: Promise<{ id: number }>,
  find: () => Promise<number | undefined>,
): Promise<{ id: number }> {
  try {
    return await create;
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError) || !unknownOutcomeCodes.includes(thrown.code)) throw thrown;
    const id = await find();
    if (id === undefined) throw thrown;
    return { id };
  }
}
