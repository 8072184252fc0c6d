import { iso } from '../kit/context.ts';
import { numeric } from '../kit/ids.ts';
import { created, type Json, objectOf, ok, type SimRequest, type SimResponse, stringOf } from '../kit/message.ts';
import { nodeId } from './accounts.ts';
import { appShape } from './app-shape.ts';
import { resolve } from './commits.ts';
import { githubError, invalid, notFound } from './errors.ts';
import { pageOf } from './pages.ts';
import { pullsWith } from './pulls.ts';
import type { CheckAction, CheckRun, Context, PullRequest, Repository } from './state.ts';

/** The longest summary and text, in UTF-8 bytes. */
const maxOutputBytes = 65_535;
/** GitHub's limits on check run buttons. */
const maxActions = 3;
const maxLengths = { label: 20, description: 40, identifier: 20 } as const;
export const conclusions = [
  'action_required',
  'cancelled',
  'failure',
  'neutral',
  'success',
  'skipped',
  'stale',
  'timed_out',
];
const statuses = ['queued', 'in_progress', 'completed', 'waiting', 'requested', 'pending'];

export function createCheck(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const name = stringOf(request.body, 'name');
  const sha = stringOf(request.body, 'head_sha');
  if (name === undefined || name === '') return invalid('CheckRun', 'name', 'missing_field');
  if (sha === undefined) return invalid('CheckRun', 'head_sha', 'missing_field');
  if (repository.commits[sha] === undefined) return githubError(422, `No commit found for SHA: ${sha}`);
  const wrong = validate(request.body, true);
  if (wrong !== undefined) return wrong;
  const check: CheckRun = {
    id: numeric(ctx.source, 31_000_000_000),
    sha,
    name,
    externalId: '',
    detailsUrl: null,
    status: 'queued',
    conclusion: null,
    startedAt: iso(ctx.now),
    completedAt: null,
    title: null,
    summary: null,
    text: null,
  };
  repository.checks.push(check);
  write(ctx, check, request.body);
  return created(checkShape(ctx, repository, check));
}

export function updateCheck(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const check = checkOf(request, repository);
  if (check === undefined) return notFound();
  const wrong = validate(request.body, false);
  if (wrong !== undefined) return wrong;
  write(ctx, check, request.body);
  return ok(checkShape(ctx, repository, check));
}

export function getCheck(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const check = checkOf(request, repository);
  return check === undefined ? notFound() : ok(checkShape(ctx, repository, check));
}

/** Lists a commit's check runs, newest first. The default `filter=latest` keeps one per name. */
export function listChecks(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const { query } = request;
  const commit = resolve(repository, request.params['ref'] ?? '');
  if (commit === undefined) return githubError(422, `No commit found for SHA: ${request.params['ref']}`);
  const name = query.get('check_name');
  const status = query.get('status');
  const app = query.get('app_id');
  const found = [...repository.checks, ...(repository.ciChecks ?? [])]
    .filter((each) => each.sha === commit.sha && each.name === (name ?? each.name))
    .filter((each) => each.status === (status ?? each.status))
    .filter(({ by }) => app === null || (!by && Number(app) === ctx.state.app.id))
    .toReversed();
  const kept =
    query.get('filter') === 'all'
      ? found
      : found.filter((each, index) => found.findIndex((other) => other.name === each.name) === index);
  return pageOf(request, ctx, kept, (items) => ({
    total_count: kept.length,
    check_runs: items.map((check) => checkShape(ctx, repository, check)),
  }));
}

/** What GitHub shows and branch protection reads: the latest check run of each name and commit. */
export const latestChecks = (checks: readonly CheckRun[] = []): CheckRun[] => [
  ...new Map(checks.map((check) => [`${check.sha} ${check.name}`, check])).values(),
];

function validate(body: unknown, fresh: boolean): SimResponse | undefined {
  const given = objectOf(body) ?? {};
  const { status, conclusion } = given;
  if (status !== undefined && !statuses.includes(String(status))) return invalid('CheckRun', 'status', 'invalid');
  if (conclusion !== undefined && !conclusions.includes(String(conclusion)))
    return invalid('CheckRun', 'conclusion', 'invalid');
  if (status === 'completed' && conclusion === undefined) return invalid('CheckRun', 'conclusion', 'missing_field');
  const wrong = validateActions(given['actions']);
  if (wrong !== undefined) return wrong;
  if (given['output'] === undefined) return undefined;
  const output = objectOf(given['output']);
  if (stringOf(output, 'summary') === undefined) return invalid('CheckRun', 'summary', 'missing_field');
  if (fresh && stringOf(output, 'title') === undefined) return invalid('CheckRun', 'title', 'missing_field');
  for (const field of ['title', 'summary', 'text']) {
    if (Buffer.byteLength(stringOf(output, field) ?? '') > maxOutputBytes) {
      return invalid('CheckRun', field, 'custom', `${field} exceeds a maximum bytesize of ${maxOutputBytes}`);
    }
  }
  return undefined;
}

function validateActions(actions: unknown): SimResponse | undefined {
  if (actions === undefined) return undefined;
  if (!Array.isArray(actions) || actions.length > maxActions)
    return invalid('CheckRun', 'actions', 'invalid', `Only ${maxActions} actions are allowed`);
  for (const action of actions) {
    for (const [field, most] of Object.entries(maxLengths)) {
      const text = stringOf(action, field);
      if (text === undefined || text === '' || [...text].length > most)
        return invalid('CheckRun', 'actions', 'invalid', `${field} takes 1 to ${most} characters`);
    }
  }
  return undefined;
}

function write(ctx: Context, check: CheckRun, body: unknown): void {
  const conclusion = stringOf(body, 'conclusion');
  const output = objectOf(objectOf(body)?.['output']);
  check.name = stringOf(body, 'name') ?? check.name;
  check.externalId = stringOf(body, 'external_id') ?? check.externalId;
  check.detailsUrl = stringOf(body, 'details_url') ?? check.detailsUrl;
  check.startedAt = stringOf(body, 'started_at') ?? check.startedAt;
  // A request to reopen a completed check succeeds, and the check stays completed.
  check.status =
    conclusion === undefined && check.status !== 'completed' ? (stringOf(body, 'status') ?? check.status) : 'completed';
  check.conclusion = check.status === 'completed' ? (conclusion ?? check.conclusion) : null;
  check.completedAt = check.status === 'completed' ? (stringOf(body, 'completed_at') ?? iso(ctx.now)) : null;
  check.title = stringOf(output, 'title') ?? check.title;
  check.summary = stringOf(output, 'summary') ?? check.summary;
  check.text = stringOf(output, 'text') ?? check.text;
  const actions = objectOf(body)?.['actions'];
  if (Array.isArray(actions)) check.actions = actions as CheckAction[];
}

function checkOf(request: SimRequest, repository: Repository): CheckRun | undefined {
  return repository.checks.find((each) => each.id === Number(request.params['check']));
}

/** An app has one suite for each commit. Only GitHub Actions has one for each workflow run. */
export const suiteOf = ({ sha, by }: Pick<CheckRun, 'sha' | 'by'>): number =>
  by?.suite ?? 40_000_000_000 + (Number.parseInt(sha.slice(0, 6), 16) % 1_000_000);

export function checkShape(ctx: Context, repository: Repository, check: CheckRun): Json {
  const api = `${ctx.url}/repos/${repository.owner}/${repository.name}`;
  const html = `https://github.com/${repository.owner}/${repository.name}/runs/${check.id}`;
  return {
    id: check.id,
    name: check.name,
    node_id: nodeId('CR', check.id),
    head_sha: check.sha,
    external_id: check.externalId,
    url: `${api}/check-runs/${check.id}`,
    html_url: html,
    details_url: check.detailsUrl ?? html,
    status: check.status,
    conclusion: check.conclusion,
    started_at: check.startedAt,
    completed_at: check.completedAt,
    output: {
      title: check.title,
      summary: check.summary,
      text: check.text,
      annotations_count: 0,
      annotations_url: `${api}/check-runs/${check.id}/annotations`,
    },
    check_suite: { id: suiteOf(check) },
    app: { ...appShape(ctx), ...(check.by && { id: ctx.state.app.id + 1, slug: check.by.app, name: check.by.app }) },
    pull_requests: pullsWith(repository, check.sha)
      .filter((pull) => pull.open && pull.head === check.sha && pull.fork === undefined)
      .map((pull) => minimalPull(api, repository, pull)),
  };
}

function minimalPull(url: string, repository: Repository, { id, number, branch, head, base }: PullRequest): Json {
  const repo = { id: repository.id, url, name: repository.name };
  return {
    id,
    number,
    url: `${url}/pulls/${number}`,
    head: { ref: branch, sha: head, repo },
    base: { ref: base, sha: repository.branches[base] ?? head, repo },
  };
}
