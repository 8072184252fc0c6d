/** What CI reports on a commit: the check runs and check suites of other apps, and commit statuses. */
import { crc32 } from 'node:zlib';
import { z } from 'zod';
import { iso } from '../kit/context.ts';
import { findOrThrow } from '../kit/edit.ts';
import { numeric } from '../kit/ids.ts';
import type { Json, SimRequest, SimResponse } from '../kit/message.ts';
import { accountShape, nodeId } from './accounts.ts';
import { appShape } from './app-shape.ts';
import { conclusions, latestChecks, suiteOf } from './checks.ts';
import { commitShape, resolve } from './commits.ts';
import { commonPayload } from './common-payload.ts';
import { githubError } from './errors.ts';
import { repositoryEdit } from './find-repository.ts';
import { checkSuiteShape } from './interaction-payloads.ts';
import { pageOf } from './pages.ts';
import type { Commit, CommitStatus, Context, Repository } from './state.ts';

/** `ref` is a commit or a branch. Default: the default branch. */
const report = { ref: z.string().optional(), name: z.string(), title: z.string().nullable().default(null) };

/** Each workflow run has a suite of its own. */
const suite = { app: z.string().default('github-actions'), workflowRun: z.int().default(1) };
const suiteId = (sha: string, app: string, workflowRun: number): number => crc32(`${sha} ${app} ${workflowRun}`);

const commitAt = (place: Repository, ref: string = place.defaultBranch): Commit =>
  findOrThrow(`commit ${ref}`, Object.values(place.commits), (each) => each === resolve(place, ref));

export const ciEdits = {
  /** Updates the unfinished check run of this name and suite, or adds one as a re-run does. Returns the input of `check_run.completed`. */
  'github.check': repositoryEdit(
    {
      ...report,
      state: z.enum(['queued', 'in_progress', 'waiting', ...conclusions]).default('success'),
      ...suite,
    },
    ({ ref, name, title, state, app, workflowRun }, place, ctx) => {
      const { sha } = commitAt(place, ref);
      const suite = suiteId(sha, app, workflowRun);
      const all = place.ciChecks ?? [];
      const open = all.find((each) => each.by?.suite === suite && each.name === name && each.status !== 'completed');
      const id = open?.id ?? numeric(ctx.source, 31_000_000_000);
      const progress = conclusions.includes(state)
        ? { status: 'completed', conclusion: state, completedAt: iso(ctx.now) }
        : { status: state, conclusion: null, completedAt: null };
      const detailsUrl = `https://github.com/${place.owner}/${place.name}/actions/runs/${workflowRun}/job/${id}`;
      const check = { id, sha, name, externalId: '', detailsUrl, startedAt: iso(ctx.now), by: { app, suite } };
      place.ciChecks = [
        ...all.filter((each) => each !== open),
        { ...check, ...progress, title, summary: title, text: null },
      ];
      return { id };
    },
  ),
  /** Keeps a suite open before its first job or between two, or ends that. Returns the input of `check_suite.completed`. */
  'github.suite': repositoryEdit(
    { ref: report.ref, ...suite, status: z.enum(['queued', 'pending', 'in_progress', 'completed']) },
    ({ ref, app, workflowRun, status }, place, ctx) => {
      const { sha } = commitAt(place, ref);
      const id = suiteId(sha, app, workflowRun);
      const others = (place.ciSuites ?? []).filter((each) => each.id !== id);
      place.ciSuites = [...others, { id, sha, app, status, createdAt: iso(ctx.now) }];
      return { sha };
    },
  ),
  /** Deletes what CI has reported, as GitHub does when the repository's retention period ends. */
  'github.expireChecks': repositoryEdit({}, (_input, place) => {
    Object.assign(place, { ciChecks: [], ciSuites: [], statuses: [] });
    return {};
  }),
  /** Posts a commit status. An app's `creator` ends in `[bot]`. Returns the input of the webhook `status`. */
  'github.status': repositoryEdit(
    {
      ...report,
      state: z.enum(['pending', 'success', 'failure', 'error']).default('success'),
      creator: z.string().default('kim'),
    },
    ({ ref, name, title, state, creator }, place, ctx) => {
      const id = numeric(ctx.source, 52_000_000_000);
      const status = {
        id,
        sha: commitAt(place, ref).sha,
        context: name,
        state,
        description: title,
        creator,
        at: ctx.now,
      };
      place.statuses = [...(place.statuses ?? []), status];
      return { id };
    },
  ),
};

/** A push gives every app that may write checks a suite, which stays `queued` until it has a run. */
export function listSuites(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const commit = resolve(repository, request.params['ref'] ?? '');
  if (!commit) return githubError(422, `No commit found for SHA: ${request.params['ref']}`);
  const { sha } = commit;
  const checks = [...repository.checks, ...(repository.ciChecks ?? [])].filter((each) => each.sha === sha);
  const set = (repository.ciSuites ?? []).filter((each) => each.sha === sha);
  const ids = [...new Set([suiteOf({ sha }), ...checks.map(suiteOf), ...set.map(({ id }) => id)])];
  const shapeOf = (id: number): Json => {
    const runs = latestChecks(checks.filter((each) => suiteOf(each) === id));
    const given = set.find((each) => each.id === id);
    const unfinished = runs.find((each) => each.status !== 'completed');
    const status = unfinished?.status ?? given?.status ?? (runs.length > 0 ? 'completed' : 'queued');
    const slug = given?.app ?? runs[0]?.by?.app;
    const result = runs.some((each) => each.conclusion === 'failure') ? 'failure' : 'success';
    return {
      ...checkSuiteShape(ctx, repository, sha),
      ...{ id, status, conclusion: status === 'completed' ? result : null, latest_check_runs_count: runs.length },
      created_at: given?.createdAt ?? iso(commit.at),
      app: { ...appShape(ctx), ...(slug && { id: ctx.state.app.id + 1, slug, name: slug }) },
    };
  };
  return pageOf(request, ctx, ids, (items) => ({ total_count: ids.length, check_suites: items.map(shapeOf) }));
}

/** Lists every status of a commit, newest first. */
export function listStatuses(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const sha = resolve(repository, request.params['ref'] ?? '')?.sha;
  const found = (repository.statuses ?? []).filter((each) => each.sha === sha).toReversed();
  return pageOf(request, ctx, found, (items) =>
    items.map((status) => ({
      ...statusFields(status),
      node_id: nodeId('SC', status.id),
      url: `${ctx.url}/repos/${repository.owner}/${repository.name}/statuses/${sha}`,
      creator: accountShape(ctx.url, status.creator),
    })),
  );
}

export function statusPayload({ id }: { readonly id: number }, ctx: Context, repository: Repository): Json {
  const status = findOrThrow(`status ${id}`, repository.statuses ?? [], (each) => each.id === id);
  return {
    ...statusFields(status),
    sha: status.sha,
    name: `${repository.owner}/${repository.name}`,
    commit: commitShape(ctx.url, repository, commitAt(repository, status.sha)),
    branches: [],
    ...commonPayload(ctx, repository, status.creator),
  };
}

function statusFields({ id, context, state, description, at }: CommitStatus): Json {
  return {
    id,
    context,
    state,
    description,
    target_url: null,
    avatar_url: null,
    created_at: iso(at),
    updated_at: iso(at),
  };
}
