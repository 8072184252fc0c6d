import { codec, type Stored, unionCodec } from '../../json/codec.ts';
import type { Item } from '../../ports/table.ts';
import { assertReadableItem } from '../../table/damaged.ts';
import { scopeText } from '../../table/keys.ts';
import { isJobOpen, type ToolRecord } from '../iac/tool-record.ts';
import type { Entry, LedgerLine } from './entry.ts';
import { isOwnershipLine, isToolRecord, isValidLedgerLine } from './stored-shape.ts';

export const entryCodec = unionCodec<Entry>(
  { member: 'record', kinds: ['stack', 'command', 'action', 'manual'], otherwise: 'resource' },
  codec<Stored>({
    expectedFingerprint: 'foretells',
    stack: codec({ observed: 'seen', before: codec({ observed: 'seen' }) }),
  }),
);

export const ledgerLineCodec = codec<LedgerLine>({
  entries: entryCodec,
  undoOutcome: 'told',
  left: codec({ observed: 'seen' }),
});

/** The bytes that entries take in an item. */
export const storedSize = (entries: readonly Entry[]): number =>
  Buffer.byteLength(JSON.stringify(entries.map(entryCodec.encode)));

const isReadable = (item: Item): boolean => isValidLedgerLine(item) || isOwnershipLine(item);

/** @throws LockkeeperError RECEIPT_VERSION, RECEIPT_CORRUPT. */
export function ledgerLineOf(item: Item): LedgerLine {
  assertReadableItem(item, `Ledger item ${item.sk} of ${scopeText(item.pk)}`, 1, isReadable);
  const { pk: _pk, sk: _sk, format: _format, writeId: _writeId, ...line } = item;
  return ledgerLineCodec.decode(line);
}

/** The item's unfinished tool job, even if the rest of the item is damaged. */
export function openJobOf(item: Item | undefined): ToolRecord | undefined {
  const record = isToolRecord(item?.['external']) ? (item?.['external'] as ToolRecord) : undefined;
  return isJobOpen(record) ? record : undefined;
}
