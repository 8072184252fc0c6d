import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import { withLineFeeds } from '../../model/dashboard/marker.ts';
import type { IssueEdit, Repository } from '../../ports/code-host.ts';
import type { RepositoryApi } from './client/api.ts';
import type { Author } from './client/identity.ts';

/**
 * Edit history is available only in GraphQL, newest first. Despite its name, `diff` is the full body, or null for a deleted revision. An
 * unedited issue has no entries. https://docs.github.com/en/graphql/reference/objects#usercontentedit
 */
const query = `query ($owner: String!, $name: String!, $number: Int!, $after: String) {
  repository(owner: $owner, name: $name) {
    issue(number: $number) {
      userContentEdits(first: 20, after: $after) {
        pageInfo { hasNextPage endCursor }
        nodes { editedAt diff editor { __typename login } }
      }
    }
  }
}`;

const editNode = z.object({
  editedAt: z.iso.datetime(),
  diff: z.string().nullish(),
  editor: z.object({ __typename: z.string(), login: z.string() }).nullish(),
});
const editPage = z.object({
  pageInfo: z.object({ hasNextPage: z.boolean(), endCursor: z.string().nullish() }),
  nodes: z.array(editNode.nullable()).nullish(),
});
const issue = z.object({ userContentEdits: editPage.nullish() });
const editsResponse = z.object({
  data: z.object({ repository: z.object({ issue: issue.nullish() }).nullish() }).nullish(),
  errors: z.array(z.object({ message: z.string(), type: z.string().optional() })).optional(),
});

/** GitHub keeps at most 100 revisions. */
const maxPages = 5;

export interface IssueEditsQuery {
  readonly repository: Repository;
  readonly number: number;
  readonly apiUrl: string;
  readonly wrote: (author: Author) => Promise<boolean>;
}

/** Lists edits newest first, including the first one older than `since`. @throws LockkeeperError CODE_HOST on a GraphQL error. */
export async function issueEdits(
  api: RepositoryApi,
  { repository, number, apiUrl, wrote }: IssueEditsQuery,
  since?: string,
): Promise<IssueEdit[]> {
  const found: IssueEdit[] = [];
  let after: string | null = null;
  for (let page = 0; page < maxPages; page += 1) {
    const variables = { owner: repository.owner, name: repository.name, number, after };
    const parameters: Record<string, unknown> = { baseUrl: graphqlBase(apiUrl), query, variables };
    const response = await api.query(parameters, editsResponse);
    if (response.errors !== undefined && !response.errors.every(({ type }) => type === 'NOT_FOUND'))
      throw historyError(number, response.errors[0]?.message);
    const edits = response.data?.repository?.issue?.userContentEdits;
    for (const node of edits?.nodes ?? []) {
      if (!node) continue;
      found.push(await editOf(node, wrote));
      if (since !== undefined && node.editedAt < since) return found;
    }
    if (!edits?.pageInfo.hasNextPage) return found;
    after = edits.pageInfo.endCursor ?? null;
  }
  return found;
}

async function editOf(
  { editedAt, diff, editor }: z.infer<typeof editNode>,
  wrote: IssueEditsQuery['wrote'],
): Promise<IssueEdit> {
  const body = diff === null || diff === undefined ? null : withLineFeeds(diff);
  if (!editor) return { at: editedAt, by: null, body };
  const author = authorOf(editor);
  return { at: editedAt, by: { ...author, ours: await wrote(author) }, body };
}

/** Adds the `[bot]` suffix, which REST includes and GraphQL omits. */
export function authorOf({ __typename, login }: { readonly __typename: string; readonly login: string }): Author {
  const isBot = __typename === 'Bot';
  return { login: isBot && !login.endsWith('[bot]') ? `${login}[bot]` : login, type: __typename };
}

/** Enterprise Server serves GraphQL under `/api`, not `/api/v3`. */
export const graphqlBase = (apiUrl: string): string => apiUrl.replace(/\/api\/v3\/?$/, '/api').replace(/\/+$/, '');

const historyError = (number: number, message = 'no reason given'): LockkeeperError =>
  new LockkeeperError({
    code: 'CODE_HOST',
    message: `Cannot read the edit history of issue #${number} from GitHub: ${message}`,
  });
