/** A project's own script, and tools that need no module: yoyo, MikroORM and sql-migrate. */

import { type HistoryTable, stemOf } from '../model/history-table.ts';
import type { MigrationTool } from '../model/tool.ts';

/** Sequelize, TypeORM and MikroORM use `name`, Flyway `script` and yoyo `migration_id`. The rest are common in scripts. */
const columns = ['name', 'filename', 'file_name', 'file', 'migration', 'migration_name', 'migration_id', 'script'];

/** Any table that lists migrations by name. */
export const tableOfNames: HistoryTable = {
  shape: {
    tool: 'other',
    columns,
    anyColumnIn: '(migrations?|(migrations?|schema)_?history|sequelize_?meta)$',
    keys: `regexp_replace(unnest(array_remove(ARRAY[${columns.map((name) => `to_jsonb(entry.*)->>'${name}'`).join()}], NULL)), '^.*/|([.]up)?([.](sql|[cm]?[jt]s|py|rb|go|php|sh))?$', '', 'g')`,
    applied: () => "to_jsonb(entry.*)->>'success' IS DISTINCT FROM 'false'",
  },
  keysOf: (_, file) => [stemOf(file).replace(/\/.*/, '')],
  firstRead: 'other',
};

export const otherTools: MigrationTool = {
  program: /\b(?:mikro-orm|yoyo)\b/,
  failure: [
    // golang-migrate with its pgx driver.
    { code: /\(SQLSTATE (\w{5})\)\)$/ },
    // psql with VERBOSITY=verbose. Without ON_ERROR_STOP it carries on, and has another status.
    { code: /^(?:psql:.+:\d+: )?ERROR: {2}([0-9A-Z]{5}): /, status: 3, file: /^psql:(?:.*\/)?(.+):\d+: ERROR: / },
  ],
  files: { sqlCompanion: /\byoyo\b/, sectionMarker: (way) => String.raw`^-- ?\+migrate ${way}\b` },
  table: tableOfNames,
  // Several tools and many package scripts have these names.
  options: { resets: /\b(?:migrate[: ](?:reset|fresh)|db[: ](?:reset|drop))(?![\w-])/ },
};
