import { posix } from 'node:path';
import { parse } from 'yaml';
import type { MigrationTool } from '../../../../../shared/adapters/definition/starter.ts';
import { setsRailsPaths } from '../../../../../shared/engine/migrations/tools/rails.ts';
import { orUndefined } from '../../../../../shared/errors/error.ts';
import { isPlainMap } from '../../../../../shared/json/json-value.ts';
import type { ProjectFolder } from '../../repository/project-folders.ts';
import { allAs, connectionRefusal, dialectRefusal, text, url, variablesIn } from '../source/connection.ts';
import { migrationFoldersIn } from '../source/migration-folders.ts';
import { missingNotes } from '../source/required-variables.ts';

const evidence = 'config/database.yml';
const notFromVariable = '(stored)';
const severalNote = 'Its line migrates only the primary database. The app keeps its own settings for the others.';
const dataNote =
  'Its line does not run data_migrate’s migrations. If previews need them, run `db:migrate:with_data`, and add their folder to `migrations`.';

/** Rails merges DATABASE_URL over the primary database's settings, unless they have a `url`. */
export function rails(folder: ProjectFolder): MigrationTool | undefined {
  if (!folder.hasFile('Gemfile') || ![evidence, 'config/application.rb'].some(folder.hasFile)) return undefined;
  const production = productionOf(folder.read(evidence) ?? '');
  const names = Object.values(production).every(isPlainMap) ? Object.keys(production) : [];
  const primary = names.includes('primary') ? 'primary' : names[0];
  const settings = primary === undefined ? production : production[primary];
  const {
    adapter,
    url: address = 'env.DATABASE_URL',
    migrations_paths: paths = 'db/migrate',
  } = isPlainMap(settings) ? settings : {};
  const variables = allAs(/^env\./.test(String(address)) ? variablesIn(String(address)) : [], url);
  const byGem = /^\s*gem\W+pg["']/m.test(folder.read('Gemfile') ?? '') ? 'pg' : 'unknown';
  return {
    name: 'Rails',
    evidence: folder.hasFile(evidence) ? evidence : 'Gemfile',
    run: { by: 'ruby', program: 'rails', args: [names.length > 1 ? `db:migrate:${primary}` : 'db:migrate'] },
    variables,
    // Other environments also migrate a test database or dump the schema. The dummy key needs no credentials.
    ownVariables: { RAILS_ENV: text('production'), SECRET_KEY_BASE_DUMMY: text('1') },
    migrations: [...new Set([...[paths].flat().map(String), ...addedFolders(folder)])],
    notes: [
      ...(names.length > 1 ? [severalNote] : []),
      ...(/^\s*gem\W+data_migrate["']/m.test(folder.read('Gemfile') ?? '') ? [dataNote] : []),
      ...missingNotes(requiredAtBoot(folder).filter((name) => !(name in variables))),
    ],
    refusal:
      dialectRefusal(typeof adapter === 'string' && /^\w+$/.test(adapter) ? adapter : byGem) ??
      (String(address).includes(notFromVariable) ? 'fixed-connection' : undefined) ??
      connectionRefusal(`"${address}"`, variables),
  };
}

/** The files that Rails loads before any task, without their comments. */
const bootCode = (folder: ProjectFolder): string[] =>
  folder
    .files()
    .filter((path) =>
      /^config\/(database\.yml|(application|environments\/production|initializers\/.*)\.rb)$/.test(path),
    )
    .map((path) => (folder.read(path) ?? '').replace(/^[ \t]*#.*/gm, ''));

/** `ENV.fetch` raises an error unless it has a second argument or a block. */
const requiredAtBoot = (folder: ProjectFolder): string[] => [
  ...new Set(
    bootCode(folder)
      .join('\n')
      .match(/(?<=\bENV\.fetch\(["'])\w+(?=["']\)(?! *(?:\{|do\b)))/g),
  ),
];

/** The folders that the app adds to its migration paths, such as `db/post_migrate`. */
function addedFolders(folder: ProjectFolder): string[] {
  const code = bootCode(folder).filter((one) => setsRailsPaths.test(one));
  const names = new Set(code.join('\n').match(/[\w-]+(?=\/?["'])/g));
  return migrationFoldersIn(folder.files()).filter(
    (path) => /^db\/[^/]+_[^/]+$/.test(path) && names.has(posix.basename(path)),
  );
}

/** Each ERB expression becomes `env.NAME` for the variables that it reads. A file that is no YAML then has an unknown `url`. */
function productionOf(template: string): Readonly<Record<string, unknown>> {
  const yaml = template.replace(/<%(=?)([\s\S]*?)%>/g, (_, prints, ruby) => (prints ? standInFor(ruby) : ''));
  const document: unknown = orUndefined(() => parse(yaml, { merge: true, uniqueKeys: false, logLevel: 'error' }));
  if (document === undefined) return { url: '' };
  return isPlainMap(document) && isPlainMap(document['production']) ? document['production'] : {};
}

/** In `credentials.url || ENV["URL"]`, the variable is only a fallback. */
function standInFor(ruby: string): string {
  const [beforeVariable = ''] = ruby.split(/\bENV\b/);
  if (/\|\||\bor\b|\bcredentials\b/.test(beforeVariable)) return notFromVariable;
  return (
    variablesIn(ruby)
      .map((name) => `env.${name}`)
      .join(' ') || '(computed)'
  );
}
