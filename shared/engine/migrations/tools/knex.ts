import { posix } from 'node:path';
import { foldersUp, type SourceTree } from '../../../iac/checkout/tree.ts';
import { keysByName } from '../model/history-table.ts';
import type { InputRules, SeedSearch } from '../model/input-rules.ts';
import { contentOf, type Migration, scriptFile, textOf } from '../model/migration.ts';
import { captured, filesAt, filesBelow, filesMatching, sourceOf } from '../model/source-text.ts';
import { hasOwnFolder, type MigrationTool, type Placement, unordered, versionPrefix } from '../model/tool.ts';
import { isPgMigrateScript } from './node-pg-migrate.ts';

export const usualSeedFolder: RegExp = /(?:^|\/)seed(?:s|ers)\//;

const knexSeeds: InputRules = {
  seeds: [{ call: /\bseed:run\b/, usual: usualSeedFolder, configured: configuredSeeds }],
  selectsSeed(path, { command, words }, configured) {
    if (words.has('--specific')) return words.has(posix.basename(path));
    // Where settings name folders, the others below `seeds` are another environment's.
    const isChosenBySettings = configured.size > 0 && command.includes('seed:run') && /(?:^|\/)seeds\/.*\//.test(path);
    return isChosenBySettings ? configured.has(path) : undefined;
  },
  calledBy: ({ tree, root, path, code, seedsOf }) =>
    captured(code, /\.seed\s*\.run\(\s*\{?(?=([^;]{0,500}))/g).flatMap((options) => {
      const given = filesInDirectory(tree, [root, posix.dirname(path)], options);
      const [, specific] = /\bspecific: *["']([^"'\n]+)["']/.exec(options) ?? [];
      const all = given.length > 0 ? given : seedsOf('seed:run');
      return all.filter((seed) => specific === undefined || posix.basename(seed) === specific);
    }),
};

const knexfilesIn = (tree: SourceTree, root: string): string[] =>
  filesBelow(tree, root).filter((path) => posix.basename(path).startsWith('knexfile.'));

/** The files in each knexfile's `seeds.directory`. */
function configuredSeeds({ tree, root, command, modulesImportedBy }: SeedSearch): string[] {
  const knexfiles = [
    ...knexfilesIn(tree, root).filter((path) => /knexfile\.\w+$/.test(path)),
    ...filesAt(tree, [root], captured(command, /--knexfile[ =]([\w./-]+)/g)),
  ];
  return knexfiles.flatMap((knexfile) =>
    [knexfile, ...modulesImportedBy(knexfile)].flatMap((path) => {
      const code = sourceOf(tree, path);
      const blocks = captured(environmentIn(code, command), /\b\w{0,20}[sS]eed\w{0,20}["']? *[:=] *\{(?=(.{0,500}))/gs);
      const bases = [posix.dirname(knexfile), posix.dirname(path)];
      return blocks.flatMap((options) => filesInDirectory(tree, bases, withConstant(options, code)));
    }),
  );
}

/** The block of the one environment that `--env` selects, if that has its own folder of seeds. Otherwise all of `code`. */
function environmentIn(code: string, command: string): string {
  const calls = command.split(/[\n;&|]/).filter((call) => call.includes('seed:run'));
  const names = new Set(calls.map((call) => /--env[ =]([\w-]+)/.exec(call)?.[1]));
  const [name] = names;
  const start = name && names.size === 1 ? code.search(new RegExp(String.raw`\b${name}["']?: *\{`)) : -1;
  if (start < 0) return code;
  let depth = 0;
  for (const { 0: brace, index } of code.slice(start).matchAll(/[{}]/g)) {
    depth += brace === '{' ? 1 : -1;
    if (depth > 0) continue;
    const block = code.slice(start, start + index);
    return /\bseeds["']?: *\{[^{}]*directory/.test(block) ? block : code;
  }
  return code;
}

/** Resolves `directory: SEED_DIR`. */
const withConstant = (options: string, code: string): string =>
  options.replace(
    /(?<=\bdirectory: ?)\w+(?=\s*[,}])/,
    (name) => `${new RegExp(String.raw`\b${name} *= *(.*)`).exec(code)?.[1] ?? name}\n`,
  );

/** @param options the code of Knex's seed options, after the opening brace. */
export function filesInDirectory(tree: SourceTree, bases: readonly string[], options: string): string[] {
  const [, value = ''] = /^[^{}]*?\bdirectory["']?:\s*(\[[^\]]*|[^?:\n;]*\?[^\n;]*|[^:\n;]*)/.exec(options) ?? [];
  const names = captured(value, /["'`}]\/?([\w./-]+)(?=["'`])/g);
  const folders = /[[?|]/.test(value) ? names : [names.join('/')].filter(Boolean);
  return bases.flatMap((base) =>
    filesMatching(
      tree,
      base,
      folders.map(
        (folder) =>
          `${folder}/${/recursive|\$\{(?!__dirname)|\.env\b/.test(`${value} ${options.split('},')[0]}`) ? '**/' : ''}*`,
      ),
    ),
  );
}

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
  lateFile: 'runs',
  failure: { file: /^migration file "(.+)" failed$/ },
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
