import type { Json, SimResponse } from '../kit/message.ts';
import type { VercelDeployment, VercelProject, VercelVariable } from './state.ts';

const user = { uid: 'w3LbQ9xZpT7vKcY2sHdN4mRf', email: 'kim@acme.example', username: 'kim', githubLogin: 'kim' };
const resources = {
  elasticConcurrencyEnabled: false,
  fluid: true,
  functionDefaultRegions: ['iad1'],
  buildMachineType: 'standard',
};

export function projectShape(project: VercelProject): Json {
  const { link } = project;
  return {
    accountId: project.accountId,
    alias: [],
    autoAssignCustomDomains: project.autoAssignCustomDomains ?? true,
    autoExposeSystemEnvs: true,
    createdAt: project.createdAt,
    defaultResourceConfig: resources,
    deploymentExpiration: {
      expirationDays: 36_500,
      expirationDaysProduction: 36_500,
      expirationDaysCanceled: 36_500,
      expirationDaysErrored: 36_500,
      deploymentsToKeep: 10,
    },
    directoryListing: false,
    framework: 'nextjs',
    id: project.id,
    ...(link && {
      link: {
        type: 'github',
        org: link.org,
        repo: link.repo,
        repoId: link.repoId,
        repoOwnerId: 9_919_000,
        createdAt: project.createdAt,
        updatedAt: project.createdAt,
        deployHooks: [],
        gitCredentialId: 'cred_3f1d8a90c2b74e5d',
        productionBranch: link.productionBranch,
        sourceless: true,
      },
    }),
    name: project.name,
    nodeVersion: '24.x',
    resourceConfig: resources,
    ...(project.rollingRelease && { rollingRelease: { target: 'production' } }),
    updatedAt: project.createdAt,
  };
}

/** @param times when each item of the page was created. */
export const paginationShape = (times: readonly number[], total: number): Json => ({
  count: times.length,
  next: times.length < total ? (times.at(-1) ?? null) : null,
  prev: times[0] ?? null,
});

export type Shown = 'plain' | 'encrypted';

export function variableShape(variable: VercelVariable, shown: Shown): Json {
  const isSecret = variable.type === 'sensitive' || variable.visibility === 'secret';
  const readable = !isSecret && (variable.type !== 'encrypted' || shown === 'plain');
  return {
    id: variable.id,
    key: variable.key,
    value: readable ? variable.value : isSecret ? '' : cipherText(variable),
    type: variable.type,
    ...(variable.visibility && { visibility: variable.visibility }),
    target: variable.target,
    ...(variable.gitBranch === undefined ? {} : { gitBranch: variable.gitBranch }),
    ...(variable.comment === undefined ? {} : { comment: variable.comment }),
    configurationId: null,
    createdAt: variable.createdAt,
    updatedAt: variable.updatedAt,
    createdBy: user.uid,
    updatedBy: null,
    customEnvironmentIds: variable.customEnvironmentIds ?? [],
    decrypted: readable,
  };
}

/** Looks like Vercel's ciphertext and says nothing about the value. */
function cipherText({ id, updatedAt }: VercelVariable): string {
  const envelope = { v: 'v2', epk: id, iv: updatedAt, c: [...id].reverse().join('') };
  return Buffer.from(JSON.stringify(envelope)).toString('base64');
}

function meta(project: VercelProject, deployment: VercelDeployment): Json {
  return {
    ...deployment.meta,
    githubCommitSha: deployment.sha,
    githubCommitRef: deployment.branch,
    githubCommitMessage: 'Change the storefront',
    githubCommitAuthorName: 'kim',
    githubDeployment: '1',
    branchAlias: branchAlias(project, deployment),
    ...(project.link && {
      githubOrg: project.link.org,
      githubRepo: project.link.repo,
      githubRepoId: String(project.link.repoId),
      githubCommitOrg: project.link.org,
      githubCommitRepo: project.link.repo,
      githubCommitRepoId: String(project.link.repoId),
    }),
  };
}

/** One host name for every deployment of a branch (V15). */
function branchAlias(project: VercelProject, { branch }: VercelDeployment): string {
  return `${project.name}-git-${branch.toLowerCase().replace(/[^a-z0-9]+/g, '-')}-acme.vercel.app`;
}

/** `source` does not tell who started a build (V16). */
const origin = ({ source, customEnvironmentId: id }: VercelDeployment): Json => ({
  source: source === 'redeploy' ? source : 'git',
  ...(id === undefined ? {} : { customEnvironment: { id } }),
});

const builtAt = (deployment: VercelDeployment): Json =>
  deployment.state === 'READY' ? { ready: deployment.finishAt ?? deployment.createdAt } : {};

const failure = ({ state, errorMessage }: VercelDeployment): Json =>
  errorMessage === undefined ? {} : { ...(state === 'ERROR' && { errorCode: 'BUILD_FAILED' }), errorMessage };

export function listedDeployment(project: VercelProject, deployment: VercelDeployment): Json {
  const { state } = deployment;
  return {
    uid: deployment.id,
    name: project.name,
    projectId: project.id,
    url: deployment.url,
    created: deployment.createdAt,
    createdAt: deployment.createdAt,
    buildingAt: deployment.createdAt,
    ...builtAt(deployment),
    ...origin(deployment),
    state,
    readyState: state,
    ...(state === 'READY'
      ? { readySubstate: deployment.target === 'production' && !deployment.staged ? 'PROMOTED' : 'STAGED' }
      : {}),
    type: 'LAMBDAS',
    creator: user,
    inspectorUrl: `https://vercel.com/acme/${project.name}/${deployment.id.slice(4)}`,
    meta: meta(project, deployment),
    target: deployment.target,
    aliasAssigned: state === 'READY' ? deployment.createdAt : null,
    aliasError: null,
    ...failure(deployment),
    isRollbackCandidate: state === 'READY' && deployment.target === 'production' && !deployment.staged,
  };
}

export function deploymentShape(project: VercelProject, deployment: VercelDeployment): Json {
  const { state, branch: ref, sha } = deployment;
  return {
    id: deployment.id,
    name: project.name,
    projectId: project.id,
    ownerId: project.accountId,
    url: deployment.url,
    alias: state === 'READY' ? [branchAlias(project, deployment)] : [],
    aliasAssigned: state === 'READY',
    aliasError: null,
    bootedAt: deployment.createdAt,
    build: { env: [] },
    buildSkipped: false,
    buildingAt: deployment.createdAt,
    createdAt: deployment.createdAt,
    createdIn: 'iad1',
    creator: { uid: user.uid, username: user.username },
    env: [],
    ...failure(deployment),
    ...(project.link && { gitSource: { type: 'github', repoId: project.link.repoId, ref, sha, prId: null } }),
    inspectorUrl: `https://vercel.com/acme/${project.name}/${deployment.id.slice(4)}`,
    isInConcurrentBuildsQueue: false,
    isInSystemBuildsQueue: false,
    meta: meta(project, deployment),
    plan: 'pro',
    public: false,
    projectSettings: { framework: 'nextjs' },
    ...builtAt(deployment),
    readyState: state,
    regions: ['iad1'],
    routes: null,
    ...origin(deployment),
    status: state,
    target: deployment.target,
    type: 'LAMBDAS',
    version: 2,
  };
}

/** Vercel's error shape. */
export function vercelError(status: number, code: string, message: string, more: Json = {}): SimResponse {
  return { status, body: { error: { code, message, ...more } } };
}
