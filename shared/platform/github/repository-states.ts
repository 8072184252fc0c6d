import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import type { InstalledRepository, OpenPullRequest, RepositoryState } from '../../ports/code-host.ts';
import type { RepositoryApi } from './client/api.ts';
import { graphqlBase } from './issue-edits.ts';

/**
 * Costs one point. Pull requests are in order of creation, which an update cannot change between two pages.
 * https://docs.github.com/en/graphql/reference/objects#repository
 */
const query = `query RepositoryStates($ids: [ID!]!, $after: String) {
  nodes(ids: $ids) {
    ... on Repository {
      pushedAt
      defaultBranchRef { name target { oid } }
      pullRequests(states: OPEN, first: 50, after: $after, orderBy: { field: CREATED_AT, direction: ASC }) {
        pageInfo { hasNextPage endCursor }
        nodes { number headRefOid headRefName baseRefName isCrossRepository updatedAt author { __typename login } }
      }
    }
  }
}`;

const pullNode = z.object({
  number: z.int().min(1),
  headRefOid: z.string().min(1),
  headRefName: z.string().min(1),
  baseRefName: z.string().min(1),
  isCrossRepository: z.boolean(),
  updatedAt: z.iso.datetime(),
  author: z.object({ __typename: z.string(), login: z.string().min(1) }).nullish(),
});
const repositoryNode = z.object({
  pushedAt: z.iso.datetime().nullish(),
  defaultBranchRef: z.object({ name: z.string().min(1), target: z.object({ oid: z.string().min(1) }) }).nullish(),
  pullRequests: z.object({
    pageInfo: z.object({ hasNextPage: z.boolean(), endCursor: z.string().nullish() }),
    nodes: z.array(pullNode.nullable()),
  }),
});
const statesResponse = z.object({
  data: z.object({ nodes: z.array(repositoryNode.nullable()) }).nullish(),
  errors: z.array(z.object({ message: z.string() })).optional(),
});

/**
 * Reads the default branch and open pull requests of several repositories of one installation.
 * @throws LockkeeperError CODE_HOST if GitHub returns no data, as when the query is rate limited.
 */
export async function repositoryStates(
  api: RepositoryApi,
  apiUrl: string,
  repositories: readonly InstalledRepository[],
): Promise<RepositoryState[]> {
  const baseUrl = graphqlBase(apiUrl);
  const read = async (ids: readonly string[], after: string | null = null) => {
    const { data, errors } = await api.query({ baseUrl, query, variables: { ids, after } }, statesResponse);
    if (data) return data.nodes;
    throw new LockkeeperError({
      code: 'CODE_HOST',
      message: `Cannot read branches and pull requests from GitHub: ${errors?.[0]?.message ?? 'no data'}`,
    });
  };
  const nodes = await read(repositories.map(({ node }) => node));
  const states: RepositoryState[] = [];
  for (const [at, { repository, node }] of repositories.entries()) {
    const first = nodes[at];
    if (!first?.defaultBranchRef) continue;
    const pulls: OpenPullRequest[] = [];
    for (let page: typeof first.pullRequests | undefined = first.pullRequests; page;) {
      pulls.push(...page.nodes.flatMap((pull) => (pull ? [pullRequestOf(pull)] : [])));
      page = page.pageInfo.hasNextPage ? (await read([node], page.pageInfo.endCursor))[0]?.pullRequests : undefined;
    }
    const { name: defaultBranch, target } = first.defaultBranchRef;
    states.push({
      repository: { ...repository, defaultBranch },
      tip: target.oid,
      pushedAt: first.pushedAt ? Date.parse(first.pushedAt) : 0,
      pulls,
    });
  }
  return states;
}

function pullRequestOf(node: z.infer<typeof pullNode>): OpenPullRequest {
  const { number, headRefOid, headRefName, baseRefName, isCrossRepository, updatedAt, author } = node;
  const bot = author?.__typename === 'Bot';
  return {
    number,
    open: true,
    head: { sha: headRefOid, branch: headRefName, fork: isCrossRepository },
    base: baseRefName,
    // GraphQL omits the suffix that REST gives an app's login.
    ...(author && { openedBy: { login: bot ? `${author.login}[bot]` : author.login, bot } }),
    updatedAt: Date.parse(updatedAt),
  };
}
