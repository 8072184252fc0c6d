import { LockkeeperError, problemOf } from '../../errors/error.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Recovery } from '../../model/run/report.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readReceiptKey } from '../../store/ledger/head.ts';
import { latestKey } from '../../store/receipts/chain.ts';
import { parseReceipt, tryParseOwnReceipt } from '../../store/receipts/codec.ts';
import type { LatestReceipt } from '../../store/receipts/receipt.ts';
import { findChainFault } from '../../store/receipts/verify-chain.ts';
import { type ScopeAddress, scopeKey, scopePath } from '../../table/keys.ts';
import { isoTime } from '../../time/timestamps.ts';

type Reads = Pick<Ports, 'objects' | 'table' | 'mode'>;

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
 * If newer versions are damaged, prefers the write-once receipt that the head names.
 * @throws LockkeeperError NOT_FOUND if the scope has no receipt; RECEIPT_CORRUPT if none is readable; RECEIPT_VERSION.
 */
export async function findReadableReceipt(ports: Reads, at: ScopeAddress): Promise<ReadableReceipt> {
  const { objects } = ports;
  const key = latestKey(scopePath(at));
  const versions = await objects.versions(key);
  if (versions.length === 0)
    throw new LockkeeperError({ code: 'NOT_FOUND', message: 'This scope has no receipt to recover from.' });
  const skipped: { version: string; at: string; why: string }[] = [];
  for (const [index, { version, at: storedAt }] of versions.entries()) {
    const body = (await objects.get(key, version))?.body;
    const read =
      body === undefined ? { why: 'The version was deleted while it was being read.' } : parseOrExplain(body);
    if ('receipt' in read) {
      const older = await Promise.all(
        versions.slice(index).map(async (one) => (await objects.get(key, one.version))?.body),
      );
      const broken = findChainFault(older);
      const own = skipped.length > 0 ? await recordedReceipt(ports, at) : undefined;
      const receipt = own && own.fence > read.receipt.fence ? own : read.receipt;
      return { receipt, skipped, ...(broken === undefined ? {} : { broken }) };
    }
    skipped.push({ version, at: isoTime(storedAt), why: read.why });
  }
  const own = await recordedReceipt(ports, at);
  if (own) return { receipt: own, skipped };
  const backup = modeOf(ports).store;
  throw new LockkeeperError({
    code: 'RECEIPT_CORRUPT',
    message: `No version of the receipt ${key} can be read, and the scope’s head names no readable copy.`,
    hint: `Restore that object from a backup of ${backup}.`,
  });
}

async function recordedReceipt({ objects, table }: Reads, at: ScopeAddress): Promise<LatestReceipt | undefined> {
  const key = await readReceiptKey(table, scopeKey(at));
  const stored = key?.startsWith(`receipts/${scopePath(at)}/`) ? await objects.get(key) : undefined;
  return stored && tryParseOwnReceipt(stored.body);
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
