/** Guesses the modules that code loads by a computed name, or by listing a folder. */

import { posix } from 'node:path';
import { foldersUp, type SourceTree } from '../../../iac/checkout/tree.ts';
import { captured, filesMatching, foldersAt, sourceOf, unrelatedFolder } from '../model/source-text.ts';
import { anyTool } from '../tools/registry.ts';
import { computingLanguage, importsOf } from './imports.ts';
import { listsFolder, recursion, withoutLabels } from './read-files.ts';

const staticImport = /\b(?:from |require\()["'][^"'\n]*["'](?! *\+)/g;
const quotedName = /["'`}]\/?([\w./-]+)(?=["'`$#{*%])/g;
const testFile = /\.(?:test|spec|d)\.\w+$|(?:^|\/)test_[^/]*$/;

/** @param others the loaded files. One that imports `path` may pass it the folder. */
export function computedImportsOf(tree: SourceTree, root: string, path: string, others: readonly string[]): string[] {
  const code = sourceOf(tree, path);
  const language = computingLanguage(path, code);
  if (!language) return [];
  const patterns = recursion.test(code) ? ['**/*'] : ['*', '*/index.*', '*/__init__.py'];
  const modulesIn = (folders: readonly string[]): string[] =>
    folders.flatMap((folder) =>
      filesMatching(tree, folder, patterns).filter(
        (file) =>
          language.extension.test(file) && !testFile.test(file) && !unrelatedFolder.test(file.slice(folder.length)),
      ),
    );
  const calls = code.split('\n').filter((line) => language.computedImport.test(line));
  const isMigration = /^\d/.test(posix.basename(path)) || anyTool(({ inputs }) => inputs?.predecessors?.test(code));
  // Outside its import calls, a helper often lists the app's plug-ins. A migration has no such list.
  const names = namesIn(isMigration ? code : calls.join('\n'));
  const named = names
    .filter((name) => /\w$/.test(name))
    .flatMap((name) => language.modules(tree, basesOf(root, path), name));
  if (!listsFolder.test(code)) {
    const prefixes = names.filter((name) => /\w[./]$/.test(name));
    return [...named, ...modulesIn(foldersNamed(tree, root, path, prefixes))];
  }
  const listedBy = (file: string): string[] => modulesIn(foldersQuotedBy(tree, root, file));
  const own = [...listedBy(path), ...modulesIn(listedPackages(tree, root, path, code))];
  const callers = own.length > 0 ? [] : others.filter((file) => importsOf(tree, root, file).includes(path));
  return [...named, ...own, ...callers.flatMap(listedBy)];
}

export const foldersQuotedBy = (tree: SourceTree, root: string, path: string): string[] =>
  foldersNamed(tree, root, path, namesIn(sourceOf(tree, path)));

const basesOf = (root: string, path: string): string[] => [...foldersUp(posix.dirname(path)), root];

/** The quoted names. `join('db', 'views')` also gives `db/views`. */
export function namesIn(code: string): string[] {
  const text = withoutLabels(code).replace(staticImport, '');
  return captured(`${text}\n${text.replace(/["']\s*[,/]\s*["']/g, '/')}`, quotedName).filter((name) => /\w/.test(name));
}

/** Each name leads to the nearest such folder. One that contains another is only the start of a path. */
function foldersNamed(tree: SourceTree, root: string, path: string, names: readonly string[]): string[] {
  const folders = names.flatMap((name) =>
    foldersAt(tree, basesOf(root, path), [name, name.replace(/\b\./g, '/')]).slice(0, 1),
  );
  return folders.filter((folder) => !folders.some((other) => other.startsWith(`${folder}/`)));
}

const listsOwnFolder =
  /(?:readdir\w*|listdir|iter_modules|walk_packages)\((?:__dirname|import\.meta\.dirname|__path__|[\w.[]*dirname\(__file__)|__file__\)(?:\.resolve\(\))?\.parent\.(?:r?glob|iterdir)/;

/** The file's own folder if it lists that, and each imported Python package whose `__path__` it uses. */
function listedPackages(tree: SourceTree, root: string, path: string, code: string): string[] {
  const names = captured(code, /\b(\w+)\.__path__/g);
  const imported = importsOf(tree, root, path).filter((file) =>
    names.some((name) => `/${file}`.endsWith(`/${name}/__init__.py`)),
  );
  return [...imported, ...(listsOwnFolder.test(code) ? [path] : [])].map((file) => posix.dirname(file));
}
