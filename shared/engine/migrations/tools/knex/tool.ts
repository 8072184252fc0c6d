import { posix } from 'node:path';
import { foldersUp, type SourceTree } from '../../../../iac/checkout/tree.ts';
import { keysByName } from '../../model/history-table.ts';
import { contentOf, type Migration, scriptFile, textOf } from '../../model/migration.ts';
import { hasOwnFolder, type Placement, unordered, versionPrefix } from '../../model/placement.ts';
import type { MigrationTool } from '../../model/tool.ts';
import { isPgMigrateScript } from '../node-pg-migrate/tool.ts';
import { knexfilesIn, knexSeeds } from './seeds.ts';

const upExports: readonly RegExp[] = [
  /^(?:(?:module\.)?exports\.|export (?:const|(?:async )?function) )up\b/m,
  /^(?:module\.exports ?=|export(?: default)?) ?\{(?:[\s\S]*?[,\n])?[ \t]*(?:async )?up\s*[(:,}]/m,
];

const exportsUp = (name: string, text: string): boolean =>
  scriptFile.test(name) && upExports.some((form) => form.test(text));

/** Knex runs a script whatever its name. */
function placeUnnumbered(tree: SourceTree, path: string): Placement | undefined {
  const isUnnumbered = !hasOwnFolder(path) && !versionPrefix.test(posix.basename(path));
  return isUnnumbered && exportsUp(path, contentOf(tree, path)) ? unordered(path) : undefined;
}

function sortsAsText(tree: SourceTree, file: Migration): boolean {
  const text = scriptFile.test(file.name) ? textOf(tree, file) : '';
  return exportsUp(file.name, text) && !isPgMigrateScript(file.name, text);
}

/** The knexfiles nearest to each folder. Those further away are other apps'. */
function nearestKnexfiles(tree: SourceTree, folders: readonly string[]): string[] {
  return folders.flatMap(
    (folder) =>
      foldersUp(folder)
        .map((above) => knexfilesIn(tree, above))
        .find((paths) => paths.length > 0) ?? [],
  );
}

const foldersInTurn = 'sortDirsSeparately';

export const knex: MigrationTool = {
  program: /\bknex\b/,
  files: { runs: scriptFile, runsPlainSql: true, place: placeUnnumbered, isScript: exportsUp },
  order: { sortsAsText, folderSettings: nearestKnexfiles, foldersInTurn },
  table: {
    shape: {
      tool: 'knex',
      columns: ['id', 'name', 'batch', 'migration_time'],
      keys: "regexp_replace(name, '[.][a-z]+$', '')",
      time: 'migration_time',
    },
    keysOf: keysByName,
    refusesUnknown: 'always',
  },
  options: { resets: /\bmigrate:rollback --all(?![\w-])/ },
  transactions: { off: /\btransaction["']? *: *false/i },
  inputs: {
    ...knexSeeds,
    settings: ['knexfile.*'],
    // Such settings decide the order of the folders.
    appliedOnce: ({ tree, root }) =>
      knexfilesIn(tree, root).filter((path) => contentOf(tree, path).includes(foldersInTurn)),
  },
};
