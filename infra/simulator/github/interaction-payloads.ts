import { iso } from '../kit/context.ts';
import { findOrThrow } from '../kit/edit.ts';
import type { Json } from '../kit/message.ts';
import { accountShape, nodeId } from './accounts.ts';
import { appShape } from './app-shape.ts';
import { checkShape } from './checks.ts';
import { addComment, commentShape } from './comments.ts';
import { commonPayload } from './common-payload.ts';
import type { Context, Repository } from './state.ts';

/** `check_run.rerequested`: a user clicked "Re-run". The check run stays completed. */
export function checkRunPayload(ctx: Context, repository: Repository, id: number, sender: string): Json {
  const check = findOrThrow(`check run ${id}`, repository.checks, (each) => each.id === id);
  const check_suite = { ...suite(ctx, repository, check.sha), app: appShape(ctx) };
  return {
    action: 'rerequested',
    check_run: { ...checkShape(ctx, repository, check), check_suite },
    ...commonPayload(ctx, repository, sender),
  };
}

/** `check_run.requested_action`: a user clicked a button, possibly on an outdated page. */
export function requestedActionPayload(
  ctx: Context,
  repository: Repository,
  id: number,
  identifier: string,
  sender: string,
): Json {
  const check = findOrThrow(`check run ${id}`, repository.checks, (each) => each.id === id);
  const check_suite = { ...suite(ctx, repository, check.sha), app: appShape(ctx) };
  const check_run = { ...checkShape(ctx, repository, check), check_suite };
  return {
    action: 'requested_action',
    check_run,
    requested_action: { identifier },
    ...commonPayload(ctx, repository, sender),
  };
}

/** `check_suite` `rerequested`: "Re-run all checks" of a commit. */
export function checkSuitePayload(ctx: Context, repository: Repository, sha: string, sender: string): Json {
  const commit = findOrThrow(`commit ${sha}`, Object.values(repository.commits), (each) => each.sha === sha);
  const checks = repository.checks.filter((each) => each.sha === sha);
  const person = { name: 'Kim', email: 'kim@acme.example' };
  const shown = suite(ctx, repository, sha);
  return {
    action: 'rerequested',
    check_suite: {
      ...shown,
      app: appShape(ctx),
      latest_check_runs_count: checks.length,
      check_runs_url: `${shown['url']}/check-runs`,
      head_commit: {
        id: sha,
        tree_id: sha,
        message: commit.message,
        timestamp: iso(commit.at),
        author: person,
        committer: person,
      },
    },
    ...commonPayload(ctx, repository, sender),
  };
}

function suite(ctx: Context, repository: Repository, sha: string): Json {
  const id = 40_000_000_000 + (Number.parseInt(sha.slice(0, 6), 16) % 1_000_000);
  const branch = Object.entries(repository.branches).find(([, tip]) => tip === sha)?.[0] ?? null;
  const url = `${ctx.url}/repos/${repository.owner}/${repository.name}/check-suites/${id}`;
  const times = { created_at: iso(ctx.now), updated_at: iso(ctx.now) };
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
    ...times,
  };
}

/** Creates a comment and returns its `issue_comment.created` payload. */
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
  const url = `${api}/issues/${number}`;
  const issue = {
    url,
    repository_url: api,
    labels_url: `${url}/labels{/name}`,
    comments_url: `${url}/comments`,
    events_url: `${url}/events`,
    html_url: html,
    id: pull.id,
    node_id: nodeId('PR', pull.id),
    number,
    title: pull.title,
    user: accountShape(ctx.url, 'kim'),
    labels: [],
    state: pull.open ? 'open' : 'closed',
    locked: false,
    assignee: null,
    assignees: [],
    milestone: null,
    comments: repository.comments.filter((each) => each.issue === number).length,
    created_at: iso(pull.createdAt),
    updated_at: iso(pull.updatedAt),
    closed_at: pull.closedAt === undefined ? null : iso(pull.closedAt),
    author_association: 'MEMBER',
    body: null,
    pull_request: {
      url: `${api}/pulls/${number}`,
      html_url: html,
      diff_url: `${html}.diff`,
      patch_url: `${html}.patch`,
      merged_at: pull.merged ? iso(pull.updatedAt) : null,
    },
  };
  return { action: 'created', issue, comment, ...commonPayload(ctx, repository, author) };
}
