import { numberOf, objectOf, ok, type SimRequest, type SimResponse, stringOf } from '../kit/message.ts';
import { type BuildInput, settleBuilds, startBuild } from './builds.ts';
import { findProject } from './projects.ts';
import { deploymentShape, listedDeployment, paginationShape, vercelError } from './shapes.ts';
import type { Context, VercelDeployment, VercelLink, VercelProject } from './state.ts';

type Placed = { readonly project: VercelProject; readonly deployment: VercelDeployment };

export function listDeployments(request: SimRequest, ctx: Context): SimResponse {
  const { query } = request;
  const wanted = query.get('projectId');
  const only = wanted === null ? undefined : findProject(ctx, wanted, query.get('teamId'));
  if (wanted !== null && only === undefined) return vercelError(404, 'not_found', 'Project not found.');
  if (only !== undefined) noticePush(query, ctx, only);
  const projects = only === undefined ? ctx.state.projects : [only];
  const until = numberOf(query, 'until', Number.MAX_SAFE_INTEGER, 0, Number.MAX_SAFE_INTEGER);
  const since = numberOf(query, 'since', -1, 0, Number.MAX_SAFE_INTEGER);
  const found = every(ctx, projects)
    .filter(({ deployment }) => deployment.createdAt < until && deployment.createdAt > since)
    .filter(({ deployment }) => passes(query, deployment))
    .toSorted((a, b) => b.deployment.createdAt - a.deployment.createdAt);
  const page = found.slice(0, Math.min(numberOf(query, 'limit', 20, 1, 100), ctx.state.settings.pageSize));
  const times = page.map(({ deployment }) => deployment.createdAt);
  const deployments = page.map(({ project, deployment }) => listedDeployment(project, deployment));
  return ok({ deployments, pagination: paginationShape(times, found.length) });
}

export function getDeployment(request: SimRequest, ctx: Context): SimResponse {
  const wanted = request.params['deployment'];
  const found = every(ctx, ctx.state.projects).find(
    ({ deployment }) => deployment.id === wanted || deployment.url === wanted,
  );
  return found === undefined ? unknown() : ok(deploymentShape(found.project, found.deployment));
}

export function createDeployment(request: SimRequest, ctx: Context): SimResponse {
  const body = objectOf(request.body) ?? {};
  const wanted = stringOf(body, 'project') ?? stringOf(body, 'name');
  const target = stringOf(body, 'target') === 'production' ? 'production' : null;
  const again = stringOf(body, 'deploymentId');
  if (again !== undefined) {
    const found = every(ctx, ctx.state.projects).find(({ deployment }) => deployment.id === again);
    if (found === undefined) return unknown();
    const { sha, branch, target: former } = found.deployment;
    return started(ctx, found.project, { sha, branch, target: target ?? former, source: 'redeploy' });
  }
  const project = wanted === undefined ? undefined : findProject(ctx, wanted, request.query.get('teamId'));
  if (project === undefined) return vercelError(404, 'not_found', 'Project not found.');
  const git = objectOf(body['gitSource']);
  const sha = stringOf(git, 'sha');
  const branch = stringOf(git, 'ref');
  if (git === undefined || branch === undefined || sha === undefined)
    return vercelError(400, 'bad_request', 'Invalid request: `gitSource` needs type, ref and sha.');
  if (project.link === undefined) return vercelError(400, 'bad_request', 'The project has no linked repository.');
  if (stringOf(git, 'type') !== 'github' || !linked(project.link, git))
    return vercelError(400, 'incorrect_git_source_info', 'The provided git source is not the linked repository.');
  const named = stringOf(body, 'customEnvironmentSlugOrId');
  const custom = project.customEnvironments?.find((slug) => named === slug || named === `env_${slug}`);
  if (named !== undefined && custom === undefined)
    return vercelError(404, 'not_found', 'Custom environment not found.');
  const environment = custom === undefined ? {} : { customEnvironmentId: `env_${custom}` };
  const meta = objectOf(body['meta']) ?? {};
  return started(ctx, project, { sha, branch, target, source: 'api-trigger-git-deploy', meta, ...environment });
}

function linked(link: VercelLink, git: Record<string, unknown>): boolean {
  if (git['repoId'] !== undefined) return String(git['repoId']) === String(link.repoId);
  return git['org'] === link.org && git['repo'] === link.repo;
}

function started(ctx: Context, project: VercelProject, input: BuildInput): SimResponse {
  return ok(deploymentShape(project, startBuild(ctx, project, input)));
}

/** The first query about an unknown commit starts its build (V13). */
function noticePush(query: URLSearchParams, ctx: Context, project: VercelProject): void {
  const sha = query.get('sha');
  if (sha === null || project.link === undefined || ctx.state.settings.builds === 'never') return;
  if (project.deployments.some((each) => each.sha === sha)) return;
  const target = query.get('target') === 'production' ? 'production' : null;
  startBuild(ctx, project, { sha, branch: query.get('branch') ?? 'unknown', target, source: 'git' });
}

function passes(query: URLSearchParams, deployment: VercelDeployment): boolean {
  const target = query.get('target');
  const states = query.get('state')?.split(',');
  return (
    (query.get('sha') ?? deployment.sha) === deployment.sha &&
    (query.get('branch') ?? deployment.branch) === deployment.branch &&
    (target === null || target === (deployment.target ?? 'preview')) &&
    (states === undefined || states.includes(deployment.state))
  );
}

/** All deployments of these projects, each as it is now. */
function every(ctx: Context, projects: readonly VercelProject[]): Placed[] {
  return projects.flatMap((project) => {
    settleBuilds(ctx, project);
    return project.deployments.map((deployment) => ({ project, deployment }));
  });
}

const unknown = (): SimResponse => vercelError(404, 'not_found', 'The deployment could not be found.');
