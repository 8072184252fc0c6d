import { definedFields } from '../../json/defined-fields.ts';
import { type Entry, entriesOfKind, entryOfKind, type LedgerLine } from '../ledger/entry.ts';
import { type Identity, identityHash } from '../ledger/identity.ts';
import { knownState, type StackEntry } from '../ledger/stack-entry.ts';
import type { KindPart, StackPart } from '../run/lines/line-result.ts';
import type { LineSpec, StackLineSpec } from '../run/lines/line-spec.ts';
import type { StackJobRecord } from '../run/lines/stack-job.ts';
import { convertSealed, type EntryKind } from './entry-kind.ts';

export const stackInputsContext = (identity: Identity): string => `variables of stack ${identityHash(identity)}`;
export const stackOutputsContext = (identity: Identity): string => `outputs of stack ${identityHash(identity)}`;
export const formerSecretsContext = (identity: Identity): string => `secrets of stack ${identityHash(identity)}`;

export const stackEntries: EntryKind<StackEntry> = {
  describe: ({ record }) => ({
    removal: 'program',
    removalCode: record.commit,
    commit: record.commit,
    continues: record.succeeds?.entries,
    stateVersion: record.state,
    lineage: knownState(record).lineage,
    isInCluster: record.root.name !== undefined,
    restorableBy: record.previous,
  }),
  withCiphertexts(entry, convert) {
    const { before, baseline, secrets } = entry.record;
    const record = {
      ...convertSealed(entry.record, convert, stackInputsContext),
      ...definedFields({
        before: before && convertSealed(before, convert, stackInputsContext),
        baseline: baseline && convertSealed(baseline, convert, stackOutputsContext),
        secrets: secrets && convert(secrets, formerSecretsContext),
      }),
    };
    return { ...entry, record };
  },
  neededCiphertexts: ({ record }) => [record.sealed, record.before?.sealed],
};

export const isStackEntry = (entry: Entry): entry is StackEntry => entry.kind === 'stack';

export const stackEntryOf = (
  line: Pick<LedgerLine, 'entries'> | undefined,
  identity: Identity,
): StackEntry | undefined => entryOfKind('stack', line, identity);

export const stackEntriesIn = (line: Pick<LedgerLine, 'entries'> | undefined): StackEntry[] =>
  entriesOfKind('stack', line);

export const asStackSpec = (spec: LineSpec | undefined): StackLineSpec | undefined =>
  spec?.kind === 'stack' ? spec : undefined;

export const stackPart = (record: StackJobRecord): StackPart => ({ kind: 'stack', record });

export const stackJobOf = (result: KindPart | undefined): StackJobRecord | undefined =>
  result?.kind === 'stack' ? result.record : undefined;
