import { LockkeeperError, problemOf } from '../../errors/error.ts';
import type { Recovery } from '../../model/run/report.ts';
import type { Objects } from '../../ports/objects.ts';
import { latestKey } from '../../store/receipts/chain.ts';
import { parseReceipt } from '../../store/receipts/codec.ts';
import type { LatestReceipt } from '../../store/receipts/receipt.ts';
import { findChainFault } from '../../store/receipts/verify-chain.ts';
import { isoTime } from '../../time/timestamps.ts';

/** The receipt that a scope can be rebuilt from. */
export interface ReadableReceipt {
  readonly receipt: LatestReceipt;
  /** Newer versions that are damaged, newest first. */
  readonly skipped: Recovery['skipped'];
  /** A fault in the chain at or before this receipt. */
  readonly broken?: string;
}

/**
 * Finds the newest readable version of a scope's `latest.json`. Never skips a version with a newer format, since its data is valid.
 * @throws LockkeeperError NOT_FOUND if the scope has no receipt; RECEIPT_CORRUPT if none is readable; RECEIPT_VERSION.
 */
export async function findReadableReceipt(objects: Objects, path: string): Promise<ReadableReceipt> {
  const key = latestKey(path);
  const versions = await objects.versions(key);
  if (versions.length === 0)
    throw new LockkeeperError({ code: 'NOT_FOUND', message: 'This scope has no receipt to recover from.' });
  const skipped: { version: string; at: string; why: string }[] = [];
  for (const [index, { version, at }] of versions.entries()) {
    const body = (await objects.get(key, version))?.body;
    const read =
      body === undefined ? { why: 'The version was deleted while it was being read.' } : parseOrExplain(body);
    if ('receipt' in read) {
      const older = await Promise.all(
        versions.slice(index).map(async (one) => (await objects.get(key, one.version))?.body),
      );
      const broken = findChainFault(older);
      return { receipt: read.receipt, skipped, ...(broken === undefined ? {} : { broken }) };
    }
    skipped.push({ version, at: isoTime(at), why: read.why });
  }
  throw new LockkeeperError({
    code: 'RECEIPT_CORRUPT',
    message: `None of the ${versions.length} versions of this scope’s receipt can be read.`,
    hint: 'Use DynamoDB point-in-time recovery to restore the table to a time before the damage.',
  });
}

function parseOrExplain(body: string): { readonly receipt: LatestReceipt } | { readonly why: string } {
  try {
    return { receipt: parseReceipt(body) };
  } catch (error) {
    const { code, message } = problemOf(error);
    if (code !== 'RECEIPT_CORRUPT') throw error;
    return { why: message };
  }
}
