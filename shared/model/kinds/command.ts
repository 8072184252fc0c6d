import { definedFields } from '../../json/defined-fields.ts';
import { objectKeyContext } from '../iac/encrypted-artifact.ts';
import { type CommandAttempt, type CommandEntry, commandContext, hasDestroyCommand } from '../ledger/command-entry.ts';
import { entriesOfKind, type LedgerLine } from '../ledger/entry.ts';
import { possibleTeardowns } from '../ledger/teardown.ts';
import type { CommandJobRecord, CommandSettings } from '../run/lines/command-job.ts';
import type { CommandPart, KindPart } from '../run/lines/line-result.ts';
import type { LineSpec } from '../run/lines/line-spec.ts';
import type { RunLine } from '../run/lines/run-line.ts';
import { risksOf, type SchemaRisks } from '../schema/risks.ts';
import { convertSealed, type EntryKind } from './entry-kind.ts';

export const commandEntries: EntryKind<CommandEntry> = {
  describe({ record, run }) {
    const { last, begun, inherited } = record;
    const teardowns = possibleTeardowns(record);
    return {
      removal: hasDestroyCommand(record) ? 'program' : 'nothing',
      happened: { text: 'it was run', runs: [run, last?.run, begun?.run, ...teardowns.map(({ run }) => run)] },
      ...(last && {
        lastAttempt: { run: last.run, hasSucceeded: last.outcome === 'succeeded' },
        released: { run: last.run, ...definedFields({ sealed: last.sealed }) },
        files: Object.keys(last.files ?? {}),
      }),
      // Only a line with `once` or `migrations` records addresses.
      remembersDatabase: (begun ?? last)?.addresses !== undefined,
      hasLeftovers: (record.teardowns?.length ?? 0) > 1,
      awaits: inherited?.heir,
      objects: teardowns.flatMap(({ checkout }) => checkout?.object ?? []),
      credentialSources: teardowns.flatMap(({ sources }) => sources ?? []),
    };
  },
  withCiphertexts(entry, convert) {
    function converted<Holder extends Pick<CommandAttempt, 'run' | 'sealed' | 'checkout'>>(holder: Holder): Holder {
      const { checkout } = holder;
      return {
        ...convertSealed(holder, convert, () => commandContext(holder)),
        ...(checkout && { checkout: convertSealed(checkout, convert, () => objectKeyContext(checkout.object)) }),
      };
    }
    const { last, begun, teardowns } = entry.record;
    const attempts = { last: last && converted(last), begun: begun && converted(begun) };
    return {
      ...entry,
      record: { ...entry.record, ...definedFields({ ...attempts, teardowns: teardowns?.map(converted) }) },
    };
  },
  neededCiphertexts: ({ record: { last, begun, teardowns = [] } }) =>
    [last, begun, ...teardowns].flatMap((holder) => [holder?.sealed, holder?.checkout?.sealed]),
};

/** A line has at most one command entry. */
export const commandEntryIn = (line: LedgerLine | undefined): CommandEntry | undefined =>
  entriesOfKind('command', line)[0];

/** Undefined if the line is no command, or the policy allows none. */
export const commandSettingsOf = (spec: LineSpec): CommandSettings | undefined =>
  spec.kind === 'command' ? spec.settings : spec.kind === 'stack' ? spec.command : undefined;

export const commandPart = (record: CommandJobRecord): CommandPart => ({ kind: 'command', record });

export const commandJobOf = (result: KindPart | undefined): CommandJobRecord | undefined =>
  result?.kind === 'command' ? result.record : undefined;

/** What a decision on a planned line is bound to. Undefined if the line is not due, or its environment has not opted in. */
export const boundRisksOf = ({ spec, result }: Pick<RunLine, 'spec' | 'result'>): SchemaRisks | undefined =>
  spec.kind === 'command' && spec.bindsRisks && result?.effects?.some(({ action }) => action === 'run')
    ? risksOf(commandJobOf(result)?.forecast)
    : undefined;
