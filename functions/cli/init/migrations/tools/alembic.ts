import { posix } from 'node:path';
import type {
  ExpectedVariables,
  MigrationTool,
  ProgramCall,
} from '../../../../../shared/adapters/definition/starter.ts';
import { isOwnFile, type ProjectFolder } from '../../repository/project-folders.ts';
import {
  connectionRefusal,
  connectionVariables,
  databaseRefusalIn,
  databaseVariables,
  text,
  variablesIn,
} from '../source/connection.ts';
import { dotenvRefusal } from '../source/dotenv-override.ts';
import { definitionsOf, expressionsAfter, withDefinitions } from '../source/expressions.ts';
import { moduleFile, pythonCode, pythonDependencies, withModules } from '../source/python.ts';
import { otherSettings } from '../source/required-variables.ts';
import { alembicSection } from './alembic-ini.ts';

/** The places at which env.py gives Alembic a connection other than that of alembic.ini. */
const connectionSetter =
  /(?<!get_main_option\(\s*)["']sqlalchemy\.url["']\s*(?:,|:|\]\s*=)|\bcreate_(?:async_)?engine\(|\bset_section_option(?=\()|engine_from_config(?=\()|\bwith (?=[\w.()]+\.(?:connect|begin)\()/g;
const flaskSetter = /\bSQLALCHEMY_DATABASE_URI(?:["']\]?)?\s*[=:]/g;

/** Alembic, also as Flask-Migrate runs it. */
export function alembic(folder: ProjectFolder): MigrationTool | undefined {
  const nested = nestedConfig(folder);
  const section = alembicSection(folder.read(nested ?? 'alembic.ini') ?? '');
  const ini = [section.text, folder.read('pyproject.toml') ?? ''].join('\n');
  const configured = pathsOf(ini, 'script_location')[0]?.replace(':', '/');
  const ofFlask = flaskFolder(folder, configured === undefined);
  const isFlask = ofFlask !== undefined;
  const scripts = ofFlask ?? configured;
  if (scripts === undefined) return undefined;
  const evidence = posix.join(scripts, 'env.py');
  if (!folder.hasFile(evidence)) return undefined;
  const app = isFlask ? flaskApp(folder) : undefined;
  const files = isFlask ? flaskFiles(folder, app) : [evidence];
  const named = namedModules(folder, withModules(folder, files));
  const code = withModules(folder, [...files, ...named]);
  const values = isFlask ? flaskValues(code) : expressionsAfter(onlineCode(folder, evidence), connectionSetter);
  const source = withDefinitions(code, values);
  const dependencies = pythonDependencies(folder);
  // Flask may load any of its configurations, so each one's variables are set.
  const read = [...named.map((path) => pythonCode(folder, path)), code].flatMap((one) =>
    Object.entries(connectionVariables(one, isFlask ? flaskValues(code, one) : values)),
  );
  const variables = withDriver(Object.fromEntries(read), driverOf(folder, code, dependencies));
  const fixedUrl = Object.keys(variables).length > 0 ? '' : (/^sqlalchemy\.url\s*=\s*(\S*)/m.exec(ini)?.[1] ?? '');
  const isPostgres =
    /psycopg|asyncpg|pg8000|postgres/.test(dependencies + source + fixedUrl) && !/^(sqlite|mysql)/.test(fixedUrl);
  const { standIns, notes } = otherSettings(folder, code, variables);
  const versions = pathsOf(ini, 'version_locations');
  return {
    name: 'Alembic',
    evidence,
    run: upgradeCall(
      isFlask ? ['flask', 'db'] : ['alembic', ...(nested ? ['-c', nested] : []), ...section.args],
      isFlask && scripts !== 'migrations' ? ['--directory', scripts] : [],
      source + ini,
      targetOf(folder, scripts),
    ),
    variables,
    ownVariables: { ...standIns, ...(app !== undefined && { FLASK_APP: text(app) }) },
    migrations: versions.length > 0 ? versions.flatMap((path) => path.split(':')) : [posix.join(scripts, 'versions')],
    notes: [...section.notes, ...notes],
    refusal: isPostgres
      ? (namedRefusal(folder, named) ??
        connectionRefusal(`${source}\n"${fixedUrl}"`, variables) ??
        dotenvRefusal(folder, code, variables))
      : databaseRefusalIn(dependencies + source + fixedUrl),
  };
}

/** Flask-Migrate's folder, which may be inside the application's package. */
function flaskFolder(folder: ProjectFolder, searchesBelow: boolean): string | undefined {
  const below = searchesBelow ? folder.files().filter((path) => /^[\w./-]+\/env\.py$/.test(path)) : [];
  const own = below.filter((path) => isOwnFile(folder, path) && /\balembic\b/.test(pythonCode(folder, path)));
  const env = ['migrations/env.py', ...own].find((path) => /\bcurrent_app\b/.test(pythonCode(folder, path)));
  return env && posix.dirname(env);
}

/** An alembic.ini further down whose paths start in this folder, and not in its own. */
function nestedConfig(folder: ProjectFolder): string | undefined {
  if (folder.hasFile('alembic.ini')) return undefined;
  return folder
    .files()
    .filter((path) => /^[\w./-]+\/alembic\.ini$/.test(path))
    .find((path) => {
      const env = posix.join(pathsOf(folder.read(path) ?? '', 'script_location')[0] ?? '.', 'env.py');
      return folder.hasFile(env) && !folder.hasFile(posix.join(path, '..', env));
    });
}

const pathsOf = (ini: string, key: string): string[] =>
  new RegExp(`^${key}\\s*=([^#\\n]*(?:\\n[ \\t]+[^#=\\n]+$)*)`, 'm')
    .exec(ini)?.[1]
    ?.replaceAll('%(here)s', '.')
    .match(/[\w./:-]+/g) ?? [];

/** A URL that only the offline mode uses connects to nothing. */
const onlineCode = (folder: ProjectFolder, path: string): string =>
  pythonCode(folder, path).replace(/^def run_migrations_offline.*\n(?:[ \t].*\n|\n)*/m, '');

/** Labelled branches are meant to have a head each. Otherwise a second head is a conflict, which should fail. */
const targetOf = (folder: ProjectFolder, scripts: string): string =>
  folder
    .files()
    .filter((path) => path.startsWith(posix.join(scripts, '/')) && path.endsWith('.py'))
    .some((path) => /^branch_labels\b.*=.*["']/m.test(pythonCode(folder, path)))
    ? 'heads'
    : 'head';

/** If the configuration can also select SQLite, the command first checks where Alembic connects. */
function upgradeCall(
  [program, ...group]: readonly [string, ...string[]],
  options: readonly string[],
  configuration: string,
  target: string,
): ProgramCall {
  if (!/sqlite/.test(configuration)) return { by: 'python', program, args: [...group, 'upgrade', ...options, target] };
  function shell(start: string): string {
    const call = (action: string): string => [start, ...group, action, ...options].join(' ');
    const check = `${call('current')} --verbose | grep -c ' for postgres' || { echo 'Alembic did not connect to PostgreSQL'; exit 1; }`;
    return `${check}\n${call('upgrade')} ${target}`;
  }
  return { by: 'python', program, shell };
}

/** The file that creates the application, if Flask would not find it by itself. */
function flaskApp(folder: ProjectFolder): string | undefined {
  if (['app.py', 'wsgi.py'].some(folder.hasFile) || /FLASK_APP/.test(folder.read('.flaskenv') ?? '')) return undefined;
  return folder
    .files()
    .find(
      (path) =>
        /^(src\/)?\w+(\/__init__)?\.py$/.test(path) &&
        /^(app = (Flask|create_app)|def create_app)\(/m.test(pythonCode(folder, path)),
    );
}

/** Flask often loads its configuration by name instead of importing it. */
const flaskFiles = (folder: ProjectFolder, app: string | undefined): string[] => [
  ...(app ? [app] : ['app', 'wsgi'].flatMap((name) => moduleFile(folder, name) ?? [])),
  ...folder.files().filter((path) => /^(\w+\/)?(config|settings|__init__)\.py$/.test(path)),
];

/** The files behind `from_object('shop.settings')` and `from_object('shop.settings.Config')`. */
const namedModules = (folder: ProjectFolder, code: string): string[] =>
  [...code.matchAll(/\.from_object\(\s*["']([\w.]+)/g)]
    .filter(([, name = '']) => !/\btest/i.test(name))
    .flatMap(([, name = '']) => moduleFile(folder, name) ?? moduleFile(folder, name.replace(/\.\w+$/, '')) ?? []);

/** One module with only a fixed connection is enough, because it may be the one that loads. */
const namedRefusal = (folder: ProjectFolder, paths: readonly string[]): MigrationTool['refusal'] =>
  paths
    .map((path) => pythonCode(folder, path))
    .map((code) => connectionRefusal(code, databaseVariables(variablesIn(code))))
    .find((refusal) => refusal === 'fixed-connection');

/** The values of Flask's setting, also where it copies another of `module` with `config.get('NAME')`. */
const flaskValues = (code: string, module = code): string[] =>
  expressionsAfter(code, flaskSetter).flatMap((value) => {
    const copied = /\.config(?:\.get\(|\[)["'](\w+)/.exec(value)?.[1];
    return [value, ...(copied ? definitionsOf(module, copied) : [])];
  });

/** The driver that the URL's scheme must name. Undefined if a plain `postgresql://` works. */
function driverOf(folder: ProjectFolder, code: string, dependencies: string): string | undefined {
  const addsDriver =
    /\.(?:replace|sub)\([^()]*,\s*["']postgresql\+|drivername\s*=/.test(code) &&
    !/\.replace\(\s*["'](postgresql)?\+/.test(code);
  // asyncpg refuses the `sslmode` of a plain URL.
  if (addsDriver) return /["']postgresql\+asyncpg/.test(code) && !/sslmode/.test(code) ? 'asyncpg' : undefined;
  const examples = [folder, folder.top()].flatMap(({ dotenv, read }) => [...dotenv.keys()].map(read));
  const named = /postgresql\+(psycopg2?|asyncpg|pg8000)\b/.exec([...examples, code].join('\n'))?.[1];
  if (named) return named;
  if (/async_engine/.test(code) && /asyncpg/.test(dependencies)) return 'asyncpg';
  if (!/psycopg2/.test(dependencies)) return (/psycopg|asyncpg/.exec(dependencies) ?? /pg8000/.exec(dependencies))?.[0];
  // psycopg2 is the default before SQLAlchemy 2.1. An app that hands the URL to asyncpg itself needs the plain scheme.
  return /asyncpg|sqlalchemy\S*==(1|2\.0)\./.test(dependencies) ? undefined : 'psycopg2';
}

/** env.py often swaps asyncpg for psycopg. No URL parameter asks both for TLS, but both read PGSSLMODE. */
const withDriver = (variables: ExpectedVariables, driver: string | undefined): ExpectedVariables => ({
  ...Object.fromEntries(
    Object.entries(variables).map(([name, expected]) => [
      name,
      driver && expected.is === 'url' ? { is: 'driver-url', driver } : expected,
    ]),
  ),
  ...(driver === 'asyncpg' && Object.keys(variables).length > 0 && { PGSSLMODE: text('require') }),
});
