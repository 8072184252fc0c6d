import type { Effect } from '../../model/approval/effect.ts';
import { type Entry, isIntent } from '../../model/ledger/entry.ts';
import type { ShownChange, ShownField } from '../../model/op/resource.ts';
import type { KindPart, LineResult } from '../../model/run/lines/line-result.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { holderLabels } from '../../store/lease/uses.ts';
import { type LedgerContext, toLookupTarget } from '../apply/intents.ts';
import { matchesIntent } from '../inspect/ownership/evaluate-resource.ts';
import { readHold, whyKept } from './release.ts';
import {
  deleteEffect,
  differsFromEntry,
  naming,
  newestFirst,
  restoreOriginalEffect,
  whyLeft,
} from './removal-effects.ts';
import { evaluateOriginalRestore } from './restore-original.ts';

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

/** The part of a line's removal that a tool has planned. */
export interface PlannedRemoval extends Pick<Removal, 'effects' | 'changes' | 'left'> {
  readonly part?: KindPart;
  readonly notes?: NonNullable<LineResult['notes']>;
}

/** What removing one entry would do. */
export type EntryRemoval = Partial<{ readonly [K in 'effect' | 'change']: Removal[`${K}s`][number] }> & {
  readonly left?: string;
  readonly edited?: string;
  readonly manual?: NonNullable<LineResult['manual']>;
};

/**
 * Previews the removal of a line's entries against live state, using the same rules as `undoLine`. Writes nothing.
 * @throws LockkeeperError if a provider is unavailable.
 */
export async function previewRemoval(
  context: LedgerReadContext,
  only: (entry: Entry) => boolean,
  preview: (entry: Entry) => EntryRemoval | Promise<EntryRemoval>,
): Promise<Removal> {
  const removals: EntryRemoval[] = [];
  for (const entry of newestFirst(context.ledger, only)) removals.push(await preview(entry));
  const manual = removals.find((removal) => removal.manual)?.manual;
  return {
    effects: removals.flatMap(({ effect }) => effect ?? []).sort((a, b) => (a.address < b.address ? -1 : 1)),
    changes: removals.flatMap(({ change }) => change ?? []),
    left: removals.flatMap(({ left }) => left ?? []),
    edited: removals.flatMap(({ edited }) => edited ?? []),
    ...(manual ? { manual } : {}),
  };
}

export async function previewResourceRemoval(context: LedgerReadContext, entry: Entry): Promise<EntryRemoval> {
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
    change: changeOfEntry(entry, 'delete'),
    ...(differsFromEntry(entry, found) ? { edited: entry.label } : {}),
  };
}

async function previewAdopted(context: LedgerReadContext, entry: Entry): Promise<EntryRemoval> {
  const evaluation = await evaluateOriginalRestore(context, entry);
  if ('says' in evaluation) return { left: `${entry.label} (${evaluation.says})` };
  return { effect: restoreOriginalEffect(entry, evaluation.found), change: changeOfEntry(entry, 'update') };
}

export const changeOfEntry = ({ key, label }: Entry, kind: ShownChange['kind']): ShownChange => ({
  key,
  label,
  kind,
  fields: [],
});

export const addedField = (path: string, value: string): ShownField => ({
  path,
  before: { state: 'absent' },
  after: { state: 'literal', value },
});
