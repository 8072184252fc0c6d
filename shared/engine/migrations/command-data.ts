/** Finds the SQL, data and seed files that a command or its scripts read without naming each one. */

import { posix } from 'node:path';
import { resolvePath, type SourceTree } from '../../iac/checkout/tree.ts';
import { dataFilesIn, knexfilesIn } from './helper-files.ts';
import { captured, foldersAt, sourceOf } from './imports.ts';
import { quotedPaths, unrelatedFolder } from './listed-folders.ts';
import { filesReadBy, rowsFile, schemaDump } from './read-files.ts';
import { matching } from './settings-files.ts';

const wordsOf = (text: string): string[] => [...new Set(text.match(/[\w./*-]+/g))];
const isRows = (path: string): boolean => /\.(?:\w*sql|[ct]sv)$/i.test(path);

/** The SQL and data that `scripts` may read. @param commands may pass them a folder. */
export function dataReadBy(tree: SourceTree, scripts: readonly string[], commands: string): string[] {
  const data = dataFilesIn(tree).filter((path) => /\.sql\b/i.test(path) || rowsFile.test(path));
  const sources = new Map(scripts.map((path) => [path, sourceOf(tree, path)]));
  const around = quotedPaths([...sources.values(), JSON.stringify(wordsOf(commands))].join('\n'));
  return [...sources].flatMap(([path, text]) => filesReadBy(path, text, data, around));
}

const shellVariable = /\$+(?:\w+|\{[^{}\n]*\}|\(\w+\))|\{[\w,]+\}|\[[\w-]+\]|\?/g;

/** The SQL and CSV files that a shell command finds with a wildcard, a variable, `find` or `ls`. */
export function dataMatchedBy(tree: SourceTree, folder: string, command: string): string[] {
  const text = command.replace(/["']/g, '');
  const words = wordsOf(text.replace(shellVariable, '*'));
  const paths = words.flatMap((word) => (word.includes('*') ? [] : word.replace(/^[-/]/, '')));
  const named = foldersAt(tree, [folder], [...paths, ...captured(text, /(?::-|\$\w+\/|\}\/)([\w./-]+)/g)]).filter(
    (one) => one !== '.' && !`${folder}/`.startsWith(`${one}/`),
  );
  const matched = words
    .filter((word) => word.includes('*') && (isRows(word) || word.includes('/')))
    // A leading variable stands for the working folder, or for one that the command names.
    .flatMap((word) =>
      /^\*?\//.test(word)
        ? [folder, ...named].flatMap((base) => matching(tree, base, [word.replace(/^\*?\//, '')]))
        : matching(tree, folder, [word]),
    );
  const searched = captured(text, /\b(?:find|ls) ([^\n;|&]+)/g).flatMap((list) =>
    list.includes('$') ? named : foldersAt(tree, [folder], wordsOf(list)),
  );
  const found = searched.flatMap((base) =>
    matching(tree, base, ['**/*']).filter((path) => !unrelatedFolder.test(posix.relative(base, path))),
  );
  const nested = matching(
    tree,
    folder,
    wordsOf(text).filter((word) => word.startsWith('*/') && isRows(word)),
  );
  return [...matched, ...nested, ...found.filter((path) => !schemaDump.test(path))].filter(isRows);
}

const seedPath = /(?:^|\/)(?:seed(?:s|ers)?|fixtures)[/.]/;

/** Commands that find their files by themselves. */
const usualFiles: readonly (readonly [RegExp, RegExp])[] = [
  [/\bseed:run\b|\bdb:seed:all\b/, /(?:^|\/)seed(?:s|ers)\//],
  [/\bprisma\S* db seed\b/, /(?:^|\/)prisma\/seed[/.]/],
  [/\b(?:rails|rake) (?:\S+ )?db:seed\b/, /(?:^|\/)db\/seeds[/.]/],
];

export function seedFiles(tree: SourceTree, root: string, text: string): string[] {
  const words = new Set(text.match(/[\w./-]+/g));
  const folders = new Set([...words].map((word) => resolvePath(tree, root, word)));
  const configured = new Set(/\bseed:run\b/.test(text) ? knexSeeds(tree, root) : []);
  const isLoaded = (path: string): boolean => {
    const { dir, name, base } = posix.parse(path);
    if (seedPath.test(`${dir}/`) && folders.has(dir)) return true;
    if (root !== '.' && !path.startsWith(`${root}/`)) return false;
    if (words.has('loaddata')) return dir.endsWith('fixtures') && (words.has(name) || words.has(base));
    if (words.has('--specific')) return words.has(base);
    return configured.has(path) || usualFiles.some(([call, own]) => call.test(text) && own.test(path));
  };
  return [...tree.files.keys()].filter(
    (path) => (seedPath.test(path) || configured.has(path)) && !path.endsWith('.md') && isLoaded(path),
  );
}

/** The files in each knexfile's `seeds.directory`. */
const knexSeeds = (tree: SourceTree, root: string): string[] =>
  knexfilesIn(tree, root).flatMap((path) =>
    captured(sourceOf(tree, path), /\bseeds["']?: *\{[^{}]*?\bdirectory["']?:([^:\n]*)/g).flatMap((value) => {
      const names = captured(value, /["'`}]\/?([\w./-]+)(?=["'`])/g);
      const folders = value.includes('[') ? names : [names.join('/')].filter(Boolean);
      return matching(
        tree,
        posix.dirname(path),
        folders.map((folder) => `${folder}/*`),
      );
    }),
  );
