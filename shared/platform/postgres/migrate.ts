import { codedError } from '../../errors/error.ts';
import { sqlState } from './failures.ts';
import type { Statements } from './statements.ts';

/**
 * Starts a script that changes the schema or its grants. Such scripts take turns until they commit, and each sees what
 * the one before it did. The number is arbitrary.
 */
export const takeSchemaTurn =
  'SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SELECT pg_catalog.pg_advisory_xact_lock(7813573191525557605);';

/** 0 if there is no schema yet. @throws LockkeeperError STATE_DATABASE if it has more than `steps`. */
export async function readSchemaVersion({ query }: Statements, steps: readonly string[]): Promise<number> {
  const rows = await query<{ version: number }>('SELECT version FROM lockkeeper.schema_version').catch((error) => {
    if (sqlState(error) === '42P01') return [];
    throw error;
  });
  const version = rows[0]?.version ?? 0;
  if (version <= steps.length) return version;
  throw codedError(
    'STATE_DATABASE',
    `A newer Lockkeeper wrote the state database: its schema has version ${version}, and this one knows ${steps.length}.`,
    'Update Lockkeeper here. Nothing was changed.',
  );
}

/** Runs the missing steps in one transaction. Any number of processes may do so at once. */
export async function migrate(statements: Statements, steps: readonly string[]): Promise<void> {
  const missing = steps.map(
    (step, done) => `IF (SELECT version FROM lockkeeper.schema_version) = ${done} THEN
       EXECUTE $step$${step}$step$;
       UPDATE lockkeeper.schema_version SET version = ${done + 1};
     END IF;`,
  );
  // CREATE SCHEMA IF NOT EXISTS would need the right to create one even if it exists.
  const script = `${takeSchemaTurn} DO $migrate$ BEGIN
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_namespace WHERE nspname = 'lockkeeper') THEN
      CREATE SCHEMA lockkeeper;
    END IF;
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_tables WHERE (schemaname, tablename) = ('lockkeeper', 'schema_version')) THEN
      CREATE TABLE lockkeeper.schema_version (version integer PRIMARY KEY);
      INSERT INTO lockkeeper.schema_version VALUES (0);
    END IF;
    ${missing.join('\n')}
  END $migrate$`;
  await statements.query(script).catch((error: Error) => {
    if (sqlState(error) !== '42501') throw error;
    throw codedError(
      'STATE_DATABASE',
      `${error.message} This role may not create or upgrade the schema \`lockkeeper\`.`,
      { verb: 'state-init', how: 'with the URL of the database’s owner' },
    );
  });
  await readSchemaVersion(statements, steps);
}
