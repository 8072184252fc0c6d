import { stemOf } from '../model/history-table.ts';
import { scriptFile } from '../model/migration.ts';
import type { MigrationTool } from '../model/tool.ts';

export const kysely: MigrationTool = {
  program: /\bkysely\b/,
  lateFile: 'refuses',
  failure: { file: /Migration failed with .* @ "(.+)"$/ },
  files: { runs: scriptFile },
  table: {
    shape: { tool: 'kysely', columns: ['name', 'timestamp'], keys: 'name', time: '"timestamp"', nameLike: '%kysely%' },
    keysOf: (_, file) => [stemOf(file)],
    // Under a name without `kysely`, its table is one of the `other` ones.
    firstRead: 'other',
    refusesUnknown: 'always',
    refusesOlder: 'by file',
  },
};
