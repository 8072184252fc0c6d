import { iso } from '../kit/context.ts';
import { ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { actorOf } from './accounts.ts';
import { githubError } from './errors.ts';
import { repositoryStates } from './inventory.ts';
import { issuesOf } from './issues.ts';
import { prefetch, prefetchQueryOf } from './prefetch-query.ts';
import type { Context } from './state.ts';

/** Serves the state of repositories, or an issue's edit history, newest first. */
export function graphql(request: SimRequest, ctx: Context): SimResponse {
  const prefetchQuery = prefetchQueryOf(request);
  if (prefetchQuery) return prefetch(prefetchQuery, ctx);
  const { query, variables } = request.body as {
    query?: string;
    variables?: { owner: string; name: string; number: number; after?: string | null };
  };
  if (query?.startsWith('query RepositoryStates')) return repositoryStates(request, ctx);
  const first = Number(/userContentEdits\(first: (\d+)/.exec(query ?? '')?.[1]);
  if (variables === undefined || !(first > 0))
    return githubError(400, 'A query attribute must be specified and must be a string.');
  const repository = ctx.state.repositories.find(
    ({ owner, name }) => owner === variables.owner && name === variables.name,
  );
  const issue = repository && issuesOf(repository).find((each) => each.number === variables.number && !each.gone);
  if (!issue)
    return ok({
      data: { repository: null },
      errors: [{ type: 'NOT_FOUND', message: 'Could not resolve to an Issue.' }],
    });
  const all = issue.edits.toReversed();
  const start = Number(variables.after ?? 0);
  const nodes = all
    .slice(start, start + first)
    .map(({ at, editor, body }) => ({ editedAt: iso(at), diff: body, editor: actorOf(editor) }));
  const end = start + nodes.length;
  const pageInfo = { hasNextPage: end < all.length, endCursor: nodes.length === 0 ? null : String(end) };
  return ok({ data: { repository: { issue: { userContentEdits: { pageInfo, nodes } } } } });
}
