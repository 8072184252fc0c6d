import { posix } from 'node:path';
import type { MigrationTool } from '../../../../../shared/adapters/definition/starter.ts';
import type { ProjectFolder } from '../../repository/project-folders.ts';
import { databaseRefusalIn, databaseVariables, text, url, variablesIn } from '../source/connection.ts';
import { goSources, hasPostgresModule, taskText } from '../source/go.ts';

const defaultVersion = 'v3.26.0';
/** Leaving out these drivers saves most of the download and the build. */
const unusedDrivers = ['clickhouse', 'libsql', 'mssql', 'mysql', 'sqlite3', 'vertica', 'ydb'];

function packageFor(goMod: string): string {
  const version = /pressly\/goose\/v3 (v[\w.-]+)/.exec(goMod)?.[1] ?? defaultVersion;
  return `-tags=${unusedDrivers.map((name) => `no_${name}`).join(',')} github.com/pressly/goose/v3/cmd/goose@${version}`;
}

/** goose has no configuration file, so its line chooses the connection. The app's variables come from its Go code. */
export function goose(folder: ProjectFolder): MigrationTool | undefined {
  if (!folder.hasFile('go.mod')) return undefined;
  const files = folder.files();
  const read = (path: string): string => folder.read(path) ?? '';
  const sources = goSources(folder);
  const inGo = sources.filter((path) => /goose\.Add(Named)?Migration/.test(read(path)));
  const inSql = files.filter((path) => /(^|\/)\d+_[^/]*\.sql$/.test(path) && /^--\s*\+goose up/im.test(read(path)));
  const folders = [...new Set([...inSql, ...inGo].map(posix.dirname))];
  const likely = folders.filter((path) => !/sqlite|mysql|clickhouse|seed/.test(path));
  const migrations = likely.find((path) => /postgres|\bpg\b/.test(path)) ?? likely[0] ?? folders[0];
  if (migrations === undefined) return undefined;
  const code = sources.map(read).join('\n');
  const calls =
    [taskText(folder), code]
      .join('\n')
      .match(/goose.*/gi)
      ?.join('\n') ?? '';
  const table = /(?:-table[ =]|SetTableName\(|GOOSE_TABLE ?[:?]?= ?)"?([\w.]+)(?![\w.)])/.exec(calls)?.[1];
  const isPostgres = /postgres|pgx/i.test(calls) || (hasPostgresModule(folder) && !/sqlite|mysql/i.test(calls));
  const others = likely.filter((path) => path !== migrations);
  return {
    name: 'goose',
    evidence: migrations,
    run: {
      by: 'go',
      program: 'goose',
      from: packageFor(read('go.mod')),
      args: ['-dir', migrations, ...(table ? ['-table', table] : []), 'up'],
    },
    variables: databaseVariables(variablesIn(code)),
    ownVariables: { GOOSE_DRIVER: text('postgres'), GOOSE_DBSTRING: url },
    migrations: [migrations],
    notes: others.length > 0 ? [`Its line does not run the migrations in ${others.join(', ')}.`] : [],
    ...(inGo.length > 0 && { refusal: 'own-program' }),
    ...(!(isPostgres && likely.length > 0) && { refusal: databaseRefusalIn(calls + migrations + read('go.mod')) }),
  };
}
