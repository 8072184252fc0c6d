/**
 * What a command reads is guessed from text, and a miss would report "unchanged". So a line also watches the migrations and
 * SQL near its own that no other line accounts for.
 */

import { posix } from 'node:path';
import { foldersUp, type SourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { declaredFiles, migrationFilesIn, setAside } from '../listing/list.ts';
import { codeFile, contentOf, mayBeApplied, targetOf } from '../model/migration.ts';
import type { RecordedMigration } from '../model/record.ts';
import { schemaDump, unrelatedFolder } from '../model/source-text.ts';
import { unplaced } from '../model/tool.ts';
import { fromTools } from '../tools/registry.ts';

/** The list shares a ledger item with two records of migrations. */
const [maxFiles, maxFolders] = [500, 100];
const manifests = ['package.json', 'pyproject.toml', 'go.mod', 'Gemfile'];
const appMarkers = fromTools(({ inputs }) => inputs?.appMarker);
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
  foldersUp(folder).some((above) => folders.has(above));

export type OutsideFile = RecordedMigration & { readonly name: string };

/** The other migrations in the line's package, and the SQL there that changes a database. That SQL is `unclear`. */
export function listOutside(tree: SourceTree, line: CommandLine): OutsideFile[] {
  const root = targetOf(tree, line.path);
  const declared = new Set(declaredFiles(tree, line).map((path) => targetOf(tree, path)));
  const folders = [...new Set([...declared].map((path) => posix.dirname(path)))];
  const nearestWith = (names: readonly string[], folder: string): string | undefined =>
    foldersUp(folder).find((above) => names.some((name) => tree.files.has(posix.join(above, name))));
  const packageOf = (folder: string): string => nearestWith(manifests, folder) ?? '.';
  const near = new Set([root, ...folders.map((folder) => posix.dirname(folder))]);
  const packages = new Set([root, ...folders].map(packageOf));
  const isOwn = (folder: string): boolean =>
    packages.has(packageOf(folder)) || nearestWith(appMarkers, folder) === root;
  // The line's own path may have any name.
  const isAside = (path: string): boolean => {
    const name = posix.relative(root, path).replace(/^(?:\.\.\/)+/, '');
    return otherPurpose.test(name) || unrelatedFolder.test(name) || setAside.test(`/${name}`);
  };
  const candidates = [...tree.files.keys()]
    .filter((path) => sqlFile.test(path) || (codeFile.test(path) && mayBeMigration.test(path)))
    .filter((path) => !declared.has(path) && mayBeApplied(tree, path) && !isAside(path));
  const byFolder = [...Map.groupBy(candidates.sort(), (path) => posix.dirname(path))]
    .filter(([folder]) => isWithin(folder, near) && isOwn(folder))
    .map(([folder, paths]) => outsideIn(tree, folder, paths))
    .filter((files) => files.length > 0)
    .slice(-maxFolders);
  // A folder's newest files sort last, and are the ones that change.
  const ranked = byFolder.flatMap((files) => files.map((file, at) => ({ file, age: files.length - at })));
  const kept = new Set(ranked.toSorted((a, b) => a.age - b.age).slice(0, maxFiles));
  return ranked.flatMap((entry) => (kept.has(entry) ? entry.file : []));
}

function outsideIn(tree: SourceTree, folder: string, paths: readonly string[]): OutsideFile[] {
  const migrations = new Set(migrationFilesIn(tree, folder));
  return paths.flatMap((path): OutsideFile | [] => {
    if (migrations.has(path)) return unplaced(tree, path);
    const sql = sqlFile.test(path) ? contentOf(tree, path) : '';
    const isDump = schemaDump.test(path) && dumpText.test(sql);
    return !isDump && changesDatabase(sql) ? { ...unplaced(tree, path), caveat: 'unclear' } : [];
  });
}
