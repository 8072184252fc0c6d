import { hash, randomUUID } from 'node:crypto';
import type { Objects } from '../../ports/objects.ts';
import type { StoreSide } from '../../table/side.ts';
import { serverNow } from './clock.ts';
import { fromKeyText, type Statements, startsWith, toKeyText } from './statements.ts';

const pageSize = 1000;
const ofKey = 'FROM lockkeeper.objects WHERE (side, key) = ($1, $2)';

/** Safe to repeat, because a key cannot have one version id twice. A null `$3` means that the key must be new. */
const insertVersion = `
  WITH newest AS (SELECT serial, etag ${ofKey} ORDER BY serial DESC LIMIT 1)
  INSERT INTO lockkeeper.objects
  SELECT $1, $2, coalesce((SELECT serial FROM newest), 0) + 1, $4, $5, ${serverNow}, $6
  WHERE (SELECT etag FROM newest) IS NOT DISTINCT FROM $3
  ON CONFLICT DO NOTHING RETURNING 1`;

/** Implements the versioned bucket on the rows of one side. */
export function postgresObjects({ query }: Statements, side: StoreSide): Objects {
  return {
    async get(key, version) {
      const [row] = await query<{ body: Buffer; etag: string; version: string }>(
        `SELECT body, etag, version ${ofKey} AND ($3::text IS NULL OR version = $3) ORDER BY serial DESC LIMIT 1`,
        [side, toKeyText(key), version ?? null],
      );
      return row && { ...row, body: row.body.toString() };
    },
    async put(key, text, when) {
      const body = Buffer.from(text);
      const [etag, version] = [`"${hash('md5', body)}"`, randomUUID()];
      const row = [side, toKeyText(key)];
      const added = await query(insertVersion, [...row, 'ifMatch' in when ? when.ifMatch : null, version, etag, body]);
      // An attempt whose answer was lost may have added it.
      const found = added.length > 0 ? added : await query(`SELECT 1 ${ofKey} AND version = $3`, [...row, version]);
      return found.length > 0 ? { stored: true, etag, version } : { stored: false };
    },
    versions: (key) => query(`SELECT version, at::float8 ${ofKey} ORDER BY serial DESC`, [side, toKeyText(key)]),
    async list(prefix, after) {
      const rows = await query<{ key: string; version: string; at: number }>(
        `SELECT key, version, at::float8 FROM lockkeeper.objects
         WHERE side = $1 AND ${startsWith('key', '$4')} AND key >= $2
           AND (key > $2 OR $3::text IS NULL OR serial < (SELECT serial ${ofKey} AND version = $3))
         ORDER BY key, serial DESC LIMIT ${pageSize}`,
        [side, toKeyText(after?.key ?? prefix), after?.version ?? null, toKeyText(prefix)],
      );
      const versions = rows.map((row) => ({ ...row, key: fromKeyText(row.key) }));
      const next = versions[pageSize - 1];
      return { versions, ...(next && { next }) };
    },
  };
}
