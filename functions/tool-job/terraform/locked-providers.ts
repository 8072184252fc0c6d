/** The providers in a root's lock file, and how a command that runs none of them is kept from hashing them. */
import { join } from 'node:path';
import { optionalText } from '../../../shared/platform/terraform-files.ts';
import type { StackContext } from '../stack/driver.ts';

export interface LockedProvider {
  /** Its text in the lock file. */
  readonly block: string;
  readonly address: string;
  readonly version: string;
  /** The accepted checksums, as the items of an HCL list. */
  readonly hashes: string;
}

export const lockFileOf = ({ root }: Pick<StackContext, 'root'>): string => join(root, '.terraform.lock.hcl');

const providerBlock = /^provider "(\w[\w.:-]*\/\w[\w-]*\/\w[\w-]*)" \{\s*version\s*=\s*"(\d[\w.+-]*)"[^}]*\}/gm;

export const lockedProviders = (job: Pick<StackContext, 'root'>): LockedProvider[] =>
  [...optionalText(lockFileOf(job)).matchAll(providerBlock)].map(([block, address = '', version = '']) => ({
    block,
    address,
    version,
    hashes: (block.match(/"\w+:[\w+/=]+"/g) ?? []).sort().join(','),
  }));

/** Terragrunt's hooks inherit the tool's variables, and may need the providers. */
export const canGoWithoutProviders = ({ runsScripts, work }: StackContext): boolean =>
  !runsScripts && work.environment['TF_REATTACH_PROVIDERS'] === undefined;

/** No process has this id and nothing listens at this address, so a command that tried to use the provider would fail. */
const nowhere = {
  Protocol: 'grpc',
  ProtocolVersion: 5,
  Pid: 2 ** 31 - 1,
  Test: true,
  Addr: { Network: 'unix', String: '/dev/null' },
};

/**
 * Every command hashes all locked providers when it opens the backend, which takes seconds for a large one. These variables declare providers
 * as started elsewhere, so that the tool neither installs, hashes nor runs their files.
 */
export const withoutProviders = (addresses: readonly string[]): Record<string, string> =>
  addresses.length === 0
    ? {}
    : { TF_REATTACH_PROVIDERS: JSON.stringify(Object.fromEntries(addresses.map((address) => [address, nowhere]))) };
