import type { Item, Key, Table } from '../../ports/table.ts';
import { applyChange } from '../../table/apply-change.ts';
import { evaluateCondition } from '../../table/evaluate-condition.ts';
import { decodeItem, encodeItem, indexKey } from '../../table/item-json.ts';
import type { Database } from './database.ts';

/** Takes the prefix twice. UTF-8 has no byte 0xFF, so the range holds exactly the texts with that prefix. */
const startsWith = (column: string): string => `${column} >= ? AND ${column} < ? || x'ff'`;
const partitionQuery = `SELECT pk, sk, json FROM items WHERE pk = ? AND ${startsWith('sk')} ORDER BY sk`;

/** SQLite compiles a statement again whenever a bound LIMIT is set, so the number is part of the text. */
const limited = (text: string, limit: number | undefined): string =>
  Number.isInteger(limit) ? `${text} LIMIT ${limit}` : text;

/** Implements Table on SQLite. A write resolves only when it is on disk. */
export function sqliteTable(database: Database): Table {
  const select = (text: string, ...values: (string | null)[]): Item[] =>
    database.sql<Key & { json: string }>(text, ...values).map((row) => decodeItem(row, row.json));
  const find = ({ pk, sk }: Key): Item | undefined =>
    select('SELECT pk, sk, json FROM items WHERE pk = ? AND sk = ?', pk, sk)[0];
  return {
    get: async (key) => find(key),
    query: async (pk, prefix, limit) => select(limited(partitionQuery, limit), pk, prefix, prefix),
    async list({ index, partition, atMost = null, prefix = '', newestFirst, limit }) {
      const sort = `${index}_sk`;
      const where = `${index}_pk = ? AND ${startsWith(sort)} AND ${sort} <= coalesce(?, ${sort})`;
      return select(
        limited(
          `SELECT pk, sk, json FROM items WHERE ${where} ORDER BY ${sort} ${newestFirst ? 'DESC' : 'ASC'}`,
          limit,
        ),
        partition,
        prefix,
        prefix,
        atMost,
      );
    },
    write: ({ pk, sk }, change, when) =>
      database.commit(() => {
        const before = find({ pk, sk });
        if (!evaluateCondition(when, before)) return { applied: false };
        const after = applyChange({ pk, sk }, before, change);
        if (after) putItem(database, after);
        else database.sql('DELETE FROM items WHERE pk = ? AND sk = ?', pk, sk);
        return before ? { applied: true, before } : { applied: true };
      }),
  };
}

/** Call inside `commit`. */
export function putItem({ sql }: Database, item: Item): void {
  sql(
    `INSERT INTO items VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE
     SET (json, due_pk, due_sk, repo_pk, repo_sk) = (excluded.json, excluded.due_pk, excluded.due_sk, excluded.repo_pk, excluded.repo_sk)`,
    item.pk,
    item.sk,
    encodeItem(item),
    ...indexKey(item, 'due'),
    ...indexKey(item, 'repo'),
  );
}
