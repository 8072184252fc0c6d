import { posix } from 'node:path';
import type { MigrationTool } from '../../../../../shared/adapters/definition/starter.ts';
import type { ProjectFolder } from '../../repository/project-folders.ts';
import {
  allAs,
  connectionRefusal,
  connectionVariables,
  databaseRefusalIn,
  text,
  tlsNotes,
  variablesIn,
  withNodeTls,
} from '../source/connection.ts';
import { dotenvRefusal } from '../source/dotenv-override.ts';
import { valuesOf, withDefinitions } from '../source/expressions.ts';
import {
  configFiles,
  firstFile,
  inScripts,
  pathsIn,
  scriptOption,
  scriptOptions,
  withImports,
} from '../source/javascript.ts';
import { schemaNotes } from '../source/required-variables.ts';

const keptOptions = ['--migrations-directory', '--migrations-table-name'];

/** A knexfile has one configuration, or one for each environment. The first that connects through variables is used. */
export function knex(folder: ProjectFolder): MigrationTool | undefined {
  const inScript = firstFile(folder, knexfilesInScripts(folder));
  const config = inScript ?? firstFile(folder, configFiles('knexfile'));
  if (!config) return undefined;
  const code = withImports(folder, config);
  const directory = scriptOption(folder, 'knex', '--migrations-directory');
  const options = keptOptions.flatMap((name) => scriptOptions(folder, 'knex', name).flatMap((value) => [name, value]));
  // Knex does not load tsx by itself.
  const [program = 'knex', ...entry] =
    inScripts(folder, /\btsx [\w./]*node_modules\/[\w./]*knex[\w./]*/)[0]?.split(' ') ?? [];
  const own = scriptOptions(folder, 'knex', '--env').filter((name) => /^[\w-]+$/.test(name));
  const named = ['production', 'staging', 'development', ...own].flatMap((name) => {
    const values = valuesOf(code, name);
    return values.length > 0 ? [{ args: ['--env', name], settings: withDefinitions(code, values) }] : [];
  });
  const single = { args: [], settings: /\bconnection\b/.test(config.code) ? config.code : code };
  const tools = (named.length > 0 ? named : [single]).map(
    ({ args, settings }): MigrationTool => ({
      name: 'Knex',
      evidence: config.path,
      run: {
        by: 'node',
        program,
        args: [...entry, 'migrate:latest', ...(inScript ? ['--knexfile', config.path] : []), ...options, ...args],
      },
      ...connectionOf(folder, code, settings),
      migrations: (directory ? [directory] : foldersIn(code, settings)).map((path) =>
        posix.join(posix.dirname(config.path), path),
      ),
    }),
  );
  return tools.find(({ refusal }) => refusal === undefined) ?? tools[0];
}

function connectionOf(
  folder: ProjectFolder,
  code: string,
  settings: string,
): Pick<MigrationTool, 'variables' | 'notes' | 'refusal'> {
  // An environment's own keys come before those that it inherits.
  const connection = valuesOf(settings, 'connection').slice(0, 1);
  const client = withDefinitions(code, valuesOf(settings, 'client').slice(0, 1));
  const isChosenByVariable =
    /^(\w+\s+)?(process\.)?env\.\w+\s*($|\|\||\?\?)/.test(client) && folder.packages.includes('pg');
  const isPostgres = /["'`](pg|pgnative|postgres(ql)?)["'`]/.test(client) && !/sqlite|mysql/.test(client);
  const variables = {
    ...withNodeTls(connectionVariables(code, connection)),
    ...(isChosenByVariable && allAs(variablesIn(client), text('pg'))),
  };
  if (!isPostgres && !isChosenByVariable) return { variables, refusal: databaseRefusalIn(client) };
  return {
    variables,
    notes: [...tlsNotes(withDefinitions(code, connection)), ...schemaNotes(folder, code, variables)],
    refusal: connectionRefusal(withDefinitions(code, connection), variables) ?? dotenvRefusal(folder, code, variables),
  };
}

const foldersIn = (code: string, settings: string): string[] =>
  pathsIn(code, valuesOf(withDefinitions(code, valuesOf(settings, 'migrations')), 'directory'), 'migrations');

/** Knex works in its knexfile's folder, so `--knexfile` can stand for `--cwd` and `cd`. */
function knexfilesInScripts(folder: ProjectFolder): string[] {
  const file = scriptOption(folder, 'knex', '--knexfile');
  const cwd = scriptOption(folder, 'knex', '--cwd') ?? inScripts(folder, /(?<=\bcd )[\w./-]+(?= *&&[^&]*\bknex )/)[0];
  const named = file ? [file] : [];
  // Another package gets a line of its own, which installs its dependencies.
  if (cwd === undefined || folder.hasFile(posix.join(cwd, 'package.json'))) return named;
  return [...(file ? named : configFiles('knexfile')).map((name) => posix.join(cwd, name)), ...named];
}
