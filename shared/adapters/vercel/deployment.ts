import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Applied, Outputs } from '../../model/op/resource.ts';
import { get, path, stillProvisioning } from '../http/requests.ts';
import { projectOf, requireCustomEnvironment, teamQuery, type VercelCall } from './project.ts';

/** The `meta` key on builds that Lockkeeper starts. Its value is the run's commit. */
const startedForKey = 'lockkeeperCommit';

/** Normalizes the list format (`uid`, `created`) and the single format (`id`, `createdAt`). A null target means preview. */
const deploymentRecord = z
  .object({
    uid: z.string().optional(),
    id: z.string().optional(),
    name: z.string().optional(),
    url: z.string().nullish(),
    created: z.number().optional(),
    createdAt: z.number().optional(),
    state: z.string().optional(),
    readyState: z.string().optional(),
    target: z.string().nullish(),
    readySubstate: z.string().nullish(),
    isRollbackCandidate: z.boolean().nullish(),
    errorMessage: z.string().nullish(),
    customEnvironment: z.object({ id: z.string() }).nullish(),
    meta: z.record(z.string(), z.unknown()).nullish(),
    alias: z.array(z.string()).nullish(),
  })
  .transform((record, context) => {
    const id = record.uid ?? record.id;
    const createdAt = record.created ?? record.createdAt;
    const state = record.readyState ?? record.state;
    if (id !== undefined && createdAt !== undefined && state !== undefined) {
      return {
        id,
        createdAt,
        state,
        url: record.url || undefined,
        target: record.target ?? 'preview',
        substate: record.readySubstate,
        isRollbackCandidate: record.isRollbackCandidate,
        reason: record.errorMessage,
        customEnvironment: record.customEnvironment?.id,
        startedFor: record.meta?.[startedForKey],
        branch: commitField(record.meta, 'Ref'),
        sha: commitField(record.meta, 'Sha'),
        branchAlias: branchAliasOf(record.meta, record.name, record.alias ?? []),
      };
    }
    context.addIssue({ code: 'custom', message: 'a deployment must have an id, a creation time and a state' });
    return z.NEVER;
  });
export type Deployment = z.infer<typeof deploymentRecord>;

const listing = z.object({ deployments: z.array(deploymentRecord) });
const listLimit = 20;
const failedStates = new Set(['ERROR', 'CANCELED', 'BLOCKED', 'DELETED']);

export const isReady = (deployment: Deployment): boolean => deployment.state === 'READY';
export const isCanceled = (deployment: Deployment): boolean => deployment.state === 'CANCELED';
/** Canceled by the Ignored Build Step or as an unaffected monorepo project, as far as Vercel gives a reason. */
export const isSkipped = (deployment: Deployment): boolean =>
  isCanceled(deployment) && /ignored build|affect/i.test(deployment.reason ?? '');
export const isFailed = (deployment: Deployment): boolean => failedStates.has(deployment.state);

export const outputsOf = (deployment: Deployment): Outputs => ({
  deployment_id: deployment.id,
  ...(deployment.url === undefined ? {} : { preview_url: `https://${deployment.url}` }),
});

/** Whether Lockkeeper started the build for the run's commit. Vercel's `source` field is only a guess (V16). */
export const startedByLockkeeper = (deployment: Deployment, call: OpCall): boolean =>
  deployment.startedFor === call.context.sha;

/** Adds the branch's stable URL, if it has one (V15). Fetches the deployment when the list response omits the alias. */
export async function withBranchUrl(outputs: Outputs, listed: Deployment, call: VercelCall): Promise<Outputs> {
  const alias = listed.branchAlias ?? (await findDeployment(call, listed.id))?.branchAlias;
  return alias === undefined ? outputs : { ...outputs, branch_url: `https://${alias}` };
}

export const deploymentFailed = (deployment: Deployment): LockkeeperError =>
  new LockkeeperError({
    code: 'EXTERNAL_FAILED',
    message: `Vercel deployment ${deployment.id} ended as ${deployment.state}.`,
    hint: 'Read its build log at Vercel. Then push a fix, or redeploy it there.',
    details: { adapter: 'vercel', deployment: deployment.id },
  });

/** Lists a commit's deployments for a target, newest first. Filters again locally in case Vercel ignores the query filter. */
export async function deploymentsOf(call: VercelCall, sha: string, target: string): Promise<Deployment[]> {
  return (await listDeployments(call, target, { sha })).filter((found) => (found.sha ?? sha) === sha);
}

/** The branch's newest deployments that are ready or in progress, newest first. */
export async function deploymentsOfBranch(call: VercelCall, branch: string, target: string): Promise<Deployment[]> {
  const found = await listDeployments(call, target, { branch, state: 'READY,BUILDING,INITIALIZING,QUEUED' });
  return found.filter((one) => (one.branch ?? branch) === branch && !isFailed(one));
}

async function listDeployments(call: VercelCall, target: string, filter: object): Promise<Deployment[]> {
  const custom = await requireCustomEnvironment(call, target);
  const where = { projectId: projectOf(call), ...filter, ...(custom === undefined ? { target } : {}) };
  const query = { ...teamQuery(call), ...where, limit: listLimit };
  const { deployments } = await get(call, path`/v7/deployments`, listing, query);
  const sorted = deployments.toSorted((a, b) => b.createdAt - a.createdAt);
  if (custom !== undefined) return sorted.filter((one) => one.customEnvironment === custom);
  const ofTarget = sorted.filter((one) => one.target === target);
  const builtIn = ofTarget.filter((one) => one.customEnvironment === undefined);
  // A branch that a custom environment tracks gets no other preview.
  return builtIn.length > 0 ? builtIn : ofTarget;
}

export function findDeployment(call: Pick<OpCall, 'http' | 'provider'>, id: string): Promise<Deployment | undefined> {
  return orAbsent(get(call, path`/v13/deployments/${id}`, deploymentRecord, teamQuery(call)));
}

/** Starts a build. Not safe to resend, because each request creates a deployment. */
export function createDeployment(call: OpCall, body: Readonly<Record<string, unknown>>): Promise<Deployment> {
  return call.http.send({
    method: 'POST',
    path: path`/v13/deployments`,
    query: { ...teamQuery(call), forceNew: 1 },
    body: { ...body, meta: { [startedForKey]: call.context.sha } },
    answer: deploymentRecord,
  });
}

/** Prefers the alias in the deployment metadata, and falls back to the generated `-git-` alias. */
function branchAliasOf(meta: Meta, project: string | undefined, aliases: readonly string[]): string | undefined {
  const named = meta?.['branchAlias'];
  if (typeof named === 'string' && named !== '') return named;
  return aliases.find((alias) => alias.startsWith(`${project}-git-`));
}

type Meta = Readonly<Record<string, unknown>> | null | undefined;

function commitField(meta: Meta, field: 'Sha' | 'Ref'): string | undefined {
  return ['github', 'gitlab', 'bitbucket']
    .map((host) => meta?.[`${host}Commit${field}`])
    .find((text) => typeof text === 'string');
}

export const stillBuilding = ({ id, state, createdAt }: Deployment, now: number): Applied =>
  stillProvisioning(`Vercel is building deployment ${id} (${state.toLowerCase()})`, now - createdAt);
