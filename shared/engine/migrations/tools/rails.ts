import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { expectedIfMarked, type HistoryTable, keysByVersion } from '../model/history-table.ts';
import type { Caller } from '../model/input-rules.ts';
import { captured, filesMatching, sourceOf } from '../model/source-text.ts';
import type { MigrationTool } from '../model/tool.ts';

const settingsFiles = ['Rakefile', 'config/application.rb', 'config/environments/*.rb', 'lib/tasks/*.rake'];

/** Ruby that changes where Rails looks for migrations. */
export const setsRailsPaths: RegExp = /\bmigrations_paths? *(?:<<|\+?=|\.\w)|\bpaths(?:\[|\.add[ (])["']db\/migrate\b/;

function settingsFor(tree: SourceTree, folder: string, command: string): string[] {
  if (!/\b(?:rails|rake)\b/.test(command)) return [];
  const initializers = filesMatching(tree, folder, ['config/initializers/**/*.rb']);
  return [
    ...filesMatching(tree, folder, settingsFiles),
    ...initializers.filter((path) => setsRailsPaths.test(sourceOf(tree, path))),
  ];
}

function tasksAndSeeds({ tree, root, code, seedsOf }: Caller): string[] {
  const names = captured(code, /\bRake::Task\[:?["']?(?:\w+:)*(\w+)/g);
  const tasks = filesMatching(tree, root, names.length > 0 ? ['lib/tasks/**/*.rake'] : []).filter((path) =>
    captured(sourceOf(tree, path), /\btask[ (:"']+(\w+)/g).some((name) => names.includes(name)),
  );
  return [...tasks, ...(/\.load_seed\b|Task\[["']db:seed["']/.test(code) ? seedsOf('rails db:seed') : [])];
}

/** dbmate has the same table. */
export const schemaMigrations: HistoryTable = {
  shape: { tool: 'rails', columns: ['version'], keys: 'version', nameLike: '%migrations%', commitsEachFile: true },
  keysOf: keysByVersion,
  firstRead: 'all',
  listsOnlyVersions: true,
};

export const rails: MigrationTool = {
  program: /\b(?:rails|rake) db:\b/,
  lateFile: 'runs',
  files: {
    runs: /\.rb$/,
    ignored: /^schema\.rb$/,
    definition: /ActiveRecord::Migration/,
    inSubfolders: /< *ActiveRecord::Migration\b/,
  },
  table: { ...schemaMigrations, expected: expectedIfMarked(/\bActiveRecord::Migration\b/) },
  transactions: { off: /\bdisable_ddl_transaction!/ },
  inputs: {
    settings: ['config/database.yml'],
    settingsFor,
    seeds: [{ call: /\b(?:rails|rake) (?:\S+ )?db:seed\b/, usual: /(?:^|\/)db\/seeds[/.]/ }],
    calledBy: tasksAndSeeds,
    // An engine is a package of its own, whose migrations the app may run.
    appMarker: 'config/application.rb',
  },
};
