/**
 * A kubeconfig can run programs, read files and redirect traffic. So no tool sees the user's text: we read the fields
 * that are known to be safe, and write a new file from them.
 * https://kubernetes.io/docs/reference/config-api/kubeconfig.v1/
 */
import { parse } from 'yaml';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { isPlainMap } from '../../../../shared/json/json-value.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';

type Fields = Readonly<Record<string, unknown>>;

/** The cluster and the user of one context, with a kubeconfig's field names. */
export interface Connection {
  readonly cluster: Fields & { readonly server: string };
  readonly user: Fields;
}

type Section = 'cluster' | 'user';

const accepted: Readonly<Record<Section, Readonly<Record<string, 'string' | 'boolean'>>>> = {
  cluster: {
    server: 'string',
    'certificate-authority-data': 'string',
    'tls-server-name': 'string',
    'insecure-skip-tls-verify': 'boolean',
    'disable-compression': 'boolean',
  },
  user: {
    token: 'string',
    'client-certificate-data': 'string',
    'client-key-data': 'string',
    username: 'string',
    password: 'string',
  },
};

const useToken =
  'Use a `token` or a client certificate, or `kubeconfig: { eks: <cluster>, region: <region> }` for EKS.';
const readsFile = 'which reads a file. Inline it with `kubectl config view --minify --flatten`.';
const impersonates = 'which impersonates another user. Use that user’s own credentials.';

/** Only these names appear in messages. In a damaged file, any other name could be part of a secret. */
const refusals: ReadonlyMap<string, string> = new Map([
  ['exec', `which runs a program. ${useToken}`],
  ['auth-provider', `which calls a plugin. ${useToken}`],
  ['certificate-authority', readsFile],
  ['client-certificate', readsFile],
  ['client-key', readsFile],
  ['tokenFile', 'which reads a file. Put the token in `token`.'],
  ['proxy-url', 'which sends the credentials through another server. Remove it.'],
  ...['as', 'as-uid', 'as-groups', 'as-user-extra'].map((name) => [name, impersonates] as const),
]);

const refused = (problem: string): ToolFailed =>
  new ToolFailed({ cause: 'bad-credentials', message: `The kubeconfig ${problem}` });

/** Tools write unused fields as `null` or `""`. */
const isSet = (value: unknown): boolean => value !== null && value !== undefined && value !== '';

/**
 * Reads the current context, or the only one. The other contexts are never used, and so may hold anything.
 * @throws ToolFailed `bad-credentials`, with a message that quotes nothing from the text.
 */
export function readKubeconfig(text: string): Connection {
  const config = parseConfig(text);
  const context = currentContext(config);
  const cluster = acceptedFields('cluster', entryNamed(config, 'cluster', context['cluster']));
  const user = acceptedFields('user', entryNamed(config, 'user', context['user']));
  const hasCertificate = 'client-certificate-data' in user && 'client-key-data' in user;
  if (!hasCertificate && !('token' in user) && !('password' in user)) throw refused(`has no credentials. ${useToken}`);
  if (Object.values({ ...cluster, ...user }).some((value) => value === 'REDACTED' || value === 'DATA+OMITTED'))
    throw refused('has placeholders for its credentials. Print it with `kubectl config view --minify --flatten`.');
  return { cluster: { ...cluster, server: serverUrl(cluster['server']) }, user };
}

function parseConfig(text: string): Fields {
  // The parser's errors and warnings quote the text.
  const read = (source: string): unknown => orUndefined(() => parse(source, { merge: true, logLevel: 'error' }));
  const config = read(text);
  if (isPlainMap(config)) return config;
  if (isPlainMap(read(Buffer.from(text, 'base64').toString())))
    throw refused('is encoded in base64. Store the decoded text.');
  if (/^[~./][^\n]*$/.test(text.trim()))
    throw refused('is a path. Store the file’s text, which `kubectl config view --minify --flatten` prints.');
  throw refused('is not one valid YAML or JSON document. Print it with `kubectl config view --minify --flatten`.');
}

function entries(config: Fields, section: Section | 'context'): Fields[] {
  const list = config[`${section}s`];
  return Array.isArray(list) ? list.filter(isPlainMap) : [];
}

function currentContext(config: Fields): Fields {
  const name = config['current-context'];
  if (isSet(name)) return entryNamed(config, 'context', name);
  const all = entries(config, 'context');
  if (all.length === 1) return entryNamed(config, 'context', all[0]?.['name']);
  throw refused(
    `has ${all.length} contexts and no \`current-context\`. Choose one with \`kubectl config use-context\`.`,
  );
}

function entryNamed(config: Fields, section: Section | 'context', name: unknown): Fields {
  const found = entries(config, section).filter((entry) => entry['name'] === name);
  const fields = found[0]?.[section];
  if (found.length === 1 && isPlainMap(fields)) return fields;
  const by = section === 'context' ? '`current-context`' : 'its context';
  throw refused(`has ${found.length > 1 ? 'more than one' : 'no'} ${section} with the name that ${by} gives.`);
}

function acceptedFields(section: Section, given: Fields): Fields {
  const types = new Map(Object.entries(accepted[section]));
  // Extensions hold notes of the program that wrote the file, such as minikube.
  const fields = Object.entries(given).filter(([name, value]) => isSet(value) && name !== 'extensions');
  // mutation-point: cluster.kubeconfig-fields
  for (const [name, value] of fields) {
    const [refusal, type] = [refusals.get(name), types.get(name)];
    if (refusal !== undefined) throw refused(`has \`${name}\`, ${refusal}`);
    if (type === undefined)
      throw refused(`has an unknown field in its ${section}, which may have only ${[...types.keys()].join(', ')}.`);
    if (typeof value !== type) throw refused(`has a \`${name}\` that is not a ${type}.`);
  }
  return Object.fromEntries(fields.map(([name, value]) => [name, typeof value === 'string' ? value.trim() : value]));
}

/** The URL in its normal form, without a trailing slash. Rancher's servers have a path. */
function serverUrl(server: unknown): string {
  const url = orUndefined(() => new URL(String(server)));
  if (url?.protocol !== 'https:' || `${url.username}${url.password}${url.search}${url.hash}` !== '')
    throw refused('needs a `server` that is an `https://` URL without a user or a query.');
  return `${url.origin}${url.pathname}`.replace(/\/+$/, '');
}

/** The credentials, in each form in which a tool or a server may print them. */
export function secretsOf({ user }: Connection): string[] {
  const [token, password, key] = ['token', 'password', 'client-key-data'].map((name) => user[name] as string);
  return [token, password, key, key && Buffer.from(key, 'base64').toString()].filter((one): one is string => !!one);
}

/** @param namespace for objects that name none. */
export function kubeconfigText({ cluster, user }: Connection, namespace: string): string {
  const name = 'lockkeeper';
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': name,
    contexts: [{ name, context: { cluster: name, user: name, namespace } }],
    clusters: [{ name, cluster }],
    users: [{ name, user }],
  });
}
