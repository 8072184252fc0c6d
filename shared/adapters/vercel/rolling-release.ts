import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import type { OpCall } from '../../model/op/call.ts';
import { get, path } from '../http/requests.ts';
import { type ProjectRecord, projectOf, teamQuery } from './project.ts';

const rollout = z.object({
  state: z.string().nullish(),
  startedAt: z.number().nullish(),
  canaryDeployment: z.object({ id: z.string() }).nullish(),
  queuedDeploymentId: z.string().nullish(),
});

/** The deployments that Vercel has taken over from a promotion. */
export interface RollingRelease {
  /** `ACTIVE`, `COMPLETE` or `ABORTED`. */
  readonly state: string | undefined;
  /** Epoch ms, or 0. */
  readonly startedAt: number;
  /** Is being rolled out, or was until the release ended or a user aborted it. */
  readonly canary: string | undefined;
  /** Follows once the active release completes. */
  readonly queued: string | undefined;
}

/** Undefined, without a request, for a project that does not use rolling releases. */
export async function readRollingRelease(project: ProjectRecord, call: OpCall): Promise<RollingRelease | undefined> {
  if (!project.rollingRelease) return undefined;
  const answer = z.object({ rollingRelease: rollout.nullish() });
  const target = path`/v1/projects/${projectOf(call)}/rolling-release`;
  const found = await orAbsent(get(call, target, answer, teamQuery(call)));
  const { state, startedAt, canaryDeployment, queuedDeploymentId } = found?.rollingRelease ?? {};
  return {
    state: state ?? undefined,
    startedAt: startedAt ?? 0,
    canary: canaryDeployment?.id,
    queued: state === 'ABORTED' ? undefined : (queuedDeploymentId ?? undefined),
  };
}
