import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { capChanges } from '../../../functions/tool-job/command/schema/cap.ts';
import { compareCatalogs } from '../../../functions/tool-job/command/schema/compare.ts';
import { createToolLog } from '../../../functions/tool-job/diagnostics/tool-log.ts';
import { parseAddress } from '../../../shared/platform/postgres/address.ts';
import { readAfter, readBefore } from '../../../shared/platform/postgres/catalog/snapshot.ts';
import { query } from '../../support/postgres/neon.ts';
import { startStateServer } from '../../support/postgres/state-server.ts';
import { median } from './median.ts';
import { atMost, type Row } from './row.ts';

const [tables, runs] = [1000, 5];

const createTables = `DO $$ BEGIN FOR n IN 1..${tables} LOOP
  EXECUTE format('CREATE TABLE t%1$s (id serial PRIMARY KEY, name text NOT NULL DEFAULT %2$L, size integer CHECK (size > 0),
    created timestamptz DEFAULT now(), a text, b text, c integer, d boolean, e jsonb, legacy text);
    CREATE INDEX ON t%1$s (name); INSERT INTO t%1$s (size) SELECT generate_series(1, 20)', n, 'name');
  COMMIT; END LOOP; END $$`;

/** What a job adds to a migration of a database with 1,000 tables. */
export async function schemaDifference(): Promise<Row[]> {
  const server = await startStateServer();
  try {
    const url = await server.createDatabase();
    await query(url, createTables);
    const counted = await measure('without statistics', url, 0);
    await query(url, 'ANALYZE');
    return [counted, await measure('with statistics', url, runs)];
  } finally {
    await server.close();
  }
}

/** @param used how many tables earlier migrations have changed. */
async function measure(name: string, url: string, used: number): Promise<Row> {
  const [address, { signal }] = [parseAddress(url), new AbortController()];
  const { maskValue } = createToolLog({ mask: [url], variables: {}, secretVariables: [] });
  const [ours, dumps]: [number[], number[]] = [[], []];
  let sound = true;
  for (let n = used + 1; n <= used + runs; n++) {
    const [before, first] = await timed(() => readBefore(address, signal));
    await query(url, `ALTER TABLE t${n} DROP legacy; CREATE TABLE new${n} ()`);
    const [{ changes }, second] = await timed(async () =>
      capChanges(compareCatalogs(before, await readAfter(address, signal, before), maskValue)),
    );
    sound &&= changes.length === 2 && changes[0]?.rows === 20 && before.rows.size >= tables;
    ours.push(first + second);
    dumps.push((await timed(() => promisify(execFile)('pg_dump', ['--schema-only', url], { maxBuffer: 2 ** 26 })))[1]);
  }
  const details = [`One pg_dump: ${median(dumps).toFixed(0)} ms`];
  return atMost(`schema difference: ${name}`, 1000, { value: median(ours), unit: ' ms', details, sound });
}

async function timed<T>(work: () => Promise<T>): Promise<[T, number]> {
  const began = performance.now();
  return [await work(), performance.now() - began];
}
