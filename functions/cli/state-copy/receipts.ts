/** Copies a scope's receipts byte for byte, so that their digests stay valid (P5). */

import { codedError } from '../../../shared/errors/error.ts';
import { tryParseObject } from '../../../shared/json/json-value.ts';
import { sha256 } from '../../../shared/json/sha256.ts';
import type { Objects } from '../../../shared/ports/objects.ts';
import { latestKey } from '../../../shared/store/receipts/chain.ts';
import { readChain } from '../../../shared/store/receipts/verify-chain.ts';
import { scopePath } from '../../../shared/table/keys.ts';
import { inBatches } from '../../../shared/table/write.ts';
import { labelOf, type StoredScope } from './read-scopes.ts';
import { partFor, type Route, receiptKeyIn } from './transfer.ts';

/** Oldest first. */
const linksOf = async (objects: Objects, path: string): Promise<string[]> =>
  (await readChain(objects, path)).filter((body) => body !== undefined).reverse();

/** The link with another digest of its predecessor. */
function withPrevious(link: string, previous: string | null): string {
  const receipt = tryParseObject(link);
  return !receipt || receipt['previous'] === previous ? link : JSON.stringify({ ...receipt, previous });
}

const digestOf = (link: string | undefined): string | null => (link === undefined ? null : sha256(link));
const isSameReceipt = (a: string, b: string): boolean => withPrevious(a, null) === withPrevious(b, null);

/** Whether the source's chain goes on from the newest receipt of the target's. */
export async function continuesChain(scope: StoredScope, existing: StoredScope): Promise<boolean> {
  const top = await existing.part.store.objects.get(latestKey(scopePath(existing.at)));
  if (!top) return true;
  return (await linksOf(scope.part.store.objects, scopePath(scope.at))).some((link) => isSameReceipt(link, top.body));
}

/** Safe to repeat: it appends what the target's chain lacks. */
export async function copyReceipts(route: Route, scope: StoredScope): Promise<void> {
  const [from, to] = [scope.part.store.objects, partFor(route, scope.part, scope.at.environment).store.objects];
  const folder = `receipts/${scopePath(scope.at)}/`;
  // They are written once, so the oldest version counts.
  const oldest = new Map(scope.receipts.map(({ key, version }) => [key, version]));
  oldest.delete(latestKey(scopePath(scope.at)));
  const once = [...oldest].filter(([key]) => /^(ended\/)?[\w-]+\.json$/.test(key.slice(folder.length)));
  await inBatches(once, async ([key, version]) => {
    const stored = await from.get(key, version);
    if (stored) await to.put(receiptKeyIn(route, key), stored.body, { ifAbsent: true });
  });
  await appendLinks(to, receiptKeyIn(route, latestKey(scopePath(scope.at))), scope);
}

/**
 * The target may have receipts of its own, from runs that left nothing. The source's then follow them, with new
 * digests. A link that was broken in the source is never repaired.
 */
async function appendLinks(to: Objects, key: string, scope: StoredScope): Promise<void> {
  const links = await linksOf(scope.part.store.objects, scopePath(scope.at));
  const found = await to.get(key);
  let top = found && { body: found.body, etag: found.etag };
  const start = found ? links.findLastIndex((link) => isSameReceipt(link, found.body)) + 1 : 0;
  for (const [index, link] of [...links.entries()].slice(start)) {
    // mutation-point: move.keep-broken-link
    const wasLinked = tryParseObject(link)?.['previous'] === digestOf(links[index - 1]);
    const body = wasLinked ? withPrevious(link, digestOf(top?.body)) : link;
    const put = await to.put(key, body, top ? { ifMatch: top.etag } : { ifAbsent: true });
    if (!put.stored) throw concurrentCopy(scope);
    top = { body, etag: put.etag };
  }
}

export const concurrentCopy = (scope: StoredScope, end: 'source' | 'target' = 'target'): Error =>
  codedError(
    'STATE_CONFLICT',
    `Something else wrote to ${labelOf(scope)} in the ${end} during the copy.`,
    'Let only one copy run at a time, and repeat the command.',
  );
