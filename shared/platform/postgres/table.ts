import { sha256Bytes } from '../../json/sha256.ts';
import type { Change, Condition, Item, Key, Table, WriteResponse } from '../../ports/table.ts';
import { applyChange } from '../../table/apply-change.ts';
import { evaluateCondition } from '../../table/evaluate-condition.ts';
import { decodeItem, encodeItem, indexKey } from '../../table/item-json.ts';
import type { StoreSide } from '../../table/side.ts';
import { fromKeyText, type Statements, startsWith, toKeyText } from './statements.ts';

interface Row {
  readonly pk: string;
  readonly sk: string;
  readonly json: string;
}

/** An item's stored form, or null if there is no item. */
type Stored = string | null;

const isRow = '(side, pk, sk) = ($1, $2, $3)';
const isUnchanged = `${isRow} AND sha256(convert_to(json, 'UTF8')) = $4`;
const selectRow = `SELECT json FROM lockkeeper.items WHERE ${isRow}`;
const selectRows = `SELECT (SELECT json FROM lockkeeper.items WHERE (side, pk, sk) = ($1, wanted.pk, wanted.sk)) AS json
  FROM unnest($2::text[], $3::text[]) WITH ORDINALITY AS wanted (pk, sk, place) ORDER BY place`;
/** Also returns the row as it was when the statement began, which is the next guess if the swap failed. */
const swap = (statement: string): string =>
  `WITH swapped AS (${statement} RETURNING 1) SELECT EXISTS (SELECT FROM swapped) AS swapped, (${selectRow}) AS json`;
const insertRow = swap('INSERT INTO lockkeeper.items VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT DO NOTHING');
const updateRow = swap(
  `UPDATE lockkeeper.items SET (json, due_pk, due_sk, repo_pk, repo_sk) = ($5, $6, $7, $8, $9) WHERE ${isUnchanged}`,
);
const deleteRow = swap(`DELETE FROM lockkeeper.items WHERE ${isUnchanged}`);

/** How many items are remembered. A write to a forgotten one costs another round trip. */
const remembered = 2_000;

/**
 * Implements Table on the rows of one side.
 *
 * A write guesses that the item is as this process last saw it, works out the new item, and swaps it in if the row
 * still has the guessed content. That takes one round trip. After a wrong guess it starts again from the real row.
 * Reads, and writes whose condition fails, are always answered by the server.
 */
export function postgresTable(statements: Statements, side: StoreSide): Table {
  const lastSeen = new Map<string, string>();
  /** Writes to one item take turns, because they would only spoil each other's guesses. */
  const turns = new Map<string, Promise<unknown>>();
  let batch: { readonly keys: Key[]; readonly rows: Promise<Pick<Row, 'json'>[]> } | undefined;
  const idOf = ({ pk, sk }: Key): string => JSON.stringify([pk, sk]);
  const rowKey = ({ pk, sk }: Key): string[] => [side, toKeyText(pk), toKeyText(sk)];

  function remember(key: Key, json: Stored): void {
    lastSeen.delete(idOf(key));
    if (json !== null) lastSeen.set(idOf(key), json);
    if (lastSeen.size > remembered) lastSeen.delete(lastSeen.keys().next().value as string);
  }

  async function select(where: string, values: readonly unknown[]): Promise<Item[]> {
    const rows = await statements.query<Row>(`SELECT pk, sk, json FROM lockkeeper.items WHERE ${where}`, values);
    return rows.map(({ pk, sk, json }) => {
      const key = { pk: fromKeyText(pk), sk: fromKeyText(sk) };
      remember(key, json);
      return decodeItem(key, json);
    });
  }

  function sendBatch(): Promise<Pick<Row, 'json'>[]> {
    const keys = batch?.keys ?? [];
    batch = undefined;
    return statements.query(selectRows, [
      side,
      keys.map(({ pk }) => toKeyText(pk)),
      keys.map(({ sk }) => toKeyText(sk)),
    ]);
  }

  /** Reads that start together share a statement. */
  async function read(key: Key): Promise<Stored> {
    batch ??= { keys: [], rows: Promise.resolve().then(sendBatch) };
    const { keys, rows } = batch;
    const place = keys.push(key) - 1;
    const json = (await rows)[place]?.json ?? null;
    remember(key, json);
    return json;
  }

  async function write(key: Key, change: Change, when: Condition, deadline: number): Promise<WriteResponse> {
    let json = lastSeen.get(idOf(key)) ?? null;
    for (let isGuess = true; ; isGuess = false) {
      const before = json === null ? undefined : decodeItem(key, json);
      const applied = evaluateCondition(when, before);
      const after = applied ? applyChange(key, before, change) : undefined;
      if (!applied || !(before || after)) {
        if (!isGuess) return { applied };
        json = await read(key);
        continue;
      }
      const next = after ? encodeItem(after) : null;
      const values = [
        ...rowKey(key),
        ...(json === null ? [] : [sha256Bytes(json)]),
        ...(after ? [next, ...indexColumns(after)] : []),
      ];
      const text = after ? (before ? updateRow : insertRow) : deleteRow;
      const [result] = await statements.write<{ swapped: boolean; json: Stored }>(text, values, deadline);
      if (result?.swapped) {
        remember(key, next);
        return before ? { applied, before } : { applied };
      }
      // The statement's snapshot still has the guess if the other writer committed while it ran.
      json = result && result.json !== json ? result.json : await read(key);
      remember(key, json);
    }
  }

  return {
    async get(key) {
      const json = await read(key);
      return json === null ? undefined : decodeItem(key, json);
    },
    query: (pk, prefix, limit) =>
      select(`(side, pk) = ($1, $2) AND ${startsWith('sk', '$3')} ORDER BY sk LIMIT $4`, [
        ...rowKey({ pk, sk: prefix }),
        limitOf(limit),
      ]),
    list({ index, partition, atMost, prefix = '', newestFirst, limit }) {
      const sort = `${index}_sk`;
      return select(
        `(side, ${index}_pk) = ($1, $2) AND ${startsWith(sort, '$3')} AND ($4::text IS NULL OR ${sort} <= $4)
         ORDER BY ${sort} ${newestFirst ? 'DESC' : 'ASC'}, pk, sk LIMIT $5`,
        [...rowKey({ pk: partition, sk: prefix }), atMost === undefined ? null : toKeyText(atMost), limitOf(limit)],
      );
    },
    write({ pk, sk }, change, when) {
      const id = idOf({ pk, sk });
      const deadline = statements.writeDeadline();
      const start = (): Promise<WriteResponse> => write({ pk, sk }, change, when, deadline);
      const turn: Promise<WriteResponse> = (turns.get(id)?.then(start, start) ?? start()).finally(() => {
        if (turns.get(id) === turn) turns.delete(id);
      });
      turns.set(id, turn);
      return turn;
    },
  };
}

const indexColumns = (item: Item): (string | null)[] =>
  [...indexKey(item, 'due'), ...indexKey(item, 'repo')].map((part) => part && toKeyText(part));

const limitOf = (limit: number | undefined): number | null => (Number.isInteger(limit) ? Number(limit) : null);
