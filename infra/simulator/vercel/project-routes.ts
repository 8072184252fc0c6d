import { objectOf, ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { settleBuilds } from './builds.ts';
import { projectShape, vercelError } from './shapes.ts';
import type { Context, VercelProject } from './state.ts';

export function getProject({ query }: SimRequest, ctx: Context, project: VercelProject): SimResponse {
  settleBuilds(ctx, project);
  const { promotion } = project;
  const link = project.link && ctx.state.settings.anyBranch ? { ...project.link, productionBranch: '' } : project.link;
  const lastAliasRequest =
    promotion && query.get('rollbackInfo') === 'true'
      ? { ...promotion, fromDeploymentId: null, type: promotion.type ?? 'promote' }
      : null;
  return ok({ ...projectShape({ ...project, link }), lastAliasRequest });
}

export function updateProject({ body }: SimRequest, _ctx: Context, project: VercelProject): SimResponse {
  const wanted = objectOf(body)?.['autoAssignCustomDomains'];
  if (typeof wanted === 'boolean') project.autoAssignCustomDomains = wanted;
  return ok(projectShape(project));
}

export function promote({ params }: SimRequest, ctx: Context, project: VercelProject): SimResponse {
  settleBuilds(ctx, project);
  const found = project.deployments.find(({ id }) => id === params['deployment']);
  if (found?.state !== 'READY' || found.target !== 'production')
    return vercelError(422, 'unprocessable_entity', 'Not a ready production deployment.');
  if (project.live === found.id)
    return vercelError(409, 'conflict', `${found.id} is already the current production deployment.`);
  if (project.rollingRelease) {
    const canary = project.rollingRelease.aborted ? undefined : project.rollingRelease.canary;
    project.rollingRelease = canary ? { canary, queued: found.id } : { canary: found.id };
    return { status: canary ? 202 : 201 };
  }
  if (project.promotion?.jobStatus === 'in-progress')
    return vercelError(409, 'conflict', 'Another promotion is running.');
  project.promotion = { toDeploymentId: found.id, requestedAt: ctx.now, jobStatus: 'in-progress' };
  return { status: 201 };
}

export function rollBack({ params }: SimRequest, ctx: Context, project: VercelProject): SimResponse {
  settleBuilds(ctx, project);
  const { deployments, rollingRelease, live } = project;
  const served = deployments.filter(
    ({ state, target, staged }) => state === 'READY' && target === 'production' && !staged,
  );
  const found = served.find(({ id }) => id === params['deployment']);
  if (!found) return vercelError(422, 'unprocessable_entity', 'The deployment has never served production.');
  if (project.promotion?.jobStatus === 'in-progress')
    return vercelError(409, 'conflict', 'Another promotion is running.');
  const isRolling = rollingRelease?.canary !== undefined && !rollingRelease.aborted;
  if (live === found.id && !isRolling)
    return vercelError(409, 'conflict', `${found.id} is already the current production deployment.`);
  if (ctx.state.settings.hobby && found !== served.findLast(({ id }) => id !== live))
    return vercelError(402, 'payment_required', 'This plan rolls back by one deployment only.');
  if (isRolling) project.rollingRelease = { canary: rollingRelease.canary, aborted: true };
  project.promotion = { type: 'rollback', toDeploymentId: found.id, requestedAt: ctx.now, jobStatus: 'in-progress' };
  return { status: 201 };
}

export function getRollingRelease(_request: SimRequest, { now }: Context, project: VercelProject): SimResponse {
  const { name, rollingRelease } = project;
  const { canary, queued = null, aborted } = rollingRelease ?? {};
  if (!canary) return ok({ rollingRelease: null });
  const canaryDeployment = { id: canary, name, url: `${name}-canary.vercel.app`, createdAt: now, readyState: 'READY' };
  const state = { state: aborted ? 'ABORTED' : 'ACTIVE', substate: null, currentDeployment: null, canaryDeployment };
  const stages = { advancementType: 'manual-approval', stages: [], activeStage: null, nextStage: null };
  return ok({ rollingRelease: { ...state, queuedDeploymentId: queued, ...stages, startedAt: now, updatedAt: now } });
}

export function listCustomEnvironments(_request: SimRequest, _ctx: Context, project: VercelProject): SimResponse {
  const { customEnvironments = [], createdAt } = project;
  const fields = { type: 'preview', createdAt, updatedAt: createdAt };
  const environments = customEnvironments.map((slug) => ({ id: `env_${slug}`, slug, ...fields }));
  return ok({ accountLimit: { total: 12 }, environments });
}
