/**
 * Lists a database's objects. It reads only catalog tables, because `pg_get_expr` and its relatives wait for a lock on the
 * object. The server hashes whatever can hold a literal, so no literal reaches the job.
 */

import type { Client } from 'pg';
import type { ObjectKind } from '../../../model/schema/difference.ts';

interface Described {
  /** Its catalog and OID, or a column's table and number. A rename keeps it. */
  readonly id: string;
  readonly name: string;
  /** The id of the schema, table or domain in which its name is unique. */
  readonly within: string | null;
  /** The id of the object with which it comes and goes. */
  readonly owner: string | null;
  /** PostgreSQL made it for another object, such as an extension, a constraint or a partition's parent. */
  readonly isImplied: boolean;
  /** A hash of everything else about it. */
  readonly definition: string;
}

export interface Table extends Described {
  readonly kind: 'table';
  readonly oid: number;
  /** Quoted for SQL. */
  readonly sqlName: string;
  /** The id of the table that it inherits from, or is a partition of. */
  readonly parent: string | null;
  /** Its file, or 0 for a partitioned table. */
  readonly storage: number;
  /** A hash that changes with every `ALTER TABLE` that writes a new file. */
  readonly layout: string;
  /** No `VACUUM`, `ANALYZE` or index build has seen its file. */
  readonly isUnmeasured: boolean;
  readonly reltuples: number;
  readonly relpages: number;
}

export interface Column extends Described {
  readonly kind: 'column';
  readonly within: string;
  readonly type: string;
  /** Unlike `type`, it stays when the type is renamed. */
  readonly typeId: string;
  readonly isRequired: boolean;
  readonly isGenerated: boolean;
  /** A hash. */
  readonly default: string | null;
}

interface Routine extends Described {
  readonly kind: 'function';
  /** Their types, which tell it from others of its name. */
  readonly arguments: string;
}

type OtherKind = Exclude<ObjectKind, 'table' | 'column' | 'function'>;

interface Other extends Described {
  readonly kind: OtherKind;
  /** An index that queries cannot use, as a failed `CREATE INDEX CONCURRENTLY` leaves it. */
  readonly isInvalid?: boolean;
}

export type CatalogObject = Table | Column | Routine | Other;

const hash = (value: string): string => `hashtextextended((${value})::text, 0)::text`;

/** A stored expression also says where its tokens stood, how long its columns are, and which casts were written out. */
const meaningOf = (expression: string): string =>
  `regexp_replace((${expression})::text COLLATE "C", ':(?:(?:stmt_)?location|stmt_len|(?:rexpr_)?list_(?:start|end)|vartypmod|(?:func|relabel|coerce|coercion)format) -?[0-9]+', '', 'g')`;

/** Covers the columns of every version of PostgreSQL. */
const rowWithout = (row: string, columns: string): string => meaningOf(`to_jsonb(${row}) - '{oid,${columns}}'::text[]`);

/** Leaves out temporary tables too. */
const ownSchemas = `(SELECT oid FROM pg_namespace WHERE nspname !~ '^pg_' AND nspname <> 'information_schema')`;
const ownRelations = `(SELECT oid FROM pg_class WHERE relnamespace IN ${ownSchemas})`;

/** `e`: a member of an extension. `i`: a part of another object, such as the index of a primary key. */
const isPart = (catalog: string, oid: string, kinds = "'e', 'i'"): string =>
  `${oid} IN (SELECT objid FROM pg_depend WHERE classid = '${catalog}'::regclass AND objsubid = 0 AND deptype IN (${kinds}))`;

const tables = `
  SELECT 'table' AS kind, 'class ' || c.oid AS id, relname AS name, 'schema ' || relnamespace AS within, NULL AS owner,
    ${isPart('pg_class', 'c.oid', "'e'")} AS "isImplied",
    ${hash('ROW(relrowsecurity, relforcerowsecurity, relpersistence, relreplident, reloptions, relpartbound, parents)')} AS definition,
    c.oid, c.oid::regclass::text AS "sqlName", 'class ' || parents[1] AS parent, relfilenode AS storage, reltuples, relpages,
    ${hash('ROW(relpersistence, reltablespace, relam, ARRAY(SELECT a.xmin FROM pg_attribute a WHERE attrelid = c.oid AND attnum > 0 ORDER BY attnum))')} AS layout,
    reltuples < 0 OR (relpages = 0 AND current_setting('server_version_num')::int < 140000) AS "isUnmeasured"
  FROM pg_class c
    LEFT JOIN (SELECT inhrelid, array_agg(inhparent ORDER BY inhseqno) AS parents FROM pg_inherits GROUP BY 1) i ON inhrelid = c.oid
  WHERE relkind IN ('r', 'p') AND relnamespace IN ${ownSchemas}`;

const columns = `
  SELECT 'column' AS kind, 'column ' || attrelid || '.' || attnum AS id, attname AS name,
    'class ' || attrelid AS within, 'class ' || attrelid AS owner, false AS "isImplied",
    concat(attidentity, ',', attgenerated, ',', attcollation) AS definition,
    format_type(atttypid, atttypmod) AS type, atttypid || '.' || atttypmod AS "typeId", attnotnull AS "isRequired",
    attgenerated <> '' AS "isGenerated", ${hash('adbin')} AS default
  FROM pg_attribute JOIN pg_class c ON c.oid = attrelid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
  WHERE relkind IN ('r', 'p') AND relnamespace IN ${ownSchemas} AND attnum > 0 AND NOT attisdropped`;

const functions = `
  SELECT 'function' AS kind, 'function ' || oid AS id, proname AS name, 'schema ' || pronamespace AS within, NULL AS owner,
    false AS "isImplied", ${hash(rowWithout('p', 'proname,pronamespace,proowner,proacl'))} AS definition,
    oidvectortypes(proargtypes) AS arguments
  FROM pg_proc p WHERE pronamespace IN ${ownSchemas} AND NOT ${isPart('pg_proc', 'oid')}`;

const attributesOf = (relation: string): string =>
  `ARRAY(SELECT ROW(attname, atttypid, atttypmod) FROM pg_attribute WHERE attrelid = ${relation} AND attnum > 0 ORDER BY attnum)`;

/** Each selects an id, a name, `within`, `owner`, `isImplied` and a definition. */
const otherKinds: Readonly<Record<OtherKind, string>> = {
  schema: `
    SELECT 'schema ' || oid, nspname, NULL, NULL, ${isPart('pg_namespace', 'oid')}, NULL
    FROM pg_namespace WHERE oid IN ${ownSchemas}`,
  // A column's new type brings its own default operator class.
  index: `
    SELECT 'class ' || c.oid, relname, 'class ' || indrelid, 'class ' || indrelid, relispartition OR ${isPart('pg_class', 'c.oid')},
      ROW(relam, reloptions, indkey, indnkeyatts, indoption, indisunique, indisvalid, ${meaningOf('indexprs')}, ${meaningOf('indpred')},
        CASE WHEN indclass::oid[] && ARRAY(SELECT oid FROM pg_opclass WHERE NOT opcdefault) THEN indclass END)
    FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE relnamespace IN ${ownSchemas}`,
  // NOT NULL counts as a part of its column, and a constraint trigger as a trigger.
  constraint: `
    SELECT 'constraint ' || c.oid, conname, owner, owner, conparentid <> 0 OR NOT conislocal,
      ROW(contype, conkey, confrelid, confkey, confupdtype, confdeltype, confmatchtype, condeferrable, condeferred, convalidated, conexclop, ${meaningOf('conbin')})
    FROM pg_constraint c, LATERAL (SELECT CASE conrelid WHEN 0 THEN 'type ' || contypid ELSE 'class ' || conrelid END) o(owner)
    WHERE contype NOT IN ('n', 't') AND connamespace IN ${ownSchemas}`,
  // Like a view, a foreign table has no rows of its own to lose.
  view: `
    SELECT 'class ' || c.oid, relname, 'schema ' || relnamespace, NULL, ${isPart('pg_class', 'c.oid')},
      ROW(relkind, reloptions, ${attributesOf('c.oid')}, replace(${meaningOf('ev_action')}, ':relid ' || c.oid, ''))
    FROM pg_class c LEFT JOIN pg_rewrite ON ev_class = c.oid AND rulename = '_RETURN'
    WHERE relkind IN ('v', 'm', 'f') AND relnamespace IN ${ownSchemas}`,
  sequence: `
    SELECT 'class ' || c.oid, relname, 'schema ' || relnamespace, 'column ' || refobjid || '.' || refobjsubid,
      ${isPart('pg_class', 'c.oid')}, ROW(seqtypid, seqstart, seqincrement, seqmin, seqmax, seqcache, seqcycle)
    FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid
      LEFT JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = c.oid AND refobjsubid > 0 AND deptype IN ('a', 'i')
    WHERE relnamespace IN ${ownSchemas}`,
  // Every table has a row type, and every type an array type.
  type: `
    SELECT 'type ' || t.oid, typname, 'schema ' || typnamespace, NULL, false,
      ROW(typtype, typbasetype, typtypmod, typnotnull, ${meaningOf('typdefaultbin')}, ${attributesOf('typrelid')},
        ARRAY(SELECT enumlabel FROM pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder))
    FROM pg_type t WHERE typnamespace IN ${ownSchemas} AND NOT ${isPart('pg_type', 't.oid')}`,
  trigger: `
    SELECT 'trigger ' || oid, tgname, 'class ' || tgrelid, 'class ' || tgrelid, tgparentid <> 0,
      ${rowWithout('t', 'tgname,tgconstraint')}
    FROM pg_trigger t WHERE NOT tgisinternal AND tgrelid IN ${ownRelations}`,
  policy: `
    SELECT 'policy ' || oid, polname, 'class ' || polrelid, 'class ' || polrelid, false, ${rowWithout('p', 'polname')}
    FROM pg_policy p WHERE polrelid IN ${ownRelations}`,
  extension: `
    SELECT 'extension ' || oid, extname, NULL, NULL, false, ROW(extversion, extnamespace)
    FROM pg_extension WHERE extname <> 'plpgsql'`,
};

const others = Object.entries(otherKinds).map(
  ([kind, select]) => `
    SELECT '${kind}' AS kind, id, name::text, within::text, owner::text, "isImplied", coalesce(${hash('definition')}, '') AS definition,
      id IN (SELECT 'class ' || indexrelid FROM pg_index WHERE NOT indisvalid) AS "isInvalid"
    FROM (${select}) found(id, name, within, owner, "isImplied", definition)`,
);

/** The session's `search_path` must be `pg_catalog`, so that every other name comes with its schema. */
export async function readObjects(client: Client): Promise<CatalogObject[]> {
  const found: CatalogObject[][] = [];
  for (const select of [tables, columns, functions, others.join(' UNION ALL ')])
    found.push((await client.query<CatalogObject>(select)).rows);
  return found.flat();
}
