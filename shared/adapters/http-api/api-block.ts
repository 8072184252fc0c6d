import { z } from 'zod';
import { codedError, LockkeeperError } from '../../errors/error.ts';
import type { CredentialSpec } from '../../http/credential.ts';
import { nonPublicHint, nonPublicHostKind } from '../../http/public-address.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { Params, ProviderBlock } from '../../model/config/plan.ts';
import type { Connection } from '../../model/op/call.ts';
import type { Op, UnquotedParam } from '../../model/op/op.ts';
import { didYouMean } from '../../text/nearest.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { valueAt } from '../../yaml/shape-problems.ts';
import { requireTextForXml } from '../sigv4/xml-params.ts';
import { auth, authHeaders, credentialVariables, oauthOf, sigv4Of, tokenRequest, withAbsoluteUrls } from './auth.ts';
import { signingIssues } from './aws-sigv4.ts';
import { address, matching, plainHeader, urlVariable } from './block-values.ts';
import { googleToken, requireGoogleHost } from './google-auth.ts';
import { addIssues } from './request-params.ts';

export const apiBlock = z
  .strictObject({
    base_url: address.describe('Base URL for all request paths.'),
    base_url_env: urlVariable
      .optional()
      .describe('Environment variable that overrides `base_url` when set. The same policy checks apply.'),
    account: z
      .string()
      .min(1)
      .optional()
      .describe(
        'Account or project, if one URL serves several. Part of each resource’s identity. `aws_sigv4` needs it.',
      ),
    auth: auth.optional(),
    headers: z
      .record(plainHeader, z.string())
      .optional()
      .describe('Extra headers for every request. Must not contain secrets.'),
    encoding: z
      .enum(['json', 'form'])
      .optional()
      .describe('Request body encoding. Responses must be JSON. Default: `json`.'),
    media_type: matching(
      /^application\/[\w.+-]*json(;[\x20-\x7e]+)?$/,
      'expected a JSON media type, such as `application/vnd.api+json`',
    )
      .optional()
      .describe('Sent as `Accept`, and as the `Content-Type` of JSON bodies. Default: `application/json`.'),
    production: z
      .boolean()
      .optional()
      .describe('Treats every line that uses this API as writing to `production`, in any environment.'),
  })
  .superRefine(requireGoogleHost)
  .superRefine((block, context) => {
    const signing = sigv4Of(block.auth);
    if (signing) return addIssues(context, signingIssues(signing, block.base_url, block.account));
    if (block.auth === undefined || !/^http:/i.test(block.base_url)) return;
    const kind = nonPublicHostKind(URL.parse(block.base_url)?.hostname ?? '');
    const message =
      kind === undefined
        ? 'credentials would be sent unencrypted: use `https://`'
        : `the host is not a public address (${kind}). ${nonPublicHint}`;
    context.addIssue({ code: 'custom', path: ['base_url'], message });
  });

type ApiBlock = z.infer<typeof apiBlock>;

/** Schema of `providers.http`: one block per API. Blocks refer to credentials by variable name only. */
export const provider = z.record(
  matching(
    /^[a-z][a-z0-9_-]*$/,
    'an API name must start with a letter and contain only lowercase letters, digits, `_` and `-`',
  ),
  apiBlock,
);

/**
 * Narrows the provider block to the line's API and applies its URL overrides.
 * @throws LockkeeperError PLAN_INVALID if the API is unknown or the URL override is invalid.
 */
export function providerFor(
  blocks: ProviderBlock,
  params: Params,
  variableOf: (name: string) => string | undefined,
  adapter: 'http' | 'manual' = 'http',
): ProviderBlock {
  const { api } = params;
  const found = typeof api === 'string' && Object.hasOwn(blocks, api) ? blocks[api] : undefined;
  if (typeof api !== 'string' || !isPlainMap(found)) throw unknownApi(adapter, String(api), Object.keys(blocks));
  const override = (block: ProviderBlock, name: unknown, key: string, withUrl: (url: string) => object) => {
    const url = typeof name === 'string' ? variableOf(name) : undefined;
    if (url === undefined || url === '') return block;
    const changed = { ...block, ...withUrl(url) };
    if (apiBlock.safeParse(changed).success) return changed;
    const message = `provider block ${quoted(`${adapter}.${api}`)}: the value of ${quoted(String(name))} is not a valid ${quoted(key)}`;
    throw new LockkeeperError({ code: 'PLAN_INVALID', message, details: { api } });
  };
  const { base_url_env: baseVariable, ...written } = found as ProviderBlock;
  const block = override(written, baseVariable, 'base_url', (base_url) => ({ base_url }));
  const scheme = auth.safeParse(written['auth']).data;
  if (sigv4Of(scheme)) requireTextForXml(params);
  const oauth = oauthOf(scheme);
  if (oauth === undefined) return { [api]: block };
  const { token_url_env: tokenVariable, ...client } = withAbsoluteUrls(oauth, String(written['base_url']));
  const withTokenUrl = (token_url: string): object => ({
    auth: { oauth2_client_credentials: { ...client, token_url } },
  });
  return { [api]: override({ ...block, ...withTokenUrl(client.token_url) }, tokenVariable, 'token_url', withTokenUrl) };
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
  throw codedError('PLAN_INVALID', 'The line must refer to exactly one valid API in `providers.http`.');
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
    return parsed.success ? credentialVariables(parsed.data.auth).map((variable) => ({ variable })) : [];
  });
}

/** Returns the base URL and headers, including authentication, for the line's API. */
export function connection(narrowed: ProviderBlock, credential: (spec: CredentialSpec) => string): Connection {
  const block = apiOf(narrowed);
  const value = (variable: string): string => credential({ variable });
  const oauth = oauthOf(block.auth);
  // Only the lowercase name replaces the client's default.
  const extra = Object.entries(block.headers ?? {}).map(([name, text]) => [name.replace(/^accept$/i, 'accept'), text]);
  return {
    // A GraphQL endpoint may need its trailing slash.
    baseUrl: new URL(block.base_url).href,
    headers: {
      ...(block.media_type ? { accept: block.media_type } : {}),
      ...Object.fromEntries(extra),
      ...authHeaders(block.auth, value),
    },
    ...googleToken(block, credential),
    ...(sigv4Of(block.auth) && { awsAccount: String(block.account) }),
    ...(oauth ? { token: tokenRequest(withAbsoluteUrls(oauth, block.base_url), value) } : {}),
  };
}

/** What all `http` ops share. */
export const httpOp = {
  adapter: 'http',
  credentials: [],
  credentialsFor,
  connection,
  provider,
  providerFor,
  keepsType,
  defaults: (given) => given,
  writesEnvironment: (_params, block) => writesEnvironment(block),
  identity: async (call) => identityOf(call.provider),
} satisfies Partial<Op>;

/** Whether a parameter is sent as JSON or compared with a JSON response. Path variables, form bodies, map keys and delimited items are text. */
export function keepsType({ path, value, line, block }: UnquotedParam): boolean {
  const [first, second] = path;
  if (first === 'vars' || ((first === 'request' || first === 'undo') && second === 'headers')) return false;
  if (first === 'item') return (valueAt(line, ['shape']) ?? 'array') === 'array';
  const inBody =
    first === 'body' ||
    (['create', 'update', 'delete', 'request', 'undo'].includes(String(first)) && second === 'body');
  const api = valueAt(line, ['api']);
  const isForm =
    typeof api === 'string' &&
    (valueAt(line, ['provider', 'encoding']) ?? valueAt(block, [api, 'encoding'])) === 'form';
  return !(inBody && typeof value === 'number' && isForm);
}
