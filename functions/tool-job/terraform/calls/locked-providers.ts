/** The providers in a root's lock file, and how a command that runs none of them is kept from hashing them. */
import { join } from 'node:path';
import { parseHcl } from '../../../../shared/iac/hcl/parse.ts';
import { blocksOf, constantOf } from '../../../../shared/iac/hcl/syntax.ts';
import { optionalText } from '../../../../shared/iac/terraform/configuration/module-files.ts';
import type { StackContext } from '../../stack/driver.ts';

export interface LockedProvider {
  /** Its text in the lock file. */
  readonly block: string;
  readonly address: string;
  readonly version: string;
  /** The accepted checksums, as the items of an HCL list. */
  readonly hashes: string;
}

export const lockFileOf = ({ root }: Pick<StackContext, 'root'>): string => join(root, '.terraform.lock.hcl');

/** An address and a version become folder names. */
const validAddress = /^\w[\w.:-]*\/\w[\w-]*\/\w[\w-]*$/;
const validVersion = /^\d[\w.+-]*$/;
const validHash = /^\w+:[\w+/=]+$/;

const providersIn = (text: string) => blocksOf(parseHcl('.terraform.lock.hcl', text), 'provider');

export function lockedProviders(job: Pick<StackContext, 'root'>): LockedProvider[] {
  const text = optionalText(lockFileOf(job));
  return providersIn(text).flatMap(({ header: [, address = ''], attributes, start, end }) => {
    const [version = '', list] = [constantOf(attributes.get('version')), attributes.get('hashes')];
    if (!validAddress.test(address) || !validVersion.test(version)) return [];
    const listed = (list?.kind === 'list' ? list.items : []).map((item) => constantOf(item) ?? '');
    const hashes = listed.filter((hash) => validHash.test(hash)).map((hash) => `"${hash}"`);
    return [{ block: text.slice(start, end), address, version, hashes: hashes.sort().join(',') }];
  });
}

/** A provider's block with other checksums. */
export function withHashes(block: string, hashes: string): string {
  const list = providersIn(block)[0]?.attributes.get('hashes');
  return list ? `${block.slice(0, list.start)}[${hashes}]${block.slice(list.end)}` : block;
}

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
