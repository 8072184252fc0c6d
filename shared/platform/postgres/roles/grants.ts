/** What each role may do. `state init` runs this again after every upgrade, so it replaces whatever is there. */
import pg from 'pg';
import { type RoleSide, roleSides } from '../../../table/side.ts';

export type RoleNames = Readonly<Record<RoleSide, string>>;

export const isKind = (pk: string, sk: string): string => `(starts_with(pk, '${pk}') AND starts_with(sk, '${sk}'))`;
const isClaim = isKind('CLAIM#', 'CLAIM');
const isLock = isKind('PARENT#', 'LEASE');
const isLedgerLine = isKind('SCOPE#', 'LEDGER#');
const isJob = isKind('RUN#', 'LINE#');
/** These hold only ids, digests and times. */
const isShownWhole = [isLock, isKind('SCOPE#', 'LEASE'), isKind('STATE#', 'STATE'), isKind('ENV#', 'SIDE')].join(
  ' OR ',
);

/** A text as `jsonb`, without the escapes that it rejects: NUL and lone surrogates. */
export const parsedJson = (text: string): string =>
  String.raw`regexp_replace(${text}, E'(?<!\\\\)((?:\\\\\\\\)*)\\\\u(0000|d[89a-f][0-9a-f]{2})', E'\\1?', 'g')::jsonb`;
const item = `${parsedJson('json')} -> 0`;

/** A JSON object with those of the fields that `from` has. */
const pick = (from: string, fields: string): string =>
  `jsonb_strip_nulls(jsonb_build_object(${fields
    .split(' ')
    .map((field) => `'${field}', ${from} -> '${field}'`)
    .join(', ')}))`;

/** An entry says which resource it is for and, for a stack, by which digests its state is recognized. */
const entry = `${pick('entry', 'adapter op account key createdBy use orphan sequence')}
  || jsonb_build_object('label', entry -> 'key')
  || CASE WHEN entry ? 'stack' THEN jsonb_strip_nulls(jsonb_build_object('stack', jsonb_build_object(
       'state', entry #> '{stack,state}', 'seen', (entry #> '{stack,seen}') - 'content'))) ELSE '{}' END`;

/** Fields are listed one by one, so that a new one stays private. */
const ownershipView = `CREATE VIEW lockkeeper.production_ownership WITH (security_barrier) AS
  SELECT pk, sk, (CASE
    WHEN ${isClaim} THEN ${pick('item', 'scope line users writing identity')}
    WHEN ${isJob} THEN jsonb_strip_nulls(jsonb_build_object('result', nullif(item ? 'result', false)))
    WHEN ${isLedgerLine} THEN ${pick('item', 'format line version fence')} || jsonb_build_object(
      'protected', true, 'needs', '[]'::jsonb, 'entries', (
        SELECT coalesce(jsonb_agg(${entry}), '[]') FROM jsonb_array_elements(item -> 'entries') AS entry
        WHERE NOT entry ?| ARRAY['manual', 'action', 'command']))
    ELSE item END)::text AS json
  FROM lockkeeper.items, LATERAL (SELECT ${item} AS item) AS parsed
  WHERE side = 'production' AND (${[isClaim, isJob, isLedgerLine, isShownWhole].join(' OR ')})`;

/** Supabase's roles for its HTTP API, to which default privileges often give every new table. */
const apiRoles = "'anon', 'authenticated', 'service_role'";

export function grantsScript(names: RoleNames): string {
  const role = (side: RoleSide): string => pg.escapeIdentifier(names[side]);
  const both = roleSides.map(role).join(', ');
  const ownRows = ['items', 'objects'].flatMap((table) => [
    `ALTER TABLE lockkeeper.${table} ENABLE ROW LEVEL SECURITY`,
    // Stops a runner that connected before the roles existed.
    `ALTER TABLE lockkeeper.${table} DROP CONSTRAINT IF EXISTS has_roles,
       ADD CONSTRAINT has_roles CHECK (side IN ('preview', 'production'))`,
    ...roleSides.flatMap((side) => [
      `DROP POLICY IF EXISTS ${side}_rows ON lockkeeper.${table}`,
      `CREATE POLICY ${side}_rows ON lockkeeper.${table} TO ${role(side)} USING (side = '${side}')`,
    ]),
  ]);
  return `${ownRows.join(';\n')};
    DROP POLICY IF EXISTS preview_ownership ON lockkeeper.items;
    CREATE POLICY preview_ownership ON lockkeeper.items FOR SELECT TO ${role('production')}
      USING (side = 'preview' AND (${[isClaim, isLock, isLedgerLine, isJob].join(' OR ')}));
    DROP VIEW IF EXISTS lockkeeper.production_ownership;
    ${ownershipView};
    REVOKE ALL ON SCHEMA lockkeeper FROM PUBLIC, ${both};
    REVOKE ALL ON ALL TABLES IN SCHEMA lockkeeper FROM PUBLIC, ${both};
    GRANT USAGE ON SCHEMA lockkeeper TO ${both};
    GRANT SELECT ON lockkeeper.schema_version, lockkeeper.roles TO ${both};
    GRANT SELECT, INSERT, UPDATE, DELETE ON lockkeeper.items, lockkeeper.objects TO ${both};
    GRANT SELECT ON lockkeeper.production_ownership TO ${role('preview')};
    DO $grants$ DECLARE name text; BEGIN
      FOR name IN SELECT rolname FROM pg_roles WHERE rolname IN (${apiRoles}) LOOP
        EXECUTE format('REVOKE ALL ON SCHEMA lockkeeper FROM %I', name);
        EXECUTE format('REVOKE ALL ON ALL TABLES IN SCHEMA lockkeeper FROM %I', name);
      END LOOP;
      EXECUTE format('GRANT CONNECT ON DATABASE %I TO ', current_database()) || ${pg.escapeLiteral(both)};
    END $grants$;`;
}
