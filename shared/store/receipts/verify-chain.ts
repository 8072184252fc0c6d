import { isDeepStrictEqual } from 'node:util';
import { problemOf } from '../../errors/error.ts';
import { tryParseJson } from '../../json/json-value.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Objects } from '../../ports/objects.ts';
import { inBatches } from '../../table/write.ts';
import { latestKey, receiptKey } from './chain.ts';
import { parseReceipt, receiptCodec, tryParseReceipt } from './codec.ts';
import type { LatestReceipt } from './receipt.ts';

/** The result of verifying a scope's receipts. `broken` describes the fault, if any. */
export interface Chain {
  readonly latest: LatestReceipt;
  readonly links: number;
  readonly broken?: string;
}

/**
 * Checks every version of `latest.json` against the digest in its successor (P5). Undefined if the scope has no receipt.
 * @param recorded see {@link findEndFault}.
 * @throws LockkeeperError RECEIPT_CORRUPT or RECEIPT_VERSION if the newest version cannot be parsed.
 */
export async function verifyChain(objects: Objects, path: string, recorded?: string): Promise<Chain | undefined> {
  const bodies = await readChain(objects, path);
  const [newest] = bodies;
  if (newest === undefined) return undefined;
  const latest = parseReceipt(newest, latestKey(path));
  const broken = findChainFault(bodies) ?? (await findEndFault(objects, path, bodies, recorded));
  return { latest, links: bodies.length, ...(broken === undefined ? {} : { broken }) };
}

/** The body of every version of `latest.json`, newest first. */
export async function readChain(objects: Objects, path: string): Promise<(string | undefined)[]> {
  const key = latestKey(path);
  return inBatches(await objects.versions(key), async ({ version }) => (await objects.get(key, version))?.body);
}

/**
 * Describes the first fault in a chain given newest first; undefined if it is intact. Damaged versions directly before a recovery receipt are
 * not faults, because that receipt links to them and reports skipping them.
 */
export function findChainFault(bodies: readonly (string | undefined)[]): string | undefined {
  return faultOfWalk(bodies.reduce(walkBack, {}));
}

/** How far a chain has been checked, from its newest version. It holds one receipt, however long the chain is. */
export interface ChainWalk {
  readonly after?: { readonly receipt: LatestReceipt | undefined; readonly bridged: boolean };
  readonly fault?: string;
}

/** Checks the next older version. */
export function walkBack(walk: ChainWalk, body: string | undefined): ChainWalk {
  const { after, fault } = walk;
  if (fault !== undefined) return walk;
  if (body === undefined) return { fault: 'a version was deleted while the chain was being read' };
  const receipt = tryParseReceipt(body);
  const isLinked = after?.receipt === undefined || after.receipt.previous === sha256(body);
  if (!isLinked)
    return { fault: `the receipt of run ${after?.receipt?.run} does not match the digest of the previous receipt` };
  const bridged = receipt === undefined && (after?.bridged === true || after?.receipt?.kind === 'recover');
  if (receipt === undefined && !bridged) return { fault: problemOf(thrownBy(body)).message };
  return { after: { receipt, bridged } };
}

/** The fault of a chain whose oldest version has been checked. */
export function faultOfWalk({ after, fault }: ChainWalk): string | undefined {
  const first = after?.receipt;
  return first && first.previous !== null ? `the receipt of run ${first.run} links to a missing receipt` : fault;
}

/**
 * No successor holds the digest of the newest version, so it is compared with its run's write-once receipt.
 * @param recorded the receipt key in the scope's head, which reveals a chain that was cut short. Read it before the chain: it is written after it.
 */
export async function findEndFault(
  objects: Objects,
  path: string,
  bodies: readonly (string | undefined)[],
  recorded?: string,
): Promise<string | undefined> {
  const keyOf = ({ run, round }: LatestReceipt): string => receiptKey(path, run, round);
  const mayBeRecorded = (body = ''): boolean => {
    const receipt = tryParseReceipt(body);
    return receipt === undefined || keyOf(receipt) === recorded;
  };
  if (recorded !== undefined && !bodies.some(mayBeRecorded))
    return `it does not include the latest recorded receipt, ${recorded}`;
  const newest = parseReceipt(bodies[0] ?? '');
  const key = keyOf(newest);
  return isCopy(newest, (await objects.get(key))?.body ?? '')
    ? undefined
    : `the newest receipt has no matching copy at ${key}`;
}

const isCopy = ({ previous: _previous, ...receipt }: LatestReceipt, body: string): boolean =>
  isDeepStrictEqual(receiptCodec.encode(receipt), tryParseJson(body));

function thrownBy(body: string): unknown {
  try {
    return parseReceipt(body);
  } catch (error) {
    return error;
  }
}
