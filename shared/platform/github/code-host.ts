import type { CodeHost, Repository } from '../../ports/code-host.ts';
import { checkUrl, repositoryUrl, upsertCheck } from './checks.ts';
import { repositoryApi } from './client/api.ts';
import { appDeliveries } from './client/deliveries.ts';
import { type Author, type GithubCredentials, githubIdentity } from './client/identity.ts';
import { type GithubTransport, githubSend } from './client/send.ts';
import { commentOf, deleteComment, ownComments, upsertComment } from './comments.ts';
import { appReader, commitChecks, openSuites } from './commit-checks.ts';
import { describeCommit, listCommits, namedCommit } from './commits.ts';
import { githubDeployments } from './deployments.ts';
import { archiveOf } from './files/archive.ts';
import { ancestryOf, branchTip, defaultTip, fileAt, mergeBaseOf, repositoryAt } from './files/repository.ts';
import { githubInventory } from './inventory.ts';
import { githubIssues } from './issues.ts';
import { mergeResultOf } from './merge-result.ts';
import { prefetch } from './prefetch.ts';
import { changedFiles, pullRequestAt, pullRequestMergedAs, pullRequestsWithHead } from './pull-requests.ts';
import { revisionOf, treeIdOf } from './pull-revision.ts';
import { authorsOf, inTeam, isPerson, permissionOf } from './users.ts';

export interface GithubCodeHostOptions extends GithubTransport {
  readonly credentials: GithubCredentials;
  /** The function's memory in MB, if it runs in Lambda. It limits the size of archives. */
  readonly memory?: number | undefined;
}

/** Default API URL. The environment variable of the same name overrides it. */
export const GITHUB_API_URL = 'https://api.github.com';

/**
 * Implements CodeHost with GitHub. It caches installations and tokens, so create one per process.
 * @throws LockkeeperError from every method: PROVIDER_* if a request fails (PROVIDER_AGAIN has `details.at`); CODE_HOST if the App is not
 * installed or a response is invalid.
 */
export function githubCodeHost(options: GithubCodeHostOptions): CodeHost {
  const { baseUrl, clock, credentials, memory } = options;
  const send = githubSend(options);
  const identity = githubIdentity(credentials, send, clock);
  const of = (repository: Repository) => repositoryApi(repository, send, identity);
  const isOwnIn = (repository: Repository) => (author: Author | null) => identity.isOwnAuthor(repository, author);
  return {
    repository: (repository) => repositoryAt(of(repository)),
    prefetch: (repository, query) => prefetch(of(repository), baseUrl, repository, query),
    file: (repository, path, commit) => fileAt(of(repository), path, commit),
    archive: (repository, commit) => archiveOf({ send, identity, baseUrl, clock, memory }, repository, commit),
    pullRequest: (repository, number) => pullRequestAt(of(repository), number),
    pullRequestsAt: (repository, commit) => pullRequestsWithHead(of(repository), commit),
    mergedPullRequest: (repository, commit) => pullRequestMergedAs(of(repository), commit, repository.defaultBranch),
    branchTip: (repository, branch) => branchTip(of(repository), branch),
    defaultTip: (repository) => defaultTip(of(repository), repository),
    mergeBase: (repository, commit, base) => mergeBaseOf(of(repository), commit, base),
    changedFiles: (repository, commit, base) => changedFiles(of(repository), commit, base),
    ancestry: (repository, commit, base) => ancestryOf(of(repository), commit, base),
    comment: (repository, id) => commentOf(of(repository), id),
    permission: (repository, login) => permissionOf(of(repository), login),
    isPerson: (repository, login) => isPerson(of(repository), login),
    inTeam: (repository, team, login) => inTeam(of(repository), team, login),
    commits: (repository, query) => listCommits(of(repository), query),
    mergeResult: (repository, head) => mergeResultOf(of(repository), repository, head),
    pullRequestRevision: (repository, number) => revisionOf(of(repository), number),
    treeId: (repository, commit) => treeIdOf(of(repository), commit),
    namedCommit: (repository, name) => namedCommit(of(repository), name),
    describeCommit: (repository, commit) => describeCommit(of(repository), commit, repository.defaultBranch),
    authorsOf: (repository, commit) => authorsOf(of(repository), commit, repository.defaultBranch),
    commitChecks: (repository, commit) => commitChecks(of(repository), commit, appReader),
    openSuites: (repository, commit) => openSuites(of(repository), commit),
    issues: githubIssues({ of, wrote: identity.isOwnAuthor, apiUrl: baseUrl }),
    deployments: githubDeployments(of),
    channels: {
      upsertComment: (repository, pullRequest, marker, body, known, how) =>
        upsertComment(of(repository), isOwnIn(repository), { pullRequest, marker, body }, known, how),
      ownComments: (repository, pullRequest) => ownComments(of(repository), isOwnIn(repository), pullRequest),
      deleteComment: (repository, id) => deleteComment(of(repository), id),
      upsertCheck: (repository, check, known, how) => upsertCheck(of(repository), check, known, how),
      checkUrl: (repository, id) => checkUrl(baseUrl, repository, id),
      repositoryUrl: (repository) => repositoryUrl(baseUrl, repository),
    },
    ...(!('token' in credentials) && {
      deliveries: appDeliveries(credentials, send),
      inventory: githubInventory({ key: credentials, send, of, apiUrl: baseUrl, sleep: (ms) => clock.sleep(ms) }),
    }),
  };
}
