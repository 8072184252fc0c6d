/** Tries what a run needs from the database, and rolls it back. */
import { randomUUID } from 'node:crypto';
import pg from 'pg';
import { codedError } from '../../errors/error.ts';
import type { PostgresDatabase } from './database.ts';

const createTable = `IF to_regnamespace('lockkeeper') IS NULL THEN CREATE SCHEMA lockkeeper; END IF;
  CREATE TABLE lockkeeper.probe ();`;

/** A policy hides a row from an update or a delete without an error. */
const onRow = (statement: string): string => `${statement};
  IF NOT FOUND THEN RAISE insufficient_privilege USING MESSAGE = 'row-level security hides a new row'; END IF;`;

function changeRows(side: PostgresDatabase['side']): string {
  const key = `${pg.escapeLiteral(side ?? 'single')}, 'PROBE#${randomUUID()}'`;
  return `INSERT INTO lockkeeper.items (side, pk, sk, json) VALUES (${key}, '', '');
    ${onRow(`UPDATE lockkeeper.items SET json = '' WHERE (side, pk) = (${key})`)}
    ${onRow(`DELETE FROM lockkeeper.items WHERE (side, pk) = (${key})`)}
    INSERT INTO lockkeeper.objects VALUES (${key}, 1, '', '', 0, '');
    ${onRow(`DELETE FROM lockkeeper.objects WHERE (side, key) = (${key})`)}
    ${side === 'preview' ? 'PERFORM FROM lockkeeper.production_ownership LIMIT 1;' : ''}`;
}

/** @throws LockkeeperError STATE_DATABASE, STORE_UNREACHABLE */
export async function probeWrites({ name, writeFault, hasSchema, side, query }: PostgresDatabase): Promise<void> {
  if (writeFault)
    throw codedError('STATE_DATABASE', `The state database at ${name} ${writeFault[0]}.`, ...writeFault.slice(1));
  // A caught exception undoes the block. With BEGIN and ROLLBACK, a failure would leave the session in its transaction.
  await query(`DO $probe$ BEGIN
    ${hasSchema ? changeRows(side) : createTable}
    RAISE SQLSTATE 'LK001';
  EXCEPTION WHEN SQLSTATE 'LK001' THEN NULL;
  END $probe$`);
}
