import { posix } from 'node:path';
import { z } from 'zod';
import { parseEmbeddedJson } from '../../../drift/format/masking.ts';
import { partsManagedElsewhere } from '../../../drift/readers/refresh/parts.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import {
  maxParts,
  type StateFacts,
  type StateResource,
  sampleResources,
  shortDigest,
} from '../../../model/iac/state-facts.ts';
import { credentialParts } from '../../../redact/credentials.ts';
import { type Backend, isHcp, locatesState } from '../configuration/backend.ts';
import { parseStateVersion } from './state-file.ts';
import { instancesIn } from './state-parts.ts';

const instance = z.object({
  index_key: z.unknown().optional(),
  attributes: z.looseObject({ id: z.unknown().optional(), arn: z.unknown().optional() }).nullish(),
});
const resource = z.object({
  module: z.string().optional(),
  mode: z.string(),
  type: z.string(),
  name: z.string(),
  provider: z.string().default(''),
  instances: z.array(instance).default([]),
});
const stateFile = z.object({ resources: z.array(resource).default([]) });

/**
 * @param pulled the output of `state pull`, which is empty if there is no state.
 * @param isSecret whether a resource id holds a secret.
 * @returns undefined if the state cannot be parsed.
 */
export function stateFactsOf(
  pulled: string,
  location: string | undefined,
  isSecret: (id: string) => boolean,
): StateFacts | undefined {
  const { data } = stateFile.safeParse(pulled.trim() === '' ? {} : parseEmbeddedJson(pulled));
  if (!data) return undefined;
  const managed = data.resources.filter(({ mode }) => mode === 'managed');
  const resources = managed.flatMap(({ module = '', type, name, provider, instances }) =>
    instances.map(({ index_key = null, attributes }): StateResource => {
      const ids = [attributes?.id, attributes?.arn].flatMap((id) =>
        typeof id === 'string' || typeof id === 'number' ? [String(id)] : [],
      );
      return {
        address: JSON.stringify([module, type, name, index_key]),
        ids: ids.filter((id) => !isSecret(id)),
        provider,
      };
    }),
  );
  const parts = partsManagedElsewhere(instancesIn(managed)).slice(0, maxParts);
  return {
    ...(location === undefined ? {} : { location }),
    ...parseStateVersion(pulled),
    ...sampleResources(resources),
    ...(parts.length > 0 && { parts }),
  };
}

/** Variables that a backend reads in place of a setting that selects the state. */
const locationVariables: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  http: { address: 'TF_HTTP_ADDRESS' },
  pg: { conn_str: 'PG_CONN_STR', schema_name: 'PG_SCHEMA_NAME', host: 'PGHOST', database: 'PGDATABASE' },
  consul: { address: 'CONSUL_HTTP_ADDR' },
  kubernetes: {
    host: 'KUBE_HOST',
    config_context: 'KUBE_CTX',
    namespace: 'KUBE_NAMESPACE',
    config_path: 'KUBE_CONFIG_PATH',
  },
  s3: { endpoint: 'AWS_ENDPOINT_URL_S3' },
  cloud: { organization: 'TF_CLOUD_ORGANIZATION', hostname: 'TF_CLOUD_HOSTNAME' },
};

export const locationVariablesOf = ({ type }: Backend): Readonly<Record<string, string>> =>
  (Object.hasOwn(locationVariables, type) && locationVariables[type]) || {};

/**
 * Identifies where a state is kept, however the root, the line and the policy combine to select it.
 * @param backend as `init` recorded it.
 * @param workspace undefined for the default one.
 */
export function stateLocation(
  backend: Backend,
  workspace: string | undefined,
  environment: Readonly<Record<string, string>>,
): string | undefined {
  const { type, config } = backend;
  const unused = workspace === undefined ? ['workspace_dir', 'workspace_key_prefix'] : type === 'local' ? ['path'] : [];
  const variables = Object.entries(locationVariablesOf(backend));
  const given = Object.entries(config ?? {}).filter(([name]) => locatesState(name) && !unused.includes(name));
  const settings = [...variables.map(([name, variable]) => [name, environment[variable]] as const), ...given]
    .filter(([, value]) => value !== undefined && value !== null && value !== '')
    .map(([name, value]) => [name, typeof value === 'string' ? normalized(type, value) : value] as const);
  if (settings.length === 0) return undefined;
  return shortDigest([isHcp(backend) ? 'cloud' : type, canonicalJson(Object.fromEntries(settings)), workspace]);
}

/** A password in an address can be rotated. */
const normalized = (type: string, value: string): string =>
  type === 'local'
    ? posix.resolve(value)
    : credentialParts(value).reduce((text, part) => text.replaceAll(part, ''), value);
