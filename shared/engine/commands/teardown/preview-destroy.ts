import { canonicalJson } from '../../../json/canonical-json.ts';
import type { Effect } from '../../../model/approval/effect.ts';
import { type CommandAttempt, type CommandEntry, withAbandonedAttempt } from '../../../model/ledger/command-entry.ts';
import type { Entry } from '../../../model/ledger/entry.ts';
import { possibleTeardowns } from '../../../model/ledger/teardown.ts';
import { hashOfValue } from '../../../model/op/value.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { fingerprint } from '../../../secrets/fingerprint.ts';
import { shownCommand } from '../../../text/shell-quote.ts';
import { addedField, changeOfEntry, type EntryRemoval, type LedgerReadContext } from '../../remove/removal.ts';
import { entryEffect } from '../../remove/removal-effects.ts';

/** Covers the `destroy` command, the commit that it runs from, and the attempt whose values it gets. */
export const destroyCommandEffect = (
  { keys }: Pick<WorkerPorts, 'keys'>,
  entry: Entry,
  { destroy, commit, run, at }: CommandAttempt,
): Effect => ({
  ...entryEffect(entry, 'run'),
  after: fingerprint(keys.fingerprint, hashOfValue(canonicalJson([destroy, commit, run, at]))),
});

export function previewDestroyCommand(context: LedgerReadContext, entry: CommandEntry): EntryRemoval {
  const { last } = withAbandonedAttempt(entry.record, context.ledger);
  if (!last?.destroy) return {};
  const fields = possibleTeardowns(entry.record).flatMap(({ destroy, commit }, at) => {
    const number = at === 0 ? '' : ` ${at + 1}`;
    return [
      addedField(`destroy${number}`, shownCommand(destroy.text)),
      addedField(`commit${number}`, commit.slice(0, 7)),
    ];
  });
  // The entry's label is the text of `run`, which a removal does not run.
  const label = `destroy command ${shownCommand(last.destroy.text).split('\n')[0]?.slice(0, 60)}`;
  return {
    effect: destroyCommandEffect(context.ports, entry, last),
    change: { ...changeOfEntry(entry, 'delete'), label, fields },
  };
}
