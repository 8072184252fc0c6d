/**
 * Checks a run's lines against the environment's allow-lists before any secret is read. Anything that cannot be checked in advance, such as a
 * host taken from a variable, is denied.
 */

import type { CodedProblem, Problem } from '../../errors/error.ts';
import { forbiddenHint } from '../../http/address-refusals.ts';
import { forbiddenHostKind } from '../../http/forbidden-address.ts';
import { knownAddresses, nonPublicHostKind } from '../../http/public-address.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import type { EnvironmentPolicy, Policy } from '../../model/config/policy.ts';
import { secretOwnership } from '../../secrets/ownership.ts';
import { describeInvalidReference, parseReference, type SecretReference } from '../../secrets/reference.ts';
import { matchesGlob } from '../../text/name-glob.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { notifySecrets } from '../notify.ts';
import { environmentPolicy, isProtected, policyPath } from '../policy.ts';
import { deniedRoles } from './aws-roles.ts';
import { entryHint, entryHost, privateHostAt, urlsOf } from './private-hosts.ts';

/** `called` formats a list's location in the policy file for error messages. */
interface AllowLists extends EnvironmentPolicy {
  readonly environment: string;
  readonly called: (
    list: 'secrets' | 'credentials' | 'providers' | 'http_hosts' | 'private_hosts' | 'stacks' | 'commands',
  ) => string;
}

/**
 * Returns a `POLICY_DENIED` problem for each violation.
 * @param variablesOf the credential variables that a line's op uses.
 * @param isStack whether a line's op runs an infrastructure tool.
 */
export function authorizeLines(
  policy: Policy,
  environment: string,
  lines: readonly ActiveLine[],
  variablesOf: (line: ActiveLine) => readonly string[] = () => [],
  isStack: (line: ActiveLine) => boolean = () => false,
): Problem[] {
  const called: AllowLists['called'] = (list) => `${quoted(`environments.${environment}.${list}`)} in ${policyPath}`;
  const lists = { ...environmentPolicy(policy, environment), environment, called };
  const reserved = isProtected(policy, environment) ? [] : notifySecrets(policy);
  const denialsOf = (line: ActiveLine): readonly Denial[] => {
    const ofNotify = deniedNotifySecrets(line, reserved);
    // The other denials could quote the receiver's host.
    if (ofNotify.length > 0) return ofNotify;
    return [
      ...deniedSecrets(line, lists),
      ...deniedCredentials(variablesOf(line), line, lists),
      ...deniedRoles(line, lists),
      ...deniedBlock(line, lists),
      ...deniedHosts(line, lists),
      ...(isStack(line) ? deniedUnlessSet('stacks', 'infrastructure tools', lists) : []),
      ...(line.adapter === 'command' ? deniedUnlessSet('commands', 'commands', lists) : []),
    ];
  };
  return lines.flatMap((line) =>
    denialsOf(line).map((denial): CodedProblem<'POLICY_DENIED'> => {
      const { why, ...hint } = typeof denial === 'string' ? { why: denial } : denial;
      const message = `line ${quoted(line.id)}: ${why}`;
      return { code: 'POLICY_DENIED', message, ...hint, details: { line: line.id, environment } };
    }),
  );
}

export const isSecretAllowed = (policy: Policy, environment: string, reference: string): boolean =>
  deniedSecrets({ secrets: [reference] }, { ...environmentPolicy(policy, environment), environment, called: () => '' })
    .length === 0;

/** The default secret name prefix. Secret sources enforce the installation's actual prefix. */
const prefix = 'lockkeeper';

/**
 * `env://NAME` always resolves under the environment's prefix. Other addresses must be on the allow-list or, if there is none, under that
 * prefix. Lockkeeper's internal secrets and other environments' secrets are always denied.
 */
function deniedSecrets(
  { secrets, credentials = [] }: Pick<ActiveLine, 'secrets' | 'credentials'>,
  { environment, called, ...lists }: AllowLists,
): readonly Denial[] {
  // A credential named in the provider block counts as a secret, unless `credentials` allows it.
  const named = credentials.filter((variable) => !lists.credentials?.some((glob) => matchesGlob(glob, variable)));
  return [...secrets, ...named.map((variable) => `env://${variable}`)].flatMap((text): Denial[] => {
    const reference = parseReference(text);
    if (reference === undefined) return [describeInvalidReference(text)];
    const ownership = ownershipIn(reference, environment);
    if (ownership === 'forbidden')
      return [
        {
          why: `${quoted(text)} is under the reserved prefix ${quoted(`${prefix}/`)} but outside ${quoted(`${prefix}/${environment}/`)}: no policy can allow it`,
          hint: `Store the secret under ${quoted(`${prefix}/${environment}/`)} or outside the reserved prefix, and refer to it there.`,
        },
      ];
    const allowList = lists.secrets ?? ['env://*'];
    if (allowList.some((glob) => matchesGlob(glob, text)) || (lists.secrets === undefined && ownership === 'own'))
      return [];
    return [
      `the secret ${quoted(text)} may not be used in ${quoted(environment)} (${allowedText(allowList)}); add it to ${called('secrets')}`,
    ];
  });
}

/** A pull request's plan could send a receiver's URL anywhere. No allow-list lifts this. */
function deniedNotifySecrets(
  { secrets, credentials = [], variables = [] }: ActiveLine,
  reserved: readonly string[],
): Denial[] {
  const used = [...secrets, ...[...credentials, ...variables].map((variable) => `env://${variable}`)];
  // `secret#a` does not reveal `secret#b`, but `secret` reveals both.
  const reads = (address: string): boolean =>
    reserved.some((secret) => secret === address || secret.startsWith(`${address}#`));
  return used.filter(reads).map((address) => ({
    why: `the secret ${quoted(address)} belongs to \`notify\` in ${policyPath}, so only a protected environment may use it`,
    hint: 'Give the line a secret of its own.',
  }));
}

/** A `credentials` list also restricts an adapter's default credentials. `deniedSecrets` checks those named in the provider block. */
function deniedCredentials(
  variables: readonly string[],
  { credentials = [] }: Pick<ActiveLine, 'credentials'>,
  { environment, called, ...lists }: AllowLists,
): readonly string[] {
  const { credentials: allowList } = lists;
  if (allowList === undefined) return [];
  const denied = [...new Set(variables)].filter(
    (name) => !credentials.includes(name) && !allowList.some((glob) => matchesGlob(glob, name)),
  );
  return denied.map(
    (name) =>
      `the credential ${quoted(name)} may not be used in ${quoted(environment)} (${allowedText(allowList)}); add it to ${called('credentials')}`,
  );
}

function ownershipIn(reference: SecretReference, environment: string): ReturnType<typeof secretOwnership> {
  if (reference.scheme === 'aws-sm') return secretOwnership(reference.id, prefix, environment);
  return reference.scheme === 'ssm' ? secretOwnership(reference.name, prefix, environment) : 'outside';
}

/** Infrastructure tools and commands execute code from the commit, so the policy must opt in. */
function deniedUnlessSet(key: 'stacks' | 'commands', what: string, lists: AllowLists): readonly string[] {
  const remedy = `set ${lists.called(key)} (\`{}\` enables them with defaults)`;
  return lists[key] === undefined ? [`${what} may not be run in ${quoted(lists.environment)}; ${remedy}`] : [];
}

const allowedText = (names: readonly string[]): string => `allowed: ${names.length === 0 ? 'none' : listed(names)}`;

function deniedBlock({ adapter, provider }: ActiveLine, lists: AllowLists): readonly string[] {
  const { environment, called, providers } = lists;
  if (providers === undefined) return [];
  const allowed = Object.hasOwn(providers, adapter) ? (providers[adapter] ?? []) : [];
  if (allowed.some((block) => blockMatches(provider, block))) return [];
  if (allowed.length === 0)
    return [
      `the adapter ${quoted(adapter)} may not be used in ${quoted(environment)}; add it to ${called('providers')}`,
    ];
  const texts = allowed.map((block) => JSON.stringify(block));
  const blocks = listed(texts, 'or', 5);
  return [
    `the provider block of ${quoted(adapter)} may not be used in ${quoted(environment)}: it must match ${blocks}; see ${called('providers')}`,
  ];
}

function deniedHosts(line: ActiveLine, lists: AllowLists): readonly Denial[] {
  const byOrigin = new Map(urlsOf(line).map((url) => [url?.origin, url]));
  return [...byOrigin.values()].flatMap((url) => deniedHost(url, lists));
}

/** The reason, with a hint if the general one does not fit. */
type Denial = string | { readonly why: string; readonly hint: string };

function deniedHost(url: URL | undefined, lists: AllowLists): readonly Denial[] {
  if (url === undefined)
    return [
      'the host cannot be checked before the run: set a literal `base_url` in the provider block and remove `base_url_env`',
    ];
  const { environment, called, httpHosts } = lists;
  const { host, hostname } = url;
  const notPublic = (kind: string): string => `the host ${quoted(host)} is not a public address (${kind})`;
  const forbidden = forbiddenHostKind(hostname);
  if (forbidden !== undefined) return [{ why: `${notPublic(forbidden)}: no policy can allow it`, hint: forbiddenHint }];
  if (privateHostAt(lists, url)) return [];
  const kind = nonPublicHostKind(hostname);
  if (kind !== undefined)
    return [
      {
        why: `${notPublic(kind)}: only local and CI runs reach it, and only if it is in ${called('private_hosts')}`,
        hint: entryHint(environment, url, knownAddresses(hostname)),
      },
    ];
  if (httpHosts.includes(host)) return [];
  const hosts = [...httpHosts, ...(lists.privateHosts ?? []).map((entry) => entry.host)];
  const orPrivate = lists.privateHosts ? `, or ${quoted(entryHost(url))} to \`private_hosts\`` : '';
  return [
    `the host ${quoted(host)} may not be reached from ${quoted(environment)} (${allowedText(hosts)}); add it to ${called('http_hosts')}${orPrivate}`,
  ];
}

/** Deep partial match. Maps may have extra keys, lists must match item by item, and scalars must be equal. */
export function blockMatches(value: unknown, expected: unknown): boolean {
  if (Array.isArray(expected))
    return (
      Array.isArray(value) &&
      value.length === expected.length &&
      expected.every((item, index) => blockMatches(value[index], item))
    );
  // An unquoted `project: 123` is text in the plan, and a number here.
  if (typeof expected === 'number' && typeof value === 'string') return value === String(expected);
  if (!isPlainMap(expected)) return Object.is(value, expected);
  return (
    isPlainMap(value) &&
    Object.entries(expected).every(([key, inside]) => Object.hasOwn(value, key) && blockMatches(value[key], inside))
  );
}
