import { iso } from '../kit/context.ts';
import { numeric } from '../kit/ids.ts';
import { created, type Json, objectOf, type SimRequest, type SimResponse, stringOf } from '../kit/message.ts';
import { accountShape, nodeId } from './accounts.ts';
import { botOf } from './app-shape.ts';
import { resolve } from './commits.ts';
import { githubError, invalid, notFound } from './errors.ts';
import { pageOf } from './pages.ts';
import type { Context, Deployment, DeploymentStatus, Repository } from './state.ts';

const states = ['error', 'failure', 'inactive', 'in_progress', 'queued', 'pending', 'success'];
const maxDescription = 140;

const refusal = (ctx: Context): SimResponse | undefined =>
  ctx.state.settings.writesDeployments ? undefined : githubError(403, 'Resource not accessible by integration');

export function createDeployment(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const refused = refusal(ctx);
  if (refused) return refused;
  const body = objectOf(request.body) ?? {};
  const ref = stringOf(body, 'ref') ?? '';
  const sha = resolve(repository, ref)?.sha;
  if (sha === undefined) return githubError(422, `No ref found for: ${ref}`);
  if (body['auto_merge'] !== false && sha !== repository.branches[repository.defaultBranch])
    return { status: 202, body: { message: `Auto-merged ${repository.defaultBranch} into ${ref} on deployment.` } };
  const isUnfinished = repository.checks.some((check) => check.sha === sha && check.conclusion !== 'success');
  if (body['required_contexts'] === undefined && isUnfinished)
    return githubError(409, `Conflict: Commit status checks failed for ${ref}.`);
  const environment = stringOf(body, 'environment') ?? 'production';
  const deployment: Deployment = {
    id: numeric(ctx.source, 2_900_000_000),
    at: ctx.now,
    sha,
    ref,
    environment,
    task: stringOf(body, 'task') ?? 'deploy',
    description: stringOf(body, 'description') ?? '',
    payload: objectOf(body['payload']) ?? {},
    transient: body['transient_environment'] === true,
    production: (body['production_environment'] ?? environment === 'production') === true,
    statuses: [],
  };
  repository.deployments = [...(repository.deployments ?? []), deployment];
  return created(deploymentShape(ctx, repository, deployment));
}

export function listDeployments(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const filters = ['sha', 'ref', 'task', 'environment'] as const;
  const found = (repository.deployments ?? []).filter((one) =>
    filters.every((name) => one[name] === (request.query.get(name) ?? one[name])),
  );
  return pageOf(request, ctx, found.toReversed(), (items) => items.map((one) => deploymentShape(ctx, repository, one)));
}

export function createDeploymentStatus(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const deployment = deploymentOf(request, repository);
  const refused = refusal(ctx);
  if (refused || !deployment) return refused ?? notFound();
  const text = (name: string): string => stringOf(request.body, name) ?? '';
  if (!states.includes(text('state'))) return invalid('DeploymentStatus', 'state', 'invalid');
  if (text('description').length > maxDescription) return invalid('DeploymentStatus', 'description', 'invalid');
  const statusOf = (state: string): DeploymentStatus => ({
    id: numeric(ctx.source, 7_300_000_000),
    at: ctx.now,
    state,
    description: text('description'),
    logUrl: text('log_url'),
    environmentUrl: text('environment_url'),
  });
  const status = statusOf(text('state'));
  if (status.state === 'success' && objectOf(request.body)?.['auto_inactive'] !== false)
    for (const one of repository.deployments ?? []) {
      const isPrior = one.id < deployment.id && one.environment === deployment.environment;
      if (isPrior && !one.transient && !one.production && one.statuses.at(-1)?.state === 'success')
        one.statuses.push(statusOf('inactive'));
    }
  deployment.statuses.push(status);
  return created(deploymentStatusShape(ctx, repository, deployment, status));
}

export function listDeploymentStatuses(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const deployment = deploymentOf(request, repository);
  if (!deployment) return notFound();
  return pageOf(request, ctx, deployment.statuses.toReversed(), (items) =>
    items.map((one) => deploymentStatusShape(ctx, repository, deployment, one)),
  );
}

const deploymentOf = (request: SimRequest, { deployments = [] }: Repository): Deployment | undefined =>
  deployments.find(({ id }) => id === Number(request.params['deployment']));

const apiOf = (ctx: Context, { owner, name }: Repository): string => `${ctx.url}/repos/${owner}/${name}`;

const common = (ctx: Context, repository: Repository, at: number) => ({
  creator: accountShape(ctx.url, botOf(ctx)),
  created_at: iso(at),
  updated_at: iso(at),
  repository_url: apiOf(ctx, repository),
});

function deploymentShape(ctx: Context, repository: Repository, deployment: Deployment): Json {
  const { id, at, sha, ref, task, payload, environment, description } = deployment;
  const url = `${apiOf(ctx, repository)}/deployments/${id}`;
  return {
    ...{ url, id, sha, ref, task, payload, environment, description },
    ...common(ctx, repository, at),
    node_id: nodeId('DE', id),
    original_environment: environment,
    statuses_url: `${url}/statuses`,
    transient_environment: deployment.transient,
    production_environment: deployment.production,
  };
}

function deploymentStatusShape(
  ctx: Context,
  repository: Repository,
  deployment: Deployment,
  status: DeploymentStatus,
): Json {
  const { id, at, state, description } = status;
  const url = `${apiOf(ctx, repository)}/deployments/${deployment.id}`;
  return {
    ...{ id, state, description },
    ...common(ctx, repository, at),
    url: `${url}/statuses/${id}`,
    node_id: nodeId('DES', id),
    environment: deployment.environment,
    deployment_url: url,
    target_url: status.logUrl,
    log_url: status.logUrl,
    environment_url: status.environmentUrl,
  };
}
