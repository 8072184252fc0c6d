import { alphanumeric, mixed } from '../state/ids.ts';
import type { SimContext } from '../state/world.ts';
import type { ReadyState, VercelDeployment, VercelProject } from './state.ts';

export interface BuildInput extends Pick<VercelDeployment, 'meta' | 'customEnvironmentId'> {
  readonly sha: string;
  readonly branch: string;
  readonly target: VercelDeployment['target'];
  readonly source: VercelDeployment['source'];
}

/** Starts a build. The settings decide whether it ends by itself. */
export function startBuild(scene: SimContext, project: VercelProject, input: BuildInput): VercelDeployment {
  const { source, vercel } = scene.world;
  const at = scene.moment();
  const waits = vercel.settings.outcome === 'wait';
  const deployment: VercelDeployment = {
    ...input,
    id: `dpl_${mixed(source, 28)}`,
    url: `${project.name}-${alphanumeric(source, 9)}-acme.vercel.app`,
    createdAt: at,
    state: 'BUILDING',
    finishAt: waits ? undefined : at + vercel.settings.outcomeMs,
    outcome: vercel.settings.outcome === 'wait' ? 'READY' : vercel.settings.outcome,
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
export function finishBuild(
  scene: SimContext,
  project: VercelProject,
  deployment: VercelDeployment,
  outcome: ReadyState,
): void {
  deployment.outcome = outcome;
  deployment.finishAt = scene.moment();
  conclude(project, deployment);
}

function conclude(project: VercelProject, deployment: VercelDeployment): void {
  deployment.state = deployment.outcome;
  deployment.errorMessage = reasons[deployment.outcome];
  if (deployment.state === 'READY' && deployment.target === 'production' && !deployment.staged)
    project.live = deployment.id;
}

/** Ends every build and promotion that is due. */
export function settleBuilds(scene: SimContext, project: VercelProject): void {
  for (const deployment of project.deployments) {
    if (deployment.state === 'BUILDING' && deployment.finishAt !== undefined && deployment.finishAt <= scene.now)
      conclude(project, deployment);
  }
  if (project.promotion && project.promotion.requestedAt + promotionMs <= scene.now) finishPromotion(scene, project);
}

function finishPromotion(scene: SimContext, project: VercelProject): void {
  const { promotion } = project;
  const deployment = project.deployments.find(({ id }) => id === promotion?.toDeploymentId);
  if (promotion?.jobStatus !== 'in-progress' || deployment === undefined) return;
  promotion.jobStatus = scene.world.vercel.settings.promotionFails ? 'failed' : 'succeeded';
  project.autoAssignCustomDomains = true;
  if (promotion.jobStatus === 'failed') return;
  deployment.staged = false;
  project.live = deployment.id;
}

/** A pushed commit reaches every project that is linked to its repository. */
export function buildPush(scene: SimContext, repositoryId: number, branch: string, sha: string): void {
  if (scene.world.vercel.settings.builds === 'never') return;
  for (const project of scene.world.vercel.projects) {
    if (project.link?.repoId !== repositoryId) continue;
    startBuild(scene, project, {
      sha,
      branch,
      target: branch === project.link.productionBranch ? 'production' : null,
      source: 'git',
    });
  }
}
