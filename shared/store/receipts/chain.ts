import { withSpelledHints } from '../../advice/report.ts';
import { together } from '../../async/together.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Objects } from '../../ports/objects.ts';
import { isLive, type LeasePorts, readLease } from '../lease/lease.ts';
import { parseReceipt, receiptCodec, tryParseReceipt } from './codec.ts';
import type { LatestReceipt, Receipt } from './receipt.ts';

export const receiptKey = (path: string, run: string, round: number): string => `receipts/${path}/${run}-${round}.json`;
export const latestKey = (path: string): string => `receipts/${path}/latest.json`;

/** @throws LockkeeperError RECEIPT_CORRUPT, RECEIPT_VERSION. */
export async function readLatestReceipt(objects: Objects, path: string): Promise<LatestReceipt | undefined> {
  const stored = await objects.get(latestKey(path));
  return stored && parseReceipt(stored.body, latestKey(path));
}

/** A scope's readable receipts, newest first. Older ones are fetched only if the caller goes on. */
export async function* receiptsOf(objects: Objects, path: string): AsyncGenerator<LatestReceipt> {
  const key = latestKey(path);
  const newest = await objects.get(key);
  if (!newest) return;
  const first = tryParseReceipt(newest.body);
  if (first) yield first;
  for (const { version } of await objects.versions(key)) {
    const receipt =
      version === newest.version ? undefined : tryParseReceipt((await objects.get(key, version))?.body ?? '');
    if (receipt) yield receipt;
  }
}

/** `lost`: another run has taken the lease and will link its own receipt. */
export type StoreReceiptResult = 'stored' | 'lost';

/**
 * Stores a round's receipt as a write-once object, then appends it to the chain with a compare-and-swap on `latest.json` (P5). Retries a
 * conflict while the run still holds the lease. Only `latest.json` holds links, so an object left by a fenced-out run blocks nothing.
 * @param at `overDamaged` lets a recovery link to an unparsable version, which otherwise fails the run.
 */
export async function storeReceipt(
  ports: LeasePorts & { objects: Objects },
  at: { path: string; scope: string; overDamaged?: true },
  receipt: Receipt,
): Promise<StoreReceiptResult> {
  const { objects } = ports;
  const readTop = (): ReturnType<Objects['get']> => objects.get(latestKey(at.path));
  // Only the link has to follow the receipt. If the top changes after this read, the link's condition fails.
  const [own, first] = await together([
    storeOnce(objects, receiptKey(at.path, receipt.run, receipt.round), withSpelledHints(receipt)),
    readTop(),
  ]);
  for (let top = first; ; top = await readTop()) {
    const newest = top && (at.overDamaged ? tryParseReceipt(top.body) : parseReceipt(top.body, latestKey(at.path)));
    if (newest && isRound(newest, own)) return 'stored';
    // A later lease holder has already finalized. Do not overwrite its ledger with our stale copy.
    // mutation-point: receipt.newer-fence
    if (newest && newest.fence > own.fence) return 'lost';
    // mutation-point: receipt.link-previous
    const link: LatestReceipt = { ...own, previous: top ? sha256(top.body) : null };
    const put = await objects.put(
      latestKey(at.path),
      JSON.stringify(receiptCodec.encode(link)),
      top ? { ifMatch: top.etag } : { ifAbsent: true },
    );
    if (put.stored) return 'stored';
    const lease = await readLease(ports, at.scope);
    // mutation-point: receipt.lease-lost
    if (lease?.holder !== own.run || !isLive(lease, ports.clock.now())) return 'lost';
  }
}

/** Returns the receipt stored by an interrupted attempt, if there is one, so that the object and the chain agree. */
async function storeOnce(objects: Objects, key: string, receipt: Receipt): Promise<Receipt> {
  const put = await objects.put(key, JSON.stringify(receiptCodec.encode(receipt)), { ifAbsent: true });
  const existing = put.stored ? undefined : await objects.get(key);
  return existing ? receiptCodec.decode(JSON.parse(existing.body)) : receipt;
}

const isRound = (top: LatestReceipt, receipt: Receipt): boolean =>
  top.run === receipt.run && top.round === receipt.round;
