import { iso } from '../kit/context.ts';
import { numeric } from '../kit/ids.ts';
import { created, type Json, ok, type SimRequest, type SimResponse, stringOf } from '../kit/message.ts';
import { accountShape, nodeId } from './accounts.ts';
import { appShape, botOf } from './app-shape.ts';
import { githubError, invalid, notFound, refuseLongBody } from './errors.ts';
import { pageOf } from './pages.ts';
import type { Context, Issue, Repository } from './state.ts';

/** Pull requests share issue numbers but are stored separately. */
export const issuesOf = (repository: Repository): Issue[] => (repository.issues ??= []);

export function listIssues(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  if (repository.issuesOff) return off(repository);
  const state = request.query.get('state') ?? 'open';
  const labels = (request.query.get('labels') ?? '').split(',').filter((label) => label !== '');
  const found = issuesOf(repository)
    .filter((issue) => !issue.gone && (state === 'all' || issue.open === (state === 'open')))
    .filter((issue) => labels.every((label) => issue.labels.includes(label)));
  if (request.query.get('direction') !== 'asc') found.reverse();
  return pageOf(request, ctx, found, (items) => items.map((issue) => issueShape(ctx, repository, issue)));
}

export function getIssue(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const issue = issuesOf(repository).find((each) => each.number === Number(request.params['number']));
  if (issue?.gone) return githubError(410, 'This issue was deleted');
  if (repository.issuesOff) return off(repository);
  return issue === undefined ? notFound() : ok(issueShape(ctx, repository, issue));
}

export function createIssue(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  if (repository.issuesOff) return off(repository);
  const [title = '', body = ''] = [stringOf(request.body, 'title'), stringOf(request.body, 'body')];
  const wrong = complaint(title, body);
  if (wrong !== undefined) return wrong;
  const labels = (request.body as { labels?: string[] }).labels ?? [];
  const at = ctx.moment();
  const ids = { id: numeric(ctx.source, 2_700_000_000), number: nextNumber(repository) };
  const issue = {
    ...ids,
    title,
    body,
    labels,
    author: botOf(ctx),
    open: true,
    createdAt: at,
    updatedAt: at,
    edits: [],
  };
  issuesOf(repository).push(issue);
  return created(issueShape(ctx, repository, issue));
}

export function updateIssue(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const issue = issuesOf(repository).find((each) => each.number === Number(request.params['number']) && !each.gone);
  if (repository.issuesOff) return off(repository);
  if (issue === undefined) return notFound();
  const given = request.body as { title?: string; body?: string; state?: string };
  const { title = issue.title, body = issue.body, state } = given;
  const wrong = complaint(title, body);
  if (wrong !== undefined) return wrong;
  issue.title = title;
  editBody(ctx, issue, body, botOf(ctx));
  if (state !== undefined) issue.open = state === 'open';
  issue.updatedAt = ctx.moment();
  return ok(issueShape(ctx, repository, issue));
}

/** The number of the next issue or pull request. */
export const nextNumber = ({ pulls, issues = [] }: Repository): number =>
  Math.max(0, ...[...pulls, ...issues].map(({ number }) => number)) + 1;

/** Updates the body and edit history. The first edit also records the original body. */
export function editBody(ctx: Context, issue: Issue, body: string, editor: string): void {
  if (body === issue.body) return;
  const at = ctx.moment();
  if (issue.edits.length === 0) issue.edits.push({ at: issue.createdAt, editor: issue.author, body: issue.body });
  issue.edits.push({ at, editor, body });
  issue.body = body;
  issue.updatedAt = at;
}

const off = ({ owner, name }: Repository): SimResponse => githubError(410, `Issues are disabled for ${owner}/${name}`);

const complaint = (title: string, body: string): SimResponse | undefined =>
  title.trim() === '' ? invalid('Issue', 'title', 'missing_field') : refuseLongBody('Issue', body);

export function issueShape(ctx: Context, repository: Repository, issue: Issue): Json {
  const api = `${ctx.url}/repos/${repository.owner}/${repository.name}`;
  const url = `${api}/issues/${issue.number}`;
  const bot = issue.author.endsWith('[bot]');
  return {
    url,
    repository_url: api,
    labels_url: `${url}/labels{/name}`,
    comments_url: `${url}/comments`,
    events_url: `${url}/events`,
    html_url: `https://github.com/${repository.owner}/${repository.name}/issues/${issue.number}`,
    id: issue.id,
    node_id: nodeId('I', issue.id),
    number: issue.number,
    title: issue.title,
    user: accountShape(ctx.url, issue.author),
    labels: issue.labels.map((name) => ({ name, color: 'ededed', default: false })),
    state: issue.open ? 'open' : 'closed',
    locked: false,
    assignee: null,
    assignees: [],
    milestone: null,
    comments: repository.comments.filter((each) => each.issue === issue.number).length,
    created_at: iso(issue.createdAt),
    updated_at: iso(issue.updatedAt),
    closed_at: issue.open ? null : iso(issue.updatedAt),
    author_association: bot ? 'NONE' : 'MEMBER',
    body: issue.body,
    performed_via_github_app: bot ? appShape(ctx) : null,
  };
}
