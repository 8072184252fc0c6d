import { z } from 'zod';
import { hasCode, LockkeeperError } from '../../../errors/error.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { type AppKey, asApp } from './as-app.ts';
import { type GithubSend, parseGithubResponse } from './send.ts';

export type GithubCredentials = AppKey | { readonly token: string };

/** The GitHub account that Lockkeeper acts as. */
export interface GithubIdentity {
  /** Returns the Authorization header. `renew` bypasses the token cache. */
  authorization(repository: Repository, renew?: boolean): Promise<string>;
  /** Waits a second and returns true if the token is so new that GitHub may not know it yet. */
  waitIfNew(repository: Repository): Promise<boolean>;
  /** Whether the token may have been made before the App was given this repository. */
  predates(repository: Repository): boolean;
  /** Whether the author is Lockkeeper's own account. */
  isOwnAuthor(repository: Repository, author: Author | null): Promise<boolean>;
}

export interface Author {
  readonly login: string;
  readonly type: string;
}

const installationResponse = z.object({ id: z.int(), app_slug: z.string().min(1) });
const tokenResponse = z.object({
  token: z.string().min(1),
  expires_at: z.string().refine((text) => !Number.isNaN(Date.parse(text))),
});
const userResponse = z.object({ login: z.string().min(1) });

/** Tokens are renewed this long before they expire. */
const MARGIN_MS = 60_000;
/** GitHub may refuse a new token until it has replicated it. https://github.com/octokit/auth-app.js/issues/65 */
const REPLICATION_MS = 5_000;

interface CachedInstallation {
  readonly installation: number;
  readonly slug: string;
  /** The installation's token when this repository was looked up. */
  readonly earlierToken: Token | undefined;
}

interface Token {
  readonly text: string;
  readonly madeAt: number;
  readonly until: number;
}

/** A transferred repository keeps its id, but belongs to another installation. */
const keyOf = ({ id, owner }: Repository): string => `${id} ${owner.toLowerCase()}`;

export function githubIdentity(credentials: GithubCredentials, send: GithubSend, clock: Clock): GithubIdentity {
  return 'token' in credentials ? tokenIdentity(credentials.token, send) : appIdentity(credentials, send, clock);
}

/** Authenticates as an App installation, caching the installation per repository and one token per installation. */
function appIdentity(key: AppKey, send: GithubSend, clock: Clock): GithubIdentity {
  const request = asApp(key, send);
  const cache = new Map<string, CachedInstallation>();
  const tokens = new Map<number, Token>();
  const cachedToken = (repository: Repository): Token | undefined =>
    tokens.get(cache.get(keyOf(repository))?.installation ?? 0);

  const lookUp = async (repository: Repository): Promise<CachedInstallation> => {
    const known = cache.get(keyOf(repository));
    if (known) return known;
    const { owner, name: repo } = repository;
    const route = 'GET /repos/{owner}/{repo}/installation';
    const { id: installation, app_slug: slug } = await request(route, { owner, repo }, installationResponse);
    const found: CachedInstallation = { installation, slug, earlierToken: tokens.get(installation) };
    cache.set(keyOf(repository), found);
    return found;
  };

  const tokenOf = async (repository: Repository, renew: boolean): Promise<string> => {
    const { installation } = await lookUp(repository);
    const token = tokens.get(installation);
    if (token && !renew && clock.now() < token.until) return token.text;
    const route = 'POST /app/installations/{installation}/access_tokens';
    const fresh = await request(route, { installation }, tokenResponse);
    const until = Date.parse(fresh.expires_at) - MARGIN_MS;
    tokens.set(installation, { text: fresh.token, madeAt: clock.now(), until });
    return fresh.token;
  };

  /** Clears the cache on 404, because reinstalling the App changes its installation id. */
  const orNotInstalled = async <T>(repository: Repository, pending: Promise<T>): Promise<T> => {
    try {
      return await pending;
    } catch (thrown) {
      if (!hasCode(thrown, 'PROVIDER_NOT_FOUND')) throw thrown;
      cache.delete(keyOf(repository));
      throw notInstalled(repository, thrown);
    }
  };

  return {
    authorization: async (repository, renew = false) =>
      `token ${await orNotInstalled(repository, tokenOf(repository, renew))}`,
    async waitIfNew(repository) {
      const token = cachedToken(repository);
      if (!token || clock.now() >= token.madeAt + REPLICATION_MS) return false;
      await clock.sleep(1_000);
      return true;
    },
    predates(repository) {
      const earlier = cache.get(keyOf(repository))?.earlierToken;
      return earlier !== undefined && earlier === cachedToken(repository);
    },
    isOwnAuthor: async (repository, author) =>
      author?.login === `${(await orNotInstalled(repository, lookUp(repository))).slug}[bot]`,
  };
}

/** Authenticates with a personal or workflow token. A workflow token cannot read `/user` and writes as a bot. */
function tokenIdentity(token: string, send: GithubSend): GithubIdentity {
  const authorization = `token ${token}`;
  let self: Promise<string | undefined> | undefined;
  const login = async (): Promise<string | undefined> => {
    try {
      const call = { route: 'GET /user', authorization, idempotent: true } as const;
      return parseGithubResponse(await send(call), userResponse, call.route).login;
    } catch (thrown) {
      if (hasCode(thrown, 'PROVIDER_NOT_FOUND', 'PROVIDER_AUTH')) return undefined;
      self = undefined;
      throw thrown;
    }
  };
  return {
    authorization: async () => authorization,
    waitIfNew: async () => false,
    predates: () => false,
    async isOwnAuthor(_repository, author) {
      self ??= login();
      const known = await self;
      return known === undefined ? author?.type === 'Bot' : author?.login === known;
    },
  };
}

function notInstalled({ owner, name }: Repository, cause: unknown): LockkeeperError {
  const message = `The GitHub App is not installed in ${owner}/${name}.`;
  const hint = 'Install it there, then redeliver the event.';
  return new LockkeeperError({ code: 'CODE_HOST', message, hint }, { cause });
}
