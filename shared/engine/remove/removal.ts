import type { Effect } from '../../model/approval/effect.ts';
import { shownRequest, undoRequestsOf } from '../../model/ledger/action-entry.ts';
import { withAbandonedAttempt } from '../../model/ledger/command-entry.ts';
import { type Entry, isIntent, isOneTimeEntry } from '../../model/ledger/entry.ts';
import { possibleTeardowns } from '../../model/ledger/teardown.ts';
import type { ShownChange, ShownField } from '../../model/op/resource.ts';
import type { LineResult } from '../../model/run/run-line.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { holderLabels } from '../../store/lease/uses.ts';
import { shownCommand } from '../../text/shell-quote.ts';
import { type LedgerContext, toLookupTarget } from '../apply/intents.ts';
import { matchesIntent } from '../inspect/evaluate-resource.ts';
import { readHold, whyKept } from './release.ts';
import {
  deleteEffect,
  destroyCommandEffect,
  differsFromEntry,
  entryEffect,
  naming,
  newestFirst,
  restoreOriginalEffect,
  undoRequestEffect,
  whyLeft,
} from './removal-effects.ts';
import { evaluateOriginalRestore } from './restore-original.ts';
import { undoTodo } from './undo-one-time.ts';

export type LedgerReadContext = Pick<LedgerContext, 'ports' | 'run' | 'scope' | 'ledger' | 'callOf'>;

/** What removing a line's entries would do. */
export interface Removal {
  /** Effects to approve. An entry that is only dropped from the ledger has none. */
  readonly effects: readonly Effect[];
  /** Changes to display, in removal order (newest first). */
  readonly changes: readonly ShownChange[];
  /** Resources that would be left in place, each with the reason. */
  readonly left: readonly string[];
  /** Resources that would be deleted despite outside changes. */
  readonly edited: readonly string[];
  /** A manual step that a user must undo first. */
  readonly manual?: NonNullable<LineResult['manual']>;
}

type EntryRemoval = Partial<{ readonly [K in 'effect' | 'change']: Removal[`${K}s`][number] }> & {
  readonly left?: string;
  readonly edited?: string;
  readonly manual?: NonNullable<LineResult['manual']>;
};

/**
 * Previews the removal of a line's entries against live state, using the same rules as `undoLine`. Writes nothing.
 * @throws LockkeeperError if a provider is unavailable.
 */
export async function previewRemoval(context: LedgerReadContext, only: (entry: Entry) => boolean): Promise<Removal> {
  const removals: EntryRemoval[] = [];
  for (const entry of newestFirst(context.ledger, only)) removals.push(await previewEntry(context, entry));
  const manual = removals.find((removal) => removal.manual)?.manual;
  return {
    effects: removals.flatMap(({ effect }) => effect ?? []).sort((a, b) => (a.address < b.address ? -1 : 1)),
    changes: removals.flatMap(({ change }) => change ?? []),
    left: removals.flatMap(({ left }) => left ?? []),
    edited: removals.flatMap(({ edited }) => edited ?? []),
    ...(manual ? { manual } : {}),
  };
}

async function previewEntry(context: LedgerReadContext, entry: Entry): Promise<EntryRemoval> {
  if (isOneTimeEntry(entry)) return previewOneTime(context, entry);
  const hold = await readHold(context, entry);
  const left = whyKept(context, hold);
  if (left !== undefined) return { left };
  // An entry without the claim is a leftover copy and is only dropped. An intent can retake a claim that it lost.
  if (!hold.owns && !(isIntent(entry) && hold.claim === undefined)) return {};
  const removal = await (hold.entry.createdBy === 'adopted' ? previewAdopted : previewOwned)(context, hold.entry);
  const { effect, change } = removal;
  if (hold.users.length === 0 || !effect || !change) return removal;
  const label = `${change.label}, still used by ${holderLabels(hold.users, context.run)}`;
  return { ...removal, effect: naming(hold.users, effect), change: { ...change, label } };
}

async function previewOwned({ ports, run, callOf }: LedgerReadContext, entry: Entry): Promise<EntryRemoval> {
  const { op, call } = await callOf(entry);
  const live = await op.lookup(toLookupTarget(isIntent(entry) ? { ...entry, id: undefined } : entry), call);
  if (!live) return {};
  const found = fingerprint(ports.keys.fingerprint, live.hash);
  if (isIntent(entry) && !matchesIntent(entry, live, found)) return {};
  const reason = whyLeft(run, op, entry, live);
  if (reason) return { left: `${entry.label} (${reason})` };
  return {
    effect: deleteEffect(entry, found),
    change: changeOf(entry, 'delete'),
    ...(differsFromEntry(entry, found) ? { edited: entry.label } : {}),
  };
}

async function previewAdopted(context: LedgerReadContext, entry: Entry): Promise<EntryRemoval> {
  const evaluation = await evaluateOriginalRestore(context, entry);
  if ('says' in evaluation) return { left: `${entry.label} (${evaluation.says})` };
  return { effect: restoreOriginalEffect(entry, evaluation.found), change: changeOf(entry, 'update') };
}

function previewOneTime({ ports, run, ledger }: LedgerReadContext, entry: Entry): EntryRemoval {
  if (entry.manual?.undo !== undefined) {
    const manual = undoTodo(ports, run, ledger.line, entry.manual.title, entry.manual.undo);
    return { effect: { ...entryEffect(entry, 'todo'), after: manual.shown }, manual };
  }
  const { last } = entry.command ? withAbandonedAttempt(entry.command, ledger) : {};
  if (last?.destroy) {
    const shown = possibleTeardowns(entry.command).flatMap(({ destroy, commit }, at) => {
      const number = at === 0 ? '' : ` ${at + 1}`;
      return [
        [`destroy${number}`, shownCommand(destroy.text)],
        [`commit${number}`, commit.slice(0, 7)],
      ] as const;
    });
    const fields = shown.map(
      ([path, value]): ShownField => ({ path, before: { state: 'absent' }, after: { state: 'literal', value } }),
    );
    // The entry's label is the text of `run`, which a removal does not run.
    const label = `destroy command ${shownCommand(last.destroy.text).split('\n')[0]?.slice(0, 60)}`;
    return {
      effect: destroyCommandEffect(ports, entry, last),
      change: { ...changeOf(entry, 'delete'), label, fields },
    };
  }
  if (entry.action?.undo === undefined) return {};
  const unsent = entry.action.earlier ? undoRequestsOf(entry.action).slice(entry.action.removal?.sent ?? 0) : [];
  const fields = unsent.map(
    (request, at): ShownField => ({
      path: `undo ${at + 1}`,
      before: { state: 'absent' },
      after: { state: 'literal', value: shownRequest(request) },
    }),
  );
  return { effect: undoRequestEffect(ports, entry), change: { ...changeOf(entry, 'delete'), fields } };
}

const changeOf = ({ key, label }: Entry, kind: ShownChange['kind']): ShownChange => ({ key, label, kind, fields: [] });
