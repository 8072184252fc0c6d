/**
 * Checks a run's lines against the environment's allow-lists before any secret is read. Anything that cannot be checked in advance, such as a
 * host taken from a variable, is denied.
 */
import type { Problem } from '../errors/error.ts';
import { listed, quoted } from '../errors/quoted.ts';
import type { ActiveLine } from '../plan/types.ts';
import { standingOf } from '../secrets/own-names.ts';
import { brokenReference, parseReference, type SecretReference } from '../secrets/reference.ts';
import { blockHolds } from './block-holds.ts';
import { apiNameOf, hostOf, neverReached } from './http-host.ts';
import { matchesGlob } from './name-glob.ts';
import { inEnvironment } from './policy.ts';
import { policyPath } from './policy-file.ts';
import type { EnvironmentPolicy, Policy } from './types.ts';

/** `called` formats a list's location in the policy file for error messages. */
interface Lists extends EnvironmentPolicy {
  readonly environment: string;
  readonly called: (list: 'secrets' | 'credentials' | 'providers' | 'http_hosts' | 'stacks') => string;
}

/**
 * Returns a `POLICY_DENIED` problem for each violation.
 * @param variablesOf the credential variables that a line's op uses.
 * @param isStack whether a line's op runs an infrastructure tool.
 */
export function judgeLines(
  policy: Policy,
  environment: string,
  lines: readonly ActiveLine[],
  variablesOf: (line: ActiveLine) => readonly string[] = () => [],
  isStack: (line: ActiveLine) => boolean = () => false,
): Problem[] {
  const called: Lists['called'] = (list) => `${quoted(`environments.${environment}.${list}`)} in ${policyPath}`;
  const lists = { ...inEnvironment(policy, environment), environment, called };
  return lines.flatMap((line) =>
    [
      ...deniedSecrets(line, lists),
      ...deniedCredentials(variablesOf(line), line, lists),
      ...deniedBlock(line, lists),
      ...deniedHost(line, lists),
      ...(isStack(line) ? deniedTool(lists) : []),
    ].map((why): Problem => {
      return { code: 'POLICY_DENIED', message: `line ${quoted(line.id)}: ${why}`, details: { line: line.id, environment } };
    }),
  );
}

export const isSecretAllowed = (policy: Policy, environment: string, reference: string): boolean =>
  deniedSecrets({ secrets: [reference] }, { ...inEnvironment(policy, environment), environment, called: () => '' }).length === 0;

/** The default secret name prefix. Secret sources enforce the installation's actual prefix. */
const prefix = 'lockkeeper';

/**
 * `env://NAME` always resolves under the environment's prefix. Other addresses must be on the allow-list or, if there is none, under that
 * prefix. Lockkeeper's internal secrets and other environments' secrets are always denied.
 */
function deniedSecrets(
  { secrets, credentials = [] }: Pick<ActiveLine, 'secrets' | 'credentials'>,
  { environment, called, ...lists }: Lists,
): readonly string[] {
  // A credential named in the provider block counts as a secret, unless `credentials` allows it.
  const named = credentials.filter((variable) => !lists.credentials?.some((glob) => matchesGlob(glob, variable)));
  return [...secrets, ...named.map((variable) => `env://${variable}`)].flatMap((text) => {
    const reference = parseReference(text);
    if (reference === undefined) return [brokenReference(text)];
    const standing = standingIn(reference, environment);
    if (standing === 'forbidden')
      return [
        `${quoted(text)} is under the reserved prefix ${quoted(`${prefix}/`)} but outside ${quoted(`${prefix}/${environment}/`)}: no policy can allow it`,
      ];
    const listedThere = lists.secrets ?? ['env://*'];
    if (listedThere.some((glob) => matchesGlob(glob, text)) || (lists.secrets === undefined && standing === 'own')) return [];
    const allowed = listedThere.length === 0 ? 'allowed: none' : `allowed: ${listed(listedThere)}`;
    return [`the secret ${quoted(text)} may not be used in ${quoted(environment)} (${allowed}); add it to ${called('secrets')}`];
  });
}

/** A `credentials` list also restricts an adapter's default credentials. `deniedSecrets` checks those named in the provider block. */
function deniedCredentials(
  variables: readonly string[],
  { credentials = [] }: Pick<ActiveLine, 'credentials'>,
  { environment, called, ...lists }: Lists,
): readonly string[] {
  const { credentials: listedThere } = lists;
  if (listedThere === undefined) return [];
  const strangers = [...new Set(variables)].filter((name) => !credentials.includes(name) && !listedThere.some((glob) => matchesGlob(glob, name)));
  const allowed = listedThere.length === 0 ? 'allowed: none' : `allowed: ${listed(listedThere)}`;
  return strangers.map((name) => `the credential ${quoted(name)} may not be used in ${quoted(environment)} (${allowed}); add it to ${called('credentials')}`);
}

function standingIn(reference: SecretReference, environment: string): ReturnType<typeof standingOf> {
  if (reference.scheme === 'aws-sm') return standingOf(reference.id, prefix, environment);
  return reference.scheme === 'ssm' ? standingOf(reference.name, prefix, environment) : 'outside';
}

/** Infrastructure tools execute code from the commit, so the policy must opt in. */
const deniedTool = ({ environment, called, stacks }: Lists): readonly string[] =>
  stacks === undefined ? [`infrastructure tools may not be run in ${quoted(environment)}; set ${called('stacks')} (\`{}\` enables them with defaults)`] : [];

function deniedBlock({ adapter, provider }: ActiveLine, { environment, called, providers }: Lists): readonly string[] {
  if (providers === undefined) return [];
  const allowed = Object.hasOwn(providers, adapter) ? (providers[adapter] ?? []) : [];
  if (allowed.some((block) => blockHolds(provider, block))) return [];
  if (allowed.length === 0) return [`the adapter ${quoted(adapter)} may not be used in ${quoted(environment)}; add it to ${called('providers')}`];
  const blocks = listed(
    allowed.map((block) => JSON.stringify(block)),
    'or',
    5,
  );
  return [`the provider block of ${quoted(adapter)} may not be used in ${quoted(environment)}: it must match ${blocks}; see ${called('providers')}`];
}

function deniedHost(line: ActiveLine, { environment, called, httpHosts }: Lists): readonly string[] {
  const names = line.adapter === 'http' || (line.adapter === 'manual' && apiNameOf(line.params) !== undefined);
  if (!names) return [];
  const host = hostOf(line);
  if (host === undefined) return ['the host cannot be checked before the run: set a literal `base_url` in the provider block and remove `base_url_env`'];
  const kind = neverReached(host);
  if (kind !== undefined) return [`the host ${quoted(host)} is not a public address (${kind}): no policy can allow it`];
  if (httpHosts.includes(host)) return [];
  const allowed = httpHosts.length === 0 ? 'allowed: none' : `allowed: ${listed(httpHosts)}`;
  return [`the host ${quoted(host)} may not be reached from ${quoted(environment)} (${allowed}); add it to ${called('http_hosts')}`];
}
