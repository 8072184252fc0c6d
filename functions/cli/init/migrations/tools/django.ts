import { posix } from 'node:path';
import type { ExpectedVariables, MigrationTool } from '../../../../../shared/adapters/definition/starter.ts';
import type { ProjectFolder } from '../../repository/project-folders.ts';
import {
  allAs,
  connectionRefusal,
  connectionVariables,
  databaseRefusalIn,
  text,
  url,
  variablesIn,
} from '../source/connection.ts';
import { dotenvRefusal } from '../source/dotenv-override.ts';
import { expressionAt, valuesOf, withDefinitions } from '../source/expressions.ts';
import { moduleFile, pythonCode, pythonDependencies, withModules } from '../source/python.ts';
import { type Condition, conditionAround } from '../source/python-condition.ts';
import { otherSettings } from '../source/required-variables.ts';

const assignment = /\bDATABASES(?:\[[^\]\n]+\])*(?:(?::[^=\n]+)?[ \t]*=(?!=)|\.update\()/g;
const urlReader = /\bdj_database_url\b|\b(db|db_url|dj_db_url)\(/;
/** dj-database-url and django-environ read DATABASE_URL unless the call names another variable. */
const readsDefaultUrl = /(dj_database_url\.config|\.db|\.db_url)\((?!\s*["']|[^)]*\b(env|var)\s*=)/;
const otherEngine = /sqlite|spatialite|mysql|oracle|mssql/;
const driverNote = 'Its line installs psycopg, which your dependencies lack. The app needs it too.';
const vendorCheck = `from django.db import connection; assert connection.vendor == 'postgresql', 'The settings did not select PostgreSQL'`;

export function django(folder: ProjectFolder): MigrationTool | undefined {
  const manage = pythonCode(folder, 'manage.py');
  if (!/django/i.test(manage)) return undefined;
  const usual = /DJANGO_SETTINGS_MODULE["']\s*(?:,|\]\s*=)\s*["']([\w.]+)/.exec(manage)?.[1];
  const files = folder.files().filter((path) => /(^|\/)settings(\/prod(uction)?|_prod(uction)?)?\.py$/.test(path));
  const tool = withSettings(folder, usual === undefined ? files[0] : moduleFile(folder, usual));
  if (tool.refusal === undefined) return tool;
  // The default settings module may use SQLite, so try the production one.
  const production = files.find((path) => /prod(uction)?\.py$/.test(path));
  const other = withSettings(folder, production);
  if (production === undefined || other.refusal !== undefined) return tool;
  const module = production.replace(/^src\/|\.py$/g, '').replaceAll('/', '.');
  return { ...other, ownVariables: { ...other.ownVariables, DJANGO_SETTINGS_MODULE: text(module) } };
}

function withSettings(folder: ProjectFolder, file: string | undefined): MigrationTool {
  const code = withModules(folder, file ? [file] : []);
  const dependencies = pythonDependencies(folder);
  const hasDriver = /psycopg|django.(on.)?heroku/.test(dependencies);
  const { source, variables, condition, mayBePostgres, isOnlyChoice } = readDatabases(code);
  const isPostgres =
    /postg/.test(source) || (hasDriver ? mayBePostgres : urlReader.test(source) && !/mysql/.test(dependencies));
  const { standIns, notes } = otherSettings(folder, code, variables, 'DJANGO_');
  const shell = (python: string): string =>
    [
      ...condition.unset.map((name) => `unset ${name}`),
      `${python} manage.py shell --command "${vendorCheck}"`,
      `${python} manage.py migrate --noinput`,
    ].join('\n');
  const call = isOnlyChoice ? { args: ['manage.py', 'migrate', '--noinput'] } : { shell };
  const refusal = connectionRefusal(source, variables) ?? dotenvRefusal(folder, code, variables);
  return {
    name: 'Django',
    evidence: 'manage.py',
    run: { by: 'python', program: 'python', extraPackages: hasDriver ? [] : ['psycopg[binary]'], ...call },
    variables: { ...variables, ...(needsShortScheme(code) && allAs(urlNames(variables), { is: 'postgres-url' })) },
    ownVariables: { ...condition.switches, ...standIns },
    migrations: migrationFolders(folder),
    notes: [...(hasDriver ? [] : [driverNote]), ...severalUrlsNotes(variables), ...aliasNotes(code), ...notes],
    refusal: isPostgres ? refusal : databaseRefusalIn(code + dependencies),
  };
}

/** Settings that were written for Heroku may recognise PostgreSQL only by the scheme that Heroku uses. */
const needsShortScheme = (code: string): boolean =>
  /["']postgres:\/*["']|scheme\s*[=!]=\s*["']postgres["']/.test(code) && !/["']postgresql[:/]*["']/.test(code);

const urlNames = (variables: ExpectedVariables): string[] =>
  Object.keys(variables).filter((name) => variables[name]?.is === 'url');

function severalUrlsNotes(variables: ExpectedVariables): string[] {
  const names = urlNames(variables);
  const note = `The plan points each of ${names.join(', ')} at the preview's database. Change any that stands for another database.`;
  return names.length > 1 ? [note] : [];
}

/** `migrate` works on one database at a time. */
function aliasNotes(code: string): string[] {
  const aliases = [...code.matchAll(assignment)].flatMap(({ 0: start, index }) => {
    const key = /^DATABASES\[["']([\w-]+)/.exec(start)?.[1];
    return key ?? outerKeys(expressionAt(code, index + start.length));
  });
  const others = [...new Set(aliases)].filter((alias) => alias !== 'default');
  const note = `Its line migrates only the default database, and not ${others.join(', ')}. Add a line with \`--database\` for each that previews need.`;
  return others.length > 0 ? [note] : [];
}

/** The keys of a dictionary, without those of the dictionaries in it. */
function outerKeys(dictionary: string): string[] {
  let depth = 0;
  return [...dictionary.matchAll(/[{}]|["']([\w-]+)["']\s*:/g)].flatMap(([token, key]) => {
    if (key === undefined) depth += token === '{' ? 1 : -1;
    return key !== undefined && depth === 1 ? [key] : [];
  });
}

/** The assignments to DATABASES that can select PostgreSQL. */
interface Databases {
  readonly source: string;
  readonly variables: ExpectedVariables;
  /** What leads to the first of them. */
  readonly condition: Condition;
  readonly mayBePostgres: boolean;
  /** Whether the settings have no other database to fall back on. */
  readonly isOnlyChoice: boolean;
}

function readDatabases(code: string): Databases {
  const all = [...code.matchAll(assignment)].map(({ 0: start, index }) => {
    const value = expressionAt(code, index + start.length);
    return { index, value, source: withDefinitions(code, [value]) };
  });
  const usable = all.filter(
    ({ source }) =>
      /postg/.test(source) || urlReader.test(source) || !otherEngine.test(source) || engineVariables(source).length > 0,
  );
  const source = usable.map((one) => one.source).join('\n');
  const values = usable.map(({ value }) => value);
  const condition = conditionAround(code, usable[0]?.index ?? 0);
  const isHeroku = /django_(on_)?heroku\.settings\(/.test(code);
  return {
    source,
    condition,
    variables: {
      ...condition.selectors,
      ...allAs(engineVariables(source), text('django.db.backends.postgresql')),
      ...connectionVariables(code, values),
      ...((isHeroku || readsDefaultUrl.test(source)) && { DATABASE_URL: url }),
    },
    mayBePostgres: isHeroku || usable.length > 0 || all.length === 0,
    isOnlyChoice: all.length === 1 && !otherEngine.test(code) && condition.unset.length === 0,
  };
}

const engineVariables = (source: string): string[] =>
  valuesOf(source, 'ENGINE')
    .filter((value) => !/^f?["']/.test(value))
    .flatMap(variablesIn);

/** With `*` for the app's name, so that a new app is watched too. */
function migrationFolders(folder: ProjectFolder): string[] {
  const folders = folder.files().filter((path) => /\/migrations\/[^/]+\.py$/.test(path));
  return [...new Set(folders.map((path) => posix.join(path, '../../../*/migrations')))];
}
