/** Matches `terraform_remote_state` blocks with the backends of other roots. */

import { posix } from 'node:path';
import { isPlainMap } from '../../../json/json-value.ts';
import type { CommittedFiles, Dependency, FoundStack } from '../../definition/detection.ts';
import { parseHcl } from '../../hcl/parse.ts';
import { type Body, blocksOf, mergeBodies } from '../../hcl/syntax.ts';
import {
  attributesOf,
  defaultsOf,
  type Lookup,
  lastOf,
  literals,
  member,
  type Scope,
  textOf,
  withLocals,
} from './hcl-values.ts';
import { instancesIn, type ModuleCall, moduleBody, moduleCalls } from './local-modules.ts';

/** For each backend, the settings that select a state in its bucket. Roles and regions may differ for a reader. */
const locations = new Map(
  Object.entries({
    azurerm: ['container_name', 'key'],
    consul: ['path'],
    cos: ['prefix', 'key'],
    gcs: ['prefix'],
    http: ['address'],
    kubernetes: ['namespace', 'secret_suffix'],
    local: ['path'],
    oss: ['prefix', 'key'],
    pg: ['conn_str', 'schema_name'],
    remote: ['organization', 'name'],
    s3: ['key'],
  }),
);

/** Settings that have a default. */
const optional = new Set(['prefix', 'namespace', 'schema_name']);

/** The key of a stack whose state is not known. A remote state that matches nothing else may be this one. */
export const unknownState = 'state:unknown';

type Params = FoundStack['params'];

/** The key of a root's own state, and the states that it reads, given its line's workspace, backend and variables. */
export function statesOf(files: CommittedFiles, params: Params): Pick<FoundStack, 'keys' | 'dependencies'> {
  const body = moduleBody(files, params.path);
  const scope = scopeOf(files, params, body);
  return {
    keys: stateKeys(files, params, backendOf(body, scope)),
    dependencies: statesReadBy(files, { folder: params.path, body, scope, certainty: 'sure' }),
  };
}

/** The states that a configuration and its local modules read. */
export function statesReadBy(files: CommittedFiles, root: Omit<ModuleCall, 'prefix'>): Dependency[] {
  return moduleCalls(files, { ...root, prefix: '' }).flatMap((call) =>
    instancesIn(call, 'data', 'terraform_remote_state').map((block): Dependency => {
      if (block.certainty === 'guess') return { label: 'a module whose source is computed' };
      const given = attributesOf(block, call.scope);
      const config: Lookup = (name) =>
        member(name === 'name' ? member(given('config'), 'workspaces') : given('config'), name);
      const key = stateKey(root.folder, textOf(given('backend')), config, textOf(given('workspace') ?? 'default'));
      const bucket = bucketKey(config);
      const label = `${call.prefix}terraform_remote_state.${block.header[2]}`;
      return {
        label,
        key,
        select: selectByBucket(bucket),
        optional: bucket !== unknownBucket,
        conditional: block.certainty === 'maybe',
      };
    }),
  );
}

const unknownBucket = 'bucket:?';

function bucketKey(config: Lookup): string {
  const name = textOf(config('bucket') ?? config('storage_account_name') ?? '');
  return name === undefined ? unknownBucket : `bucket:${name}`;
}

/** Prefers the roots with the reader's bucket. If a bucket is unknown, the state's key must match a single root. */
const selectByBucket =
  (bucket: string): NonNullable<Dependency['select']> =>
  (candidates, reader) => {
    const exact = candidates.filter(({ keys }) => bucket !== unknownBucket && keys.includes(bucket));
    const open = candidates.filter(
      ({ keys }) => bucket === unknownBucket || keys.includes(unknownBucket) || keys.includes('bucket:'),
    );
    const near = open.filter(({ id, environment }) => id !== reader.id && environment === reader.environment);
    return exact.length > 0 ? exact : ([near, open].find((some) => some.length === 1) ?? []);
  };

interface Backend {
  readonly type: string | undefined;
  readonly config: Lookup;
}

function backendOf(body: Body, scope: Scope): Backend {
  const settings = mergeBodies(blocksOf(body, 'terraform'));
  // A backend in an override file comes last, and wins.
  const backend = settings.blocks.findLast(({ header: [type] }) => type === 'backend' || type === 'cloud');
  const type = backend === undefined ? 'local' : (backend.header[1] ?? 'remote');
  const declared = mergeBodies(backend ? [backend, ...blocksOf(backend, 'workspaces')] : []);
  return { type, config: attributesOf(declared, scope) };
}

function withLineSettings(files: CommittedFiles, params: Params, { type, config }: Backend): Backend {
  const parts = [params['backend_config'] ?? []].flat().map((part) => settingsOf(files, params.path, part));
  return { type, config: lastOf([config, ...parts]) };
}

/** Warns if a backend that needs a bucket gets none from its block or the line. */
export function bucketNotes(files: CommittedFiles, params: Params): string[] {
  const body = moduleBody(files, params.path);
  const { type = '', config } = withLineSettings(files, params, backendOf(body, scopeOf(files, params, body)));
  return ['s3', 'gcs'].includes(type) && config('bucket') === undefined
    ? [`Its ${type} backend names no bucket. Set \`backend_config\`.`]
    : [];
}

/** The keys of the state that a backend selects, once the line has completed it. */
export function stateKeys(files: CommittedFiles, params: Params, backend: Backend): string[] {
  const { type, config } = withLineSettings(files, params, backend);
  return [
    stateKey(params.path, type, config, String(params['workspace'] ?? 'default')) ?? unknownState,
    bucketKey(config),
  ];
}

function stateKey(folder: string, type: string | undefined, config: Lookup, workspace?: string): string | undefined {
  const fallback = (name: string): string | undefined =>
    type === 'local' ? 'terraform.tfstate' : optional.has(name) ? '' : undefined;
  const values = locations.get(type ?? '')?.map((name) => textOf(config(name) ?? fallback(name)));
  if (values === undefined || workspace === undefined || values.includes(undefined)) return undefined;
  const [first = ''] = values;
  if (type === 'local') return `state:local ${posix.resolve('/repository', folder, first)} ${workspace}`;
  // A reader may name a workspace's object directly.
  if (type === 's3' && workspace !== 'default')
    return `state:s3 ${textOf(config('workspace_key_prefix')) ?? 'env:'}/${workspace}/${first} default`;
  return `state:${type} ${values.map((value) => value?.replace(/\/$/, '')).join(' ')} ${workspace}`;
}

function scopeOf(files: CommittedFiles, params: Params, body: Body): Scope {
  const names = files.folders.get(params.path) ?? [];
  const sources = [
    ...names.filter((name) => /^terraform\.tfvars(?:\.json)?$/.test(name)),
    ...names.filter((name) => /\.auto\.tfvars(?:\.json)?$/.test(name)),
    ...[params['var_files'] ?? [], params['variables'] ?? []].flat(),
  ];
  const known = new Map<string, Lookup>([
    ['var', lastOf([defaultsOf(body), ...sources.map((source) => settingsOf(files, params.path, source))])],
    ['terraform', () => String(params['workspace'] ?? 'default')],
    ['path', () => '.'],
  ]);
  return withLocals(body, { names: (name) => known.get(name) });
}

/** @param source a map, or the name of a file of settings. */
export function settingsOf(files: CommittedFiles, folder: string, source: unknown): Lookup {
  if (isPlainMap(source)) return (name) => (Object.hasOwn(source, name) ? String(source[name]) : undefined);
  const path = posix.join(folder, String(source));
  const text = path.startsWith('../') ? undefined : files.read(path);
  return attributesOf(parseHcl(path.replace(/\.json$/, '.tfvars.json'), text ?? ''), literals);
}
