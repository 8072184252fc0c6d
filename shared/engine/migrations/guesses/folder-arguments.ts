/** Finds the files in the folders that a shell command passes to a program. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { isSql } from '../model/migration.ts';
import { captured, filesAt, filesMatching, foldersAt, schemaDump, sourceOf } from '../model/source-text.ts';
import { isShell } from './imports.ts';
import { listsFolder } from './read-files.ts';

/** The value of an option or a variable, or a word with a slash. A plain word is more often a subcommand, such as the `db` in `db seed`. */
const pathArgument =
  /(?:\s-(?!(?:[CFw]|-prefix|-cwd|-filter|-workspace)\b)[\w-]+[ =]|(?:DIR|FOLDER|_PATH)=|(?<!\bcd)\s(?=["']?[\w.-]+\/))["']?([\w.][\w./-]*)(?![^\s"'])/g;

/** All files count for code that lists folders. For an unknown program, only SQL and numbered files do. */
export function inFolderArguments(tree: SourceTree, folder: string, text: string): string[] {
  const filesIn = (names: readonly string[]): string[] =>
    foldersAt(tree, [folder], names)
      .filter((named) => named !== folder && named !== '.')
      .flatMap((named) => filesMatching(tree, named, ['*']))
      .filter((path) => !schemaDump.test(path));
  const lists = (path: string): boolean =>
    listsFolder.test(sourceOf(tree, path)) || (isShell(path) && /\$\{?[1-9@]/.test(sourceOf(tree, path)));
  return text.split(/[\n;|&]/).flatMap((call) => {
    const words = call.match(/[\w./-]+/g) ?? [];
    const at = words.findIndex((word) => filesAt(tree, [folder], [word]).some(lists));
    if (at >= 0 || listsFolder.test(call)) return filesIn(words.slice(at + 1));
    return filesIn(captured(call, pathArgument)).filter((path) => isSql(path) || /^\d/.test(posix.basename(path)));
  });
}
