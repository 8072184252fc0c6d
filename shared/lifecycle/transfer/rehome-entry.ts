/** Converts a ledger entry for another store: a stack's identity holds the repository's id, and ciphertexts a key's. */

import { entryKindOf } from '../../model/kinds/entry-kinds.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import { encrypt, tryDecrypt } from '../../secrets/encryption.ts';
import type { EncryptionKey } from '../../secrets/keys.ts';

/** The entry's identity where its repository has the id `repository`. */
export function identityIn(repository: string, entry: Entry): Identity {
  const { adapter, account, key } = entry;
  return { adapter, account: traitsOfKind(entry).isWhole ? { ...account, repository } : account, key };
}

/** Encrypts the entry's values with `to`. One that is damaged, or whose key was lost, stays as it is. */
export function rehomeEntry(entry: Entry, repository: string, from: EncryptionKey, to: EncryptionKey): Entry {
  const identity = identityIn(repository, entry);
  const converted = entryKindOf(entry).withCiphertexts(entry, (sealed, context) => {
    const value = tryDecrypt(from, sealed, context(entry));
    return value === undefined ? sealed : encrypt(to, value, context(identity));
  });
  return { ...converted, ...identity };
}
