/**
 * GitHub's API, checked against its OpenAPI spec. "Docs" marks behavior taken from GitHub's prose documentation:
 *
 * - G1 Errors are `{message, documentation_url, status}`; validation errors add `errors: [{resource, field, code, message}]`. Docs. Not
 * verified.
 * - G2 Repositories are found by owner and name, or at `/repositories/{id}`, to which former names redirect. Names verified; ids not.
 * - G3 Contents are base64 in 60-character lines, or raw with `application/vnd.github.raw+json`. Above 1 MiB, the JSON has `encoding: none`.
 * Shape verified; limit not.
 * - G4 Lists take `per_page` (default 30, maximum 100) and `page`, and return Link headers. Verified.
 * - G5 A comment over 65,536 characters returns 422. Not verified.
 * - G6 Check summary and text are limited to 65,535 bytes (github/docs#35252). `completed` and a conclusion imply each other. A check has up
 * to three buttons (label and identifier 20 characters, description 40), which an update keeps if omitted. Limits verified; byte unit and kept
 * buttons not.
 * - G7 `filter=latest`, the default, lists the newest check of each name; `all` lists every one. Parameter verified.
 * - G8 A commit's pull requests are the one that merged it, or else the open ones containing it. Docs. Not verified.
 * - G9 `compare` returns identical, ahead, behind or diverged, or 404 for unrelated commits. Statuses verified; 404 not.
 * - G10 App routes need a JWT valid for up to ten minutes; the simulator ignores its signature. Installation tokens last an hour. Not
 * verified.
 * - G11 A fork pull request's commits are readable through the base repository. Not verified.
 * - G12 `permission` reports `maintain` as `write` and `triage` as `read`; `role_name` has the exact or custom role. No access is `none`
 * (`read` if public); an unknown user is 404. Docs. Not verified.
 * - G13 Deliveries are listed newest first with a Link cursor. Redelivery returns 202 and keeps the guid. Status 0 means no response. Shape
 * verified; behavior not.
 * - G14 The App, its webhook settings (secret masked) and its installations match the docs. Installation shape verified; the rest not.
 * - G15 `GET /user` returns a token's login. Signing in takes an exact callback URL and optional PKCE, and gives a single-use code for an
 * eight-hour token. Errors of the exchange have status 200. That token lists only repositories with explicit access. Docs. Not verified.
 * - G16 Team membership includes child teams. Invitees are `pending`; non-members and unknown teams are 404. Without the Members permission,
 * 403. Docs. Not verified.
 * - G17 Issues are listed by label and state, and accept new labels. Disabled and deleted issues return 410 with different messages. Without
 * permission, 403. Docs. Not verified.
 * - G18 `userContentEdits` is newest first, includes the original body, and is empty for unedited issues. `diff` is the full body, or null if
 * deleted. App logins lack `[bot]`. From the schema and other clients. Not verified.
 * - G19 Tarballs redirect to another host with a short-lived URL token. They match `git archive`, under one top folder. Trees list omitted
 * files, and blobs are base64. Docs. Not verified.
 * - G20 Reopening or re-running a completed check leaves it completed (Mergifyio/mergify#1989). Later checks have higher ids, and branch
 * protection reads the latest per name. Not verified.
 * - G21 `merge_group` is sent for `gh-readonly-queue/<base>/pr-<number>-<sha>` to Apps with the Merge queues permission. One bot push can
 * merge several pull requests within 30 seconds. `added_to_merge_queue` names who queued each. Payload verified; behavior not.
 * - G22 A manifest code is exchanged once for the new App's key and webhook secret, and the App can update its webhook. Not verified against the spec.
 * - G23 A commit's history, an installation's repositories and a repository's activity are paged lists. A history with `path` has only the
 *   commits that change it. Not verified against the spec.
 * - G24 A comparison's first page lists up to 300 files, changed since the merge base, and does not say if there are
 *   more. A renamed file has `previous_filename`. Docs. Not verified.
 * - G25 A commit's statuses are listed newest first, and an app's creator is `<slug>[bot]`. Each workflow run has its own check suite, to which
 *   a re-run adds a check run with a higher id. An app's suite is `queued` until it has a run. Order and suites from the docs. Not verified.
 * - G26 A deployment merges the default branch unless `auto_merge` is false, and needs passing checks unless `required_contexts` is given. A
 *   status has up to 140 characters. Success ends earlier lasting, non-production deployments unless `auto_inactive` is false. Docs. Not verified.
 * - G27 A sign-in's code is used once, with PKCE, and is refused with status 200. A user's token lists only the App's repositories in which the
 *   user has a role, public or not, and `permissions` gives that role. Docs. Not verified.
 */

import { ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import type { Handler, Routes } from '../kit/router.ts';
import { nodeId } from './accounts.ts';
import { createToken, getApp, getHookConfig, getInstallation, listInstallations } from './app.ts';
import { createCheck, getCheck, listChecks, updateCheck } from './checks.ts';
import { listStatuses, listSuites } from './ci.ts';
import { createComment, deleteComment, getComment, listComments, updateComment } from './comments.ts';
import { commitShape, resolve } from './commits.ts';
import { compare, listCommits } from './compare.ts';
import { getContents } from './contents.ts';
import { listDeliveries, requestRedelivery } from './deliveries.ts';
import { createDeployment, createDeploymentStatus, listDeploymentStatuses, listDeployments } from './deployments.ts';
import { githubError, notFound } from './errors.ts';
import { graphql } from './graphql.ts';
import { listActivity, listInstalledRepositories } from './inventory.ts';
import { createIssue, getIssue, listIssues, updateIssue } from './issues.ts';
import { getTimeline } from './merge-queue.ts';
import { pageOf } from './pages.ts';
import { getPermission } from './permission.ts';
import { pullShape, pullsWith, simplePullShape } from './pulls.ts';
import { registrationRoutes, updateHookConfig } from './registration.ts';
import { fullRepositoryShape } from './repository-shape.ts';
import { signInRoutes } from './sign-in.ts';
import type { Context, Repository } from './state.ts';
import { download, getTarball } from './tarball.ts';
import { getMembership } from './teams.ts';
import { testMerge } from './test-merge.ts';
import { getTree } from './trees.ts';
import { isHiddenFromUser, userPermissions, userRoutes } from './users.ts';

type InRepository = (request: SimRequest, ctx: Context, repository: Repository) => SimResponse;

const inRepository: Record<string, InRepository> = {
  'GET ': (request, ctx, repository) =>
    ok({ ...fullRepositoryShape(ctx.url, repository), ...userPermissions(request, ctx, repository) }),
  'GET /installation': getInstallation,
  'GET /activity': listActivity,
  'GET /contents/:path+': getContents,
  'GET /tarball/:ref+': getTarball,
  'GET /git/trees/:sha': getTree,
  'GET /pulls': listPulls,
  'GET /pulls/:number': getPull,
  'GET /commits': listCommits,
  'GET /commits/:sha/pulls': pullsOfCommit,
  'GET /commits/:ref/check-runs': listChecks,
  'GET /commits/:ref/check-suites': listSuites,
  'GET /commits/:ref/statuses': listStatuses,
  'GET /commits/:ref+': getCommit,
  'GET /branches/:branch+': getBranch,
  'GET /git/ref/:ref+': getRef,
  'GET /collaborators/:login/permission': getPermission,
  'GET /compare/:basehead+': compare,
  'GET /issues': listIssues,
  'POST /issues': createIssue,
  'GET /issues/:number': getIssue,
  'PATCH /issues/:number': updateIssue,
  'GET /issues/comments/:comment': getComment,
  'PATCH /issues/comments/:comment': updateComment,
  'DELETE /issues/comments/:comment': deleteComment,
  'GET /issues/:number/comments': listComments,
  'POST /issues/:number/comments': createComment,
  'GET /issues/:number/timeline': getTimeline,
  'GET /deployments': listDeployments,
  'POST /deployments': createDeployment,
  'GET /deployments/:deployment/statuses': listDeploymentStatuses,
  'POST /deployments/:deployment/statuses': createDeploymentStatus,
  'POST /check-runs': createCheck,
  'GET /check-runs/:check': getCheck,
  'PATCH /check-runs/:check': updateCheck,
};

export const githubRoutes: Routes<Context> = {
  ...registrationRoutes,
  ...signInRoutes,
  ...userRoutes,
  'POST /graphql': graphql,
  // Enterprise Server's path.
  'POST /api/graphql': graphql,
  'GET /codeload/:owner/:repo/legacy.tar.gz/:sha': download,
  'GET /installation/repositories': listInstalledRepositories,
  'GET /app': getApp,
  'GET /app/hook/config': getHookConfig,
  'PATCH /app/hook/config': updateHookConfig,
  'GET /app/installations': listInstallations,
  'GET /app/hook/deliveries': listDeliveries,
  'POST /app/hook/deliveries/:delivery/attempts': requestRedelivery,
  'POST /app/installations/:installation/access_tokens': createToken,
  'GET /orgs/:org/teams/:team/memberships/:login': getMembership,
  ...under(
    '/repos/:owner/:repo',
    ({ owner, name }, params) =>
      `${owner}/${name}`.toLowerCase() === `${params['owner']}/${params['repo']}`.toLowerCase(),
  ),
  ...under('/repositories/:id', ({ id }, params) => id === Number(params['id'])),
};

/** Redirects a former repository name to its id: 301 for reads, 307 for writes. */
function moved(request: SimRequest, ctx: Context): SimResponse {
  const former = `${request.params['owner']}/${request.params['repo']}`.toLowerCase();
  const repository = ctx.state.repositories.find((each) =>
    each.formerNames?.some((name) => name.toLowerCase() === former),
  );
  if (repository === undefined) return notFound();
  const rest = request.path.split('/').slice(4).join('/');
  const query = request.query.size === 0 ? '' : `?${request.query}`;
  const location = `${ctx.url}/repositories/${repository.id}${rest === '' ? '' : `/${rest}`}${query}`;
  return {
    status: request.method === 'GET' ? 301 : 307,
    headers: { location },
    body: { message: 'Moved Permanently', url: location },
  };
}

/** Mounts the repository routes under a base path. */
function under(
  base: string,
  isNamed: (repository: Repository, params: SimRequest['params']) => boolean,
): Routes<Context> {
  const handlers = Object.entries(inRepository).map(([key, handle]) => {
    const handler: Handler<Context> = (request, ctx) => {
      const repository = ctx.state.repositories.find((each) => isNamed(each, request.params));
      if (repository === undefined) return moved(request, ctx);
      return isHiddenFromUser(request, ctx, repository) ? notFound() : handle(request, ctx, repository);
    };
    return [key.replace(' ', ` ${base}`), handler];
  });
  return Object.fromEntries(handlers);
}

function listPulls(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const state = request.query.get('state') ?? 'open';
  const head = request.query.get('head');
  const base = request.query.get('base');
  const found = repository.pulls
    .filter((pull) => state === 'all' || pull.open === (state === 'open'))
    .filter((pull) => head === null || head === `${pull.fork?.owner ?? repository.owner}:${pull.branch}`)
    .filter((pull) => base === null || base === pull.base)
    .toReversed();
  if (request.query.get('sort') === 'updated')
    found.sort((a, b) => (request.query.get('direction') === 'asc' ? 1 : -1) * (a.updatedAt - b.updatedAt));
  return pageOf(request, ctx, found, (items) => items.map((pull) => simplePullShape(ctx.url, repository, pull)));
}

function getPull(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const pull = repository.pulls.find((each) => each.number === Number(request.params['number']));
  return pull === undefined
    ? notFound()
    : ok({ ...pullShape(ctx.url, repository, pull), ...testMerge(ctx, repository, pull) });
}

function pullsOfCommit(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const sha = request.params['sha'] ?? '';
  if (repository.commits[sha] === undefined) return githubError(422, `No commit found for SHA: ${sha}`);
  return pageOf(request, ctx, pullsWith(repository, sha), (items) =>
    items.map((pull) => simplePullShape(ctx.url, repository, pull)),
  );
}

function getCommit(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const ref = request.params['ref'] ?? '';
  const commit = resolve(repository, ref);
  if (commit === undefined) return githubError(422, `No commit found for SHA: ${ref}`);
  const stats = { additions: 0, deletions: 0, total: 0 };
  return ok({ ...commitShape(ctx.url, repository, commit), stats, files: [] });
}

function getBranch(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const name = request.params['branch'] ?? '';
  const commit = repository.commits[repository.branches[name] ?? ''];
  if (commit === undefined) return githubError(404, 'Branch not found');
  const self = `${ctx.url}/repos/${repository.owner}/${repository.name}/branches/${name}`;
  return ok({
    name,
    commit: commitShape(ctx.url, repository, commit),
    _links: { self, html: `https://github.com/${repository.owner}/${repository.name}/tree/${name}` },
    protected: false,
    protection: { enabled: false, required_status_checks: { enforcement_level: 'off', contexts: [], checks: [] } },
    protection_url: `${self}/protection`,
  });
}

function getRef(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const ref = request.params['ref'] ?? '';
  const sha = ref.startsWith('heads/') ? repository.branches[ref.slice('heads/'.length)] : undefined;
  if (sha === undefined) return notFound();
  const api = `${ctx.url}/repos/${repository.owner}/${repository.name}`;
  return ok({
    ref: `refs/${ref}`,
    node_id: nodeId('REF', ref),
    url: `${api}/git/refs/${ref}`,
    object: { sha, type: 'commit', url: `${api}/git/commits/${sha}` },
  });
}
