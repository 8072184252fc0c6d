/** Backend settings: which of them locate a state, and what `init` recorded. */

import { posix } from 'node:path';
import { z } from 'zod';
import { canonicalJson } from '../../../json/canonical-json.ts';
import { tryParseJson } from '../../../json/json-value.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { BackendConfig } from '../../../model/iac/tool-work.ts';

/** Settings that select a state, across the built-in backends. Stack identities depend on this list: changing it re-identifies stacks. */
export const locationKeys: ReadonlySet<string> = new Set([
  ...[
    'bucket',
    'key',
    'prefix',
    'workspace_key_prefix',
    'endpoint',
    'endpoints',
    'namespace',
    'path',
    'workspace_dir',
    'address',
    'datacenter',
  ],
  ...[
    'storage_account_name',
    'container_name',
    'hostname',
    'organization',
    'workspaces',
    'conn_str',
    'schema_name',
    'table_name',
  ],
  ...['secret_suffix', 'host', 'config_context'],
]);

export const locatesState = (setting: string): boolean => locationKeys.has(setting);

/**
 * A short digest of the backend files and the settings that select the state, or undefined if there are none. Credentials and locking options
 * do not affect a stack's identity.
 */
export function backendId(config: BackendConfig): string | undefined {
  const files = config.flatMap((part) => (typeof part === 'string' ? [posix.normalize(part)] : []));
  const values = config
    .flatMap((part) => (typeof part === 'string' ? [] : Object.entries(part)))
    .filter(([name]) => locatesState(name));
  if (files.length + values.length === 0) return undefined;
  return sha256(canonicalJson([files, Object.fromEntries(values)])).slice(0, 12);
}

const shellWord = /(?:[^\s"']|"[^"]*"|'[^']*')+/g;

/** Splits the value of `TF_CLI_ARGS_init` into its `-backend-config` arguments and the rest. */
export function splitInitArgs(text: string): { readonly config: BackendConfig; readonly rest: string } {
  const config: BackendConfig[number][] = [];
  const rest: string[] = [];
  for (const word of text.replace(/-backend-config\s+/g, '-backend-config=').match(shellWord) ?? []) {
    const [, name, value] = /^--?backend-config=([^=]+)(?:=(.*))?$/s.exec(word.replace(/["']/g, '')) ?? [];
    if (name === undefined) rest.push(word);
    else config.push(value === undefined ? name : { [name]: value });
  }
  return { config, rest: rest.join(' ') };
}

const backend = z.object({ type: z.string(), config: z.record(z.string(), z.unknown()).nullish() });
export type Backend = z.infer<typeof backend>;

/** @param text `terraform.tfstate` in the tool's data folder, where `init` records the merged backend configuration. */
export const recordedBackend = (text: string): Backend | undefined =>
  z.object({ backend }).safeParse(tryParseJson(text)).data?.backend;

export const isHcp = ({ type }: Backend): boolean => type === 'cloud' || type === 'remote';

/** The setting that would turn on state locking; undefined if the backend locks already. */
export function missingLockSetting(
  { type, config }: Backend,
  environment: Readonly<Record<string, string>>,
): string | undefined {
  if (type === 's3' && !config?.['use_lockfile'] && !config?.['dynamodb_table'])
    return '`use_lockfile = true` (before version 1.10, `dynamodb_table`)';
  if (type === 'http' && !config?.['lock_address'] && !environment['TF_HTTP_LOCK_ADDRESS'])
    return '`lock_address` and `unlock_address`';
  if (type === 'oss' && !config?.['tablestore_table']) return '`tablestore_table`';
  return type === 'consul' && config?.['lock'] === false ? '`lock = true`' : undefined;
}
