import { LockkeeperError } from '../shared/errors/error.ts';
import { type Environment, secretsManager } from '../shared/platform/clients.ts';
import { systemClock } from '../shared/platform/clock.ts';
import { gitCodeHost } from '../shared/platform/git/code-host.ts';
import { checkUrl, repositoryUrl } from '../shared/platform/github/checks.ts';
import { GITHUB_API_URL, githubCodeHost } from '../shared/platform/github/code-host.ts';
import { readSecret } from '../shared/platform/secrets-manager.ts';
import type { CodeHost } from '../shared/ports/code-host.ts';

/** Per-process cache of GitHub clients and their installation tokens. */
const hosts = new Map<string, { readonly connection: Promise<Connection>; readonly until: number }>();
/** A rotated private key takes effect after this long at most. */
const SECRET_TTL_MS = 300_000;

interface Connection {
  readonly secret: string;
  readonly host: CodeHost;
}

/** A GitHub App client that reads its secret on first use. */
function deployedCodeHost(environment: Environment): CodeHost {
  const host = () => connected(environment);
  return {
    repository: async (...asked) => (await host()).repository(...asked),
    file: async (...asked) => (await host()).file(...asked),
    archive: async (...asked) => (await host()).archive(...asked),
    pullRequest: async (...asked) => (await host()).pullRequest(...asked),
    pullRequestsAt: async (...asked) => (await host()).pullRequestsAt(...asked),
    openPullRequests: async (...asked) => (await host()).openPullRequests(...asked),
    mergedPullRequest: async (...asked) => (await host()).mergedPullRequest(...asked),
    defaultTip: async (...asked) => (await host()).defaultTip(...asked),
    branchTip: async (...asked) => (await host()).branchTip(...asked),
    mergeBase: async (...asked) => (await host()).mergeBase(...asked),
    ancestry: async (...asked) => (await host()).ancestry(...asked),
    comment: async (...asked) => (await host()).comment(...asked),
    permission: async (...asked) => (await host()).permission(...asked),
    isPerson: async (...asked) => (await host()).isPerson(...asked),
    inTeam: async (...asked) => (await host()).inTeam(...asked),
    authorsOf: async (...asked) => (await host()).authorsOf(...asked),
    issues: {
      find: async (...asked) => issuesOf(await host()).find(...asked),
      create: async (...asked) => issuesOf(await host()).create(...asked),
      read: async (...asked) => issuesOf(await host()).read(...asked),
      write: async (...asked) => issuesOf(await host()).write(...asked),
      edits: async (...asked) => issuesOf(await host()).edits(...asked),
    },
    surfaces: {
      upsertComment: async (...asked) => surfacesOf(await host()).upsertComment(...asked),
      upsertCheck: async (...asked) => surfacesOf(await host()).upsertCheck(...asked),
      checkUrl: (repository, id) => checkUrl(apiUrlOf(environment), repository, id),
      repositoryUrl: (repository) => repositoryUrl(apiUrlOf(environment), repository),
    },
    deliveries: {
      async *since(moment) {
        yield* deliveriesOf(await host()).since(moment);
      },
      again: async (id) => deliveriesOf(await host()).again(id),
    },
  };
}

// A GitHub App client implements all the optional interfaces.
const issuesOf = (host: CodeHost) => host.issues as NonNullable<CodeHost['issues']>;
const surfacesOf = (host: CodeHost) => host.surfaces as NonNullable<CodeHost['surfaces']>;
const deliveriesOf = (host: CodeHost) => host.deliveries as NonNullable<CodeHost['deliveries']>;

const apiUrlOf = (environment: Environment): string => environment['GITHUB_API_URL'] || GITHUB_API_URL;

async function connected(environment: Environment): Promise<CodeHost> {
  const secretId = environment['GITHUB_APP_SECRET_ID'] ?? '';
  const baseUrl = apiUrlOf(environment);
  const place = JSON.stringify([secretId, baseUrl, environment['AWS_ENDPOINT_URL_SECRETS_MANAGER']]);
  let known = hosts.get(place);
  if (!known || known.until <= systemClock.now()) {
    known = { connection: connect(environment, secretId, baseUrl, known?.connection), until: systemClock.now() + SECRET_TTL_MS };
    hosts.set(place, known);
    known.connection.catch(() => hosts.delete(place));
  }
  return (await known.connection).host;
}

/** Keeps the earlier connection, with its installation tokens, while the secret is unchanged. */
async function connect(environment: Environment, secretId: string, baseUrl: string, earlier?: Promise<Connection>): Promise<Connection> {
  const secret = await readSecret(secretsManager(environment), secretId);
  const kept = await earlier;
  return kept?.secret === secret ? kept : { secret, host: githubCodeHost({ baseUrl, credentials: appOf(secretId, secret), clock: systemClock }) };
}

function appOf(secretId: string, text: string): { appId: string; privateKey: string } {
  try {
    const { appId, privateKey } = JSON.parse(text) as Record<string, unknown>;
    if ((typeof appId === 'string' || typeof appId === 'number') && typeof privateKey === 'string') return { appId: String(appId), privateKey };
  } catch {
    // Falls through to the error below.
  }
  throw new LockkeeperError({ code: 'CODE_HOST', message: `The secret ${secretId} must be JSON: {"appId": "…", "privateKey": "-----BEGIN…"}.` });
}

/** Uses the local git checkout if `GIT_FOLDER` is set, and GitHub otherwise. */
export const codeHostOf = (environment: Environment): CodeHost => {
  const folder = environment['GIT_FOLDER'];
  // `--sim` works on any branch.
  if (folder && environment['SECRETS_SOURCE'] === 'simulated') return { ...gitCodeHost(folder), isUnpushed: async () => false };
  return folder ? gitCodeHost(folder) : deployedCodeHost(environment);
};
