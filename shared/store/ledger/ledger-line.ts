import { ledgerLineCodec, ledgerLineOf } from '../../model/ledger/codec.ts';
import type { HeldLease, LedgerLine } from '../../model/ledger/entry.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { absent, all, atMost, equal, type Table } from '../../ports/table.ts';
import { ledgerKey, ledgerPrefix, scopePartition } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';

/** Size limit for a ledger item, with headroom below DynamoDB's 400 KB. */
export const maxLineBytes = 350 * 1024;

/** The item changed since it was read, or has a newer fence. The caller must read again and retry. */
export class LedgerConflict extends Error {
  override readonly name = 'LedgerConflict';
}

export async function readLedgerLine(table: Table, scope: string, line: string): Promise<LedgerLine | undefined> {
  const item = await table.get(ledgerKey(scope, line));
  return item && ledgerLineOf(item);
}

/** Every ledger line of a scope, strongly consistent, by line id. */
// mutation-point: ledger.read
export async function readLedger(table: Table, scope: string): Promise<LedgerLine[]> {
  return (await table.query(scopePartition(scope), ledgerPrefix)).map(ledgerLineOf);
}

/** Creates an empty item up front, so that the next lease holder can fence everything that a late worker might write (P4). */
export async function createLedgerLine(
  writer: Writer,
  scope: string,
  lease: HeldLease,
  run: string,
  line: Omit<LedgerLine, 'version' | 'fence' | 'lastRun' | 'entries'>,
): Promise<void> {
  const put = (writeId: string) => ({
    put: {
      ...ledgerLineCodec.encode(line),
      entries: [],
      format: 1,
      born: writeId,
      version: writeId,
      fence: lease.fence,
      lastRun: run,
    },
  });
  await write(writer, ledgerKey(scope, line.line), put, absent);
}

/** Updates a line if its version is unchanged and its fence is not newer than ours. Returns the updated line. @throws LedgerConflict otherwise. */
export async function saveLedgerLine(
  writer: Writer,
  scope: string,
  lease: HeldLease,
  run: string,
  before: LedgerLine,
  next: Partial<
    Pick<
      LedgerLine,
      'entries' | 'needs' | 'adapter' | 'op' | 'writes' | 'wrote' | 'protected' | 'undoOutcome' | 'external'
    >
  > & {
    /** null removes the attribute. */ readonly left?: LedgerLine['left'] | null;
  },
): Promise<LedgerLine> {
  const { left, ...fields } = next;
  const content = { ...fields, ...(left ? { left } : {}), lastRun: run };
  // mutation-point: ledger.write-condition
  const unchanged = all(equal('version', before.version), atMost('fence', lease.fence));
  const { undoOutcome } = before;
  const isOutcomeStale = undoOutcome !== undefined && undoOutcome.run !== run && next.undoOutcome === undefined;
  const remove = [...(isOutcomeStale ? ['undoOutcome' as const] : []), ...(left === null ? ['left' as const] : [])];
  const change = (version: string) => ({
    set: { ...ledgerLineCodec.encode(content), fence: lease.fence, version },
    ...(remove.length > 0 ? { remove: remove.map(ledgerLineCodec.attribute) } : {}),
  });
  const result = await write(writer, ledgerKey(scope, before.line), change, unchanged);
  if (!result.won) throw new LedgerConflict(`ledger line ${before.line} was changed concurrently`);
  const kept = Object.fromEntries(
    Object.entries(before).filter(([name]) => !remove.some((one) => one === name)),
  ) as unknown as LedgerLine;
  return { ...kept, ...content, fence: lease.fence, version: result.writeId };
}

/** Deletes an empty line's item, unless it has been written since it was read. */
export async function removeLedgerLine(
  writer: Writer,
  scope: string,
  lease: HeldLease,
  line: LedgerLine,
): Promise<void> {
  await write(
    writer,
    ledgerKey(scope, line.line),
    { delete: true },
    all(equal('version', line.version), atMost('fence', lease.fence)),
  );
}

/** An unreadable ledger line counts as one resource, so the scope never looks empty. */
export async function countManagedResources({ table }: { readonly table: Table }, run: Run): Promise<number> {
  const items = await table.query(scopePartition(runScope(run)), ledgerPrefix);
  return items.reduce(
    (count, { entries }) =>
      count + (Array.isArray(entries) ? entries.filter((entry) => entry?.use !== true).length : 1),
    0,
  );
}
