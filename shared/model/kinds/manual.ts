import type { ManualEntry } from '../ledger/manual-entry.ts';
import { type EntryKind, withoutCiphertexts } from './entry-kind.ts';

export const manualEntries: EntryKind<ManualEntry> = {
  ...withoutCiphertexts,
  describe: ({ record, run }) => ({
    removal: record.undo === undefined ? 'nothing' : 'person',
    happened: { text: 'it was done by hand', runs: [run] },
  }),
};
