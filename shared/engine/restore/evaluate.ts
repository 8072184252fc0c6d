/** Decides from the live state whether an update can be restored. Writes nothing. */

import type { Step } from '../../errors/advice.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { reachable } from '../../model/config/reachable.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import { previousContext } from '../../model/kinds/resource.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { PreviousValue } from '../../model/ledger/resource-entry.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import { purposeIf } from '../../model/run/purpose/purpose.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { canDecrypt, tryDecrypt } from '../../secrets/encryption.ts';
import { compareFingerprints, type Fingerprint, fingerprint } from '../../secrets/fingerprint.ts';
import { readClaim } from '../../store/lease/claim.ts';
import { holderLabels, ownRank, readUsers } from '../../store/lease/uses.ts';
import { readLedger, readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { toLookupTarget } from '../apply/intents.ts';
import { isWrittenAround, matchesPendingWrite } from '../inspect/ownership/evaluate-resource.ts';
import type { LedgerReadContext, Removal } from '../remove/removal.ts';
import { entryEffect, newestFirst } from '../remove/removal-effects.ts';
import type { EntryFilter } from './selection.ts';

export interface Restorable {
  readonly do: 'restore';
  readonly previous: PreviousValue;
  readonly sealed: string;
  readonly live: LiveResource;
  readonly found: Fingerprint;
  readonly effect: Effect;
}

/** `record`: the previous value is already live. `uses`: lines whose outputs the unrestored value may contain. */
type RestoreVerdict =
  | Restorable
  | { readonly do: 'record'; readonly previous: PreviousValue; readonly live: LiveResource }
  | { readonly do: 'leave'; readonly reason: string; readonly uses?: readonly string[] };

/** @throws LockkeeperError when the provider cannot be read. */
export async function evaluateRestore(context: LedgerReadContext, entry: Entry): Promise<RestoreVerdict> {
  const { ports, run, scope, ledger, callOf } = context;
  const claim = await readClaim(ports, entry);
  if (claim?.scope !== scope || claim.line !== ledger.line)
    return { do: 'leave', reason: 'another line manages it now' };
  const above = (await readUsers(ports.table, run, entry, claim)).filter(({ rank }) => rank > ownRank(run, ledger));
  if (above.length > 0) return { do: 'leave', reason: `it is used by ${holderLabels(above, run)}` };
  const { op, call } = await callOf(entry);
  if (op.promotes !== undefined && !entry.expectedFingerprint) return { do: 'leave', reason: staysPromoted };
  if (!op.restore) return { do: 'leave', reason: `${op.adapter}.${op.name} cannot restore` };
  const { previous } = entry;
  if (!previous || previous.run !== entry.updatedBy)
    return { do: 'leave', reason: 'its previous value was not kept', uses: ledger.needs };
  const live = await op.lookup(toLookupTarget({ ...previous, key: entry.key }), call);
  if (!live || live.moved)
    return { do: 'leave', reason: live ? 'moved outside Lockkeeper' : 'deleted outside Lockkeeper' };
  const found = fingerprint(ports.keys.fingerprint, live.hash);
  const confirmed = previous.after !== undefined && compareFingerprints(previous.after, found) === 'same';
  // An opaque value looks the same whether or not an interrupted write arrived, so it is written back either way.
  if (!confirmed && !live.opaque && compareFingerprints(previous.before, found) === 'same')
    return { do: 'record', previous, live };
  const interrupted =
    matchesPendingWrite(entry, found) || (live.writeOnly === true && isWrittenAround(previous.pendingSince, live));
  if (!confirmed && !interrupted) return { do: 'leave', reason: 'changed since the run wrote it' };
  const { sealed, sources, restoring } = previous;
  const reason = await outdatedSource(context, previous);
  if (reason !== undefined) return { do: 'leave', reason, uses: sources };
  if (sealed === undefined)
    return {
      do: 'leave',
      reason: `its previous value ${live.writeOnly ? 'is write-only' : 'was not kept'}`,
      uses: sources,
    };
  if (!canDecrypt(ports.keys.sealing, sealed))
    return { do: 'leave', reason: 'the key of its previous value is lost', uses: sources };
  if (tryDecrypt(ports.keys.sealing, sealed, previousContext(entry)) === undefined)
    return { do: 'leave', reason: 'the stored copy of its previous value is damaged', uses: sources };
  // An interrupted restore of a write-only value has changed the live fingerprint. Repeating it is still the approved effect.
  const before = restoring?.run === run.id ? restoring.found : found;
  return {
    do: 'restore',
    previous,
    sealed,
    live,
    found,
    effect: { ...entryEffect(entry, 'update'), before, after: previous.before },
  };
}

/** A recreated resource and an updated stack stay as they are, so a value from their old outputs may point at nothing. */
async function outdatedSource(
  context: LedgerReadContext,
  { run, sources }: PreviousValue,
): Promise<string | undefined> {
  const stays: EntryFilter = (entry) =>
    entry.replaces?.run === run ||
    (traitsOfKind(entry).isWhole &&
      describeEntry(entry).restorableBy?.run !== run &&
      entry.updatedBy === run &&
      entry.run !== run);
  const line = await lineHolding(context, sources, stays);
  return line === undefined ? undefined : `it uses an output of line ${line}, whose change is not undone`;
}

/** The first of `lines` that has a matching entry. */
export async function lineHolding(
  { ports, scope }: LedgerReadContext,
  lines: readonly string[],
  matches: EntryFilter,
): Promise<string | undefined> {
  for (const line of lines) if ((await readLedgerLine(ports.table, scope, line))?.entries.some(matches)) return line;
  return undefined;
}

/** What restoring a line's updates would do, for an approval request. */
export async function planRestore(
  context: LedgerReadContext,
  restores: EntryFilter,
): Promise<Pick<Removal, 'effects' | 'changes' | 'left'>> {
  const verdicts: (RestoreVerdict & Pick<Entry, 'key' | 'label'>)[] = [];
  for (const entry of newestFirst(context.ledger, restores))
    verdicts.push({ ...(await evaluateRestore(context, entry)), key: entry.key, label: entry.label });
  const writes = verdicts.filter((verdict) => verdict.do === 'restore');
  return {
    effects: writes.map(({ effect }) => effect),
    changes: writes.map(({ key, label }) => ({
      key,
      label: `${label}, restored to its previous value`,
      kind: 'update',
      fields: [],
    })),
    left: verdicts.flatMap((verdict) => (verdict.do === 'leave' ? `${verdict.label} (${verdict.reason})` : [])),
  };
}

interface Spared {
  /** Selects the entries that may still be deleted. */
  readonly removes: EntryFilter;
  /** Labels, each with the reason. */
  readonly kept: readonly string[];
  readonly next?: readonly Step[];
}

/** Why a restore leaves a promotion. A promoted deployment keeps the values it was built with, and the rebuild is only staged. */
const staysPromoted =
  'it stays live with the values it was built with; promote the staged rebuild, or apply the reverted plan';

/** Keeps a run that restores from deleting what the live deployment may use. */
export async function spareLiveResources(
  ports: Pick<Ports, 'registry' | 'table'>,
  run: Run,
  line: LedgerLine,
  removes: EntryFilter,
): Promise<Spared> {
  const restoring = purposeIf(run, 'undo')?.restore === true || run.settings.rollback === 'restore';
  if (!restoring || run.environment === 'preview' || !line.entries.some(removes)) return { removes, kept: [] };
  const ledger = await readLedger(ports.table, runScope(run));
  const promotions = ledger
    .flatMap(({ entries }) => entries)
    .filter(({ adapter, op }) => ports.registry.find(adapter, op)?.promotes !== undefined);
  if (promotions.length === 0 || !buildInputs(ports, ledger).has(line.line)) return { removes, kept: [] };
  const isLive: EntryFilter = (entry) => promotions.some((promotion) => isPromotedSince(promotion, entry));
  const live = line.entries.filter((entry) => removes(entry) && isLive(entry));
  const next = live.map(
    ({ label, run: id }): Step => ({ verb: 'undo', run: id, to: `remove ${label}`, first: 'promote the rebuild' }),
  );
  return {
    removes: (entry) => removes(entry) && !isLive(entry),
    kept: live.map(({ label }) => `${label} (the promoted deployment may use it)`),
    ...(next.length > 0 && { next }),
  };
}

/** The creating run's own promotion counts only if it finished. */
const isPromotedSince = ({ updatedBy, expectedFingerprint, previous }: Entry, created: Entry): boolean =>
  updatedBy === created.run
    ? expectedFingerprint === undefined
    : previous === undefined || previous.fence > created.fence;

/** The lines that deployed values depend on, directly or not. */
function buildInputs({ registry }: Pick<Ports, 'registry'>, ledger: readonly LedgerLine[]): ReadonlySet<string> {
  const needsOf = new Map(ledger.map(({ line, needs }) => [line, needs]));
  const direct = ledger.filter(({ adapter, op }) => registry.find(adapter, op)?.redeploy).flatMap(({ needs }) => needs);
  return reachable(direct, (line) => needsOf.get(line));
}
