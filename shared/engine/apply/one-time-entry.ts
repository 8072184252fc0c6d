import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { HeldLease } from '../../model/ledger/held-lease.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import type { Fingerprint } from '../../secrets/fingerprint.ts';
import { saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { Writer } from '../../table/write.ts';
import { isoNow } from '../../time/timestamps.ts';
import type { ApplyContext } from '../inspect/context.ts';

/** A completed manual step or one-time action. */
export interface OneTimeRecord extends Pick<Entry, 'manual' | 'action'> {
  readonly identity: Identity;
  readonly label: string;
  readonly fingerprint: Fingerprint | undefined;
  /** The entry being replaced, whose position in creation order is kept. */
  readonly before: Entry | undefined;
}

export function buildOneTimeEntry(
  { ports, op, line, run, lease }: ApplyContext,
  { identity, label, fingerprint, before, ...kind }: OneTimeRecord,
): Entry {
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
    ...kind,
  };
}

/** A user may follow other instructions, or the undo, without confirming them. An apply of the confirmed step must then warn. */
export function withOtherShown(entry: Entry): Entry {
  const { manual } = entry;
  const isMarked = manual?.otherShown !== undefined && manual.otherShown.warnedIn === undefined;
  return manual?.how !== 'confirmed' || isMarked ? entry : { ...entry, manual: { ...manual, otherShown: {} } };
}

export interface LedgerWriteContext {
  readonly writer: Writer;
  readonly scope: string;
  readonly lease: HeldLease;
  readonly run: string;
}

/**
 * Records a manual step or one-time action, replacing any earlier record of it. It belongs to one scope, so it needs no claim. After a rename,
 * the entry is removed from the old line second; `takenFrom` lets a retry finish the move after a crash.
 * @param from the line that held the entry before a rename.
 */
export async function recordOneTimeEntry(
  at: LedgerWriteContext,
  line: LedgerLine,
  updated: Entry,
  from?: LedgerLine,
): Promise<LedgerLine> {
  const save = (to: LedgerLine, entries: Entry[]) =>
    saveLedgerLine(at.writer, at.scope, at.lease, at.run, to, { entries });
  const saved = await save(line, upsertEntry(line.entries, from ? { ...updated, takenFrom: from.line } : updated));
  const left = from?.entries.filter((entry) => !isSame(entry, updated)) ?? [];
  if (from) await save(from, left);
  return saved;
}

function upsertEntry(entries: readonly Entry[], updated: Entry): Entry[] {
  const known = entries.some((entry) => isSame(entry, updated));
  return known ? entries.map((entry) => (isSame(entry, updated) ? updated : entry)) : [...entries, updated];
}

const isSame = (a: Identity, b: Identity): boolean => identityHash(a) === identityHash(b);
