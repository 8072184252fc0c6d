import { LockkeeperError } from '../../errors/error.ts';
import { codec } from '../../json/codec.ts';
import { isPlainMap, tryParseJson } from '../../json/json-value.ts';
import { ledgerLineCodec } from '../../model/ledger/codec.ts';
import { isValidLedgerLine } from '../../model/ledger/stored-shape.ts';
import { reportFields } from '../../model/run/report-codec.ts';
import { isText, rejectNewerFormat } from '../../table/damaged.ts';
import type { LatestReceipt } from './receipt.ts';

export const receiptCodec = codec<LatestReceipt>({ ...reportFields, ledger: ledgerLineCodec });

/** Returns undefined if the receipt is damaged or has a newer format. */
export function tryParseReceipt(body: string): LatestReceipt | undefined {
  try {
    return parseReceipt(body);
  } catch (error) {
    if (error instanceof LockkeeperError) return undefined;
    throw error;
  }
}

/** Reads a run's write-once receipt, which has no link. Undefined if it is damaged or has a newer format. */
export function tryParseOwnReceipt(body: string): LatestReceipt | undefined {
  const stored = tryParseJson(body);
  return isPlainMap(stored) ? tryParseReceipt(JSON.stringify({ ...stored, previous: null })) : undefined;
}

/**
 * @param key names the object in the error.
 * @throws LockkeeperError RECEIPT_CORRUPT or RECEIPT_VERSION. An unreadable receipt must never be treated as an empty ledger.
 */
export function parseReceipt(body: string, key?: string): LatestReceipt {
  const what = key === undefined ? 'A stored receipt' : `The receipt ${key}`;
  let parsed: unknown;
  try {
    parsed = JSON.parse(body);
  } catch (cause) {
    throw new LockkeeperError({ code: 'RECEIPT_CORRUPT', message: `${what} is not JSON.` }, { cause });
  }
  const receipt = parsed as Partial<LatestReceipt> | null;
  if (typeof receipt?.format === 'number') rejectNewerFormat('A stored receipt', receipt.format, 1);
  if (receipt?.format !== 1 || !hasRequiredFields(receipt)) {
    throw new LockkeeperError({ code: 'RECEIPT_CORRUPT', message: `${what} is missing required fields.` });
  }
  return receiptCodec.decode(receipt);
}

/** Far above any real fence, and safely below 2^53, where incrementing stops working. */
const maxFence = 2 ** 50;

/** Checks the fields that chain verification and recovery depend on. */
function hasRequiredFields({ run, fence, ledger, history, previous }: Partial<LatestReceipt>): boolean {
  const isLinked = previous === null || isText(previous);
  return (
    isText(run) &&
    isFence(fence) &&
    isLinked &&
    Array.isArray(history) &&
    Array.isArray(ledger) &&
    ledger.every(isValidLedgerLine)
  );
}

const isFence = (fence: unknown): boolean =>
  Number.isSafeInteger(fence) && Number(fence) >= 0 && Number(fence) < maxFence;
