import { definedFields } from '../../json/defined-fields.ts';
import { type Identity, identityHash } from '../ledger/identity.ts';
import type { ResourceEntry } from '../ledger/resource-entry.ts';
import { convertSealed, type EntryKind } from './entry-kind.ts';

export const originalContext = (identity: Identity): string => `original ${identityHash(identity)}`;
export const previousContext = (identity: Identity): string => `previous ${identityHash(identity)}`;
export const onceOutputsContext = (identity: Identity): string => `once ${identityHash(identity)}`;

export const resourceEntries: EntryKind<ResourceEntry> = {
  describe: () => ({ removal: 'request' }),
  withCiphertexts(entry, convert) {
    const { original, previous, copy, onceOutputs } = entry;
    const earlier = previous?.earlier && convertSealed(previous.earlier, convert, previousContext);
    return {
      ...entry,
      ...definedFields({
        original: original && convertSealed(original, convert, originalContext),
        previous: previous && { ...convertSealed(previous, convert, previousContext), ...definedFields({ earlier }) },
        copy: copy && convertSealed(copy, convert, previousContext),
        onceOutputs: onceOutputs && convertSealed(onceOutputs, convert, onceOutputsContext),
      }),
    };
  },
  neededCiphertexts: ({ original, previous, copy, onceOutputs }) =>
    [original, previous, previous?.earlier, copy, onceOutputs].map((holder) => holder?.sealed),
};
