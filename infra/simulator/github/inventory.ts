import { iso } from '../kit/context.ts';
import { type Json, ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { accountShape, actorOf, nodeId } from './accounts.ts';
import { pageOf } from './pages.ts';
import { repositoryShape } from './repository-shape.ts';
import type { Context, PullRequest, Repository } from './state.ts';

/** `GET /installation/repositories`. */
export function listInstalledRepositories(request: SimRequest, ctx: Context): SimResponse {
  const installed = ctx.state.repositories.filter((each) => each.installed);
  return pageOf(request, ctx, installed, (items) => ({
    total_count: installed.length,
    repository_selection: 'selected',
    repositories: items.map((each) => repositoryShape(ctx.url, each)),
  }));
}

/** `GET /activity`, with only a branch's last push. The pusher is whoever merged or committed the tip. */
export function listActivity(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const ref = request.query.get('ref') ?? '';
  const tip = repository.commits[repository.branches[ref.replace(/^refs\/heads\//, '')] ?? ''];
  if (!tip) return ok([]);
  const merged = repository.pulls.find(({ mergedAs }) => mergedAs?.commit === tip.sha);
  const actor = accountShape(ctx.url, merged?.mergedBy ?? tip.committer ?? tip.author ?? 'kim');
  const push = {
    ref,
    before: tip.parents[0] ?? '0'.repeat(40),
    after: tip.sha,
    timestamp: iso(tip.at),
    activity_type: merged ? 'pr_merge' : 'push',
  };
  return ok([{ id: 1, node_id: nodeId('RA', tip.sha), ...push, actor }]);
}

/** The GraphQL query `RepositoryStates`. An unknown or inaccessible id gives null and an error, beside the other results. */
export function repositoryStates(request: SimRequest, { state }: Context): SimResponse {
  const { query, variables } = request.body as { query: string; variables: { ids: string[]; after?: string | null } };
  const size = Math.min(Number(/first: (\d+)/.exec(query)?.[1]), state.settings.pageSize);
  const found = variables.ids.map((id) =>
    state.repositories.find((each) => each.installed && nodeId('R', each.id) === id),
  );
  const errors = variables.ids.flatMap((id, at) => {
    const message = `Could not resolve to a node with the global id of '${id}'`;
    return found[at] ? [] : [{ type: 'NOT_FOUND', path: ['nodes', at], message }];
  });
  const nodes = found.map((repository) =>
    repository ? stateShape(repository, Number(variables.after ?? 0), size) : null,
  );
  return ok({ data: { nodes }, ...(errors.length > 0 && { errors }) });
}

function stateShape(repository: Repository, start: number, size: number): Json {
  const { defaultBranch, branches, commits, pulls, createdAt } = repository;
  const tip = branches[defaultBranch];
  const open = pulls.filter((pull) => pull.open);
  const end = Math.min(start + size, open.length);
  return {
    pushedAt: iso(Math.max(createdAt, ...Object.values(branches).map((sha) => commits[sha]?.at ?? 0))),
    defaultBranchRef: tip === undefined ? null : { name: defaultBranch, target: { oid: tip } },
    pullRequests: {
      pageInfo: { hasNextPage: end < open.length, endCursor: end > start ? String(end) : null },
      nodes: open.slice(start, end).map(pullNode),
    },
  };
}

function pullNode({ number, head, branch, base, fork, updatedAt, author = 'kim' }: PullRequest): Json {
  return {
    number,
    headRefOid: head,
    headRefName: branch,
    baseRefName: base,
    isCrossRepository: fork !== undefined,
    updatedAt: iso(updatedAt),
    author: actorOf(fork?.owner ?? author),
  };
}
