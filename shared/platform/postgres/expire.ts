/** Does what DynamoDB's TTL and the bucket's lifecycle rules do in an installation. Safe to repeat. */
import { teardownPrefix } from '../../iac/jobs/stored-object.ts';
import { objectLifetimes } from '../../ports/object-lifetimes.ts';
import { parseItem } from '../../table/item-json.ts';
import { ledgerPrefix } from '../../table/keys.ts';
import type { StoreSide } from '../../table/side.ts';
import type { Statements } from './statements.ts';

interface ExpiredItem {
  readonly pk: string;
  readonly sk: string;
  /** Of the item as it was read. */
  readonly hash: string;
}

export interface ExpiredRows {
  readonly items: readonly ExpiredItem[];
  readonly objects: readonly string[];
}

const pageSize = 500;
const dayMs = 86_400_000;

/** Items are text, so this also finds a nested `ttl`, such as a DNS record's. */
const candidates = `
  SELECT pk, sk, json, md5(json) AS hash FROM lockkeeper.items
  WHERE side = $1 AND (pk, sk) > ($2, $3)
    AND EXISTS (SELECT FROM regexp_matches(json, '"ttl":([0-9]+)', 'g') AS ttl WHERE ttl[1]::numeric < $4)
  ORDER BY pk, sk LIMIT ${pageSize}`;

/** Plan files stay, because a new run reuses the copy of an unchanged one, however old it is. */
const oldObjects = `
  SELECT key FROM lockkeeper.objects, unnest($2::text[], $3::bigint[]) AS rule (prefix, before)
  WHERE side = $1 AND starts_with(key, prefix) AND key NOT LIKE 'plans/%.yaml'
  GROUP BY key HAVING max(at) < max(before)`;

/** A database is small, and can tell which files a `destroy` command still needs. The others expire like any checkout. */
const unusedCheckouts = `
  SELECT key FROM lockkeeper.objects WHERE side = $1 AND starts_with(key, $2) AND at < $3
  EXCEPT SELECT found[1] FROM lockkeeper.items, regexp_matches(json, '"(' || $2 || '[^"]+)"', 'g') AS found
  WHERE side = $1 AND starts_with(sk, $4)`;

/** @param now in epoch ms. */
export async function findExpired({ query }: Statements, side: StoreSide, now: number): Promise<ExpiredRows> {
  const items: ExpiredItem[] = [];
  for (let after = { pk: '', sk: '' }; ;) {
    const page = await query<ExpiredItem & { json: string }>(candidates, [side, after.pk, after.sk, now / 1000]);
    for (const { json, ...item } of page) {
      const ttl = parseItem(json)?.['ttl'];
      if (typeof ttl === 'number' && ttl * 1000 < now) items.push(item);
    }
    const last = page[pageSize - 1];
    if (!last) break;
    after = last;
  }
  const rules = Object.entries(objectLifetimes).filter(([folder]) => `${folder}/` !== teardownPrefix);
  const rows = await query<{ key: string }>(oldObjects, [
    side,
    rules.map(([folder]) => `${folder}/`),
    rules.map(([, days]) => now - days * dayMs),
  ]);
  const before = now - objectLifetimes.sources * dayMs;
  const unused = await query<{ key: string }>(unusedCheckouts, [side, teardownPrefix, before, ledgerPrefix]);
  return { items, objects: [...rows, ...unused].map(({ key }) => key) };
}

/** Keeps what was written after it was found. Every lifetime is longer than a day. */
export async function deleteExpired(
  { query }: Statements,
  side: StoreSide,
  found: ExpiredRows,
  now: number,
): Promise<void> {
  for (let from = 0; from < found.items.length; from += pageSize) {
    const page = found.items.slice(from, from + pageSize);
    await query(
      `DELETE FROM lockkeeper.items AS item USING unnest($2::text[], $3::text[], $4::text[]) AS old (pk, sk, hash)
       WHERE item.side = $1 AND (item.pk, item.sk, md5(item.json)) = (old.pk, old.sk, old.hash)`,
      [side, page.map(({ pk }) => pk), page.map(({ sk }) => sk), page.map(({ hash }) => hash)],
    );
  }
  for (let from = 0; from < found.objects.length; from += pageSize)
    await query('DELETE FROM lockkeeper.objects WHERE side = $1 AND key = ANY ($2) AND at < $3', [
      side,
      found.objects.slice(from, from + pageSize),
      now - dayMs,
    ]);
}
