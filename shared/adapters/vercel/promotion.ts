/** Moves production traffic to a staged deployment (V18). Every step can be repeated. */

import { z } from 'zod';
import { advised } from '../../errors/advice.ts';
import { hasCode, LockkeeperError } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import { path } from '../http/requests.ts';
import { type Deployment, deploymentsOfBranch, findDeployment, isReady } from './deployment.ts';
import { type ProjectRecord, projectOf, teamQuery } from './project.ts';
import { reasonsOf } from './refusal.ts';
import type { RollingRelease } from './rolling-release.ts';

/** A failed promotion older than this belongs to an earlier run and is requested again, ms. */
const recentFailure = 3 * 60_000;

/** `lastAliasRequest` does not follow rolling releases (V28). */
export const isRunning = ({ lastAliasRequest, rollingRelease }: ProjectRecord): boolean =>
  (!rollingRelease || lastAliasRequest?.type === 'rollback') &&
  ['pending', 'in-progress'].includes(lastAliasRequest?.jobStatus ?? '');

/** Stays true after a rollback at Vercel, so that a later run of the same commit does not undo that rollback. */
export function wasPromoted(
  deployment: Deployment,
  { lastAliasRequest: last }: ProjectRecord,
  rolling: RollingRelease | undefined,
): boolean {
  if (!isReady(deployment)) return false;
  const { id, substate } = deployment;
  if (rolling && (rolling.canary === id || rolling.queued === id || substate === 'ROLLING')) return true;
  if (last?.toDeploymentId === id && last.jobStatus !== 'skipped') return last.jobStatus === 'succeeded';
  return substate === 'PROMOTED' || substate === 'ROLLING';
}

/** `queued`: Vercel starts it after the active rolling release. `conflict`: Vercel's reason for not accepting the request now. */
export type Promotion = { readonly state: 'live' | 'queued' | 'running'; readonly conflict?: string };

/**
 * Requests the promotion unless one is running.
 *
 * @throws LockkeeperError EXTERNAL_FAILED when its promotion has just failed.
 */
export const requestPromotion = ({ id }: Deployment, project: ProjectRecord, call: OpCall): Promise<Promotion> =>
  moveDomains({ method: 'POST', path: path`/v10/projects/${projectOf(call)}/promote/${id}` }, id, project, call);

/** The same for an Instant Rollback (V29). Undefined if Vercel does not roll back to the deployment. */
export async function requestRollback(
  { id }: Deployment,
  project: ProjectRecord,
  call: OpCall,
): Promise<Promotion | undefined> {
  const last = project.lastAliasRequest;
  if (last?.type === 'rollback' && last.toDeploymentId === id && last.jobStatus === 'skipped') return undefined;
  try {
    return await moveDomains(
      { method: 'POST', path: path`/v1/projects/${projectOf(call)}/rollback/${id}` },
      id,
      project,
      call,
    );
  } catch (thrown) {
    if (!hasCode(thrown, 'PROVIDER_INVALID', 'PROVIDER_NOT_FOUND')) throw thrown;
    return reasonsOf(thrown).isAlreadyLive ? { state: 'live' } : undefined;
  }
}

async function moveDomains(
  endpoint: { readonly method: 'POST'; readonly path: string },
  id: string,
  project: ProjectRecord,
  call: OpCall,
): Promise<Promotion> {
  if (isRunning(project)) return { state: 'running' };
  const last = project.lastAliasRequest;
  if (last?.toDeploymentId === id && last.jobStatus === 'failed' && call.now() - last.requestedAt < recentFailure) {
    throw new LockkeeperError({
      code: 'EXTERNAL_FAILED',
      message: `Vercel could not assign every production domain to deployment ${id}.`,
      ...advised({ verb: 'retry', first: 'check the project’s domains at Vercel and wait three minutes' }),
    });
  }
  let state: Promotion['state'] = 'running';
  const onHeaders = (_headers: unknown, status: number): void => {
    if (status === 202) state = 'queued';
  };
  try {
    await call.http.send({
      ...endpoint,
      query: teamQuery(call),
      body: {},
      onHeaders,
      answer: z.unknown(),
    });
    return { state };
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError) || thrown.code !== 'PROVIDER_CONFLICT') throw thrown;
    return reasonsOf(thrown).isAlreadyLive ? { state: 'live' } : { state: 'running', conflict: thrown.message };
  }
}

export async function disableAutomaticPromotion(call: OpCall): Promise<void> {
  const body = { autoAssignCustomDomains: false };
  await call.http.send({
    method: 'PATCH',
    path: path`/v9/projects/${projectOf(call)}`,
    query: teamQuery(call),
    body,
    idempotent: true,
    answer: z.unknown(),
  });
}

/** The last commit other than the deployment's that has served production. */
export async function replacedCommit(
  deployment: Deployment,
  { link }: ProjectRecord,
  call: OpCall,
): Promise<string | undefined> {
  const builds = await deploymentsOfBranch(call, link?.productionBranch || call.context.branch, 'production');
  return builds.find(({ substate, sha }) => substate === 'PROMOTED' && sha !== deployment.sha)?.sha;
}

export const liveCommit = async (project: ProjectRecord, call: OpCall): Promise<string | undefined> =>
  (await liveDeployment(project, call))?.sha;

/** The deployment that serves production: that of the last promotion or rollback, unless a later build went live by itself. */
export async function liveDeployment(project: ProjectRecord, call: OpCall): Promise<Deployment | undefined> {
  const { lastAliasRequest: last, link } = project;
  const builds = await deploymentsOfBranch(call, link?.productionBranch || call.context.branch, 'production');
  const newest = builds.find(({ substate }) => substate === 'PROMOTED');
  if (last?.jobStatus !== 'succeeded') return newest;
  if (newest && (newest.id === last.toDeploymentId || newest.createdAt > last.requestedAt)) return newest;
  return findDeployment(call, last.toDeploymentId);
}

/** The other commit that serves production, although this deployment has been promoted. */
export async function servedInstead(
  { id, sha, substate }: Deployment,
  project: ProjectRecord,
  call: OpCall,
): Promise<string | undefined> {
  const isLatest = project.lastAliasRequest?.toDeploymentId === id && !project.rollingRelease;
  const live = substate !== 'PROMOTED' || isLatest ? sha : await liveCommit(project, call);
  return live === sha ? undefined : live;
}
