/** Finds the files that a shell command reaches with a wildcard, a variable, `find` or `ls`. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { captured, filesMatching, foldersAt, schemaDump, unrelatedFolder } from '../model/source-text.ts';

const wordsOf = (text: string): string[] => [...new Set(text.match(/[\w./*$-]+/g))];
const variable = /\$+(?:\w+|\{[^{}\n]*\}|\([^() \n]*\))?/g;
const choice = /\{[\w,.]+\}|\[[\w-]+\]|\?/g;
const search = /(?<![\w.-])(?:find|ls|ls-files|run-parts) ([^\n;|&)]+)/g;
const nameFilter = / -i?name (\S+)/g;
/** The wildcards of these programs would lead to the whole app. */
const housekeeping =
  /(?<![\w./-])(?:rm|rimraf|chmod|eslint|prettier|biome|ruff|tsc|swc|esbuild|jest|mocha)[ @][^\n;|&]*/g;

/** @param folder where the command runs. */
export function filesMatchedBy(tree: SourceTree, folder: string, command: string): string[] {
  const plain = command.replace(/["']/g, '').replace(housekeeping, '');
  const text = plain
    .replace(/\$\(dirname [^()]*\)/g, '.')
    .replace(variable, '$$')
    .replace(choice, '*');
  const named = namedFolders(tree, folder, plain);
  const starts = /\b(?:cd|pushd) \$/.test(text) ? [folder, ...named] : [folder];
  const matched = wordsOf(text.replace(nameFilter, ''))
    .filter((word) => isPattern(word) || (word === '*' && folder !== '.' && /\bin \*/.test(text)))
    .flatMap((word) => {
      // A leading variable stands for the working folder, or for one that the command names.
      const rest = word.replace(/^\$?\//, '');
      const bases = rest === word ? starts : [...(/\w/.test(rest) ? [folder] : []), ...named];
      return bases.flatMap((base) => filesMatching(tree, base, [rest.replace(/\$+/g, '*')]));
    });
  return [...matched, ...captured(text, search).flatMap((list) => filesFound(tree, folder, named, list))];
}

/** Leaves out `select *`, the marks of an SQL comment, and a URL such as `$HOST/$NAME`. */
const isPattern = (word: string): boolean =>
  /^(?:\$|\.)\/\*$/.test(word) || (/[*$]/.test(word) && /\w\/|\/\w|\.\w/.test(word));

function namedFolders(tree: SourceTree, folder: string, text: string): string[] {
  const names = wordsOf(text).map((word) => word.replace(/^(?:\$\w*)?[-/]/, ''));
  return foldersAt(tree, [folder], names).filter((named) => named !== '.' && !`${folder}/`.startsWith(`${named}/`));
}

/** @param list the arguments of `find` or `ls`. */
function filesFound(tree: SourceTree, folder: string, named: readonly string[], list: string): string[] {
  const [paths = ''] = list.split(/ -(?:i?name|type|exec)/);
  const isNegated = / (?:!|-not|-prune)/.test(list);
  const names = captured(list, nameFilter).map((name) => name.replace(/\\|\$/g, '*'));
  const bases = paths.includes('$') ? named : foldersAt(tree, [folder], wordsOf(paths));
  return bases.flatMap((base) => {
    const patterns = base === '.' || (names.length > 0 && !isNegated) ? names : ['*'];
    return filesMatching(
      tree,
      base,
      patterns.map((name) => `**/${name}`),
    ).filter((path) => !unrelatedFolder.test(posix.relative(base, path)) && !schemaDump.test(path));
  });
}
