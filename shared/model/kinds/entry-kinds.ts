import type { Entry, EntryOf } from '../ledger/entry.ts';
import type { LineKindName } from '../op/line-kind.ts';
import { actionEntries } from './action.ts';
import { commandEntries } from './command.ts';
import type { EntryFacts, EntryKind } from './entry-kind.ts';
import { manualEntries } from './manual.ts';
import { resourceEntries } from './resource.ts';
import { stackEntries } from './stack.ts';

const entryKinds: { readonly [Kind in LineKindName]: EntryKind<EntryOf<Kind>> } = {
  resource: resourceEntries,
  action: actionEntries,
  manual: manualEntries,
  command: commandEntries,
  stack: stackEntries,
};

export const entryKindOf = ({ kind }: Entry): EntryKind<Entry> => entryKinds[kind];

export const describeEntry = (entry: Entry): EntryFacts => entryKindOf(entry).describe(entry);
