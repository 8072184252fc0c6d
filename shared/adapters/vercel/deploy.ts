import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import type { ReleaseContext } from '../../model/config/plan.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { Applied, LiveResource, Reading, ResourceChange } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { keyText, plainOutput } from '../../plan/params/param.ts';
import { createdField, literalValue } from '../params/created-fields.ts';
import { stateDigest } from '../params/digest.ts';
import { startBuild } from './build.ts';
import { commitBuilds } from './commit-builds.ts';
import {
  type Deployment,
  deploymentFailed,
  deploymentsOf,
  findDeployment,
  isFailed,
  isReady,
  isSkipped,
  outputsOf,
  startedByLockkeeper,
  stillBuilding,
} from './deployment.ts';
import { checkPromotion } from './preflight.ts';
import { hasTarget, vercelOp } from './project.ts';
import { customEnvironment, defaultTarget, targetOf } from './target.ts';

type Live = { readonly newest?: Deployment };

/**
 * `vercel.deploy`: deploys the run's commit, reusing an existing deployment if there is one. The job is requeued until the build is ready, and
 * an unfinished build is planned as a create. Destroy does nothing, leaving deployments to Vercel's retention policy.
 */
export const deploy: Op<Live> = {
  ...vercelOp,
  name: 'deploy',
  version: 1,
  params: z.strictObject({ custom_environment: customEnvironment }),
  outputs: {
    preview_url: plainOutput('Unique URL of the deployment.'),
    deployment_id: plainOutput('ID of the deployment.'),
  },
  keyParams: ['custom_environment'],
  effectForms: { addresses: ['deployment:*:*'], paths: ['commit'] },
  nothingLive: {},
  releasesCode: true,
  defaults: (params, context) =>
    params['custom_environment'] === undefined ? params : { custom_environment: targetOf(params, context) },
  writesEnvironment: (params, _provider, context) => targetOf(params, context),
  preflight: checkPromotion,
  read: (params, call) => read(targetIn(params, call.context), call),
  diff: (params, reading, context) => diff(targetIn(params, context), reading, context),
  apply: (params, reading, changes, call) => apply(targetIn(params, call.context), reading, changes, call),
  lookup: async (resource, call) => {
    const [target, sha] = partsOf(resource.key);
    const found =
      resource.id === undefined ? await findBuild(call, sha, target) : await findDeployment(call, resource.id);
    return found === undefined || isFailed(found)
      ? undefined
      : { ...resourceOf(found, target, sha), key: resource.key };
  },
  destroy: async () => {},
};

const findBuild = async (call: OpCall, sha: string, target: string): Promise<Deployment | undefined> =>
  (await hasTarget(call, target))
    ? (await orAbsent(deploymentsOf(call, sha, target)))?.find((one) => !isFailed(one))
    : undefined;

const targetIn = (params: ResolvedParams, context: ReleaseContext): string =>
  params['custom_environment'] === undefined ? defaultTarget(context) : keyText(params, 'custom_environment');

async function read(target: string, call: OpCall): Promise<Reading<Live>> {
  const { own, builds } = await commitBuilds(call, target);
  const newest = (own.some(isSkipped) ? builds : own).find((one) => !isFailed(one)) ?? own[0];
  if (newest === undefined) return { resources: [], outputs: {}, live: {} };
  if (!isReady(newest)) return { resources: [], outputs: {}, live: { newest } };
  return { resources: [resourceOf(newest, target, call.context.sha)], outputs: outputsOf(newest), live: { newest } };
}

function diff(target: string, { live }: Reading<Live>, context: ReleaseContext): readonly ResourceChange[] {
  const { sha } = context;
  const base = { key: keyOf(target, sha), label: labelOf(target, sha), hash: hashOf(target, sha) };
  if (live.newest !== undefined && isReady(live.newest)) return [{ ...base, kind: 'unchanged', fields: [] }];
  return [{ ...base, kind: 'create', fields: [createdField('commit', literalValue(sha))] }];
}

async function apply(
  target: string,
  { live, resources, outputs }: Reading<Live>,
  changes: readonly ResourceChange[],
  call: OpCall,
): Promise<Applied> {
  const { newest } = live;
  if (newest !== undefined && isReady(newest)) {
    const ours = startedByLockkeeper(newest, call) && changes.some((change) => change.kind === 'create');
    return { done: true, resources, created: ours ? [keyOf(target, call.context.sha)] : [], outputs };
  }
  // Retry a failed build only if Vercel started it. Retrying our own would rebuild a broken commit forever.
  if (newest !== undefined && isFailed(newest) && startedByLockkeeper(newest, call)) throw deploymentFailed(newest);
  const watched = newest === undefined || isFailed(newest) ? await startBuild(call, target) : newest;
  return stillBuilding(watched, call.now());
}

const keyOf = (target: string, sha: string): string => `deployment:${target}:${sha}`;
const labelOf = (target: string, sha: string): string => `Vercel ${target} deployment of ${sha.slice(0, 7)}`;
const hashOf = (target: string, sha: string): string => stateDigest({ target, sha });
const resourceOf = (found: Deployment, target: string, sha: string): LiveResource => ({
  key: keyOf(target, sha),
  id: found.id,
  hash: hashOf(target, sha),
  label: labelOf(target, sha),
  createdAt: found.createdAt,
});

function partsOf(key: string): [target: string, sha: string] {
  const [, target = '', sha = ''] = key.split(':');
  return [target, sha];
}
