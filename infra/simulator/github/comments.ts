import { iso } from '../kit/context.ts';
import { takeOut } from '../kit/edit.ts';
import { numeric } from '../kit/ids.ts';
import { created, type Json, ok, type SimRequest, type SimResponse, stringOf } from '../kit/message.ts';
import { accountShape, nodeId } from './accounts.ts';
import { appShape, botOf } from './app-shape.ts';
import { invalid, notFound, refuseLongBody } from './errors.ts';
import { pageOf } from './pages.ts';
import type { Comment, Context, Repository } from './state.ts';

export function listComments(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const issue = issueOf(request, repository);
  if (issue === undefined) return notFound();
  const found = repository.comments.filter((comment) => comment.issue === issue);
  return pageOf(request, ctx, found, (items) => items.map((comment) => commentShape(ctx, repository, comment)));
}

export function createComment(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const issue = issueOf(request, repository);
  if (issue === undefined) return notFound();
  const body = stringOf(request.body, 'body') ?? '';
  return validate(body) ?? created(commentShape(ctx, repository, addComment(ctx, repository, issue, body, botOf(ctx))));
}

export function addComment(ctx: Context, repository: Repository, issue: number, body: string, author: string): Comment {
  const at = ctx.moment();
  const comment = { id: numeric(ctx.source, 2_600_000_000), issue, author, body, createdAt: at, updatedAt: at };
  repository.comments.push(comment);
  return comment;
}

export function getComment(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const comment = commentOf(request, repository);
  return comment === undefined ? notFound() : ok(commentShape(ctx, repository, comment));
}

export function updateComment(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const comment = commentOf(request, repository);
  if (comment === undefined) return notFound();
  const body = stringOf(request.body, 'body') ?? '';
  const wrong = validate(body);
  if (wrong !== undefined) return wrong;
  comment.body = body;
  comment.updatedAt = ctx.moment();
  return ok(commentShape(ctx, repository, comment));
}

export function deleteComment(request: SimRequest, _ctx: Context, repository: Repository): SimResponse {
  const comment = commentOf(request, repository);
  if (comment === undefined) return notFound();
  takeOut(repository.comments, comment);
  return { status: 204 };
}

const validate = (body: string): SimResponse | undefined =>
  body.trim() === '' ? invalid('IssueComment', 'body', 'missing_field') : refuseLongBody('IssueComment', body);

function issueOf(request: SimRequest, repository: Repository): number | undefined {
  const number = Number(request.params['number']);
  const isThere =
    repository.pulls.some((pull) => pull.number === number) ||
    repository.issues?.some((issue) => issue.number === number && !issue.gone);
  return isThere ? number : undefined;
}

function commentOf(request: SimRequest, repository: Repository): Comment | undefined {
  return repository.comments.find((comment) => comment.id === Number(request.params['comment']));
}

export function commentShape(ctx: Context, repository: Repository, comment: Comment): Json {
  const api = `${ctx.url}/repos/${repository.owner}/${repository.name}`;
  const bot = comment.author.endsWith('[bot]');
  return {
    url: `${api}/issues/comments/${comment.id}`,
    html_url: `https://github.com/${repository.owner}/${repository.name}/pull/${comment.issue}#issuecomment-${comment.id}`,
    issue_url: `${api}/issues/${comment.issue}`,
    id: comment.id,
    node_id: nodeId('IC', comment.id),
    user: accountShape(ctx.url, comment.author),
    created_at: iso(comment.createdAt),
    updated_at: iso(comment.updatedAt),
    body: comment.body,
    author_association: bot ? 'NONE' : 'MEMBER',
    performed_via_github_app: bot ? appShape(ctx) : null,
  };
}
