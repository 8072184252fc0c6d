import type { CommonEntry } from '../../model/ledger/common-entry.ts';
import { type Entry, type EntryOf, entryOfKind, type LedgerLine } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import type { LineKindName } from '../../model/op/line-kind.ts';
import { isOutsideSelection } from '../../model/run/purpose/selection.ts';
import type { Fingerprint } from '../../secrets/fingerprint.ts';
import { readLedger, readLedgerLine, saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';
import type { ApplyContext, InspectContext } from '../inspect/ownership/context.ts';

/** A manual step, action or command that has happened. */
interface OneTimeEvent {
  readonly identity: Identity;
  readonly label: string;
  readonly fingerprint: Fingerprint | undefined;
  /** The entry being replaced, whose position in creation order is kept. */
  readonly before: Entry | undefined;
}

export function oneTimeFields(
  { ports, op, line, run, lease }: ApplyContext,
  { identity, label, fingerprint, before }: OneTimeEvent,
): CommonEntry {
  return {
    adapter: op.adapter,
    op: op.name,
    opVersion: op.version,
    provider: line.spec.provider,
    account: identity.account,
    key: identity.key,
    id: identity.key,
    label,
    ...(fingerprint && { fingerprint }),
    createdBy: 'lockkeeper',
    run: run.id,
    fence: lease.fence,
    sequence: before?.sequence ?? ports.ids.fresh(),
    cleanAt: isoNow(ports.clock),
  };
}

/**
 * Records a manual step or one-time action, replacing any earlier record of it. It belongs to one scope, so it needs no claim. After a rename,
 * the entry is removed from the old line second; `takenFrom` lets a retry finish the move after a crash.
 * @param from the line that held the entry before a rename.
 */
export async function recordOneTimeEntry(
  { ports, scope, lease, run, ledger }: ApplyContext,
  updated: Entry,
  from?: LedgerLine,
): Promise<LedgerLine> {
  const save = (to: LedgerLine, entries: Entry[]) => saveLedgerLine(ports, scope, lease, run.id, to, { entries });
  const saved = await save(ledger, upsertEntry(ledger.entries, from ? { ...updated, takenFrom: from.line } : updated));
  const left = from?.entries.filter((entry) => !isSame(entry, updated)) ?? [];
  if (from) await save(from, left);
  return saved;
}

function upsertEntry(entries: readonly Entry[], updated: Entry): Entry[] {
  const known = entries.some((entry) => isSame(entry, updated));
  return known ? entries.map((entry) => (isSame(entry, updated) ? updated : entry)) : [...entries, updated];
}

const isSame = (a: Identity, b: Identity): boolean => identityHash(a) === identityHash(b);

/**
 * Finds the entry of a manual step or one-time action in this line or, after a rename, in a removed line (P4). These entries have no claim. If
 * a crash left the entry in both lines, `from` is returned so that the caller finishes the move.
 */
export async function findOneTimeEntry<Kind extends LineKindName>(
  kind: Kind,
  { ports, run, scope, ledger }: InspectContext,
  identity: Identity,
): Promise<{ entry: EntryOf<Kind> | undefined; from?: LedgerLine }> {
  const entryOf = (line: LedgerLine | undefined) => entryOfKind(kind, line, identity);
  const isInRemovedLine = async (from: LedgerLine) =>
    entryOf(from) !== undefined &&
    !isOutsideSelection(run.settings.coverage, from.line) &&
    (await readRunLine(ports.table, run.id, from.line))?.round !== run.round;
  const own = entryOf(ledger);
  if (own) {
    const from = own.takenFrom === undefined ? undefined : await readLedgerLine(ports.table, scope, own.takenFrom);
    return from && (await isInRemovedLine(from)) ? { entry: own, from } : { entry: own };
  }
  for (const from of await readLedger(ports.table, scope))
    if (await isInRemovedLine(from)) return { entry: entryOf(from), from };
  return { entry: undefined };
}
