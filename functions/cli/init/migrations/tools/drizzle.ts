import type { MigrationTool } from '../../../../../shared/adapters/definition/starter.ts';
import type { ProjectFolder } from '../../repository/project-folders.ts';
import { connectionRefusal, connectionVariables, dialectRefusal, tlsNotes, withNodeTls } from '../source/connection.ts';
import { dotenvRefusal } from '../source/dotenv-override.ts';
import { textOf, valuesOf, withDefinitions } from '../source/expressions.ts';
import {
  configFiles,
  firstFile,
  hasScript,
  inScripts,
  pathsIn,
  scriptOptions,
  withImports,
} from '../source/javascript.ts';
import { schemaNotes } from '../source/required-variables.ts';

const pushNote =
  'It has no migrations, so its line runs `push`, which can report success without applying a rename. Once you add some, change that to `migrate` and set `migrations`.';

/** `drizzle-kit migrate` came with 0.21. */
const lacksMigrate = ({ read }: ProjectFolder): boolean =>
  /"drizzle-kit":\s*"[~^]?0\.(1?\d|20)\b/.test(read('package.json') ?? '');

/** Before 0.21, `driver` named the database. Now it names a way to reach it, such as PGlite or Aurora's Data API. */
function databaseRefusal(dialect: string | undefined, driver: string | undefined): MigrationTool['refusal'] {
  if (dialectRefusal(dialect) || !dialectRefusal(driver)) return dialectRefusal(dialect);
  return dialect !== undefined || driver === 'aws-data-api' || driver === 'pglite' ? 'other-driver' : 'other-database';
}

/** The default file comes first, unless every script that migrates names another. */
function configPaths(folder: ProjectFolder): string[] {
  const usesDefault = inScripts(folder, /drizzle-kit migrate(?![^&|;]* --config)/).length > 0;
  return [
    ...(usesDefault ? [] : scriptOptions(folder, 'drizzle-kit migrate', '--config')),
    ...configFiles('drizzle.config'),
    ...scriptOptions(folder, 'drizzle-kit (?:migrate|push|generate)', '--config'),
  ];
}

export function drizzle(folder: ProjectFolder): MigrationTool | undefined {
  const config = firstFile(folder, configPaths(folder));
  if (!config) return undefined;
  const code = withImports(folder, config);
  const credentials = valuesOf(config.code, 'dbCredentials').flatMap((one) => [one, ...valuesOf(one, 'url')]);
  const variables = withNodeTls(connectionVariables(code, credentials));
  const connection = withDefinitions(code, credentials);
  const [computed = 'drizzle'] = pathsIn(code, valuesOf(config.code, 'out'), 'drizzle');
  const migrations = textOf(config.code, 'out') ?? computed;
  const pushes = !folder.hasFolder(migrations) && hasScript(folder, /drizzle-kit push/);
  const option = /^drizzle\.config\.(ts|js|json)$/.test(config.path) ? [] : [`--config=${config.path}`];
  return {
    name: 'Drizzle',
    evidence: config.path,
    run: { by: 'node', program: 'drizzle-kit', args: [...(pushes ? ['push', '--force'] : ['migrate']), ...option] },
    variables,
    migrations: pushes ? [] : [migrations],
    notes: [...(pushes ? [pushNote] : []), ...tlsNotes(connection), ...schemaNotes(folder, code, variables)],
    refusal:
      databaseRefusal(textOf(config.code, 'dialect'), textOf(config.code, 'driver')) ??
      (lacksMigrate(folder) ? 'old-version' : undefined) ??
      connectionRefusal(connection, variables) ??
      dotenvRefusal(folder, code, variables),
  };
}
