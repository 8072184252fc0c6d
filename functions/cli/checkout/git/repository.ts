import { realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { sha256 } from '../../../../shared/json/sha256.ts';
import { hostedAddress, remoteAddress } from '../../../../shared/platform/git/remote-address.ts';
import type { Repository } from '../../../../shared/ports/code-host.ts';

export interface Names {
  /** The digest of the remote's address. */
  readonly address: string;
  /** `state.id` in lockkeeper.yaml. */
  readonly declared?: string | undefined;
  /** The CI host's name and its id for the repository, as in `github.com/42`. A rename keeps it, and a copy gets another. */
  readonly host?: string | undefined;
}

/** Identifies a repository for local runs. The id hashes the remote's address, so all clones share it; without a remote, it hashes the folder's path. */
export function localRepository(clone: { root: string; remote?: string; defaultBranch?: string }): Repository {
  const { root, remote, defaultBranch } = clone;
  const address = remote === undefined ? undefined : remoteAddress(remote);
  const place = address ?? realpathSync(root);
  const parts = place.split('/').filter((part) => part !== '');
  return {
    id: sha256(address === undefined ? `path ${place}` : `remote ${address}`).slice(0, 32),
    owner: address === undefined ? 'local' : (parts.at(-2) ?? 'local'),
    name: parts.at(-1) ?? basename(root),
    defaultBranch: defaultBranch ?? 'main',
  };
}

/**
 * The id in a database that many clones share. Hosts ignore the case of an address, so the id does too. A state folder's id
 * keeps the case, because existing state is stored under it. Undefined if the remote is a path.
 */
export function sharedRepositoryId(remote: string): string | undefined {
  const address = hostedAddress(remote)?.replace(/^(ssh|altssh|www)\.(?=git(hub|lab)\.com\/)/, '');
  return address && sha256(`remote ${address}`).slice(0, 32);
}
