/** Converts a ledger entry for another store: a stack's identity holds the repository's id, and ciphertexts a key's. */

import { originalContext } from '../../engine/apply/original-value.ts';
import { onceOutputsContext } from '../../engine/inspect/stored-once.ts';
import { formerSecretsContext } from '../../engine/stacks/former-secrets.ts';
import { stackInputsContext } from '../../engine/stacks/inputs.ts';
import { stackOutputsContext } from '../../engine/stacks/when-changed.ts';
import { previousContext } from '../../engine/values/encrypted-value.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { withCiphertexts } from '../../model/ledger/command-ciphertexts.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import { encrypt, tryDecrypt } from '../../secrets/encryption.ts';
import type { EncryptionKey } from '../../secrets/keys.ts';

/** The entry's identity where its repository has the id `repository`. */
export const identityIn = (repository: string, { adapter, account, key, stack }: Entry): Identity => ({
  adapter,
  account: stack ? { ...account, repository } : account,
  key,
});

type Context = (identity: Identity) => string;

/** Encrypts the entry's values with `to`. One that is damaged, or whose key was lost, stays as it is. */
export function rehomeEntry(entry: Entry, repository: string, from: EncryptionKey, to: EncryptionKey): Entry {
  const identity = identityIn(repository, entry);
  const convert = (sealed: string, context: Context): string => {
    const value = tryDecrypt(from, sealed, context(entry));
    return value === undefined ? sealed : encrypt(to, value, context(identity));
  };
  const converted = <Holder extends { readonly sealed?: string }>(holder: Holder, context: Context): Holder =>
    holder.sealed === undefined ? holder : { ...holder, sealed: convert(holder.sealed, context) };
  const { original, previous, copy, onceOutputs, command, stack } = entry;
  return {
    ...entry,
    ...identity,
    ...definedFields({
      original: original && converted(original, originalContext),
      previous: previous && {
        ...converted(previous, previousContext),
        ...definedFields({ earlier: previous.earlier && converted(previous.earlier, previousContext) }),
      },
      copy: copy && converted(copy, previousContext),
      onceOutputs: onceOutputs && converted(onceOutputs, onceOutputsContext),
      command: command && withCiphertexts(command, (sealed, context) => convert(sealed, () => context)),
      stack: stack && {
        ...converted(stack, stackInputsContext),
        ...definedFields({
          before: stack.before && converted(stack.before, stackInputsContext),
          baseline: stack.baseline && converted(stack.baseline, stackOutputsContext),
          secrets: stack.secrets && convert(stack.secrets, formerSecretsContext),
        }),
      },
    }),
  };
}
