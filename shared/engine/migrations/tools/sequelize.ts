/** Sequelize's migrations look like Knex's, and are listed as those are. */

import { posix } from 'node:path';
import type { SeedSearch } from '../model/input-rules.ts';
import { captured, filesMatching, sourceOf } from '../model/source-text.ts';
import type { MigrationTool } from '../model/tool.ts';
import { filesInDirectory, usualSeedFolder } from './knex.ts';
import { tableOfNames } from './other.ts';

const configuredSeeds = ({ tree, root }: SeedSearch): string[] =>
  captured(sourceOf(tree, posix.join(root, '.sequelizerc')), /seeders-path["'](:.*)/g).flatMap((value) =>
    filesInDirectory(tree, [root], `directory${value}`),
  );

export const sequelize: MigrationTool = {
  program: /\bsequelize\b/,
  lateFile: 'runs',
  failure: { file: /^== (.+): migrating =+$(?![\s\S]*^== \1: migrated)/ },
  table: tableOfNames,
  options: { resets: /\bmigrate:undo:all(?![\w-])/ },
  inputs: {
    settings: ['.sequelizerc'],
    settingsFor: (tree, folder, command) => filesMatching(tree, folder, /sequelize/.test(command) ? ['config/*'] : []),
    seeds: [{ call: /\bdb:seed:all\b/, usual: usualSeedFolder, configured: configuredSeeds }],
  },
};
