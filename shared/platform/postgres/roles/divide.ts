/** Gives the rows of a store without roles to the two sides. */
import pg from 'pg';
import { codedError } from '../../../errors/error.ts';
import type { Item } from '../../../ports/table.ts';
import { type IsProtected, type StoredState, sortState } from '../../../store/sides/sort-state.ts';
import { contentOfObject, hasReadableContent, type ObjectContent } from '../../../store/sides/stored-references.ts';
import { decodeItem, encodeItem } from '../../../table/item-json.ts';
import { sqlState } from '../failures.ts';
import { takeSchemaTurn } from '../migrate.ts';
import { fromKeyText, type Statements } from '../statements.ts';
import { grantsScript, type RoleNames } from './grants.ts';

interface ItemRow {
  readonly pk: string;
  readonly sk: string;
  readonly json: string;
}

/** The rows as they were read. `digest` changes with any write. */
export interface Undivided {
  readonly digest: string;
  readonly items: readonly { readonly row: ItemRow; readonly item: Item }[];
  readonly objects: StoredState['objects'];
}

const digestOfRows = `(SELECT coalesce(sum(hashtextextended(text, 0)), 0)::text FROM (
  SELECT pk || sk || json AS text FROM lockkeeper.items WHERE side = 'single'
  UNION ALL SELECT key || version FROM lockkeeper.objects WHERE side = 'single') AS rows)`;

export async function readUndivided({ query }: Statements): Promise<Undivided> {
  const [before] = await query<{ digest: string }>(`SELECT ${digestOfRows} AS digest`);
  const rows = await query<ItemRow>("SELECT pk, sk, json FROM lockkeeper.items WHERE side = 'single'");
  const keys = await query<{ key: string }>("SELECT DISTINCT key FROM lockkeeper.objects WHERE side = 'single'");
  const contents = await readContents({ query }, keys.map(({ key }) => key).filter(hasReadableContent));
  return {
    digest: before?.digest ?? '',
    items: rows.map((row) => ({
      row,
      item: decodeItem({ pk: fromKeyText(row.pk), sk: fromKeyText(row.sk) }, row.json),
    })),
    objects: keys.map(({ key }) => ({ key, content: contents.get(key) })),
  };
}

/** Receipts never expire, so only a few bodies are held at a time. */
const bodiesPerQuery = 100;

async function readContents(
  { query }: Pick<Statements, 'query'>,
  keys: readonly string[],
): Promise<Map<string, ObjectContent | undefined>> {
  const contents = new Map<string, ObjectContent | undefined>();
  for (let at = 0; at < keys.length; at += bodiesPerQuery) {
    const rows = await query<{ key: string; body: Buffer }>(
      `SELECT DISTINCT ON (key) key, body FROM lockkeeper.objects
       WHERE side = 'single' AND key = ANY ($1::text[]) ORDER BY key, serial DESC`,
      [keys.slice(at, at + bodiesPerQuery)],
    );
    for (const { key, body } of rows) contents.set(key, contentOfObject(key, body.toString()));
  }
  return contents;
}

const values = (rows: readonly (readonly (string | null)[])[]): string =>
  rows.map((row) => `(${row.map((text) => (text === null ? 'NULL' : pg.escapeLiteral(text))).join(', ')})`).join(', ');

/** Does nothing when it is sent a second time. */
export function divideScript({ digest, items, objects }: Undivided, isProtected: IsProtected): string {
  const sorted = sortState({ items: items.map(({ item }) => item), objects }, isProtected);
  const itemSides = items.flatMap(({ row, item }) =>
    Object.entries(sorted.item(item)).map(([side, own]) => [
      side,
      row.pk,
      row.sk,
      own === item ? null : encodeItem(own),
    ]),
  );
  const objectSides = objects.flatMap(({ key }) => sorted.object(key).map((side) => [side, key]));
  const copyItems = `INSERT INTO lockkeeper.items
    SELECT new.side, pk, sk, coalesce(new.json, old.json), due_pk, due_sk, repo_pk, repo_sk FROM lockkeeper.items AS old
    JOIN (VALUES ${values(itemSides)}) AS new (side, pk, sk, json) USING (pk, sk) WHERE old.side = 'single';`;
  const copyObjects = `INSERT INTO lockkeeper.objects
    SELECT new.side, key, serial, version, etag, at, body FROM lockkeeper.objects AS old
    JOIN (VALUES ${values(objectSides)}) AS new (side, key) USING (key) WHERE old.side = 'single';`;
  return `DO $unchanged$ BEGIN
      IF ${digestOfRows} NOT IN ('0', ${pg.escapeLiteral(digest)}) THEN RAISE 'the state changed'; END IF;
    END $unchanged$;
    ${itemSides.length > 0 ? copyItems : ''}
    ${objectSides.length > 0 ? copyObjects : ''}
    DELETE FROM lockkeeper.items WHERE side = 'single';
    DELETE FROM lockkeeper.objects WHERE side = 'single';`;
}

/**
 * Names the roles, runs the scripts that create them and divide the rows, and sets the grants, all or nothing.
 * @throws LockkeeperError STATE_DATABASE if nothing was changed, or STORE_UNREACHABLE if that is unknown.
 */
export async function installRoles({ query }: Statements, names: RoleNames, scripts: readonly string[]): Promise<void> {
  await query(`${takeSchemaTurn} SET LOCAL search_path = pg_catalog; SET LOCAL lock_timeout = '15s';
    LOCK TABLE lockkeeper.items, lockkeeper.objects;
    INSERT INTO lockkeeper.roles VALUES ${values(Object.entries(names))} ON CONFLICT DO NOTHING;
    DO $ours$ BEGIN
      IF EXISTS (SELECT side, role FROM lockkeeper.roles EXCEPT VALUES ${values(Object.entries(names))})
      THEN RAISE 'the state changed'; END IF;
    END $ours$;
    ${scripts.join('\n')}
    ${grantsScript(names)}`).catch((error: unknown) => {
    if (sqlState(error) !== 'P0001') throw error;
    const message = 'Another command wrote to the state meanwhile. Nothing was changed.';
    throw codedError('STATE_DATABASE', message, { verb: 'state-init', when: 'Once it has ended', how: 'again' });
  });
}
