/**
 * What a command reads is guessed from text, and a miss would report "unchanged". So a line also watches the migrations and
 * SQL near its own that no other line accounts for.
 */

import { posix } from 'node:path';
import { foldersUp, type SourceTree } from '../../iac/checkout/tree.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { declaredFiles } from './list.ts';
import { unrelatedFolder } from './listed-folders.ts';
import { code, contentOf, mayBeApplied, targetOf, unplaced } from './migration.ts';
import { migrationFilesIn, setAside } from './misplaced.ts';
import { schemaDump } from './read-files.ts';
import type { RecordedMigration } from './record.ts';

/** The list shares a ledger item with two records of migrations. */
const [maxFiles, maxFolders] = [500, 100];
const manifests = ['package.json', 'pyproject.toml', 'go.mod', 'Gemfile'];
const railsApp = 'config/application.rb';
const otherPurpose =
  /(?:^|\/)(?:docs?|examples?|vendor|node_modules|dist|build)\/|(?:^|[/._-])(?:seed|fixture)s?(?![a-z])/i;
const mayBeMigration = /(?:migrat[^/]*|versions)\/|(?:^|\/)v?\d[^/]*$/i;
const sqlFile = /\.(?:(?:p|pg|plpg)?sql|ddl)$/i;
const definition =
  /\b(?:(?:create|alter|drop|grant|revoke|comment on)\s(?!\s*temp)|do\s+\$|select\s+(?:cron\.|(?:\w+\.)?(?:create|add)_?\w*\())/i;
const write = /\b(?:(?:insert|merge)\s+into|delete\s+from|update\s[^;]{1,200}?\sset|truncate|copy)\s/i;
const parameter = /\$(?:\d|[{(<[/]\w)|[=(,]\s*\?|%[s(]|[\s(,=][:@][a-z]/i;
/** A tool rewrites its dump with each migration. */
const dumpText = /^SET statement_timeout|database dump|schema_migrations/m;
/** sqlc and its like name an app's queries, and may keep a table's definition beside them. */
const namedQuery = /^-- ?:?name[: ]+\w+ +:\w+/m;

function changesDatabase(sql: string): boolean {
  const statements = sql.replace(/'[^'\n]*'|--.*|\/\*[\s\S]*?(?:\*\/|$)/g, ' ');
  return (
    !namedQuery.test(sql) && (definition.test(statements) || (write.test(statements) && !parameter.test(statements)))
  );
}

const isWithin = (folder: string, folders: ReadonlySet<string>): boolean =>
  foldersUp(folder).some((one) => folders.has(one));

export type OutsideFile = RecordedMigration & { readonly name: string };

/** The other migrations in the line's package, and the SQL there that changes a database. That SQL has a `doubt`. */
export function listOutside(tree: SourceTree, line: CommandLine): OutsideFile[] {
  const root = targetOf(tree, line.path);
  const declared = new Set(declaredFiles(tree, line).map((path) => targetOf(tree, path)));
  const folders = [...new Set([...declared].map((path) => posix.dirname(path)))];
  const packageOf = (folder: string): string =>
    foldersUp(folder).find((one) => manifests.some((name) => tree.files.has(posix.join(one, name)))) ?? '.';
  const near = new Set([root, ...folders.map((folder) => posix.dirname(folder))]);
  const packages = new Set([root, ...folders].map(packageOf));
  const appOf = (folder: string): string | undefined =>
    foldersUp(folder).find((one) => tree.files.has(posix.join(one, railsApp)));
  // A Rails engine is a package of its own, whose migrations the app may run.
  const isOwn = (folder: string): boolean => packages.has(packageOf(folder)) || appOf(folder) === root;
  // The line's own path may have any name.
  const isAside = (path: string): boolean => {
    const name = posix.relative(root, path).replace(/^(?:\.\.\/)+/, '');
    return otherPurpose.test(name) || unrelatedFolder.test(name) || setAside.test(`/${name}`);
  };
  const candidates = [...tree.files.keys()]
    .filter((path) => sqlFile.test(path) || (code.test(path) && mayBeMigration.test(path)))
    .filter((path) => !declared.has(path) && mayBeApplied(tree, path) && !isAside(path));
  const byFolder = [...Map.groupBy(candidates.sort(), (path) => posix.dirname(path))]
    .filter(([folder]) => isWithin(folder, near) && isOwn(folder))
    .map(([folder, paths]) => outsideIn(tree, folder, paths))
    .filter((files) => files.length > 0)
    .slice(-maxFolders);
  // A folder's newest files sort last, and are the ones that change.
  const ranked = byFolder.flatMap((files) => files.map((file, at) => ({ file, age: files.length - at })));
  const kept = new Set(ranked.toSorted((a, b) => a.age - b.age).slice(0, maxFiles));
  return ranked.flatMap((one) => (kept.has(one) ? one.file : []));
}

function outsideIn(tree: SourceTree, folder: string, paths: readonly string[]): OutsideFile[] {
  const migrations = new Set(migrationFilesIn(tree, folder));
  return paths.flatMap((path): OutsideFile | [] => {
    if (migrations.has(path)) return unplaced(tree, path);
    const sql = sqlFile.test(path) ? contentOf(tree, path) : '';
    const isDump = schemaDump.test(path) && dumpText.test(sql);
    return !isDump && changesDatabase(sql) ? { ...unplaced(tree, path), doubt: 'unclear' } : [];
  });
}
