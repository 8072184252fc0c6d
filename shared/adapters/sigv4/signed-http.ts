/** The HTTP client of a line that calls AWS. It has no credentials but those of the policy's roles. */

import { createHash } from 'node:crypto';
import { unescape as decode } from 'node:querystring';
import { codedError, hasCode, LockkeeperError, problemOf, withAdvice } from '../../errors/error.ts';
import { type ProviderHttpOptions, providerHttp } from '../../http/client.ts';
import type { Fetch, FetchInit } from '../../http/exchange.ts';
import type { ProviderHttp, ProviderRequest } from '../../http/request.ts';
import type { Binding } from '../../model/op/op.ts';
import { roleRefusal } from '../../policy/authorize/aws-roles.ts';
import type { AwsWire } from '../../ports/aws-wire.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Roles, RoleVariables } from '../../ports/roles.ts';
import { type Endpoint, endpointOf, endpointRule } from './endpoints.ts';
import { awsCodeOf, translateResponse } from './responses.ts';
import { keepingS3Headers } from './s3-updates.ts';

export interface AwsAccess extends Pick<Roles, 'assume'> {
  /** Loaded by the first signed request. */
  wire(): Promise<AwsWire>;
}

interface SigningSettings {
  readonly aws?: AwsAccess | undefined;
  /** The operator's environment. */
  readonly baseUrls: Readonly<Record<string, string | undefined>>;
  readonly registerSecret?: (value: string) => void;
  readonly clock: Clock;
  readonly fetch?: Fetch;
  readonly providerFetch?: Fetch | undefined;
}

interface SignedApi {
  readonly baseUrl: string;
  readonly account: string;
  /** Where the simulator serves it. */
  readonly simulatedAt: string | undefined;
  readonly options: Omit<ProviderHttpOptions, 'baseUrl'>;
}

const noAccess = (): Promise<never> => Promise.reject(codedError('ROLE_REFUSED', 'Roles are not supported here.'));

/**
 * Returns a function that creates signing clients for one job. They skip the public-address check, because a VPC
 * endpoint gives AWS's own names private addresses.
 * Their `send` also throws POLICY_DENIED without a fitting role, and ROLE_REFUSED if it cannot be assumed.
 */
export function signingClients(settings: SigningSettings): (api: SignedApi, binding: Binding) => ProviderHttp {
  const { aws = { assume: noAccess, wire: noAccess }, registerSecret = () => {} } = settings;
  const now = (): number => settings.clock.now();
  const sessions = roleSessions(aws.assume, registerSecret, now);
  return ({ baseUrl, account, simulatedAt, options }, binding) => {
    const endpoint = endpointOf(baseUrl);
    if (!endpoint) throw codedError('PLAN_INVALID', `Line \`${binding.line}\` cannot run: ${endpointRule}.`);
    const target = simulatedAt ?? operatorUrl(baseUrl, endpoint, settings) ?? baseUrl;
    const sendAs = async <T>(role: string, request: ProviderRequest<T>): Promise<T> => {
      const credentials = await sessions.credentials(role, binding.roles?.session ?? '');
      const signer = { endpoint, account, credentials, wire: await aws.wire(), now };
      const signed = signedFetch(settings.fetch ?? settings.providerFetch ?? fetch, signer);
      return providerHttp({ ...options, baseUrl: target, fetch: signed }).send(request);
    };
    const http: ProviderHttp = {
      async send(request) {
        const role = await roleFor(request, account, binding);
        return sendAs(role, request)
          .catch((thrown: unknown) => {
            if (!awsCodeOf(thrown).startsWith('ExpiredToken')) throw thrown;
            sessions.forget();
            return sendAs(role, request);
          })
          .catch((thrown: unknown) => {
            if (!hasCode(thrown, 'PROVIDER_AUTH')) throw thrown;
            const hint = `Allow this request to the role ${role}, and check that the resource is in account ${account}.`;
            throw new LockkeeperError(withAdvice(problemOf(thrown), hint));
          });
      },
    };
    return endpoint.signingName === 's3' ? keepingS3Headers(http, Object.keys(options.authorize)) : http;
  };
}

async function roleFor(request: ProviderRequest<unknown>, account: string, binding: Binding): Promise<string> {
  const isRead = request.readOnly ?? request.method === 'GET';
  // A call that may not write must not even assume the role.
  if (!isRead) await binding.guard.beforeWrite(0);
  const role = isRead ? binding.roles?.plan : binding.roles?.apply;
  const refusal = roleRefusal(role, account, binding.context.environment);
  if (role !== undefined && refusal === undefined) return role;
  const retry = { verb: 'retry', first: 'merge a valid policy with these roles into the default branch' } as const;
  throw codedError('POLICY_DENIED', `Line \`${binding.line}\` cannot run: ${refusal}.`, retry);
}

/** An emulator or a private endpoint, named by the variables that the AWS SDKs read. */
function operatorUrl(baseUrl: string, { id }: Endpoint, { baseUrls }: SigningSettings): string | undefined {
  const variable = [`AWS_ENDPOINT_URL_${id}`, 'AWS_ENDPOINT_URL'].find((name) => baseUrls[name]);
  if (variable === undefined) return undefined;
  const url = URL.parse(baseUrls[variable] ?? '');
  if (url && /^https?:$/.test(url.protocol) && !/[?#@]/.test(url.href))
    return url.href.replace(/\/+$/, '') + new URL(baseUrl).pathname;
  throw codedError('PROVIDER_INVALID', `${variable} must be an http or https URL without a user, query or fragment.`);
}

/** A session lasts an hour. */
const renewAfterMs = 50 * 60_000;

/** One job's role credentials, in memory only. */
interface Sessions {
  credentials(role: string, session: string): Promise<RoleVariables>;
  forget(): void;
}

/** Assumes each role when it is first needed, and masks its credentials before anything can use them. */
function roleSessions(assume: Roles['assume'], mask: (value: string) => void, now: () => number): Sessions {
  const open = new Map<string, { readonly issued: RoleVariables; readonly renewAt: number }>();
  return {
    async credentials(role, session) {
      const key = `${role} ${session}`;
      const found = open.get(key);
      if (found && now() < found.renewAt) return found.issued;
      const renewAt = now() + renewAfterMs;
      const issued = await assume(role, session);
      mask(issued.AWS_SECRET_ACCESS_KEY);
      mask(issued.AWS_SESSION_TOKEN);
      open.set(key, { issued, renewAt });
      return issued;
    },
    forget: () => open.clear(),
  };
}

interface Signer {
  readonly endpoint: Endpoint;
  readonly account: string;
  readonly credentials: RoleVariables;
  readonly wire: AwsWire;
  now(): number;
}

/** Signs each attempt as it is sent. A JSON body whose content type is `application/xml` is sent as XML. */
function signedFetch(send: Fetch, signer: Signer): Fetch {
  const { endpoint, credentials, wire } = signer;
  return async (address, init = {}) => {
    const url = strictlyEncoded(new URL(address), endpoint);
    const request = inProtocol(init, signer);
    const signing = {
      accessKeyId: credentials.AWS_ACCESS_KEY_ID,
      secretAccessKey: credentials.AWS_SECRET_ACCESS_KEY,
      sessionToken: credentials.AWS_SESSION_TOKEN,
      region: endpoint.region,
      service: endpoint.signingName,
      now: signer.now(),
    };
    const headers = await wire.signedHeaders(signing, url, request);
    return translateResponse(await send(url, { ...request, headers }), wire);
  };
}

function inProtocol(init: FetchInit, { endpoint, account, wire }: Signer): FetchInit {
  const headers = new Map(Object.entries(init.headers ?? {}).map(([name, text]) => [name.toLowerCase(), text]));
  // With this header, a plan could leave the body out of the signature.
  headers.delete('x-amz-content-sha256');
  let { body } = init;
  if (body?.startsWith('{') && headers.get('content-type') === 'application/xml')
    body = wire.buildXml(JSON.parse(body));
  if (endpoint.json && headers.has('x-amz-target') && init.method === 'POST') {
    headers.set('content-type', `application/x-amz-json-${endpoint.json}`);
    body ??= '{}';
  }
  if (endpoint.signingName === 's3') {
    // Bucket names are global, so a name alone could be a stranger's bucket.
    headers.set('x-amz-expected-bucket-owner', account);
    if (body !== undefined) headers.set('content-md5', createHash('md5').update(body).digest('base64'));
  }
  return { ...init, headers: Object.fromEntries(headers), ...(body !== undefined && { body }) };
}

const encode = (text: string): string =>
  encodeURIComponent(text).replace(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);

/** AWS checks the signature against the RFC 3986 form of the query and of an S3 path, so that form is sent. */
function strictlyEncoded(url: URL, { signingName }: Endpoint): URL {
  url.search = [...url.searchParams].map((pair) => pair.map(encode).join('=')).join('&');
  if (signingName === 's3') url.pathname = encode(decode(url.pathname)).replaceAll('%2F', '/');
  return url;
}
