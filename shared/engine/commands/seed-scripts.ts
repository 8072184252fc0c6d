import { posix } from 'node:path';
import { digestFiles } from '../../iac/checkout/file-sets.ts';
import { resolvePath, type SourceTree } from '../../iac/checkout/tree.ts';
import { sha256 } from '../../json/sha256.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { dataMatchedBy, dataReadBy, seedFiles } from '../migrations/command-data.ts';
import { importsOf, sourceOf } from '../migrations/imports.ts';
import { quotedPaths } from '../migrations/listed-folders.ts';
import { calledCommands, isCode } from '../migrations/loaded-files.ts';
import { withoutAppLabels } from '../migrations/read-files.ts';
import { managementCommands, matching } from '../migrations/settings-files.ts';
import { scriptsIn } from './destroy-scripts.ts';

/** Covers the scripts and files that `run` names, what they name or list in turn, and a tool's usual seed files. */
export function digestScripts(tree: SourceTree, { path, run }: Pick<CommandLine, 'path' | 'run'>): string {
  const text = calledCommands(tree, path, run);
  const scripts = scriptsIn(tree, { path, text });
  // A large file has no text in `scripts`.
  const files = [...scripts.keys()]
    .flatMap((word) => resolvePath(tree, path, word) ?? [])
    .filter((one) => tree.files.has(one));
  const named = [...files, ...seedFiles(tree, path, text), ...matching(tree, path, managementCommands(text))];
  const data = named.filter(isCode).flatMap((script) => dataOf(tree, path, script, text));
  const others = [...new Set([...dataMatchedBy(tree, path, text), ...data])].filter((one) => !named.includes(one));
  const digest = digestFiles(tree, [...named, ...others]);
  return sha256(JSON.stringify([text, [...scripts.values()], digest])).slice(0, 16);
}

/**
 * What a seed script reads, itself or through a helper. A wrong guess would warn on every run, so the file must be
 * beside the script, or the script or the command must name it or its folder.
 */
function dataOf(tree: SourceTree, root: string, script: string, commands: string): string[] {
  const names = [...quotedPaths(withoutAppLabels(sourceOf(tree, script))), ...(commands.match(/\w[\w./-]*\w/g) ?? [])];
  const isNamed = (path: string): boolean =>
    posix.dirname(path) === posix.dirname(script) ||
    [path, posix.dirname(path)].some((one) => names.some((name) => `/${one}`.endsWith(`/${name}`)));
  const helpers = importsOf(tree, root, script).filter(isCode);
  return dataReadBy(tree, [script, ...helpers], commands).filter((path) => isNamed(path) && !/migrat/i.test(path));
}
