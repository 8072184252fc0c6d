import { iso } from '../kit/context.ts';
import { findOrThrow } from '../kit/edit.ts';
import type { Json } from '../kit/message.ts';
import { nodeId } from './accounts.ts';
import { appShape } from './app-shape.ts';
import { checkShape, suiteOf } from './checks.ts';
import { addComment, commentShape } from './comments.ts';
import { headCommitShape } from './commits.ts';
import { issueShape } from './issues.ts';
import type { Context, Repository } from './state.ts';

/** The check run in a webhook about its completion, or a click on "Re-run" or on one of its buttons. It stays completed. */
export function clickedCheckShape(ctx: Context, repository: Repository, id: number): Json {
  const check = findOrThrow(
    `check run ${id}`,
    [...repository.checks, ...(repository.ciChecks ?? [])],
    (each) => each.id === id,
  );
  return { ...checkShape(ctx, repository, check), check_suite: suite(ctx, repository, check.sha) };
}

/** The check suite in a webhook about "Re-run all checks" of a commit. */
export function checkSuiteShape(ctx: Context, repository: Repository, sha: string): Json {
  const commit = findOrThrow(`commit ${sha}`, Object.values(repository.commits), (each) => each.sha === sha);
  const shown = suite(ctx, repository, sha);
  return {
    ...shown,
    latest_check_runs_count: repository.checks.filter((each) => each.sha === sha).length,
    check_runs_url: `${shown['url']}/check-runs`,
    head_commit: headCommitShape(sha, commit.message, commit.at),
  };
}

function suite(ctx: Context, repository: Repository, sha: string): Json {
  const id = suiteOf({ sha });
  const branch = Object.entries(repository.branches).find(([, tip]) => tip === sha)?.[0] ?? null;
  const url = `${ctx.url}/repos/${repository.owner}/${repository.name}/check-suites/${id}`;
  return {
    id,
    node_id: nodeId('CS', id),
    head_branch: branch,
    head_sha: sha,
    status: 'completed',
    conclusion: 'failure',
    url,
    before: repository.commits[sha]?.parents[0] ?? null,
    after: sha,
    pull_requests: [],
    created_at: iso(ctx.now),
    updated_at: iso(ctx.now),
    app: appShape(ctx),
  };
}

/** Creates a comment and returns it with its pull request, which this webhook shows as an issue. */
export function commentPayload(
  ctx: Context,
  repository: Repository,
  number: number,
  body: string,
  author: string,
): Json {
  const pull = findOrThrow(`pull request ${number}`, repository.pulls, (each) => each.number === number);
  const comment = commentShape(ctx, repository, addComment(ctx, repository, number, body, author));
  const api = `${ctx.url}/repos/${repository.owner}/${repository.name}`;
  const html = `https://github.com/${repository.owner}/${repository.name}/pull/${number}`;
  const asIssue = { ...pull, author: 'kim', body: '', labels: [], edits: [] };
  const { performed_via_github_app: _app, ...shared } = issueShape(ctx, repository, asIssue);
  const issue = {
    ...shared,
    html_url: html,
    node_id: nodeId('PR', pull.id),
    closed_at: pull.closedAt === undefined ? null : iso(pull.closedAt),
    body: null,
    pull_request: {
      url: `${api}/pulls/${number}`,
      html_url: html,
      diff_url: `${html}.diff`,
      patch_url: `${html}.patch`,
      merged_at: pull.merged ? iso(pull.updatedAt) : null,
    },
  };
  return { issue, comment };
}
