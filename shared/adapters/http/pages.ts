import { badResponse } from '../../errors/error.ts';

export interface Page<T> {
  readonly items: readonly T[];
  /** Where the next page starts; absent on the last one. */
  readonly next?: string | undefined;
  /** The provider says that more pages follow, so an empty page does not end the list. */
  readonly more?: boolean;
}

const maxPages = 1_000;

/**
 * Collects all items, deduplicated by id. Also stops at a page with no new items or a repeated cursor, because some providers always return a
 * cursor.
 * @throws LockkeeperError PROVIDER_RESPONSE after 1,000 pages, since a truncated list would make resources look deleted.
 */
export async function fetchAllPages<T>(
  list: string,
  idOf: (item: T) => string,
  fetchPage: (cursor: string | undefined) => Promise<Page<T>>,
): Promise<T[]> {
  const items = new Map<string, T>();
  const cursors = new Set<string>();
  let cursor: string | undefined;
  for (let count = 0; count < maxPages; count++) {
    const page = await fetchPage(cursor);
    const known = items.size;
    for (const item of page.items) if (!items.has(idOf(item))) items.set(idOf(item), item);
    if (page.next === undefined || (items.size === known && !page.more) || cursors.has(page.next))
      return [...items.values()];
    cursors.add(page.next);
    cursor = page.next;
  }
  throw badResponse(`The list of ${list} exceeds the limit of ${maxPages} pages.`);
}
