/** How a `terraform_remote_state` block can name a root's state. */

import { posix } from 'node:path';
import { isPlainMap } from '../../../json/json-value.ts';
import type { StateAddress } from '../../../model/iac/upstream.ts';
import { type Backend, isHcp, locationKeys } from '../configuration/backend.ts';
import { locationVariablesOf } from './state-facts.ts';

/** The address of a service can be left to the environment, so it does not tell two states apart. */
const comparedKeys = [...locationKeys].filter((key) => !['endpoint', 'endpoints', 'workspaces'].includes(key));

const defaults: Readonly<Record<string, string>> = { workspace_key_prefix: 'env:', hostname: 'app.terraform.io' };

type Settings = StateAddress['settings'];

/**
 * @param backend as `init` recorded it.
 * @param workspace undefined for the default one.
 */
export function stateAddresses(
  backend: Backend,
  workspace: string | undefined,
  environment: Readonly<Record<string, string>>,
): StateAddress[] {
  const given = (key: string): string => textOf(backend.config?.[key]);
  const fallback = (key: string): string => environment[locationVariablesOf(backend)[key] ?? ''] ?? defaults[key] ?? '';
  const value = (key: string): string => given(key) || fallback(key);
  const accepted = (key: string): string[] => (value(key) === fallback(key) ? [value(key), ''] : [value(key)]);
  const settings = Object.fromEntries(comparedKeys.map((key) => [key, accepted(key)]));
  if (isHcp(backend)) return hcpAddresses(backend, workspace, settings);
  const { workspace_dir: _folder, workspace_key_prefix: _prefix, ...ofDefault } = settings;
  const at = (name: string, more: Settings): StateAddress => ({
    backend: backend.type,
    workspace: name,
    settings: { ...ofDefault, ...more },
  });
  if (backend.type === 'local') {
    const folder = posix.resolve(value('workspace_dir'));
    if (workspace === undefined) return [at('default', { path: [posix.resolve(value('path'))] })];
    return [
      { backend: 'local', workspace, settings: { workspace_dir: [folder] } },
      at('default', { path: [`${folder}/${workspace}/terraform.tfstate`] }),
    ];
  }
  if (workspace === undefined) return [at('default', {})];
  // A reader may spell out the object in which the backend keeps a workspace.
  const key = {
    s3: `${value('workspace_key_prefix')}/${workspace}/${value('key')}`,
    azurerm: `${value('key')}env:${workspace}`,
  }[backend.type];
  return [at(workspace, settings), ...(key === undefined ? [] : [at('default', { key: [key] })])];
}

function hcpAddresses({ config }: Backend, workspace: string | undefined, settings: Settings): StateAddress[] {
  const [selected] = [config?.['workspaces']].flat().filter(isPlainMap);
  const prefix = textOf(selected?.['prefix']);
  const name = textOf(selected?.['name']) || `${prefix}${workspace ?? ''}`;
  const byName = { backend: 'remote', workspace: 'default', settings: { ...settings, 'workspaces.name': [name] } };
  if (prefix === '' || workspace === undefined) return [byName];
  return [byName, { backend: 'remote', workspace, settings: { ...settings, 'workspaces.prefix': [prefix] } }];
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');
