import { scriptFile, textOf } from '../model/migration.ts';
import type { MigrationTool } from '../model/tool.ts';
import { tableOfNames } from './other.ts';

/** The table lists a migration's `name`, or else its class. Either ends in a time. */
const listedNames = /(?<=\bclass |\bname(?:: string)? = ["'])[^\s"']{1,200}\d{13}\b/g;

export const typeorm: MigrationTool = {
  program: /\btypeorm\b/,
  lateFile: 'runs',
  failure: { file: /Migration "\w*(\d{13})" failed/ },
  files: { definition: /implements MigrationInterface/ },
  table: {
    ...tableOfNames,
    keysOf(tree, file) {
      const names = scriptFile.test(file.name) ? textOf(tree, file).match(listedNames) : [];
      return [...tableOfNames.keysOf(tree, file), ...(names ?? []).slice(0, 2)];
    },
  },
};
