import type { Tenure } from '../lease/lease.ts';
import type { Writer } from '../table/write.ts';
import type { Entry, LedgerLine } from './entry.ts';
import { type Identity, identityHash } from './identity.ts';
import { saveLedgerLine } from './ledger-line.ts';

export interface Recording {
  readonly writer: Writer;
  readonly scope: string;
  readonly tenure: Tenure;
  readonly run: string;
}

/**
 * Records a manual step or one-time action, replacing any earlier record of it. It belongs to one scope, so it needs no claim. After a rename,
 * the entry is removed from the old line second; `takenFrom` lets a retry finish the move after a crash.
 * @param from the line that held the entry before a rename.
 */
export async function recordDeed(at: Recording, line: LedgerLine, deed: Entry, from?: LedgerLine): Promise<LedgerLine> {
  const saved = await saveLedgerLine(at.writer, at.scope, at.tenure, at.run, line, {
    entries: withDeed(line.entries, from ? { ...deed, takenFrom: from.line } : deed),
  });
  if (from) await saveLedgerLine(at.writer, at.scope, at.tenure, at.run, from, { entries: from.entries.filter((entry) => !isSame(entry, deed)) });
  return saved;
}

function withDeed(entries: readonly Entry[], deed: Entry): Entry[] {
  const known = entries.some((entry) => isSame(entry, deed));
  return known ? entries.map((entry) => (isSame(entry, deed) ? deed : entry)) : [...entries, deed];
}

const isSame = (a: Identity, b: Identity): boolean => identityHash(a) === identityHash(b);
