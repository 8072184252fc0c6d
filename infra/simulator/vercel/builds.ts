import type { Push } from '../kit/context.ts';
import { alphanumeric, mixed } from '../kit/ids.ts';
import type { Context, ReadyState, VercelDeployment, VercelProject } from './state.ts';

export type BuildInput = Pick<
  VercelDeployment,
  'sha' | 'branch' | 'target' | 'source' | 'meta' | 'customEnvironmentId'
>;

/** Starts a build. The settings decide whether it ends by itself. */
export function startBuild(ctx: Context, project: VercelProject, input: BuildInput): VercelDeployment {
  const { source, state } = ctx;
  const at = ctx.moment();
  const waits = state.settings.outcome === 'wait';
  const deployment: VercelDeployment = {
    ...input,
    id: `dpl_${mixed(source, 28)}`,
    url: `${project.name}-${alphanumeric(source, 9)}-acme.vercel.app`,
    createdAt: at,
    state: 'BUILDING',
    finishAt: waits ? undefined : at + state.settings.outcomeMs,
    outcome: state.settings.outcome === 'wait' ? 'READY' : state.settings.outcome,
    errorMessage: undefined,
    ...(input.target === 'production' && project.autoAssignCustomDomains === false ? { staged: true } : {}),
  };
  project.deployments.push(deployment);
  return deployment;
}

const reasons: Partial<Record<ReadyState, string>> = {
  ERROR: 'Command "npm run build" exited with 1',
  CANCELED: 'Canceled by the "Ignored Build Step" command.',
};
const promotionMs = 1_000;

/** Ends a build now. */
export function finishBuild(ctx: Context, project: VercelProject, build: VercelDeployment, outcome: ReadyState): void {
  build.outcome = outcome;
  build.finishAt = ctx.moment();
  conclude(project, build);
}

function conclude(project: VercelProject, deployment: VercelDeployment): void {
  deployment.state = deployment.outcome;
  deployment.errorMessage = reasons[deployment.outcome];
  if (deployment.state === 'READY' && deployment.target === 'production' && !deployment.staged)
    project.live = deployment.id;
}

/** Ends every build and promotion that is due. */
export function settleBuilds(ctx: Context, project: VercelProject): void {
  for (const deployment of project.deployments) {
    if (deployment.state === 'BUILDING' && deployment.finishAt !== undefined && deployment.finishAt <= ctx.now)
      conclude(project, deployment);
  }
  if (project.promotion && project.promotion.requestedAt + promotionMs <= ctx.now) finishPromotion(ctx, project);
}

function finishPromotion(ctx: Context, project: VercelProject): void {
  const { promotion } = project;
  const deployment = project.deployments.find(({ id }) => id === promotion?.toDeploymentId);
  if (promotion?.jobStatus !== 'in-progress' || deployment === undefined) return;
  promotion.jobStatus = ctx.state.settings.promotionFails ? 'failed' : 'succeeded';
  project.autoAssignCustomDomains = promotion.type !== 'rollback';
  if (promotion.jobStatus === 'failed') return;
  deployment.staged = false;
  project.live = deployment.id;
}

/** A pushed commit reaches every project that is linked to its repository. */
export function buildPush({ repositoryId, branch, sha }: Push, ctx: Context): void {
  if (ctx.state.settings.builds === 'never') return;
  for (const project of ctx.state.projects) {
    if (project.link?.repoId !== repositoryId) continue;
    const target = branch === project.link.productionBranch ? 'production' : null;
    startBuild(ctx, project, { sha, branch, target, source: 'git' });
  }
}
