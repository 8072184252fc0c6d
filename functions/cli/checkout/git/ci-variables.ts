import { orUndefined } from '../../../../shared/errors/error.ts';
import { decodeText } from '../../../../shared/input/decode.ts';
import { maxBytes, readFileUpTo } from '../../../../shared/input/limits.ts';
import { hostedAddress } from '../../../../shared/platform/git/remote-address.ts';
import { type Facts, normalizeFacts, parsePullRequest, withoutEmpty } from './ref-forms.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Reads the branch, commit and pull request from the first CI system that is detected. */
export function ciFacts(environment: Environment): Facts {
  if (environment['GITHUB_ACTIONS'] === 'true') return githubFacts(environment);
  if (environment['GITLAB_CI'] === 'true') return gitlabFacts(environment);
  if (environment['CIRCLECI'] === 'true') return circleFacts(environment);
  if (environment['BITBUCKET_BUILD_NUMBER']) return bitbucketFacts(environment);
  return {};
}

/**
 * On `pull_request`, GITHUB_SHA is a synthetic merge commit with no deployment, so the head commit is read from the event.
 * docs.github.com/actions/reference/workflows-and-actions/events-that-trigger-workflows#pull_request
 */
function githubFacts(environment: Environment): Facts {
  const event = githubEvent(environment['GITHUB_EVENT_PATH']);
  const fromRef = /^refs\/pull\/(\d+)\//.exec(environment['GITHUB_REF'] ?? '')?.[1];
  const number = event.pull_request?.number ?? event.number ?? parsePullRequestNumber(fromRef);
  return withoutEmpty({
    branch: environment['GITHUB_HEAD_REF'] || event.pull_request?.head?.ref || environment['GITHUB_REF_NAME'],
    sha: event.pull_request?.head?.sha ?? environment['GITHUB_SHA'],
    pullRequest: number ?? null,
    defaultBranch: event.repository?.default_branch,
  });
}

/** Whether this GitHub Actions job is for a pull request from another repository, or follows such a job. A deleted fork has no `repo`. */
export function isForkEvent(environment: Environment): boolean {
  const { pull_request: pull, workflow_run: cause, repository } = githubEvent(environment['GITHUB_EVENT_PATH']);
  if (cause?.head_repository !== undefined) return cause.head_repository?.id !== repository?.id;
  return pull !== undefined && pull.head?.repo?.id !== repository?.id;
}

/** Whether Dependabot started this job for a pull request. It then has only Dependabot's own secrets. */
export const isDependabotEvent = (environment: Environment): boolean =>
  environment['GITHUB_ACTOR'] === 'dependabot[bot]' && Boolean(ciFacts(environment).pullRequest);

function gitlabFacts(environment: Environment): Facts {
  return withoutEmpty({
    branch: environment['CI_MERGE_REQUEST_SOURCE_BRANCH_NAME'] || environment['CI_COMMIT_REF_NAME'],
    sha: environment['CI_MERGE_REQUEST_SOURCE_BRANCH_SHA'] || environment['CI_COMMIT_SHA'],
    pullRequest: parsePullRequestNumber(environment['CI_MERGE_REQUEST_IID']) ?? null,
    defaultBranch: environment['CI_DEFAULT_BRANCH'],
  });
}

function circleFacts(environment: Environment): Facts {
  return withoutEmpty({
    branch: environment['CIRCLE_BRANCH'],
    sha: environment['CIRCLE_SHA1'],
    pullRequest: parsePullRequestNumber(/\/(\d+)\/?$/.exec(environment['CIRCLE_PULL_REQUEST'] ?? '')?.[1]) ?? null,
  });
}

function bitbucketFacts(environment: Environment): Facts {
  return withoutEmpty({
    branch: environment['BITBUCKET_BRANCH'],
    sha: environment['BITBUCKET_COMMIT'],
    pullRequest: parsePullRequestNumber(environment['BITBUCKET_PR_ID']) ?? null,
  });
}

/** CI systems, keyed by the variable that identifies them. In each list, the first variable that is set wins. */
const otherHosts: Readonly<Record<string, Readonly<Record<'branch' | 'pullRequest', readonly string[]>>>> = {
  TF_BUILD: {
    branch: ['SYSTEM_PULLREQUEST_SOURCEBRANCH', 'BUILD_SOURCEBRANCH'],
    pullRequest: ['SYSTEM_PULLREQUEST_PULLREQUESTNUMBER', 'SYSTEM_PULLREQUEST_PULLREQUESTID'],
  },
  JENKINS_URL: {
    branch: ['CHANGE_BRANCH', 'ghprbSourceBranch', 'gitlabSourceBranch', 'BRANCH_NAME', 'GIT_BRANCH'],
    pullRequest: ['CHANGE_ID', 'ghprbPullId'],
  },
  BUILDKITE: { branch: ['BUILDKITE_BRANCH'], pullRequest: ['BUILDKITE_PULL_REQUEST'] },
  TRAVIS: { branch: ['TRAVIS_PULL_REQUEST_BRANCH', 'TRAVIS_BRANCH'], pullRequest: ['TRAVIS_PULL_REQUEST'] },
};

/** Branch and pull request on Azure Pipelines, Jenkins, Buildkite and Travis CI, for a detached checkout. */
export function detachedCiFacts(environment: Environment): Facts {
  const [, host] = Object.entries(otherHosts).find(([name]) => environment[name]) ?? [];
  const first = (names: readonly string[]): string => names.map((name) => environment[name]).find(Boolean) ?? '';
  return host
    ? normalizeFacts(
        withoutEmpty({ branch: first(host.branch), pullRequest: parsePullRequest(first(host.pullRequest)) }),
      )
    : {};
}

/** Whether this is a CI job. Not every host sets `CI`. */
export const inCi = (environment: Environment): boolean =>
  ['CI', 'GITHUB_ACTIONS', 'GITLAB_CI', 'CODEBUILD_BUILD_ID', 'TEAMCITY_VERSION', ...Object.keys(otherHosts)].some(
    (name) => !/^(false|0|)$/i.test(environment[name] ?? ''),
  );

/** Who caused the pipeline, according to the host. A re-run on GitHub keeps the first run's user. */
export const ciActor = (environment: Environment): string | undefined =>
  ['GITHUB_ACTOR', 'GITLAB_USER_LOGIN', 'CIRCLE_USERNAME', 'BUILDKITE_BUILD_CREATOR', 'BUILD_REQUESTEDFOR']
    .map((name) => environment[name]?.trim())
    .find(Boolean);

/** The host's name and its id for the job's repository. Undefined if the job has checked out another repository. */
export function hostRepositoryId(environment: Environment, remote: string | undefined): string | undefined {
  const [server, path, id] =
    environment['GITLAB_CI'] === 'true'
      ? [environment['CI_SERVER_URL'], environment['CI_PROJECT_PATH'], environment['CI_PROJECT_ID']]
      : [environment['GITHUB_SERVER_URL'], environment['GITHUB_REPOSITORY'], environment['GITHUB_REPOSITORY_ID']];
  const host = URL.parse(server ?? '')?.hostname;
  const isOwn = path && hostedAddress(remote ?? '')?.endsWith(`/${path.toLowerCase()}`);
  return host && id && isOwn ? `${host}/${id}` : undefined;
}

interface GithubEvent {
  readonly inputs?: Readonly<Record<string, unknown>> | null;
  readonly workflow_run?: {
    readonly event?: string;
    readonly head_branch?: string;
    readonly head_repository?: { readonly id?: number } | null;
  };
  readonly number?: number;
  readonly pull_request?: {
    readonly number?: number;
    readonly head?: { readonly sha?: string; readonly ref?: string; readonly repo?: { readonly id?: number } | null };
  };
  readonly repository?: { readonly id?: number; readonly default_branch?: string };
}

/** Reads the workflow's event payload. Returns an empty object if it is missing or invalid. */
export function githubEvent(path: string | undefined): GithubEvent {
  if (!path) return {};
  const read = () => JSON.parse(decodeText(readFileUpTo(path, maxBytes.workflowEvent)) ?? '') as GithubEvent | null;
  return orUndefined(read) ?? {};
}

export const parsePullRequestNumber = (text: string | undefined): number | undefined =>
  text !== undefined && /^[1-9]\d{0,8}$/.test(text) ? Number(text) : undefined;
