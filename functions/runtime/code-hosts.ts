import { codedError } from '../../shared/errors/error.ts';
import { tryParseObject } from '../../shared/json/json-value.ts';
import { type Environment, secretCacheKey, secretsManager } from '../../shared/platform/aws/aws-clients.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { checkUrl, repositoryUrl } from '../../shared/platform/github/checks.ts';
import { GITHUB_API_URL, githubCodeHost } from '../../shared/platform/github/code-host.ts';
import { readSecret } from '../../shared/platform/secrets/secrets-manager.ts';
import type { CodeHost } from '../../shared/ports/code-host.ts';

/** Per-process cache of GitHub clients and their installation tokens. */
const hosts = new Map<string, { readonly connection: Promise<Connection>; readonly until: number }>();
/** A rotated private key takes effect after this long at most. */
const SECRET_TTL_MS = 300_000;

interface Connection {
  readonly secret: string;
  readonly host: CodeHost;
}

/** A GitHub App client that reads its secret on first use. */
export function createCodeHost(environment: Environment): CodeHost {
  const host = () => getConnection(environment);
  return {
    repository: async (...args) => (await host()).repository(...args),
    prefetch: async (...args) => (await host()).prefetch?.(...args),
    file: async (...args) => (await host()).file(...args),
    archive: async (...args) => (await host()).archive(...args),
    pullRequest: async (...args) => (await host()).pullRequest(...args),
    pullRequestsAt: async (...args) => (await host()).pullRequestsAt(...args),
    mergedPullRequest: async (...args) => (await host()).mergedPullRequest(...args),
    defaultTip: async (...args) => (await host()).defaultTip(...args),
    branchTip: async (...args) => (await host()).branchTip(...args),
    mergeBase: async (...args) => (await host()).mergeBase(...args),
    changedFiles: async (...args) => (await host()).changedFiles?.(...args),
    ancestry: async (...args) => (await host()).ancestry(...args),
    comment: async (...args) => (await host()).comment(...args),
    permission: async (...args) => (await host()).permission(...args),
    isPerson: async (...args) => (await host()).isPerson(...args),
    inTeam: async (...args) => (await host()).inTeam(...args),
    commits: async (...args) => (await host()).commits?.(...args),
    mergeResult: async (repository, head) => (await (await host()).mergeResult?.(repository, head)) ?? { commit: head },
    pullRequestRevision: async (...args) => (await host()).pullRequestRevision?.(...args),
    treeId: async (...args) => (await host()).treeId?.(...args),
    authorsOf: async (...args) => (await host()).authorsOf(...args),
    namedCommit: async (...args) => (await host()).namedCommit?.(...args),
    describeCommit: async (...args) => (await host()).describeCommit?.(...args),
    commitChecks: async (...args) => (await (await host()).commitChecks?.(...args)) ?? [],
    openSuites: async (...args) => (await host()).openSuites?.(...args),
    issues: {
      find: async (...args) => issuesOf(await host()).find(...args),
      create: async (...args) => issuesOf(await host()).create(...args),
      read: async (...args) => issuesOf(await host()).read(...args),
      write: async (...args) => issuesOf(await host()).write(...args),
      edits: async (...args) => issuesOf(await host()).edits(...args),
    },
    channels: {
      upsertComment: async (...args) => channelsOf(await host()).upsertComment(...args),
      upsertCheck: async (...args) => channelsOf(await host()).upsertCheck(...args),
      ownComments: async (...args) => channelsOf(await host()).ownComments(...args),
      deleteComment: async (...args) => channelsOf(await host()).deleteComment(...args),
      checkUrl: (repository, id) => checkUrl(apiUrlOf(environment), repository, id),
      repositoryUrl: (repository) => repositoryUrl(apiUrlOf(environment), repository),
    },
    deployments: {
      find: async (...args) => deploymentsOf(await host()).find(...args),
      create: async (...args) => deploymentsOf(await host()).create(...args),
      latestStatus: async (...args) => deploymentsOf(await host()).latestStatus(...args),
      addStatus: async (...args) => deploymentsOf(await host()).addStatus(...args),
    },
    inventory: {
      repositories: async (...args) => inventoryOf(await host()).repositories(...args),
      states: async (...args) => inventoryOf(await host()).states(...args),
      pullRequests: async (...args) => inventoryOf(await host()).pullRequests(...args),
      pusher: async (...args) => inventoryOf(await host()).pusher(...args),
    },
    deliveries: {
      async *since(moment) {
        yield* deliveriesOf(await host()).since(moment);
      },
      redeliver: async (id) => deliveriesOf(await host()).redeliver(id),
    },
  };
}

// A GitHub App client implements all the optional interfaces.
const issuesOf = (host: CodeHost) => host.issues as NonNullable<CodeHost['issues']>;
const channelsOf = (host: CodeHost) => host.channels as NonNullable<CodeHost['channels']>;
const deploymentsOf = (host: CodeHost) => host.deployments as NonNullable<CodeHost['deployments']>;
const inventoryOf = (host: CodeHost) => host.inventory as NonNullable<CodeHost['inventory']>;
const deliveriesOf = (host: CodeHost) => host.deliveries as NonNullable<CodeHost['deliveries']>;

const apiUrlOf = (environment: Environment): string => environment['GITHUB_API_URL'] || GITHUB_API_URL;

async function getConnection(environment: Environment): Promise<CodeHost> {
  const secretId = environment['GITHUB_APP_SECRET_ID'] ?? '';
  const baseUrl = apiUrlOf(environment);
  const cacheKey = secretCacheKey(environment, secretId, baseUrl);
  let cached = hosts.get(cacheKey);
  if (!cached || cached.until <= systemClock.now()) {
    cached = {
      connection: connect(environment, secretId, baseUrl, cached?.connection),
      until: systemClock.now() + SECRET_TTL_MS,
    };
    hosts.set(cacheKey, cached);
    cached.connection.catch(() => hosts.delete(cacheKey));
  }
  return (await cached.connection).host;
}

/** Keeps the earlier connection, with its installation tokens, while the secret is unchanged. */
async function connect(
  environment: Environment,
  secretId: string,
  baseUrl: string,
  earlier?: Promise<Connection>,
): Promise<Connection> {
  const secret = await readSecret(secretsManager(environment), secretId);
  const kept = await earlier;
  if (kept?.secret === secret) return kept;
  const memory = Number(environment['AWS_LAMBDA_FUNCTION_MEMORY_SIZE']) || undefined;
  const credentials = parseAppSecret(secretId, secret);
  return { secret, host: githubCodeHost({ baseUrl, credentials, clock: systemClock, memory }) };
}

function parseAppSecret(secretId: string, text: string): { appId: string; privateKey: string } {
  const { appId, privateKey } = tryParseObject(text) ?? {};
  if ((typeof appId === 'string' || typeof appId === 'number') && typeof privateKey === 'string')
    return { appId: String(appId), privateKey };
  throw codedError('CODE_HOST', `The secret ${secretId} must be JSON: {"appId": "…", "privateKey": "-----BEGIN…"}.`);
}
