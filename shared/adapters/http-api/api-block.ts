import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import { didYouMean } from '../../errors/nearest.ts';
import { isPlainMap, listed, quoted } from '../../errors/quoted.ts';
import type { Params, ProviderBlock } from '../../model/config/plan.ts';
import type { Connection, CredentialSpec } from '../../model/op/call.ts';

const matching = (pattern: RegExp, error: string) => z.string().regex(pattern, { error, abort: true });

const variable = matching(/^[A-Za-z_][A-Za-z0-9_]*$/, 'expected a variable name, such as `UNLEASH_TOKEN`');
const credentialVariable = matching(/^[A-Za-z_][A-Za-z0-9_]*$/, 'expected a variable name such as `UNLEASH_TOKEN`, not the credential itself').refine(
  (name) => /(TOKEN|SECRET|PASSWORD|PASSWD|_KEY|APIKEY)$/i.test(name),
  'a credential variable name must end with `TOKEN`, `SECRET`, `PASSWORD`, `PASSWD`, `_KEY` or `APIKEY`',
);

/** Headers that the HTTP client sets or that control the connection. */
const reservedHeaders =
  /^(accept|accept-encoding|connection|content-length|content-type|cookie|expect|host|keep-alive|te|trailer|transfer-encoding|upgrade|user-agent)$/i;
const headerName = matching(/^[A-Za-z0-9!#$%&'*+.^_|~-]+$/, 'expected a header name, such as `X-Api-Key`').refine(
  (name) => !reservedHeaders.test(name) && !/^proxy-/i.test(name),
  'this header is reserved by Lockkeeper: remove it',
);
const plainHeader = headerName.refine(
  (name) => !/(authorization|token|secret|password|api-?key)$/i.test(name),
  'this header carries a credential: configure it under `auth` instead',
);

const auth = z
  .union([
    z.strictObject({ bearer_env: credentialVariable }),
    z.strictObject({ header: headerName, value_env: credentialVariable }),
    z.strictObject({ basic: z.strictObject({ user_env: variable, password_env: credentialVariable }) }),
  ])
  .meta({
    description:
      'Authentication, given as variable names: `{ bearer_env }`, `{ header, value_env }` or `{ basic: { user_env, password_env } }`. Default: none.',
  });

const address = z.string().refine(isAddress, 'expected an http or https URL without a user, query or fragment, such as `https://api.example.com/v1`');

function isAddress(text: string): boolean {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  return (url?.protocol === 'https:' || url?.protocol === 'http:') && url.username === '' && url.password === '' && !/[?#@]/.test(text);
}

export const apiBlock = z
  .strictObject({
    base_url: address.meta({ description: 'Base URL for all request paths.' }),
    base_url_env: matching(/^[A-Za-z_][A-Za-z0-9_]*_URL$/, 'expected a variable name ending in `_URL`')
      .optional()
      .meta({ description: 'Environment variable that overrides `base_url` when set. The same policy checks apply.' }),
    account: z.string().min(1).optional().meta({ description: 'Account or project, if one URL serves several. Part of each resource’s identity.' }),
    auth: auth.optional(),
    headers: z.record(plainHeader, z.string()).optional().meta({ description: 'Extra headers for every request. Must not contain secrets.' }),
    encoding: z.enum(['json', 'form']).optional().meta({ description: 'Request body encoding. Responses must be JSON. Default: `json`.' }),
    production: z.boolean().optional().meta({ description: 'Treats every line that uses this API as writing to `production`, in any environment.' }),
  })
  .refine((block) => block.auth === undefined || !/^http:/i.test(block.base_url), {
    path: ['base_url'],
    error: 'credentials would be sent unencrypted: use `https://`',
  });

export type ApiBlock = z.infer<typeof apiBlock>;

/** Schema of `providers.http`: one block per API. Blocks refer to credentials by variable name only. */
export const provider = z.record(
  matching(/^[a-z][a-z0-9_-]*$/, 'an API name must start with a letter and contain only lowercase letters, digits, `_` and `-`'),
  apiBlock,
);

/**
 * Narrows the provider block to the line's API and resolves its base URL.
 * @throws LockkeeperError PLAN_INVALID if the API is unknown or the URL override is invalid.
 */
export function providerFor(
  blocks: ProviderBlock,
  { api }: Params,
  variableOf: (name: string) => string | undefined,
  adapter: 'http' | 'manual' = 'http',
): ProviderBlock {
  const found = typeof api === 'string' && Object.hasOwn(blocks, api) ? blocks[api] : undefined;
  if (typeof api !== 'string' || !isPlainMap(found)) throw unknownApi(adapter, String(api), Object.keys(blocks));
  const { base_url_env: name, ...block } = found as ProviderBlock;
  const replaced = typeof name === 'string' ? variableOf(name) : undefined;
  if (replaced === undefined || replaced === '') return { [api]: block };
  if (apiBlock.safeParse({ ...block, base_url: replaced }).success) return { [api]: { ...block, base_url: replaced } };
  const message = `provider block ${quoted(`${adapter}.${api}`)}: the value of ${quoted(String(name))} is not a valid \`base_url\``;
  throw new LockkeeperError({ code: 'PLAN_INVALID', message, details: { api } });
}

function unknownApi(adapter: string, api: string, known: readonly string[]): LockkeeperError {
  const hint = known.length === 0 ? 'add one' : `use ${listed(known, 'or')}, or add it`;
  const message = `\`providers.${adapter}\` has no API ${quoted(api)}${didYouMean(api, known)}: ${hint}`;
  return new LockkeeperError({ code: 'PLAN_INVALID', message, details: { api } });
}

/** Parses a block narrowed by `providerFor`. @throws LockkeeperError PLAN_INVALID unless it has exactly one valid API. */
export function apiOf(narrowed: ProviderBlock): ApiBlock {
  const [found, ...others] = Object.values(narrowed);
  const parsed = apiBlock.safeParse(found);
  if (parsed.success && others.length === 0) return parsed.data;
  throw new LockkeeperError({ code: 'PLAN_INVALID', message: 'The line must refer to exactly one valid API in `providers.http`.' });
}

/** Returns the normalized base URL, without a trailing slash. */
export const baseOf = ({ base_url }: Pick<ApiBlock, 'base_url'>): string => new URL(base_url).href.replace(/\/+$/, '');

/** An API is identified by its base URL and account. Headers and credential variables can change without affecting identity. */
export function identityOf(narrowed: ProviderBlock): Record<string, string> {
  const block = apiOf(narrowed);
  return { base_url: baseOf(block), ...(block.account === undefined ? {} : { account: block.account }) };
}

/** Returns `production` if the API is marked as such. Plan validation reports unknown APIs. */
export function writesEnvironment(narrowed: Params | ProviderBlock): string | undefined {
  const [block] = Object.values(narrowed);
  return isPlainMap(block) && block['production'] === true ? 'production' : undefined;
}

/** Lists the credential variables that the line's API needs. */
export function credentialsFor(narrowed: ProviderBlock): readonly CredentialSpec[] {
  return Object.values(narrowed).flatMap((block) => {
    const parsed = apiBlock.safeParse(block);
    return parsed.success ? variablesOf(parsed.data.auth).map((variable) => ({ variable })) : [];
  });
}

function variablesOf(auth: ApiBlock['auth']): readonly string[] {
  if (auth === undefined) return [];
  if ('bearer_env' in auth) return [auth.bearer_env];
  if ('value_env' in auth) return [auth.value_env];
  return [auth.basic.user_env, auth.basic.password_env];
}

/** Returns the base URL and headers, including authentication, for the line's API. */
export function connection(narrowed: ProviderBlock, credential: (spec: CredentialSpec) => string): Connection {
  const block = apiOf(narrowed);
  return { baseUrl: baseOf(block), headers: { ...block.headers, ...authHeaders(block.auth, (variable) => credential({ variable })) } };
}

function authHeaders(auth: ApiBlock['auth'], value: (variable: string) => string): Record<string, string> {
  if (auth === undefined) return {};
  if ('bearer_env' in auth) return { authorization: `Bearer ${value(auth.bearer_env)}` };
  if ('value_env' in auth) return { [auth.header]: value(auth.value_env) };
  const { user_env, password_env } = auth.basic;
  return { authorization: `Basic ${Buffer.from(`${value(user_env)}:${value(password_env)}`, 'utf8').toString('base64')}` };
}
