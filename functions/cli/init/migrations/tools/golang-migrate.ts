import { posix } from 'node:path';
import type { MigrationTool } from '../../../../../shared/adapters/definition/starter.ts';
import type { ProjectFolder } from '../../repository/project-folders.ts';
import { databaseRefusalIn, databaseVariables, variablesIn } from '../source/connection.ts';
import { goSources, hasPostgresModule, taskText } from '../source/go.ts';

const module = 'github.com/golang-migrate/migrate/v4';

/** It has no configuration file, so its line chooses the connection. Several folders or another history table get no line. */
export function golangMigrate(folder: ProjectFolder): MigrationTool | undefined {
  const goMod = folder.read('go.mod');
  if (goMod === undefined) return undefined;
  const tasks = taskText(folder);
  if (!goMod.includes(module) && !/\bmigrate\s.*-database\b/.test(tasks)) return undefined;
  const files = folder.files().filter((path) => /^([\w.-]+\/)+\d+_[^/]*\.up\.sql$/.test(path));
  const [migrations, other] = new Set(files.map(posix.dirname));
  if (migrations === undefined || other !== undefined) return undefined;
  const code = goSources(folder)
    .map((path) => folder.read(path))
    .join('\n');
  if (/x-migrations-table|MigrationsTable:/.test(tasks + code)) return undefined;
  const drivers = code.match(/(?<=migrate\/v4\/database\/)\w+/g) ?? [];
  const isPostgres =
    drivers.length > 0 ? drivers.some((name) => /^(postgres|pgx)$/.test(name)) : hasPostgresModule(folder);
  return {
    name: 'golang-migrate',
    evidence: migrations,
    run: {
      by: 'go',
      program: 'migrate',
      from: `-tags=postgres ${module}/cmd/migrate@v4.19.1`,
      shell: (start) => `${start} -path ${migrations} -database "$MIGRATE_DATABASE" up`,
    },
    variables: databaseVariables(variablesIn(code)),
    ownVariables: { MIGRATE_DATABASE: { is: 'postgres-url' } },
    migrations: [migrations],
    ...(!isPostgres && { refusal: databaseRefusalIn(drivers.join() + goMod) }),
  };
}
