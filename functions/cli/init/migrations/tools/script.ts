import type { MigrationTool } from '../../../../../shared/adapters/definition/starter.ts';
import { commandsReached } from '../../repository/install-scripts.ts';
import { isOwnFile, type ProjectFolder, scriptsOf, variablesOf } from '../../repository/project-folders.ts';
import { partsAmong, urlsAmong } from '../source/connection.ts';
import { migrationFoldersIn } from '../source/migration-folders.ts';
import { scriptConnection } from '../source/script-connection.ts';
import { scriptNames, stepsOf } from '../source/script-steps.ts';

/** Words of scripts that write migrations, ask questions, drop data or choose a database themselves. */
const unsafeScript =
  /\b(dev|reset|push|drop|create|prod|production|override|overload|doppler|infisical|op run)\b|:\/\//;

/** A package.json script that applies migrations. It also gets every likely name, so that no `.env` file supplies one. */
export function migrationScript(folder: ProjectFolder): MigrationTool | undefined {
  const scripts = scriptsOf(folder);
  const present = scriptNames.filter((name) => name in scripts);
  const commandsOf = (name: string): string => commandsReached(Object.entries(scripts), [name]).join('\n');
  const safe = present.find((name) => !unsafeScript.test(commandsOf(name)));
  const script = safe ?? present[0];
  if (script === undefined) return undefined;
  const inScript = [...commandsOf(script).matchAll(/\$\{?([A-Z]\w*)/g)].map(([, name = '']) => name);
  const likely = variablesOf(folder).filter((name) => /^((DATABASE|DB|DIRECT|POSTGRES)_|PG)/.test(name));
  const usesOther =
    folder.packages.some((name) => /sqlite|libsql|mysql|mongo/.test(name)) && !hasPostgresDriver(folder);
  const connection = scriptConnection(folder, stepsOf(scripts, script));
  const folders = migrationFoldersIn(folder.files()).filter((path) => isOwnFile(folder, path));
  return {
    name: `Script ${script}`,
    evidence: 'package.json',
    run: { by: 'script', program: script, args: [] },
    ...connection,
    notes: [historyNote(folders)],
    ownVariables: { ...urlsAmong(['DATABASE_URL', ...inScript, ...likely]), ...partsAmong(likely) },
    migrations: folders.length === 1 ? folders : [],
    ...(usesOther && { refusal: 'other-database' }),
    ...(!safe && { refusal: 'unsafe-script' }),
  };
}

function historyNote(likely: readonly string[]): string {
  if (likely.length === 1)
    return `Check that it runs the migrations in ${likely[0]}. Otherwise correct its line's \`migrations\`.`;
  const hint = likely.length > 0 ? ` Check that it runs those in ${likely.join(', ')}.` : '';
  return `Name the script's folders in its line's \`migrations\`, or an edited migration is reported as applied without running.${hint}`;
}

export const hasPostgresDriver = ({ packages }: ProjectFolder): boolean =>
  packages.some(
    (name) =>
      !/^@(types|opentelemetry)\//.test(name) &&
      /^(pg|pg-promise|slonik|graphile-migrate|postgres-migrations)$|(^|[/-])postgres(ql)?$|[/-]pg$/.test(name),
  );
