import { codec } from '../../json/codec.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { Item } from '../../ports/table.ts';
import { assertReadableItem, isNumber, isText } from '../../table/damaged.ts';
import { scopeText } from '../../table/keys.ts';
import type { Entry, LedgerLine } from './entry.ts';

export const entryCodec = codec<Entry>({
  expectedFingerprint: 'foretells',
  stack: codec({ observed: 'seen', before: codec({ observed: 'seen' }) }),
});

export const ledgerLineCodec = codec<LedgerLine>({
  entries: entryCodec,
  undoOutcome: 'told',
  left: codec({ observed: 'seen' }),
});

/** The bytes that entries take in an item. */
export const storedSize = (entries: readonly Entry[]): number =>
  Buffer.byteLength(JSON.stringify(entries.map(entryCodec.encode)));

/** @throws LockkeeperError RECEIPT_VERSION, RECEIPT_CORRUPT. */
export function ledgerLineOf(item: Item): LedgerLine {
  assertReadableItem(item, `Ledger item ${item.sk} of ${scopeText(item.pk)}`, 1, isValidLedgerLine);
  const { pk: _pk, sk: _sk, format: _format, writeId: _writeId, ...line } = item;
  return ledgerLineCodec.decode(line);
}

/** Checks the required fields of a line from the table or a receipt. */
export const isValidLedgerLine = (line: unknown): boolean =>
  isPlainMap(line) &&
  isText(line['line']) &&
  isText(line['version']) &&
  isNumber(line['fence']) &&
  Array.isArray(line['needs']) &&
  Array.isArray(line['entries']) &&
  line['entries'].every(isEntry);

export const isEntry = (entry: unknown): boolean =>
  isPlainMap(entry) &&
  ['adapter', 'op', 'key', 'createdBy'].every((name) => isText(entry[name])) &&
  isPlainMap(entry['account']) &&
  hasTextCiphertexts(entry) &&
  hasValidTeardowns(entry['command']);

function hasValidTeardowns(command: unknown): boolean {
  const teardowns = isPlainMap(command) ? command['teardowns'] : undefined;
  return teardowns === undefined || (Array.isArray(teardowns) && teardowns.every(isTeardown));
}

const isTeardown = (one: unknown): boolean =>
  isPlainMap(one) &&
  ['run', 'at', 'commit'].every((name) => isText(one[name])) &&
  isPlainMap(one['destroy']) &&
  isPlainMap(one['destroy']['secrets']);

/** The members of an entry that hold an encrypted value, directly or in another of these. */
const holdersOfCiphertext = [
  'previous',
  'earlier',
  'copy',
  'original',
  'onceOutputs',
  'stack',
  'before',
  'baseline',
  'command',
  'last',
  'begun',
  'teardowns',
  'checkout',
];

/** A value that is cut short would seem to name another key. */
const isCiphertext = (value: unknown): boolean =>
  typeof value === 'string' && (!value.startsWith('lk1.') || value.split('.').length === 4);

const hasTextCiphertexts = (holder: unknown): boolean =>
  Array.isArray(holder)
    ? holder.every(hasTextCiphertexts)
    : !isPlainMap(holder) ||
      ((holder['sealed'] === undefined || isCiphertext(holder['sealed'])) &&
        holdersOfCiphertext.every((name) => hasTextCiphertexts(holder[name])));
