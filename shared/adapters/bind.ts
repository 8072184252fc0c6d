import { LockkeeperError } from '../errors/error.ts';
import { providerHttp } from '../http/client.ts';
import { type CredentialSpec, requireCredential } from '../http/credential.ts';
import type { Fetch } from '../http/exchange.ts';
import { publicFetch } from '../http/public-fetch.ts';
import type { ProviderHttp } from '../http/request.ts';
import type { Connection } from '../model/op/call.ts';
import type { Binding, BindOp, Op } from '../model/op/op.ts';
import type { Clock } from '../ports/clock.ts';
import { withAccessToken } from './http/access-token.ts';
import { meaningOf, withoutScheme } from './servers/profiles.ts';
import { type AwsAccess, signingClients } from './sigv4/signed-http.ts';

/** HTTP settings shared by all lines in a process. */
export interface HttpSettings {
  /** Overrides of base URLs, by variable name (`NEON_API_URL`). */
  readonly baseUrls: Readonly<Record<string, string | undefined>>;
  /** Base URL of the fake cloud's generic APIs. Plans and policies cannot set it. */
  readonly simulatedApis?: string | undefined;
  /** Masks every value the run knows, credentials included. */
  readonly redact: (text: string) => string;
  /** Adds a value obtained at run time, such as an access token, to what `redact` masks. */
  readonly registerSecret?: (value: string) => void;
  readonly clock: Clock;
  readonly aws?: AwsAccess | undefined;
  readonly timeoutMs?: number;
  readonly retries?: number;
  readonly retryBaseMs?: number;
  readonly random?: () => number;
  /** Replaces both of the following. For tests only, because it skips the address check. */
  readonly fetch?: Fetch;
  /** Used for the adapters' own URLs. Default: the global `fetch`. */
  readonly providerFetch?: Fetch | undefined;
  /** Used for URLs that come from a plan. Connects to public addresses only. */
  readonly publicFetch?: Fetch;
  /** Creates the timeout signal. Tests replace it to trigger timeouts. */
  readonly deadline?: (ms: number) => AbortSignal;
}

/**
 * Returns a function that gives an op an authenticated HTTP client for its provider.
 * That function throws PROVIDER_AUTH for a missing credential, PLAN_INVALID for an invalid provider block and PROVIDER_INVALID for an invalid
 * base URL. If the op defines `connection`, requests to non-public addresses throw POLICY_DENIED, unless `binding.fetch` allows them.
 */
export function opBinder(settings: HttpSettings): BindOp {
  const signingClient = signingClients(settings);
  return (op, binding) => {
    validateProviderBlock(op, binding);
    const [credential] = [...op.credentials, ...(op.credentialsFor?.(binding.provider) ?? [])];
    const {
      baseUrls,
      simulatedApis,
      registerSecret = () => {},
      providerFetch,
      publicFetch: guarded,
      ...http
    } = settings;
    const fetchPublic = settings.fetch ?? binding.fetch ?? guarded ?? sharedPublicFetch;
    const credentialOf = (spec: CredentialSpec) => {
      const value = requireCredential(spec, binding.credentials, binding.line, withoutScheme);
      // A provider may quote the token without its scheme.
      if (withoutScheme(value) !== value) registerSecret(withoutScheme(value));
      return value;
    };
    const { baseUrl, headers, token, awsAccount } =
      op.connection?.(binding.provider, credentialOf) ?? defaultConnection(op, settings, credentialOf);
    const clientFor = (url: string, authorize: Connection['headers']): ProviderHttp =>
      providerHttp({
        fetch: providerFetch,
        ...http,
        adapter: op.adapter,
        ...(op.connection ? userDefinedTarget(url, simulatedApis, fetchPublic) : { baseUrl: url }),
        authorize,
        credential,
        guard: binding.guard,
        meaningOf,
      });
    const signedFor = (account: string): ProviderHttp => {
      const simulatedAt =
        simulatedApis && (op.baseUrl ? baseUrlOf(op.baseUrl, settings) : simulatedUrl(baseUrl, simulatedApis));
      const options = { ...http, adapter: op.adapter, authorize: headers, guard: binding.guard, meaningOf };
      return signingClient({ baseUrl, account, simulatedAt, options }, binding);
    };
    const api = awsAccount === undefined ? clientFor(baseUrl, headers) : signedFor(awsAccount);
    const now = (): number => settings.clock.now();
    return {
      http: token
        ? withAccessToken(api, { request: token, endpoint: clientFor(token.url, {}), registerSecret, now })
        : api,
      provider: binding.provider,
      context: binding.context,
      ...(simulatedApis !== undefined && { simulated: true }),
      ...(op.baseUrl && baseUrl !== op.baseUrl.default && { redirected: true }),
      now,
      pause: (ms) => settings.clock.sleep(ms),
    };
  };
}

/** Shared across the process to reuse connections. */
const sharedPublicFetch = publicFetch();

function validateProviderBlock(op: Op, binding: Binding): void {
  const parsed = op.provider.safeParse(binding.provider);
  if (parsed.success) return;
  const problems = parsed.error.issues
    .map((issue) => `\`providers.${[op.adapter, ...issue.path].join('.')}\`: ${issue.message}`)
    .join('; ');
  throw new LockkeeperError({
    code: 'PLAN_INVALID',
    message: `Line \`${binding.line}\` cannot run: ${problems}.`,
    details: { line: binding.line, adapter: op.adapter },
  });
}

function defaultConnection(op: Op, settings: HttpSettings, credentialOf: (spec: CredentialSpec) => string): Connection {
  const [credential] = op.credentials;
  const authorization = credential && (op.authorization?.(credentialOf) ?? `Bearer ${credentialOf(credential)}`);
  const headers = authorization === undefined ? {} : { authorization };
  return { baseUrl: op.baseUrl ? baseUrlOf(op.baseUrl, settings) : '', headers };
}

/** Restricts a URL from the plan to public addresses, or maps it into the fake cloud. */
const userDefinedTarget = (baseUrl: string, simulated: string | undefined, fetch: Fetch) =>
  simulated === undefined ? { baseUrl, fetch } : { baseUrl: simulatedUrl(baseUrl, simulated) };

function simulatedUrl(baseUrl: string, simulated: string): string {
  const { host, pathname } = new URL(baseUrl);
  return `${simulated}/${host}${pathname === '/' ? '' : pathname}`;
}

/** With the fake cloud, an API without an override maps to the generic fake, so no real service is contacted. */
function baseUrlOf(baseUrl: NonNullable<Op['baseUrl']>, { baseUrls, simulatedApis }: HttpSettings): string {
  const override = baseUrls[baseUrl.variable];
  if (override === undefined || override === '')
    return simulatedApis === undefined ? baseUrl.default : simulatedUrl(baseUrl.default, simulatedApis);
  const url = URL.parse(override);
  if (url && /^https?:$/.test(url.protocol) && !url.username && !url.search && !url.hash) return override;
  throw new LockkeeperError({
    code: 'PROVIDER_INVALID',
    message: `${baseUrl.variable} must be an http or https URL without a user, query or fragment, such as ${baseUrl.default}.`,
    details: { variable: baseUrl.variable },
  });
}
