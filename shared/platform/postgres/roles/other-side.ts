/** What one role reads of the other's side. `grants.ts` decides what that is. */
import { isPlainMap, tryParseJson } from '../../../json/json-value.ts';
import type { Item, OtherSide } from '../../../ports/table.ts';
import { ledgerPrefix, scopePartition } from '../../../table/keys.ts';
import type { RoleSide } from '../../../table/side.ts';
import { type Statements, startsWith, toKeyText } from '../statements.ts';

type Queries = Pick<Statements, 'query'>;

/** Lockkeeper writes no item of this size, so a larger one is not even fetched. */
const maxItemBytes = 1_000_000;

const selects: Readonly<Record<RoleSide, string>> = {
  production: 'SELECT json FROM lockkeeper.production_ownership WHERE pk = $1 AND sk = $2',
  preview: `SELECT json FROM lockkeeper.items
    WHERE (side, pk, sk) = ('preview', $1, $2) AND octet_length(json) <= ${maxItemBytes}`,
};

/** @param own the side of the role that is logged in. */
export function otherSideOf(database: Queries, own: RoleSide): OtherSide {
  const side = own === 'preview' ? 'production' : 'preview';
  return {
    side,
    async get({ pk, sk }) {
      const [row] = await database.query<{ json: string }>(selects[side], [toKeyText(pk), toKeyText(sk)]);
      const stored: unknown = row && tryParseJson(row.json);
      const attributes: unknown = Array.isArray(stored) ? stored[0] : stored;
      return isPlainMap(attributes) ? ({ ...attributes, pk, sk } as Item) : undefined;
    },
    hasLedger: (repository, environment) => hasLedger(database, side, repository, environment),
  };
}

/** Whether a side's ledger has an entry in the environment, in any plan or scope. */
export async function hasLedger(
  { query }: Queries,
  side: RoleSide,
  repository: string,
  environment: string,
): Promise<boolean> {
  const rows = await query(
    `SELECT FROM lockkeeper.items WHERE side = $1 AND ${startsWith('pk', '$2')} AND split_part(pk, '#', 4) = $3
       AND starts_with(sk, $4) AND strpos(json, '"entries":[{') > 0 LIMIT 1`,
    [side, `${scopePartition(encodeURIComponent(repository))}#`, encodeURIComponent(environment), ledgerPrefix],
  );
  return rows.length > 0;
}

/** Whether the preview role has gained a way to production's rows since `state init`, as through a GRANT. */
export async function isProductionExposed({ query }: Queries): Promise<boolean> {
  const rows = await query(
    `SELECT FROM pg_catalog.pg_roles AS preview, pg_catalog.pg_roles AS reached, pg_catalog.pg_class AS tables
     WHERE preview.rolname = (SELECT role FROM lockkeeper.roles WHERE side = 'preview')
       AND tables.oid IN ('lockkeeper.items'::regclass, 'lockkeeper.objects'::regclass)
       AND pg_has_role(preview.oid, reached.oid, 'MEMBER')
       AND (NOT tables.relrowsecurity OR reached.rolsuper OR reached.rolbypassrls OR reached.oid = tables.relowner
         OR reached.rolname = (SELECT role FROM lockkeeper.roles WHERE side = 'production')
         OR has_table_privilege(reached.oid, tables.oid, 'TRUNCATE, TRIGGER'))
     LIMIT 1`,
  );
  return rows.length > 0;
}
