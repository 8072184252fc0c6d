/** The files that migration tools load without being told to. */

import { posix } from 'node:path';
import { findUp, packageFiles } from '../../iac/checkout/file-sets.ts';
import { foldersUp, matchPaths, type SourceTree } from '../../iac/checkout/tree.ts';
import { captured, filesAt, sourceOf } from './imports.ts';

const usual = [
  ...['knexfile.*', 'drizzle.config.*', 'prisma.config.*', '.sequelizerc'],
  ...['alembic.ini', 'alembic/env.py', 'migrations/env.py', 'manage.py', 'requirements/*.txt', 'config/database.yml'],
];

/** Names that are too common to count unless a command mentions their tool. */
const byTool: readonly (readonly [RegExp, readonly string[]])[] = [
  [/pg-migrate|sequelize/, ['config/*']],
  [/manage\.py|django/, ['settings.py', '*/settings.py', 'settings/*.py', '*/settings/*.py']],
  [/\bflask\b/, ['.flaskenv', 'app.py', 'wsgi.py', 'app/__init__.py', 'config.py']],
  [/\b(?:rails|rake)\b/, ['Rakefile', 'config/application.rb', 'config/environments/*.rb', 'lib/tasks/*.rake']],
  [/\bprisma\b/, ['schema.prisma', 'prisma/schema.prisma', 'prisma/.env']],
  [/\bflyway\b/, ['flyway.conf', 'flyway.toml']],
];

const otherLock = /^(?:(?:Gemfile|Pipfile)(?:\.lock)?|(?:pdm|deno|composer)\.lock|bun\.lockb|npm-shrinkwrap\.json)$/;
const dotenv = /^\.env(?!.*\.(?:example|sample|template|dist)$)(?:\.|$)/;

export const matching = (tree: SourceTree, folder: string, patterns: readonly string[]): string[] =>
  patterns.flatMap((pattern) => matchPaths(tree, folder, pattern)).filter((path) => tree.files.has(path));

/** For any command in `folder`. Lock files count, because packages have migrations too. */
export function usualSettings(tree: SourceTree, folder: string): string[] {
  const above = findUp(tree, folder, (name) => otherLock.test(name) || dotenv.test(name));
  return [...matching(tree, folder, usual), ...filesAt(tree, ['.'], [...packageFiles(tree, folder), ...above])];
}

/** A tool, its option for another settings file, and the default that this replaces. */
const settingsOptions: readonly (readonly [call: RegExp, option: RegExp, replaced: string])[] = [
  [/\bdrizzle-kit [^\n;&|]*/g, / --config\b/, 'drizzle.config.'],
  [/\bknex [^\n;&|]*/g, / --knexfile\b/, 'knexfile.'],
  [/\balembic [^\n;&|]*/g, / (?:-c|--config)\b/, 'alembic.ini'],
  // The file also has the folders of the databases that such a task leaves out.
  [/\bdb:(?:migrate|prepare)\S*/g, /^db:migrate:(?!with_data\b)\w+$/, 'database.yml'],
];

/** Name prefixes of the default config files that go unused, because every call of their tool passes another one. */
export const replacedSettings = (commands: string): string[] =>
  settingsOptions.flatMap(([call, option, replaced]) =>
    commands.match(call)?.every((one) => option.test(one)) ? replaced : [],
  );

/** Patterns for the code of the Django commands that `command` calls. */
export const managementCommands = (command: string): string[] =>
  captured(command, /(?:manage\.py|django-admin|-m django) (\w+)/g).map((name) => `**/management/commands/${name}.py`);

/** Ruby that changes where Rails looks for migrations. */
export const setsRailsPaths: RegExp = /\bmigrations_paths? *(?:<<|\+?=|\.\w)|\bpaths(?:\[|\.add[ (])["']db\/migrate\b/;

export function toolSettings(tree: SourceTree, folder: string, command: string): string[] {
  const ofGo = captured(command, /\bgo run (?:-\S+ )*(\.[\w./-]*)/g).map((name) => `${name}/*.go`);
  const patterns = byTool.flatMap(([tool, names]) => (tool.test(command) ? names : []));
  const initializers = /\b(?:rails|rake)\b/.test(command)
    ? matching(tree, folder, ['config/initializers/**/*.rb'])
    : [];
  return [
    ...matching(tree, folder, [...patterns, ...managementCommands(command), ...ofGo]),
    ...initializers.filter((path) => setsRailsPaths.test(sourceOf(tree, path))),
  ];
}

/** Alembic's env.py, or a SQL tool's config.toml, is beside the folder of migrations, or further up. */
export function settingsBeside(tree: SourceTree, declared: readonly string[]): string[] {
  const folders = new Set(declared.map((path) => posix.dirname(path)));
  return [...folders].flatMap((folder) => filesAt(tree, foldersUp(folder), ['env.py', 'config.toml']).slice(0, 1));
}

/** Python first loads the packages around a module. A package of settings often picks its modules by a computed name. */
export function pythonCompanions(tree: SourceTree, path: string): string[] {
  if (!path.endsWith('.py')) return [];
  const folder = posix.dirname(path);
  const settings = posix.basename(folder) === 'settings' ? matching(tree, folder, ['**/*.py']) : [];
  return [...filesAt(tree, foldersUp(folder), ['__init__.py']), ...settings];
}

export const knexfilesIn = (tree: SourceTree, root: string): string[] =>
  [...tree.files.keys()]
    .filter((path) => root === '.' || path.startsWith(`${root}/`))
    .filter((path) => posix.basename(path).startsWith('knexfile.'));
