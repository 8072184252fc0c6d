import type { Meaning } from '../../http/classify.ts';
import { ProviderError } from '../../http/provider-error.ts';
import { cloudflare } from './cloudflare.ts';
import { firebase } from './firebase.ts';
import { fly } from './fly.ts';
import { gitea } from './gitea.ts';
import { github } from './github.ts';
import { keycloak } from './keycloak.ts';
import { neon } from './neon.ts';
import type { FailedRequest, ServerProfile } from './profile.ts';
import { sentry } from './sentry.ts';
import { supabase } from './supabase.ts';
import { unleash } from './unleash.ts';
import { vault } from './vault.ts';
import { vercel } from './vercel.ts';

export const serverProfiles: readonly ServerProfile[] = [
  cloudflare,
  firebase,
  fly,
  gitea,
  github,
  keycloak,
  neon,
  sentry,
  supabase,
  unleash,
  vault,
  vercel,
];

/** The first answer that a profile gives. */
export const askProfiles = <T>(ask: (profile: ServerProfile) => T | undefined): T | undefined =>
  serverProfiles.map(ask).find((answer) => answer !== undefined);

const responses = serverProfiles.flatMap((profile) => profile.responses ?? []);

export const meaningOf = (status: number, text: string): Meaning | undefined =>
  responses.find(({ statuses, body }) => statuses.includes(status) && body.test(text))?.means;

/** A profile's explanation of the error, or else the error itself. */
export const explained = (thrown: unknown, request: FailedRequest): unknown =>
  (thrown instanceof ProviderError && askProfiles((profile) => profile.explain?.(thrown, request))) || thrown;

const schemes = serverProfiles.flatMap((profile) => profile.tokenScheme ?? []);

export function withoutScheme(token: string): string {
  const scheme = schemes.find(({ name }) => token.startsWith(`${name} `));
  return scheme ? token.slice(scheme.name.length + 1) : token;
}

/** The `Authorization` header for a bearer token. */
export function withScheme(token: string): string {
  if (withoutScheme(token) !== token) return token;
  return `${schemes.find(({ tokens }) => tokens.test(token))?.name ?? 'Bearer'} ${token}`;
}
