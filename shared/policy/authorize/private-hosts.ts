/** Queries of an environment's `private_hosts`. */
import { type Advice, advised } from '../../errors/advice.ts';
import type { CodedProblem } from '../../errors/error.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import type { EnvironmentPolicy, Policy } from '../../model/config/policy.ts';
import type { PrivateHost } from '../../model/config/private-host.ts';
import { quoted } from '../../text/quoted.ts';
import { environmentPolicy, policyPath } from '../policy.ts';

/** The `host` of the entry that would allow a URL. Without a port it means 443, whatever the scheme. */
export function entryHost({ protocol, hostname, port }: URL): string {
  const actual = port || (protocol === 'https:' ? '443' : '80');
  return `${hostname.replace(/\.$/, '')}${actual === '443' ? '' : `:${actual}`}`;
}

export const privateHostAt = ({ privateHosts }: EnvironmentPolicy, url: URL): PrivateHost | undefined =>
  privateHosts?.find(({ host }) => host === entryHost(url));

/** The first of the environment's private hosts that the line calls. */
export const privateHostCalled = (policy: Policy, environment: string, line: ActiveLine): PrivateHost | undefined =>
  urlsOf(line)
    .map((url) => url && privateHostAt(environmentPolicy(policy, environment), url))
    .find(Boolean);

export const privateHostsKey = (environment: string): string =>
  `${quoted(`environments.${environment}.private_hosts`)} in ${policyPath}`;

/** Gives the entry that allows a URL at these addresses. */
export function entryHint(environment: string, url: URL, addresses: readonly string[]): string {
  const entry = `{ host: "${entryHost(url)}", addresses: [${addresses.map((address) => `"${address}"`).join(', ')}] }`;
  return `To allow it in local and CI runs, add \`${entry}\` to the list ${privateHostsKey(environment)} on the default branch.`;
}

/** The one reason to plan a line after the merge that no setting removes. */
export const privateHostDeferral = 'it calls a private host of a protected environment';

/** Why a run gets none of its environment's private hosts. `why` follows the host's name. */
export interface Withheld {
  readonly why: string;
  readonly advice: Advice;
}

export const privateHostDenials = (
  policy: Policy,
  environment: string,
  lines: readonly ActiveLine[],
  { why, advice }: Withheld,
): CodedProblem<'POLICY_DENIED'>[] =>
  lines.flatMap((line) => {
    const called = privateHostCalled(policy, environment, line);
    if (!called) return [];
    const message = `line ${quoted(line.id)}: the private host ${quoted(called.host)} ${why}`;
    return { code: 'POLICY_DENIED', message, ...advised(...advice), details: { line: line.id, environment } };
  });

/** The URLs of the API that a line calls and of its OAuth2 token endpoint. One is undefined if the plan alone does not determine it. */
export function urlsOf({ adapter, params, provider }: ActiveLine): readonly (URL | undefined)[] {
  const api = isPlainMap(params['verify']) ? params['verify']['api'] : params['api'];
  if (adapter !== 'http' && (adapter !== 'manual' || api === undefined)) return [];
  const block = typeof api === 'string' && Object.hasOwn(provider, api) ? provider[api] : undefined;
  if (!isPlainMap(block) || block['base_url_env'] !== undefined) return [undefined];
  const url = httpUrl(block['base_url']);
  const oauth = isPlainMap(block['auth']) ? block['auth']['oauth2_client_credentials'] : undefined;
  if (!isPlainMap(oauth)) return [url];
  const isFixed = oauth['token_url_env'] === undefined;
  return [url, isFixed ? httpUrl(oauth['token_url'], String(block['base_url'])) : undefined];
}

function httpUrl(address: unknown, base?: string): URL | undefined {
  const url = typeof address === 'string' ? URL.parse(address, base) : null;
  return url?.protocol === 'https:' || url?.protocol === 'http:' ? url : undefined;
}
