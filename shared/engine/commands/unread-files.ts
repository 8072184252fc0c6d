import { posix } from 'node:path';
import { matchAcrossFolders } from '../../iac/checkout/globs.ts';
import { expand, resolvePath, type SourceTree } from '../../iac/checkout/tree.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { calledCommands } from '../migrations/guesses/index.ts';
import { findLoaded } from '../migrations/watch/loaded-files.ts';

/** The command or its `setup` may build these itself. */
const builtFile = /(?:^|\/)(?:dist|build|out|target|generated|cdk\.out|node_modules|vendor)(?:\/|$)/;

/** The files that a command line names or loads, for a warning about those that its checkout lacks. */
export function filesReadByCommand(tree: SourceTree, line: CommandLine): string[] {
  const { path, run, watches = [] } = line;
  const folder = resolvePath(tree, '.', path) ?? path;
  const watched = watches.flatMap((one) => matchAcrossFolders(tree, folder, one)).flatMap((one) => expand(tree, one));
  const words = calledCommands(tree, path, run).split(/[\s"'=]+/);
  // Nearly every checkout has a `.env` for development, in place of which a line has `env`.
  const isOwnSetting = (file: string): boolean =>
    /^\.env(?:\.|$)/.test(posix.basename(file)) && !words.some((word) => resolvePath(tree, folder, word) === file);
  return [...watched, ...(findLoaded(tree, line, [])?.files ?? [])].filter(
    (file) => !builtFile.test(file) && !isOwnSetting(file),
  );
}
