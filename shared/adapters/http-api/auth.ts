import { z } from 'zod';
import type { TokenRequest } from '../../model/op/call.ts';
import { withScheme } from '../servers/profiles.ts';
import { awsSigv4 } from './aws-sigv4.ts';
import { credentialVariable, headerName, isAddress, matching, urlVariable, variable } from './block-values.ts';
import { googleAuth } from './google-auth.ts';

const isPath = (text: string): boolean => /^\/(?!\/)[^\s\\?#@]*$/.test(text);

const extraName = z
  .string()
  .refine(
    (name) => !/^(grant_type|client_id)$|(secret|password|token|assertion)$/i.test(name),
    'this parameter is reserved or carries a credential: remove it',
  );

const oauthClient = z.strictObject({
  token_url: z
    .string()
    .refine(
      (text) => isPath(text) || (isAddress(text) && /^https:\/\//i.test(text)),
      'expected an https URL without a user or query, or a path such as `/oauth/token`',
    ),
  token_url_env: urlVariable.optional(),
  client_id_env: variable,
  client_secret_env: credentialVariable,
  audience: z.string().min(1).optional(),
  scope: z.string().min(1).optional(),
  extra: z.record(extraName, z.string()).optional(),
  auth_method: z.enum(['client_secret_post', 'client_secret_basic']).optional(),
});

const header = z.strictObject({
  header: headerName,
  value_env: credentialVariable,
  prefix: matching(/^[\x20-\x7e]+$/, 'expected printable ASCII text, such as `"Token "`').optional(),
});

export const auth = z
  .union([
    z.strictObject({ bearer_env: credentialVariable }),
    googleAuth,
    header,
    z.strictObject({ headers: z.array(header).min(1) }),
    z.strictObject({ basic: z.strictObject({ user_env: variable, password_env: credentialVariable }) }),
    z.strictObject({ oauth2_client_credentials: oauthClient }),
    z.strictObject({ aws_sigv4: awsSigv4 }),
  ])
  .describe(
    'Authentication, given as variable names: `{ bearer_env }`, `{ google_key_env }`, `{ header, value_env, prefix }`, a list of those as `{ headers }`, `{ basic: { user_env, password_env } }` or `{ oauth2_client_credentials: { token_url, client_id_env, client_secret_env } }`. `{ aws_sigv4: {} }` signs with the policy’s AWS roles. Default: none.',
  );

type Auth = z.infer<typeof auth> | undefined;
type OAuthClient = z.infer<typeof oauthClient>;
type CredentialOf = (variable: string) => string;

export const oauthOf = (given: Auth): OAuthClient | undefined =>
  given && 'oauth2_client_credentials' in given ? given.oauth2_client_credentials : undefined;

export const sigv4Of = (given: Auth): z.infer<typeof awsSigv4> | undefined =>
  given && 'aws_sigv4' in given ? given.aws_sigv4 : undefined;

/** Authentication errors name the first variable. */
export function credentialVariables(given: Auth): readonly string[] {
  if (given === undefined || 'aws_sigv4' in given) return [];
  if ('bearer_env' in given) return [given.bearer_env];
  if ('google_key_env' in given) return [given.google_key_env];
  if ('value_env' in given) return [given.value_env];
  if ('headers' in given) return given.headers.map(({ value_env }) => value_env);
  if ('basic' in given) return [given.basic.user_env, given.basic.password_env];
  return [given.oauth2_client_credentials.client_secret_env, given.oauth2_client_credentials.client_id_env];
}

export function authHeaders(given: Auth, value: CredentialOf): Record<string, string> {
  if (given === undefined || 'oauth2_client_credentials' in given || 'aws_sigv4' in given) return {};
  if ('bearer_env' in given) return { authorization: withScheme(value(given.bearer_env)) };
  if ('basic' in given)
    return { authorization: `Basic ${basic(value(given.basic.user_env), value(given.basic.password_env))}` };
  if ('google_key_env' in given) return {};
  const headers = 'headers' in given ? given.headers : [given];
  return Object.fromEntries(
    headers.map(({ header: name, prefix = '', value_env }) => [name, prefix + value(value_env)]),
  );
}

const basic = (user: string, password: string): string => Buffer.from(`${user}:${password}`, 'utf8').toString('base64');

/** Resolves a `token_url` or `audience` that is a path against the API's origin. */
export function withAbsoluteUrls(client: OAuthClient, baseUrl: string): OAuthClient {
  const absolute = (text: string): string => (isPath(text) ? new URL(baseUrl).origin + text : text);
  const audience = client.audience ? { audience: absolute(client.audience) } : {};
  return { ...client, token_url: absolute(client.token_url), ...audience };
}

/** Builds a client credentials grant (RFC 6749, 4.4). Basic credentials are URL-encoded first (2.3.1). */
export function tokenRequest(client: OAuthClient, value: CredentialOf): TokenRequest {
  const { token_url: url, audience, scope, extra } = client;
  const [id, secret] = [value(client.client_id_env), value(client.client_secret_env)];
  const form = { ...extra, grant_type: 'client_credentials', ...(audience && { audience }), ...(scope && { scope }) };
  if (client.auth_method === 'client_secret_basic')
    return { url, form, basic: basic(encodeURIComponent(id), encodeURIComponent(secret)) };
  return { url, form: { ...form, client_id: id, client_secret: secret } };
}
