import { definedFields } from '../../json/defined-fields.ts';
import { type ActionEntry, lacksUndo, undoRequestsOf } from '../ledger/action-entry.ts';
import { type EntryKind, withoutCiphertexts } from './entry-kind.ts';

export const actionEntries: EntryKind<ActionEntry> = {
  ...withoutCiphertexts,
  describe: ({ record, run }) => ({
    removal: record.undo ? 'request' : lacksUndo(record) ? 'notice' : 'nothing',
    removalCode: record.undo,
    happened: { text: 'it was sent', runs: [record.run] },
    lastAttempt: { run: record.run },
    released: { run, ...definedFields({ outputs: record.outputs }) },
    undoRequests: undoRequestsOf(record),
  }),
};
