/** What a migration tool creates for itself is not a change of the app's schema. Dropping it still counts. */

import type { SchemaChange } from '../../../../shared/model/schema/difference.ts';
import type { CatalogObject } from '../../../../shared/platform/postgres/catalog/objects.ts';
import type { After } from '../../../../shared/platform/postgres/catalog/snapshot.ts';

/** golang-migrate truncates this table each time that it records a version. */
const versionTable = 'schema_migrations';

/** Tables that the job does not read as a history. */
const otherTables = new Set([
  versionTable,
  'knex_migrations_lock',
  'kysely_migration_lock',
  'ar_internal_metadata',
  'databasechangelog',
  'databasechangeloglock',
]);

export function toolObjects({ objects, history }: After): (object: CatalogObject, is: SchemaChange['is']) => boolean {
  const isToolTable = (object: CatalogObject): boolean =>
    object.kind === 'table' && (history.has(object.sqlName) || otherTables.has(object.name));
  function isToolSchema({ id }: CatalogObject): boolean {
    const members = objects.filter(({ within, owner }) => within === id && !owner);
    return members.length > 0 && members.every(isToolTable);
  }
  return (object, is) => {
    if (is === 'emptied') return object.name === versionTable;
    return is === 'added' && (object.kind === 'schema' ? isToolSchema(object) : isToolTable(object));
  };
}
