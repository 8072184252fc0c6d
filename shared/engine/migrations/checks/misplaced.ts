/** Finds migrations that either the line or its tool would overlook, because of where they are or how they are named. */

import { posix } from 'node:path';
import { readByMigrations } from '../guesses/index.ts';
import { listMigrations, oftenIgnored, runsInSubfolders, setAside, upMarker } from '../listing/list.ts';
import { fileOf, isSql, type Migration, newestPaths, pathOf, textOf } from '../model/migration.ts';
import { isDefinite } from '../model/record.ts';
import { hasStatement, schemaDump } from '../model/source-text.ts';
import type { Check } from '../model/tool.ts';
import { findLoaded } from '../watch/loaded-files.ts';
import type { LineCheck } from './line.ts';

/** A migration in the same folder as declared ones, which a pattern such as `db/*.js` leaves out. */
export const undeclaredSibling: Check = ({ tree, declared }) => {
  const own = new Set(declared);
  const folders = new Set(declared.map((path) => posix.dirname(path)));
  const others = [...tree.files.keys()].filter((path) => !own.has(path) && folders.has(posix.dirname(path)));
  const sibling = (others.length > 0 ? listMigrations(tree, [...declared, ...others]) : []).findLast(
    (file) => isDefinite(file) && !own.has(fileOf(file)),
  );
  return (
    sibling && {
      says: `may miss changes in ${pathOf(sibling)}, which \`migrations\` leaves out`,
      hint: 'Name the whole folder, unless another line runs that file.',
    }
  );
};

const versionOf = ({ name }: Migration): string => /^\d+/.exec(name)?.[0] ?? '';
const formOf = (file: Migration): string => `${versionOf(file).length}${posix.extname(file.name)}`;

/** A file in a subfolder whose name continues the numbering of the migrations above it. */
export const nestedFile: Check = ({ current }) => {
  const numbered = current.filter((file) => versionOf(file) !== '');
  const ordered = numbered.filter((file) => isDefinite(file) && file.position !== '');
  const series = [...Map.groupBy(ordered, ({ folder }) => folder)].map(([folder, own]) => ({
    folder,
    forms: new Set(own.map(formOf)),
    versions: own.map(versionOf),
  }));
  const continuesSeries = (file: Migration): boolean =>
    series.some(({ folder, forms, versions }) => {
      const isBelow = file.folder.startsWith(`${folder}/`) && !setAside.test(file.folder.slice(folder.length));
      const version = versionOf(file);
      return isBelow && forms.has(formOf(file)) && version > (versions[0] ?? '') && !versions.includes(version);
    });
  const nested = numbered.findLast((file) => !isDefinite(file) && continuesSeries(file));
  return (
    nested && {
      says: `may skip ${pathOf(nested)}, because most migration tools ignore subfolders`,
      hint: 'Move it beside the other migrations. If your tool reads that folder, add the folder to `migrations`.',
    }
  );
};

/** A file that is numbered like the migrations beside it, but whose extension is missing or mistyped. */
export const misnamedFile: Check = ({ tree, current }) => {
  const definite = current.filter(isDefinite);
  const isMistyped = (file: Migration): boolean =>
    !file.name.includes('.') || (/^[^.]+\.\w+$/.test(file.name) && upMarker.test(textOf(tree, file)));
  const misnamed = current
    .filter((file) => !isDefinite(file) && versionOf(file) !== '' && !file.name.endsWith('.sql') && isMistyped(file))
    .findLast((file) => {
      const beside = definite.filter(({ folder }) => folder === file.folder);
      return beside.length > 0 && !beside.map(versionOf).includes(versionOf(file));
    });
  return (
    misnamed && {
      says: `may skip ${pathOf(misnamed)}, because its extension is missing or mistyped`,
      hint: 'Give it the extension of the other migrations, or move it out of the folder.',
    }
  );
};

/** An unreleased file beside migrations that would change the database, but that nothing runs or reads. */
export const unnumberedFile: LineCheck = ({ tree, root, command, current, own }) => {
  const migrations = current.filter(isDefinite);
  // A migration such as `2_b/migration.sql` has a folder of its own.
  const folders = new Set(migrations.flatMap((file) => [file.folder, posix.dirname(fileOf(file))]));
  const found = own.filter((file) => {
    if (isDefinite(file) || !folders.has(file.folder) || oftenIgnored.test(file.name)) return false;
    const text = textOf(tree, file);
    return isSql(file.name) ? hasStatement(text) && !schemaDump.test(file.name) : runsInSubfolders(text);
  });
  if (found.length === 0) return undefined;
  const read = readByMigrations({ tree, root, migrations }, new Set());
  const named = findLoaded(tree, command, [])?.files ?? [];
  const paths = found.map(fileOf).filter((path) => !read.has(path) && !named.includes(path));
  if (paths.length === 0) return undefined;
  return {
    says: `may skip ${newestPaths(paths, 3)}, because the migrations beside it are named otherwise, and none of them reads it`,
    hint: 'Create the file with your migration tool, or move it out of the folder.',
  };
};
