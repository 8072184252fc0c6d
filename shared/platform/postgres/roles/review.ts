/**
 * The review role has no right in the schema `lockkeeper`. It may call one function, which has a schema of its own, so
 * that older versions, their grants and a restore of `lockkeeper` never meet it.
 */
import pg from 'pg';
import { advised } from '../../../errors/advice.ts';
import { LockkeeperError, problemOf } from '../../../errors/error.ts';
import type { Item } from '../../../ports/table.ts';
import { systemClock } from '../../clock.ts';
import { addressText, parseAddress } from '../address.ts';
import { sqlState } from '../failures.ts';
import { takeSchemaTurn } from '../migrate.ts';
import { connectStatements, fromKeyText, type Statements, timeouts } from '../statements.ts';
import { isKind, parsedJson } from './grants.ts';
import { type Logins, reviewSchema } from './logins.ts';
import { shownKinds } from './review-fields.ts';

const reader = `${reviewSchema}.production_items()`;

/** Only a receipt says which file a ledger belongs to. */
const appliedFile = `(SELECT jsonb_build_object('appliedFile', receipt #> '{plan,path}')
  FROM lockkeeper.objects, LATERAL (SELECT ${parsedJson("convert_from(body, 'UTF8')")} AS receipt OFFSET 0) AS parsed
  WHERE side = 'production' AND key = item ->> 'receipt' AND receipt ->> 'kind' = 'apply' LIMIT 1)`;

/** `OFFSET 0` keeps the planner from parsing an item once for each of its fields. */
const shownItems = `SELECT pk::text, sk::text, ((CASE
    ${shownKinds.map(({ pk, sk, shown }) => `WHEN ${isKind(pk, sk)} THEN ${shown('item')}`).join('\n')}
    END) || coalesce(${appliedFile}, '{}'))::text
  FROM (SELECT pk, sk, ${parsedJson('json')} -> 0 AS item FROM lockkeeper.items
    WHERE side = 'production' AND (${shownKinds.map(({ pk, sk }) => isKind(pk, sk)).join(' OR ')}) OFFSET 0) AS stored`;

/** The function serves one state, even if `lockkeeper` is replaced. The server's error for a damaged row would quote it. */
const readerScript = (
  production: string,
): string => `CREATE FUNCTION ${reader} RETURNS TABLE (pk text, sk text, json text)
  LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET jit = off AS $reader$
  #variable_conflict use_column
  BEGIN
    IF NOT EXISTS (SELECT FROM lockkeeper.roles WHERE role = ${pg.escapeLiteral(production)})
    THEN RAISE 'the review role belongs to an earlier state' USING ERRCODE = 'insufficient_privilege'; END IF;
    RETURN QUERY ${shownItems};
  EXCEPTION WHEN data_exception THEN RAISE 'a row of production''s state is damaged';
  END $reader$`;

/** Default privileges may have given the new schema and function to others. */
const revokeFromOthers = `FOR name IN
    SELECT DISTINCT grantee::regrole::text FROM (
      SELECT nspacl AS acl, nspowner AS owner FROM pg_namespace WHERE nspname = '${reviewSchema}'
      UNION ALL SELECT proacl, proowner FROM pg_proc WHERE oid = '${reader}'::regprocedure) AS objects,
    aclexplode(acl) WHERE grantee NOT IN (0, owner)
  LOOP
    EXECUTE format('REVOKE ALL ON SCHEMA ${reviewSchema} FROM %s CASCADE', name);
    EXECUTE format('REVOKE ALL ON FUNCTION ${reader} FROM %s CASCADE', name);
  END LOOP`;

/** Replaces the function and the role's grants, all or nothing. @param login creates the role, if it is missing. */
export async function installReviewRole({ query }: Statements, { names, review }: Logins, login = ''): Promise<void> {
  const role = pg.escapeIdentifier(review.name);
  await query(`${takeSchemaTurn} SET LOCAL search_path = pg_catalog;
    ${login}
    DO $schema$ BEGIN
      IF to_regnamespace('${reviewSchema}') IS NULL THEN CREATE SCHEMA ${reviewSchema}; END IF;
    END $schema$;
    DROP FUNCTION IF EXISTS ${reader};
    ${readerScript(names.production)};
    REVOKE ALL ON SCHEMA ${reviewSchema} FROM PUBLIC;
    REVOKE ALL ON FUNCTION ${reader} FROM PUBLIC;
    REVOKE ALL ON SCHEMA lockkeeper FROM ${role};
    REVOKE ALL ON ALL TABLES IN SCHEMA lockkeeper FROM ${role};
    DO $grants$ DECLARE name text; BEGIN
      ${revokeFromOthers};
      EXECUTE format('GRANT CONNECT ON DATABASE %I TO %I', current_database(), ${pg.escapeLiteral(review.name)});
    END $grants$;
    GRANT USAGE ON SCHEMA ${reviewSchema} TO ${role};
    GRANT EXECUTE ON FUNCTION ${reader} TO ${role};`);
}

interface ReviewDatabase extends Statements {
  /** Host, port and database, for messages. */
  readonly name: string;
}

/** Connects for as long as `use` takes. @throws LockkeeperError STATE_DATABASE, STORE_UNREACHABLE */
export async function asReviewRole<T>(
  url: string,
  use: (database: ReviewDatabase) => Promise<T>,
  onWait?: (reason: string) => void,
): Promise<T> {
  const address = parseAddress(url);
  const statements = connectStatements(address, systemClock, timeouts, onWait);
  try {
    return await use({ ...statements, name: addressText(address) });
  } finally {
    await statements.close();
  }
}

/** A missing right, schema, table or function. */
const notInstalled: ReadonlySet<string | undefined> = new Set(['42501', '3F000', '42P01', '42883']);

/** All that the review role can read, as of one moment. @throws LockkeeperError STATE_DATABASE, STORE_UNREACHABLE */
export async function readProductionItems({ query }: Statements): Promise<Item[]> {
  const rows = await query<{ pk: string; sk: string; json: string | null }>(`SELECT * FROM ${reader}`).catch(
    (error: unknown) => {
      if (!notInstalled.has(sqlState(error))) throw error;
      const advice = advised({ verb: 'state-init', flags: { 'review-role': true }, how: 'with the owner’s URL' });
      throw new LockkeeperError({ code: 'STATE_DATABASE', message: problemOf(error).message, ...advice });
    },
  );
  return rows.map(({ pk, sk, json }) => ({ ...JSON.parse(json ?? '{}'), pk: fromKeyText(pk), sk: fromKeyText(sk) }));
}

/** Whether the role has gained a way to the state's tables since `state init`, as through a GRANT. */
export async function isReviewRoleTooWide({ query }: Pick<Statements, 'query'>, role?: string): Promise<boolean> {
  const rows = await query(
    `SELECT FROM pg_catalog.pg_roles AS review, pg_catalog.pg_roles AS reached
     WHERE review.rolname = coalesce($1, current_user) AND pg_has_role(review.oid, reached.oid, 'MEMBER')
       AND (has_schema_privilege(reached.oid, 'lockkeeper', 'USAGE') OR reached.rolcreaterole) LIMIT 1`,
    [role ?? null],
  );
  return rows.length > 0;
}
