import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Repository } from '../../ports/code-host.ts';
import { type AppKey, asApp } from './as-app.ts';
import type { GithubSend } from './send.ts';
import { parseGithubResponse } from './send.ts';

export type GithubCredentials = AppKey | { readonly token: string };

/** The GitHub account that Lockkeeper acts as. */
export interface GithubIdentity {
  /** Returns the Authorization header. `renew` bypasses the token cache. */
  authorization(repository: Repository, renew?: boolean): Promise<string>;
  /** Whether the author is Lockkeeper's own account. */
  isOwnAuthor(repository: Repository, author: Author | null): Promise<boolean>;
}

export interface Author {
  readonly login: string;
  readonly type: string;
}

const installationResponse = z.object({ id: z.int(), app_slug: z.string().min(1) });
const tokenResponse = z.object({ token: z.string().min(1), expires_at: z.string().refine((text) => !Number.isNaN(Date.parse(text))) });
const userResponse = z.object({ login: z.string().min(1) });

/** Tokens are renewed this long before they expire. */
const MARGIN_MS = 60_000;

interface CachedInstallation {
  readonly installation: number;
  readonly slug: string;
  token: { readonly text: string; readonly until: number } | undefined;
}

export function githubIdentity(credentials: GithubCredentials, send: GithubSend, clock: Pick<Clock, 'now'>): GithubIdentity {
  return 'token' in credentials ? tokenIdentity(credentials.token, send) : appIdentity(credentials, send, clock);
}

/** Authenticates as an App installation, caching the installation and token per repository. */
function appIdentity(key: AppKey, send: GithubSend, clock: Pick<Clock, 'now'>): GithubIdentity {
  const request = asApp(key, send);
  const cache = new Map<string, CachedInstallation>();

  const lookUp = async ({ id, owner, name: repo }: Repository): Promise<CachedInstallation> => {
    const known = cache.get(id);
    if (known) return known;
    const { id: installation, app_slug: slug } = await request('GET /repos/{owner}/{repo}/installation', { owner, repo }, installationResponse);
    const found: CachedInstallation = { installation, slug, token: undefined };
    cache.set(id, found);
    return found;
  };

  const tokenOf = async (repository: Repository, renew: boolean): Promise<string> => {
    const installed = await lookUp(repository);
    const { token } = installed;
    if (token && !renew && clock.now() < token.until) return token.text;
    const fresh = await request('POST /app/installations/{installation}/access_tokens', { installation: installed.installation }, tokenResponse);
    installed.token = { text: fresh.token, until: Date.parse(fresh.expires_at) - MARGIN_MS };
    return fresh.token;
  };

  /** Clears the cache on 404, because reinstalling the App changes its installation id. */
  const orNotInstalled = async <T>(repository: Repository, pending: Promise<T>): Promise<T> => {
    try {
      return await pending;
    } catch (thrown) {
      if (!isNotFound(thrown)) throw thrown;
      cache.delete(repository.id);
      throw notInstalled(repository, thrown);
    }
  };

  return {
    authorization: async (repository, renew = false) => `token ${await orNotInstalled(repository, tokenOf(repository, renew))}`,
    isOwnAuthor: async (repository, author) => author?.login === `${(await orNotInstalled(repository, lookUp(repository))).slug}[bot]`,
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
      if (isNotFound(thrown) || (thrown instanceof LockkeeperError && thrown.code === 'PROVIDER_AUTH')) return undefined;
      self = undefined;
      throw thrown;
    }
  };
  return {
    authorization: async () => authorization,
    async isOwnAuthor(_repository, author) {
      self ??= login();
      const known = await self;
      return known === undefined ? author?.type === 'Bot' : author?.login === known;
    },
  };
}

const isNotFound = (thrown: unknown): boolean => thrown instanceof LockkeeperError && thrown.code === 'PROVIDER_NOT_FOUND';

function notInstalled({ owner, name }: Repository, cause: unknown): LockkeeperError {
  return new LockkeeperError(
    { code: 'CODE_HOST', message: `The GitHub App is not installed in ${owner}/${name}.`, hint: 'Install it there, then redeliver the event.' },
    { cause },
  );
}
