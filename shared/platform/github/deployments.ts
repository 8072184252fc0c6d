/** https://docs.github.com/en/rest/deployments */
import { z } from 'zod';
import { ownDeploymentTask } from '../../../events/deployment-task.ts';
import { failedRequest } from '../../errors/details.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { Deployment, DeploymentStatus, HostDeployments, Repository } from '../../ports/code-host.ts';
import type { RepositoryApi } from './client/api.ts';

const created = z.object({ id: z.int() });
const deployments = z.array(created.extend({ payload: z.unknown().optional() }));
const statuses = z.array(
  created.extend({ state: z.string(), description: z.string().nullish(), environment_url: z.string().nullish() }),
);

export function githubDeployments(of: (repository: Repository) => RepositoryApi): HostDeployments {
  return {
    find: (repository, deployment) => find(of(repository), deployment),
    create: (repository, deployment) => create(of(repository), deployment).catch(explainRefusal),
    latestStatus: (repository, id) => orAbsent(latestStatus(of(repository), id)),
    addStatus: (repository, id, status, logUrl) => addStatus(of(repository), id, status, logUrl).catch(explainRefusal),
  };
}

async function find(api: RepositoryApi, { commit, run }: Deployment): Promise<number | undefined> {
  for await (const { id, payload } of api.list(
    'GET /deployments',
    { sha: commit, task: ownDeploymentTask },
    deployments,
  ))
    if (isPlainMap(payload) && payload['run'] === run) return id;
  return undefined;
}

async function create(
  api: RepositoryApi,
  { run, commit, environment, plan, scope, tier }: Deployment,
): Promise<number> {
  const fields = {
    ref: commit,
    task: ownDeploymentTask,
    environment,
    description: `Lockkeeper run ${run.slice(0, 12)}`,
    payload: { run, plan, scope },
    transient_environment: tier === 'preview',
    production_environment: tier === 'production',
    // By default GitHub merges the default branch into the ref, and refuses a commit whose statuses have not all passed.
    auto_merge: false,
    required_contexts: [],
  };
  return (await api.request('POST /deployments', fields, created)).id;
}

/** The order of the list is not documented. */
async function latestStatus(api: RepositoryApi, id: number): Promise<DeploymentStatus | undefined> {
  let latest: z.infer<typeof statuses>[number] | undefined;
  for await (const one of api.list('GET /deployments/{id}/statuses', { id }, statuses))
    if (one.id > (latest?.id ?? 0)) latest = one;
  if (!latest) return undefined;
  const { state, description, environment_url: url } = latest;
  return {
    state: state as DeploymentStatus['state'],
    description: description ?? '',
    ...(url && { environmentUrl: url }),
  };
}

async function addStatus(api: RepositoryApi, id: number, status: DeploymentStatus, logUrl: string): Promise<void> {
  const { state, description, environmentUrl } = status;
  const fields = {
    id,
    state,
    description,
    log_url: logUrl,
    ...(environmentUrl && { environment_url: environmentUrl }),
    // GitHub would end the deployments of other plans and tools that use the same environment name.
    auto_inactive: false,
  };
  await orAbsent(api.request('POST /deployments/{id}/statuses', fields, created));
}

/** A rate limit can have the same status, but has another code. */
function explainRefusal(cause: unknown): never {
  if (!(cause instanceof LockkeeperError) || cause.code !== 'PROVIDER_AUTH' || failedRequest(cause).status !== 403)
    throw cause;
  const message =
    'GitHub refused to record the deployment. In the GitHub App’s settings, set Deployments to read and write, and have the account’s owner accept that.';
  throw new LockkeeperError({ code: 'PROVIDER_AUTH', message }, { cause });
}
